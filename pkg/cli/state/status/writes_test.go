package status

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

func instanceInPhase(phase v1alpha1.Phase) *v1alpha1.SQLServerInstance {
	instance := &v1alpha1.SQLServerInstance{}
	instance.Name = "single"
	instance.Status.Phase = phase

	return instance
}

func TestListRow_CallsAnInstanceWritableOnlyIfItTakesWrites(t *testing.T) {
	t.Parallel()

	for phase, want := range map[v1alpha1.Phase]bool{v1alpha1.PhaseRunning: true, v1alpha1.PhaseStandby: false} {
		doc := buildInstanceFixture(InstanceInput{Instance: instanceInPhase(phase)})
		if got := doc.listRow(instanceInPhase(phase)).Writable; got != want {
			t.Errorf("%s: writable is %t", phase, got)
		}
	}
}

func TestFirstLine_OfAnInstanceDoesNotCallUnknownWritesDown(t *testing.T) {
	t.Parallel()

	in := InstanceInput{Instance: instanceInPhase(v1alpha1.PhaseRunning)}
	in.Unwritten = cluster.UnwrittenStatuses{in.Instance.UID: {{Verb: "patch"}}}

	doc := buildInstanceFixture(in)
	if got, want := doc.FirstLine(true).Word(), doc.Diagnosis.Headline(); got != want {
		t.Errorf("the first line says %q, and the verdict %q", got, want)
	}
}

func TestDescribeWrites_PromisesNoneToADatabaseThatIsBeingReplaced(t *testing.T) {
	t.Parallel()

	got := describeWrites(diagnosis.Diagnosis{Writes: diagnosis.WritesOK}, []Work{{}, {Replaces: "orders"}})
	if got != "writes to orders may pause" {
		t.Error(got)
	}
}
