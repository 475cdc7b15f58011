package change_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
)

// What a later release says of a fence stays with it, and other annotations stay as they are.
func TestWriteKeepsWhatLaterReleasesSay(t *testing.T) {
	t.Parallel()
	g := &v1alpha1.SQLServerAvailabilityGroup{}
	g.Annotations = map[string]string{
		"other":                   "x",
		v1alpha1.AnnotationFenced: `[{"replica":"a","until":"noon"},{"replica":"b","until":"night"}]`,
	}

	list, err := v1alpha1.ParseFenced(g.Annotations[v1alpha1.AnnotationFenced])
	if err != nil {
		t.Fatal(err)
	}

	for _, step := range []struct {
		list []v1alpha1.FencedReplica
		want string
	}{
		{
			list: append(list, v1alpha1.FencedReplica{Replica: "c"}),
			want: `[{"replica":"a","until":"noon"},{"replica":"b","until":"night"},{"replica":"c"}]`,
		},
		{list: list[1:], want: `[{"replica":"b","until":"night"}]`},
		{list: nil, want: ""},
	} {
		if err := change.WriteFences(g, step.list); err != nil ||
			g.Annotations[v1alpha1.AnnotationFenced] != step.want ||
			g.Annotations["other"] != "x" {
			t.Errorf("annotations %v, %v, want %s", g.Annotations, err, step.want)
		}
	}
}
