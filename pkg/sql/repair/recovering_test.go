package repair

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A large database recovers for minutes after a restart, and each step of the ladder would begin that again.
func TestAReplicaThatRecoversIsNotInterrupted(t *testing.T) {
	t.Parallel()

	for name, copy := range map[string]ag.Database{
		"RECOVERING":   {Name: "app", State: ag.DatabaseRecovering, Sync: ag.SyncNotSynchronizing},
		"INITIALIZING": {Name: "app", State: ag.DatabaseOnline, Sync: ag.SyncInitializing},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := group(func(r *Replica) {
				r.SeenByPrimary.Databases[0].Sync, r.Local.Databases = ag.SyncNotSynchronizing, []ag.Database{copy}
			})
			snap := ag.Snapshot{Replicas: []ag.Replica{*g.Replicas[1].Replica}}
			g.Replicas[1].Replica = &snap.Replicas[0]
			var w ag.Watch
			// at looks again after so long, as the engine does.
			at := func(after time.Duration) Plan {
				g.Now = now.Add(after)
				g.Clock = ag.Clock{Began: after, Ended: after}
				g.Recovering = TrackRecoveries(snap, w, g.Clock)
				w.Recoveries = g.Recovering
				p := Next(g)
				g.Memory.Recoveries = p.Recoveries

				return p
			}
			for _, after := range []time.Duration{0, time.Minute, recoveryTimeout - time.Second} {
				p := at(after)
				if got := text(p); got != "" || len(p.Findings) != 1 || p.Findings[0].Symptom != ag.SymptomRecovering {
					t.Errorf("after %s: %q, and it tells %+v", after, got, p.Findings)
				}
			}

			at(recoveryTimeout)

			if got := text(at(recoveryTimeout + formerPrimaryWait)); got != "re-seat mssql-1\n" {
				t.Errorf("without any change for an hour: %q", got)
			}

			snap.Replicas[0].Local.Role = ag.RoleResolving // by that step
			at(recoveryTimeout + formerPrimaryWait + time.Second)
			snap.Replicas[0].Local.Role = ag.RoleSecondary

			if got := text(
				at(recoveryTimeout + formerPrimaryWait + followTimeout),
			); got != "restart endpoints [mssql-1]\n" {
				t.Errorf("the step has not helped: %q", got)
			}
		})
	}
}

// One that has recovered connects by itself: its next step waits as long as after any other.
func TestAReplicaThatHasRecoveredGetsTimeToFollow(t *testing.T) {
	t.Parallel()
	g := group(func(r *Replica) { r.SeenByPrimary.Databases[0].Sync = ag.SyncNotSynchronizing })
	g.Memory = ill(ag.SymptomRecovering, 1, 0)

	p := Next(g)
	if got := text(p); got != "" || len(p.Waits) != 1 || p.Waits[0].Left != firstReseatPause {
		t.Errorf("at once: %q, and it waits %+v", got, p.Waits)
	}
}

// A network that is cut keeps a copy from ever recovering.
func TestAReplicaThatRecoversWithoutThePrimaryIsHelped(t *testing.T) {
	t.Parallel()

	g := group(func(r *Replica) {
		r.SeenByPrimary.Connected = false
		r.Local.Databases[0].State = ag.DatabaseRecovering
	})
	g.Memory = ill(ag.SymptomNotSynchronizing, 0, 0)
	if got := text(Next(g)); got != "re-seat mssql-1\n" {
		t.Errorf("got %q", got)
	}
}

// threeHours returns all that is done and blocked in a pass every minute. each changes the second replica
// before a pass.
func threeHours(g Group, each func(*ag.Replica)) (all string) {
	for after := time.Duration(0); after < 3*time.Hour; after += time.Minute {
		each(g.Replicas[1].Replica)
		g.Now = now.Add(after)
		g.Clock = ag.Clock{Began: after, Ended: after}
		g.Recovering = TrackRecoveries(
			ag.Snapshot{Replicas: []ag.Replica{*g.Replicas[1].Replica}}, ag.Watch{Recoveries: g.Recovering}, g.Clock,
		)
		p := Next(g)
		g.Memory.Recoveries, all = p.Recoveries, all+text(p)
	}

	return all
}

func TestWorkThatAdvancesIsNeverInterrupted(t *testing.T) {
	t.Parallel()

	advancing := &ag.Backlog{Work: []ag.Work{{Database: "app", Advancing: true}}}
	for name, tt := range map[string]struct {
		each func(*ag.Replica)
		want string
	}{
		"reverting": {
			each: func(r *ag.Replica) {
				r.Local.Databases[0].Sync = ag.SyncReverting
				r.Manager.Backlog = advancing
			},
			want: "",
		},
		"recovering": {
			each: func(r *ag.Replica) {
				r.Local.Databases[0].State = ag.DatabaseRecovering
				r.Manager.Backlog = advancing
			},
			want: "",
		},
		"redo beside an older manager": {
			each: func(r *ag.Replica) {
				r.Local.Databases[0].State = ag.DatabaseRecovering
				r.Local.Databases[0].RedoQueueKB--
			},
			want: "",
		},
		"a former primary rolls back": {
			each: func(r *ag.Replica) {
				r.Local.Role = ag.RoleResolving
				r.SeenByPrimary.Connected = false
				r.Manager.Backlog = advancing
			},
			want: "re-seat mssql-1\n",
		},
	} {
		g := group(func(r *Replica) {
			r.SeenByPrimary.Databases[0].Sync, r.Local.Databases[0].RedoQueueKB = ag.SyncNotSynchronizing, 1000
		})
		if got := threeHours(g, tt.each); got != tt.want {
			t.Errorf("%s: %.100q, want %q", name, got, tt.want)
		}
	}
}

func TestARevertThatStandsStillIsLeftToAPerson(t *testing.T) {
	t.Parallel()
	g := group(func(r *Replica) {
		r.SeenByPrimary.Databases[0].Sync, r.Local.Databases[0].Sync = ag.SyncNotSynchronizing, ag.SyncReverting
	})

	got := threeHours(g, func(*ag.Replica) {})
	if strings.Count(got, "is REVERTING") != 120 || strings.Count(got, "\n") != 120 {
		t.Errorf("want a block in each pass after the first hour, and no step: %.200q", got)
	}
}

func TestTheRepairOfAnotherReplicaSparesARevert(t *testing.T) {
	t.Parallel()
	g := group(func(r *Replica) { r.SeenByPrimary.Connected = false })
	g.Primary.Local.RequiredToCommit = 0

	g.Replicas[2].Local.Databases[0].Sync = ag.SyncReverting
	g.Memory = ill(ag.SymptomNotSynchronizing, 4, 0)
	if got := text(Next(g)); got != "restart endpoints [mssql-1]\n" {
		t.Errorf("got %q", got)
	}
}

// No stream shows these: small databases arrive between two passes, and a large one catches up after its
// stream has ended.
func TestASeedingAdvancesWithoutAStream(t *testing.T) {
	t.Parallel()

	for name, step := range map[string]func(copies []ag.Database, i int){
		"databases join": func(copies []ag.Database, i int) { copies[i].Joined = true },
		"log arrives":    func(copies []ag.Database, _ int) { copies[0].HardenedLSN += "1" },
	} {
		r := group(func(r *Replica) { r.SeenByPrimary.Databases = make([]ag.Database, 100) }).Replicas[1]
		var w ag.Watch
		for i := range 20 {
			at := time.Duration(i) * 30 * time.Second
			step(r.SeenByPrimary.Databases, i)
			w.Seedings = TrackSeedings(ag.Snapshot{
				Replicas: []ag.Replica{*r.Replica},
			}, w, ag.Clock{Began: at, Ended: at})
		}

		if len(FindStalledSeedings(w, 10*time.Minute)) != 0 || len(FindStalledSeedings(w, time.Hour)) != 1 {
			t.Errorf("%s: %+v", name, w.Seedings)
		}
	}
}
