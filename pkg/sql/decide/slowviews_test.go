package decide

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// reportOnlyRole makes a replica one with slow views.
func reportOnlyRole(replica *ag.Replica, reading ag.RoleReading) {
	replica.Local = ag.Local{Reach: ag.ReachTimeout, SlowViews: &reading}
}

// inputAfterCrash returns the input of a pass that sees the exit of the container of the primary, its first replica.
func inputAfterCrash(t *testing.T) Input {
	t.Helper()

	in := settledInput(t)
	in.Authority.Holder.ContainerID = "crashed"

	primary := &in.Snapshot.Replicas[0]
	primary.Local = ag.Local{Reach: ag.ReachRefused}
	primary.Manager = ag.ManagerStatus{Reach: ag.ReachRefused}
	primary.Pod.Container = ag.Container{TerminatedID: "crashed"}

	return in
}

// nominateSecondReplica changes the record as the first pass of a failover does.
func nominateSecondReplica(in *Input) {
	in.Authority.UnfencedGrants = []ag.Grant{{Run: in.Authority.Holder, Epoch: in.Authority.Epoch}}
	in.Authority.Epoch++
	in.Authority.Holder = runOf(&in.Snapshot.Replicas[1])
	in.Authority.Operation = &ag.Operation{Kind: ag.OperationFailover, Phase: ag.PhaseFencing}
}

func TestDeadPrimary_OnlyWhenNobodyCanWrite(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		isNominated bool
		change      func(in *Input)
		wantDead    bool
	}{
		"before the nomination": {change: func(*Input) {}, wantDead: true},
		"after the nomination":  {isNominated: true, change: func(*Input) {}, wantDead: true},
		"only unreachable":      {change: func(in *Input) { in.Snapshot.Replicas[0].Pod.Container = ag.Container{} }},
		"death proven only later": {
			isNominated: true,
			change: func(in *Input) {
				in.Snapshot.Replicas[0].Pod.Container = ag.Container{}
				in.Authority.UnfencedGrants[0].ProofOfEnd = ag.ProofDeath
			},
		},
		"only a cached node says so": {change: func(in *Input) {
			in.Snapshot.Replicas[0].Pod.Container = ag.Container{}
			in.Authority.Holder.Node = "lost"
			in.Snapshot.Nodes = []ag.Node{{Name: "lost", OutOfService: true}}
		}},
		"clusterType NONE": {change: func(in *Input) { in.Policy.IsClusterTypeExternal = false }},
		"another slow replica is PRIMARY": {change: func(in *Input) {
			reportOnlyRole(&in.Snapshot.Replicas[2], ag.RoleReading{Role: ag.RolePrimary})
		}},
		"a second former holder": {
			isNominated: true,
			change: func(in *Input) {
				other := ag.Grant{Run: runOf(&in.Snapshot.Replicas[2])}
				in.Authority.UnfencedGrants = append(in.Authority.UnfencedGrants, other)
			},
		},
		"FAILOVER was sent": {
			isNominated: true,
			change: func(in *Input) {
				in.Authority.Operation.Phase = ag.PhasePromoting
			},
		},
		"a switchover": {change: func(in *Input) {
			in.Authority.Operation = &ag.Operation{Kind: ag.OperationSwitchover, Phase: ag.PhaseDemoting}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			in := inputAfterCrash(t)
			if c.isNominated {
				nominateSecondReplica(&in)
			}

			c.change(&in)

			if dead := DeadPrimary(in); (dead != "") != c.wantDead {
				t.Errorf("the dead primary is %q, want one: %t", dead, c.wantDead)
			}
		})
	}
}

func TestLabelForSlowPrimary_OnlyForThePromotedHolder(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		change  func(in *Input, target *ag.Replica)
		wantDue bool
	}{
		"it can serve":      {change: func(*Input, *ag.Replica) {}, wantDue: true},
		"it still recovers": {change: func(_ *Input, r *ag.Replica) { r.Local.SlowViews.CanServe = false }},
		"it has restarted":  {change: func(_ *Input, r *ag.Replica) { r.Manager.Nonce = "another" }},
		"it has the label":  {change: func(_ *Input, r *ag.Replica) { r.Pod.RoleLabel = ag.RolePrimary }},
		"PRIMARY too early": {
			change: func(in *Input, _ *ag.Replica) { in.Authority.Operation.Phase = ag.PhaseFencing },
		},
		"the group is paused": {change: func(in *Input, _ *ag.Replica) { in.Policy.Paused = true }},
		"another process acts": {
			change: func(in *Input, _ *ag.Replica) { in.Authority.Operation.Owner = "direct/a@b" },
		},
		"a former holder is not fenced": {change: func(in *Input, _ *ag.Replica) {
			in.Authority.UnfencedGrants = []ag.Grant{{}}
		}},
		"a second PRIMARY": {change: func(in *Input, _ *ag.Replica) {
			reportOnlyRole(&in.Snapshot.Replicas[2], ag.RoleReading{Role: ag.RolePrimary})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			in := inputAfterCrash(t)
			nominateSecondReplica(&in)
			in.Authority.UnfencedGrants = nil
			in.Authority.Operation.Phase = ag.PhasePromoting

			target := &in.Snapshot.Replicas[1]
			reportOnlyRole(target, ag.RoleReading{Role: ag.RolePrimary, CanServe: true})
			c.change(&in, target)

			if label, isDue := LabelForSlowPrimary(in); isDue != c.wantDue {
				t.Errorf("%q is due: %t, want %t", label, isDue, c.wantDue)
			}
		})
	}
}
