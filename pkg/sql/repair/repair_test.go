package repair

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

var now = time.Date(2026, 8, 22, 8, 15, 17, 0, time.UTC)

// group are three replicas, the first of which writes: all is well but for what change does to the second.
func group(change func(*Replica)) Group {
	g := Group{Now: now, MayRepair: true, Policy: ag.Policy{AllowReseed: true}}
	for i := range 3 {
		name := fmt.Sprintf("mssql-%d", i)
		r := Replica{
			Synchronized: true,
			Replica: &ag.Replica{
				Name:    name,
				Ordinal: i,
				Mode:    ag.ModeSynchronous,
				Pod:     ag.Pod{UID: "pod-" + name},
				Local: ag.Local{
					Reach:            ag.ReachOK,
					Role:             ag.RoleSecondary,
					Sequence:         7,
					RequiredToCommit: 1,
					Databases:        []ag.Database{{Name: "app", State: ag.DatabaseOnline}},
				},
			},
		}
		if i > 0 {
			r.SeenByPrimary = &ag.Remote{
				Connected: true,
				Databases: []ag.Database{{Name: "app", Sync: ag.SyncSynchronized, Joined: true}},
			}
		}

		g.Replicas = append(g.Replicas, r)
	}

	g.Primary = g.Replicas[0].Replica
	g.Primary.Local.Role = ag.RolePrimary
	change(&g.Replicas[1])

	return g
}

// ill is the memory of a replica that has been ill for long, with so many steps behind it.
func ill(s ag.Symptom, attempts, resumes int32) ag.Memory {
	long := now.Add(-time.Hour)

	return ag.Memory{
		Recoveries: []ag.Recovery{{
			Replica:       "mssql-1",
			Symptom:       s,
			Since:         long,
			LastAttemptAt: long,
			Rung:          ag.RungReseat,
			Attempts:      attempts,
			Resumes:       resumes,
		}},
	}
}

// text is what a plan does, and what it says that nobody but a person can do.
func text(p Plan) string {
	var b strings.Builder
	for _, a := range p.Actions {
		b.WriteString(a.String() + "\n")
	}

	for _, x := range p.Blocks {
		b.WriteString(x.Reason + ": " + x.Message + "\n")
	}

	return b.String()
}

// A copy that may hold what no other has is neither resumed nor dropped, however long its replica is ill (I4).
func TestNoStepCostsACopyThatMayBeNeeded(t *testing.T) {
	t.Parallel()
	connected := func(r *Replica) { r.SeenByPrimary.Databases[0].Sync = ag.SyncNotSynchronizing }

	suspended := func(r *Replica) {
		r.Local.Databases[0].Suspended, r.Local.Databases[0].SuspendReason = true, ag.SuspendedByPartner
	}
	broken := func(r *Replica) {
		r.Local.Databases[0].Suspended, r.Local.Databases[0].SuspendReason = true, "SUSPEND_FROM_REDO"
	}
	for name, tt := range map[string]struct {
		sick     func(*Replica)
		memory   ag.Memory
		fact     func(*Replica)
		without  string
		with     string
		reseedNo bool
	}{
		"rejoin": {
			sick:     connected,
			memory:   ill(ag.SymptomNotSynchronizing, rejoinStepIndex, 0),
			fact:     func(r *Replica) { r.WhyCopiesAreNeeded = "it is needed" },
			without:  "rejoin mssql-1",
			with:     "AttemptsUsedUp: it is not synchronizing after 18 repair steps: it is needed",
			reseedNo: false,
		},
		"new copies": {
			sick:     connected,
			memory:   ill(ag.SymptomNotSynchronizing, rejoinStepIndex+2, 0),
			fact:     func(r *Replica) { r.WhyCopiesAreNeeded = "it is needed" },
			without:  "re-seed mssql-1 [app]",
			with:     "it is needed",
			reseedNo: false,
		},
		"new copies that nobody has allowed": {
			sick:     connected,
			memory:   ill(ag.SymptomNotSynchronizing, rejoinStepIndex+2, 0),
			fact:     func(*Replica) {},
			without:  "spec.automaticReseed",
			with:     "spec.automaticReseed",
			reseedNo: true,
		},
		"new copies after RESUME": {
			sick:     broken,
			memory:   ill(ag.SymptomSuspended, 0, resumesBeforeReseed),
			fact:     func(r *Replica) { r.WhyCopiesAreNeeded = "it is needed" },
			without:  "re-seed mssql-1 [app]",
			with:     "CopySuspended: database app is suspended (SUSPEND_FROM_REDO): 5 RESUME have not helped",
			reseedNo: false,
		},
		"RESUME": {
			sick:    suspended,
			memory:  ill(ag.SymptomSuspended, 0, 0),
			fact:    func(r *Replica) { r.MayHoldLostCommits = true },
			without: "resume app on mssql-1",
			with: "CopySuspended: database app is suspended (SUSPEND_FROM_PARTNER): " +
				"it may hold commits that a forced failover has lost",
			reseedNo: false,
		},
		"a re-seat that would undo it": {
			sick:     connected,
			memory:   ill(ag.SymptomNotSynchronizing, 0, 0),
			fact:     func(r *Replica) { r.WouldLoseCommitsByFollowing = true },
			without:  "re-seat mssql-1",
			with:     "following mssql-0 would undo them",
			reseedNo: false,
		},
		"another replica's volume": {
			sick:     connected,
			memory:   ill(ag.SymptomNotSynchronizing, 0, 0),
			fact:     func(r *Replica) { r.WhyForeign = "the server that answers is called mssql-2" },
			without:  "re-seat mssql-1",
			with:     "the server that answers is called mssql-2. Give it its own volume back",
			reseedNo: false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := group(tt.sick)

			g.Memory = tt.memory
			g.Policy.AllowReseed = !tt.reseedNo
			if got := text(Next(g)); !strings.Contains(got, tt.without) {
				t.Errorf("a copy that nobody needs: got %q, want %q", got, tt.without)
			}

			tt.fact(&g.Replicas[1])

			p := Next(g)
			if got := text(p); !strings.Contains(got, tt.with) || len(p.Actions) > 0 {
				t.Errorf("one that may be needed: got %q, want %q and no action", got, tt.with)
			}
		})
	}
}

// RESUME on a secondary is of no use while the primary's own copy is suspended.
func TestACopyIsNotResumedWhileThePrimarySendsNothing(t *testing.T) {
	t.Parallel()

	for _, primary := range []bool{false, true} {
		g := group(func(r *Replica) {
			r.Local.Databases[0].Suspended, r.Local.Databases[0].SuspendReason = true, "SUSPEND_FROM_REDO"
		})
		g.Primary.Local.Databases[0].Suspended, g.Primary.Local.Databases[0].SuspendReason = primary, ag.SuspendedByUser
		g.Memory = ill(ag.SymptomSuspended, 0, 0)

		got := text(Next(g))
		if strings.Contains(got, "suspended on the primary too") != primary ||
			strings.Contains(got, "resume app on mssql-1") == primary {
			t.Errorf("the primary's is suspended %t: %q", primary, got)
		}
	}
}

// Where nobody may be helped, as while an earlier primary is not fenced, replicas are looked at all the same.
func TestReplicasAreLookedAtWhenNobodyMayBeHelped(t *testing.T) {
	t.Parallel()
	g := group(func(r *Replica) { r.Local.Role = ag.RoleResolving })
	g.MayRepair = false

	p := Next(g)
	if len(p.Recoveries) != 1 {
		t.Fatalf("recoveries %+v, want one", p.Recoveries)
	}

	if p.Recoveries[0].Symptom != ag.SymptomResolving {
		t.Errorf("symptom %q, want resolving", p.Recoveries[0].Symptom)
	}

	if len(p.Findings) != 1 {
		t.Errorf("findings %+v, want one", p.Findings)
	}

	if len(p.Actions) > 0 {
		t.Errorf("actions %+v, want none", p.Actions)
	}

	g.Primary = nil
	if len(Next(g).Recoveries) > 0 {
		t.Error("without a primary nobody can tell who is ill")
	}
}

// A replica that might follow an earlier primary takes no step that lets it follow, and loses none of its ladder.
func TestAReplicaWithARivalIsNotToldToFollow(t *testing.T) {
	t.Parallel()

	for attempts, action := range map[int32]string{
		0:                   "re-seat",
		2:                   "re-seat",
		rejoinStepIndex:     "rejoin",
		rejoinStepIndex + 2: "re-seed",
	} {
		g := group(func(r *Replica) {
			r.Local.Role = ag.RoleResolving
			r.SeenByPrimary.Connected = false
			r.RivalPrimary = "mssql-2"
		})

		g.Memory = ill(ag.SymptomResolving, attempts, 0)
		p := Next(g)
		if got := text(p); len(p.Actions) > 0 || !strings.Contains(got, "does not follow mssql-2") {
			t.Errorf("after %d steps: got %q", attempts, got)
		}

		g.Replicas[1].RivalPrimary = ""
		g.Memory.Recoveries = p.Recoveries
		if got := text(Next(g)); !strings.HasPrefix(got, action+" mssql-1") {
			t.Errorf("after %d steps and without the rival: got %q, want %s", attempts, got, action)
		}
	}
}

func TestARefusedReplicaIsRetriedForLessTimeWhileTheDatabasesAreClosed(t *testing.T) {
	t.Parallel()

	for k, want := range map[int32]string{1: "re-seat", 2: "take offline"} {
		g := group(func(r *Replica) {
			r.Local.Role = ag.RoleResolving
			r.Synchronized = false
		})
		g.Primary.Local.RequiredToCommit = k
		g.Memory = ill(ag.SymptomResolving, 1, 0)

		recovery := &g.Memory.Recoveries[0]
		recovery.Since = now.Add(-2 * shortRefusedReseatTimeout)
		recovery.Rung = ag.RungReseatAgain
		recovery.LastMsg = ag.MsgResourcePreviousError

		if got := text(Next(g)); !strings.HasPrefix(got, want) {
			t.Errorf("k = %d: got %q, want %s", k, got, want)
		}
	}
}

// No step brings back a copy that a person has taken out of the group to save the commits that a forced failover lost.
func TestNext_LeavesASalvagedCopyAlone(t *testing.T) {
	t.Parallel()

	for role, wantsStep := range map[ag.Role]bool{ag.RoleSecondary: false, ag.RoleResolving: true} {
		g := group(func(r *Replica) {
			r.MayHoldLostCommits = true
			r.Local.Role = role
			r.Local.Databases = nil
			r.Local.UserDatabases = []ag.UserDatabase{{Name: "app", State: ag.DatabaseOnline}}
			r.SeenByPrimary.Databases[0] = ag.Database{Name: "app", Sync: ag.SyncNotSynchronizing}
		})
		g.Memory = ill(ag.SymptomNotSynchronizing, openingSteps, 0)

		if got := text(Next(g)); (got != "") != wantsStep {
			t.Errorf("%s: the plan is %q", role, got)
		}
	}
}
