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

// AnnotationLag on the Lease holds an [ag.LagReport] as JSON. It changes with each renewal by a primary, and is no part
// of the record (R1).
const AnnotationLag = v1alpha1.Group + "/lag"

// ReportLag puts the report into a Lease that is about to be renewed. Without one, the Lease keeps what it has.
func ReportLag(l *coordinationv1.Lease, r *ag.LagReport) error {
	if r == nil {
		return nil
	}

	text, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("encode the lag: %w", err)
	}

	metav1.SetMetaDataAnnotation(&l.ObjectMeta, AnnotationLag, string(text))

	return nil
}

// readLagReport returns nil if the Lease has no report that can be read.
func readLagReport(l *coordinationv1.Lease) *ag.LagReport {
	var r ag.LagReport
	if text := l.Annotations[AnnotationLag]; text == "" || json.Unmarshal([]byte(text), &r) != nil {
		return nil
	}

	return &r
}

// SameAnnotations tells whether two Leases have the same annotations, apart from the one that a renewal changes.
func SameAnnotations(a, b *coordinationv1.Lease) bool {
	x := maps.Clone(a.Annotations)
	y := maps.Clone(b.Annotations)
	delete(x, AnnotationLag)
	delete(y, AnnotationLag)

	return maps.Equal(x, y)
}
