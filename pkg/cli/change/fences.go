package change

import (
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/jsonmerge"
)

// FindFence returns the fence of a replica, or nil.
func FindFence(list []v1alpha1.FencedReplica, replica string) *v1alpha1.FencedReplica {
	for i := range list {
		if list[i].Replica == replica {
			return &list[i]
		}
	}

	return nil
}

// WriteFences stores the list in the annotation of a group or an instance, in memory only. It preserves fields that
// later releases have written.
func WriteFences(x client.Object, list []v1alpha1.FencedReplica) error {
	m := x.GetAnnotations()
	if m == nil {
		m = map[string]string{}
	}

	before := m[v1alpha1.AnnotationFenced]
	delete(m, v1alpha1.AnnotationFenced)

	if len(list) > 0 {
		text, err := jsonmerge.Marshal(before, list)
		if err != nil {
			return fmt.Errorf("write the list of fenced replicas: %w", err)
		}

		m[v1alpha1.AnnotationFenced] = string(text)
	}

	x.SetAnnotations(m)

	return nil
}

// FenceText tells who fenced a replica, when and why.
func FenceText(f v1alpha1.FencedReplica) string {
	text := "fenced"
	if f.By != "" {
		text += " by " + f.By
	}

	if f.Since != nil {
		text += " at " + humanize.RFC3339(f.Since.Time)
	}

	if f.Reason != "" {
		text += ": " + f.Reason
	}

	return text
}
