package decide

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func idleGroupInput(t *testing.T, w *world) Input {
	t.Helper()
	w.runQuietly(5 * time.Second)

	in, ok := w.input()
	if !ok {
		t.Fatal("the controller cannot read the Lease")
	}

	in.Policy.Replicas = slices.Clone(in.Policy.Replicas)

	return in
}

// Once the witness is removed, the primary drops its secondary without it. The secondary and the old witness then have
// the same number, and together look like a majority.
func TestAFormerWitnessDoesNotElectASecondary(t *testing.T) {
	t.Parallel()
	in := idleGroupInput(t, newWorld(2, withWitness))

	in.Authority.CommitRule.RequiredSecondaries = 0
	lost := electionOptions{assumeLost: []string{in.Authority.Holder.Replica}, primaryIsLive: true}
	if newView(in).holdElection(lost).winner == "" {
		t.Fatal("the witness of a healthy group does not count")
	}

	in.Memory.Replicas = []ag.KnownReplica{{Name: newView(in).witnessReplica().Name, MayHaveOldVolume: true}}
	if b := newView(in).holdElection(lost); b.winner != "" {
		t.Errorf("%s is elected", b.winner)
	}
}

func TestAReplicaThatLeavesWinsOnlyWhileCommitsWaitForIt(t *testing.T) {
	t.Parallel()
	in := idleGroupInput(t, newWorld(3))
	in.Policy.Replicas[2].IsBeingRemoved = true

	v := newView(in)
	r := &v.snapshot.Replicas[2]
	if x := v.whyCannotWin(r, false); x.applies() {
		t.Errorf("synchronous: %s", x.why)
	}

	r.Local.ConfiguredReplicas = []ag.ConfiguredReplica{{Server: r.Name, Mode: ag.ModeAsynchronous}}
	if v.whyCannotWin(r, false).isNone() {
		t.Error("it may win although it is asynchronous")
	}
}

func TestARetainedVolumeIsSuggestedOnlyAfterItHasRejoined(t *testing.T) {
	t.Parallel()
	in := idleGroupInput(t, newWorld(2))

	in.Authority.CommitRule.Members = in.Authority.CommitRule.Members[:1]
	in.Snapshot.Replicas[0].Local = ag.Local{Reach: ag.ReachTimeout}
	if newView(in).mostCompleteReplica() == nil {
		t.Fatal("a replica outside the recorded set cannot be forced at all")
	}

	in.Memory.Replicas = []ag.KnownReplica{{Name: in.Snapshot.Replicas[1].Name, MayHaveOldVolume: true}}
	if newView(in).mostCompleteReplica() == nil {
		t.Error("a replica with the present configuration is not suggested")
	}

	in.Snapshot.Replicas[1].Local.Sequence--
	if r := newView(in).mostCompleteReplica(); r != nil {
		t.Errorf("%s is chosen", r.Name)
	}
}

func TestAPrimaryThatLeavesNamesTheSwitchoverThatNeedsARequest(t *testing.T) {
	t.Parallel()

	for name, change := range map[string]func(*Input){
		"clusterType NONE":    func(in *Input) { in.Policy.IsClusterTypeExternal = false },
		"failoverMode Manual": func(in *Input) { in.Policy.Replicas[1].AutoFailover = false },
	} {
		in := idleGroupInput(t, newWorld(2))
		in.Policy.Replicas[0].IsBeingRemoved = true
		change(&in)

		v := newView(in)
		d := newDraft(v)
		if ruleScaleDown(v, d) == claimPass ||
			len(d.result.Findings) != 1 ||
			!strings.HasSuffix(d.result.Findings[0].Message, "--to "+in.Policy.Replicas[1].Name) {
			t.Errorf("%s: %+v", name, d.result)
		}
	}
}
