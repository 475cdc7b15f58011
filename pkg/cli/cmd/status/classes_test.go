package status

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
)

func TestText_NamesTheReplicasWithAnOutdatedClass(t *testing.T) {
	t.Parallel()

	old := v1alpha1.VolumeStatus{OutdatedClass: "standard"}
	oldLog := []v1alpha1.NamedVolumeStatus{{Name: v1alpha1.VolumeLog, VolumeStatus: old}}

	group := &v1alpha1.SQLServerAvailabilityGroup{}
	group.Name = "demo"
	group.Status.ReplicaStatuses = []v1alpha1.ReplicaStatus{
		{Name: "demo-0", Volume: &old, Volumes: oldLog},
		{Name: "demo-1", Volumes: oldLog},
		{Name: "demo-2", Volume: &v1alpha1.VolumeStatus{}},
	}

	self := cmdline.Program{Name: "kubectl mssql", Namespace: "db"}
	screen := &textPrinter{doc: status.Build(status.Input{Group: group, CommonInput: status.CommonInput{Self: self}})}
	screen.printOutdatedClasses(screen.doc.OutdatedClasses)

	for _, want := range []string{"still standard on demo-0, demo-1\n", "kubectl mssql resize demo --rebuild -n db\n"} {
		if !strings.Contains(screen.buffer.String(), want) {
			t.Errorf("%q is missing in\n%s", want, &screen.buffer)
		}
	}
}
