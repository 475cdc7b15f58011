package kubestore

import (
	"encoding/json"
	"fmt"
	"maps"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// AnnotationLag is the annotation of the Lease that holds an [ag.LagReport] as JSON. It changes with each renewal by a
// primary, so it is not part of the record that a compare-and-swap compares (R1).
const AnnotationLag = v1alpha1.Group + "/lag"

// ReportLag puts the report into a Lease that is about to be renewed. With a nil report, the Lease keeps its last one.
func ReportLag(lease *coordinationv1.Lease, report *ag.LagReport) error {
	if report == nil {
		return nil
	}

	text, err := json.Marshal(report)
	if err != nil {
		return fmt.Errorf("encode the lag: %w", err)
	}

	metav1.SetMetaDataAnnotation(&lease.ObjectMeta, AnnotationLag, string(text))

	return nil
}

// readLagReport returns the Lease's lag report, or nil if it is missing or unreadable.
func readLagReport(lease *coordinationv1.Lease) *ag.LagReport {
	text := lease.Annotations[AnnotationLag]
	if text == "" {
		return nil
	}

	var report ag.LagReport
	if err := json.Unmarshal([]byte(text), &report); err != nil {
		return nil
	}

	return &report
}

// SameAnnotations reports whether two Leases have the same annotations, apart from the lag report, which each renewal
// changes.
func SameAnnotations(a, b *coordinationv1.Lease) bool {
	annotationsA := maps.Clone(a.Annotations)
	annotationsB := maps.Clone(b.Annotations)
	delete(annotationsA, AnnotationLag)
	delete(annotationsB, AnnotationLag)

	return maps.Equal(annotationsA, annotationsB)
}
