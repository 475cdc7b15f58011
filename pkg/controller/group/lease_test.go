package group

import (
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
)

func TestAReportOfLagStartsNoPass(t *testing.T) {
	t.Parallel()

	for annotation, want := range map[string]bool{
		kubestore.AnnotationLag:       false,
		kubestore.AnnotationNotes:     true,
		kubestore.AnnotationAuthority: true,
	} {
		before := &coordinationv1.Lease{}

		after := &coordinationv1.Lease{}
		after.Annotations = map[string]string{annotation: "{}"}
		if got := leaseChangesExceptRenewals().Update(event.UpdateEvent{ObjectOld: before, ObjectNew: after}); got != want {
			t.Errorf("a change of %s starts a pass: %v, want %v", annotation, got, want)
		}
	}
}
