package idle_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/idle"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// healthy is the report of a pass over a healthy group of two.
func healthy() *agops.Report {
	r := &agops.Report{
		Key:   ag.Key{Namespace: "ns", Name: "ag1"},
		Now:   time.Unix(1000, 0),
		Next:  2 * time.Second,
		Setup: agops.SetupReport{Done: true},
		Policy: ag.Policy{
			UID:                   "uid",
			IsClusterTypeExternal: true,
			AutoFailover:          true,
			Timing:                ag.Timing{RenewInterval: 2 * time.Second, ProofValidity: 10 * time.Second},
			Replicas:              []ag.ReplicaPolicy{{Name: "ag1-0"}, {Name: "ag1-1"}},
		},
		Authority: ag.Authority{Exists: true, Holder: ag.Run{Replica: "ag1-0"}},
	}
	for i, role := range []ag.Role{ag.RolePrimary, ag.RoleSecondary} {
		r.Snapshot.Replicas = append(r.Snapshot.Replicas, ag.Replica{
			Name:  "ag1-" + strconv.Itoa(i),
			Mode:  ag.ModeSynchronous,
			Pod:   ag.Pod{Exists: true, Ready: true, RoleLabel: role},
			Local: ag.Local{Reach: ag.ReachOK, Role: role},
			Manager: ag.ManagerStatus{
				Reach:           ag.ReachOK,
				Nonce:           "run",
				ChangeCounter:   7,
				StartedAgo:      time.Hour,
				LastFailsafeAgo: -1,
			},
		})
	}

	r.Snapshot.Replicas[1].SeenByPrimary = &ag.Remote{
		Connected: true,
		Databases: []ag.Database{{Name: "app", Sync: ag.SyncSynchronized}},
	}

	return r
}

func TestWhatKeepsAGroupAwake(t *testing.T) {
	t.Parallel()
	type (
		report  = agops.Report
		replica = ag.Replica
	)

	for _, tt := range []struct {
		why    string
		change func(r *report, secondary *replica)
	}{
		{why: "paused", change: func(r *report, _ *replica) { r.Policy.Paused = true }},
		{why: "maxReplicationLagSeconds", change: func(r *report, _ *replica) { r.Policy.MaxLag = time.Minute }},
		{why: "being restored", change: func(r *report, _ *replica) { r.Policy.Restoring = true }},
		{why: "being removed", change: func(r *report, _ *replica) { r.Policy.Replicas[1].IsBeingRemoved = true }},
		{why: "work to do", change: func(r *report, _ *replica) { r.Conflict = true }},
		{why: "work to do", change: func(r *report, _ *replica) { r.Outcomes = []ag.Outcome{{}} }},
		{why: "work to do", change: func(r *report, _ *replica) { r.Events = []ag.Event{{}} }},
		{why: "work to do", change: func(r *report, _ *replica) { r.Next = time.Second }},
		{why: "a block", change: func(r *report, _ *replica) { r.Decision.Blocks = []ag.Block{{Message: "a block"}} }},
		{
			why:    "a finding",
			change: func(r *report, _ *replica) { r.Decision.Findings = []ag.Finding{{Message: "a finding"}} },
		},
		{why: "setup", change: func(r *report, _ *replica) { r.Setup.Done = false }},
		{why: "certificates", change: func(r *report, _ *replica) { r.Rotation.Pending = []string{"ag1-1"} }},
		{why: "certificates", change: func(r *report, _ *replica) { r.Rotation.Doing = "dropping" }},
		{
			why:    "waiting for secondaries",
			change: func(r *report, _ *replica) { r.Decision.Watch.SlowCommitPassesLeft = 1 },
		},
		{why: "stalled", change: func(r *report, _ *replica) { r.Decision.Watch.Stall.Sightings = 2 }},
		{
			why: "a doubt",
			change: func(r *report, _ *replica) {
				r.LaterWriteProblem = &ag.Writes{State: ag.WritesUnknown, Why: "a doubt"}
			},
		},
		{why: "in progress", change: func(r *report, _ *replica) { r.Authority.Operation = &ag.Operation{} }},
		{why: "not settled", change: func(r *report, _ *replica) { r.Authority.UnfencedGrants = []ag.Grant{{}} }},
		{why: "does not follow", change: func(_ *report, x *replica) { x.Local.Role = ag.RolePrimary }},
		{
			why:    "not settled",
			change: func(r *report, _ *replica) { r.Authority.AbandonedPromotions = []ag.AbandonedPromotion{{}} },
		},
		{
			why:    "not settled",
			change: func(r *report, _ *replica) { r.Authority.ManualPromotions = []ag.ManualPromotion{{}} },
		},
		{why: "not settled", change: func(r *report, _ *replica) { r.Authority.MaybePrimary = []string{"ag1-1"} }},
		{
			why:    "since a role change",
			change: func(r *report, _ *replica) { r.Authority.StaleReplicas = []string{"ag1-1"} },
		},
		{
			why:    "since a role change",
			change: func(r *report, _ *replica) { r.Authority.Notes = &ag.Notes{UncheckedReplicas: []string{"ag1-1"}} },
		},
		{why: "not renewed", change: func(r *report, _ *replica) { r.Decision.Watch.Reads.Last = 3 * time.Second }},
		{why: "suspected", change: func(r *report, _ *replica) { r.Memory.PrimaryFailure = &ag.Failure{} }},
		{why: "suspected", change: func(r *report, _ *replica) { r.Decision.Watch.CommitsWaitSince = 1 }},
		{why: "repaired", change: func(r *report, _ *replica) { r.Memory.Recoveries = []ag.Recovery{{}} }},
		{why: "request", change: func(r *report, _ *replica) { r.Decision.Watch.Request.ID = "1" }},
		{why: "drained", change: func(r *report, _ *replica) { r.Snapshot.Replicas[0].Pod.NodeDraining = true }},
		{
			why:    "preferred",
			change: func(r *report, _ *replica) { r.Policy.PreferredPrimaries = []string{"ag1-1", "ag1-0"} },
		},
		{
			why: "waiting for it",
			change: func(r *report, _ *replica) {
				r.Decision.Wait = &ag.Wait{Until: r.Now.Add(2 * time.Second), For: "it"}
			},
		},
		{why: "fenced", change: func(_ *report, x *replica) { x.Fenced = true }},
		{why: "not ready", change: func(_ *report, x *replica) { x.Pod.Terminating = true }},
		{why: "volume", change: func(_ *report, x *replica) { x.Pod.VolumeLoss = "lost" }},
		{why: "ag1-1 does not respond", change: func(_ *report, x *replica) { x.Local.Reach = ag.ReachTimeout }},
		{why: "configuration", change: func(_ *report, x *replica) { x.Local.CommitPendingFor = 1 }},
		{why: "instance manager", change: func(_ *report, x *replica) { x.Manager.Reach = ag.ReachRefused }},
		{why: "stopping", change: func(_ *report, x *replica) { x.Manager.SuspendedCopies = []string{"app"} }},
		{
			why:    "health check",
			change: func(_ *report, x *replica) { x.Manager.Diagnostics = &ag.Diagnostics{Failures: 1} },
		},
		{why: "API server", change: func(_ *report, x *replica) { x.Manager.LastFailsafeAgo = time.Second }},
		{why: "restoring", change: func(_ *report, x *replica) { x.Manager.Restores.Running = []string{"app"} }},
		{why: "does not follow", change: func(_ *report, x *replica) { x.SeenByPrimary.Seeding = true }},
		{why: "does not follow", change: func(_ *report, x *replica) { x.SeenByPrimary = nil }},
		{
			why:    "database app",
			change: func(_ *report, x *replica) { x.SeenByPrimary.Databases[0].Sync = ag.SyncSynchronizing },
		},
	} {
		r := healthy()
		tt.change(r, &r.Snapshot.Replicas[1])

		if v := idle.Judge(r, time.Minute); v.IdleFor != 0 || !strings.Contains(v.Why, tt.why) {
			t.Errorf("got %+v, want no rest because of %q", v, tt.why)
		}
	}

	if v := idle.Judge(healthy(), 2*time.Second); v.IdleFor != 0 {
		t.Errorf("with an interval of 2 s: %+v", v)
	}
}

func TestAnAsynchronousReplicaNeedNotBeSynchronized(t *testing.T) {
	t.Parallel()
	r := healthy()
	x := &r.Snapshot.Replicas[1]
	x.Mode = ag.ModeAsynchronous
	x.SeenByPrimary.Databases[0].Sync = ag.SyncSynchronizing

	if v := idle.Judge(r, time.Minute); v.IdleFor == 0 {
		t.Error(v.Why)
	}
}

func TestARestEndsWithTheDecisionsWait(t *testing.T) {
	t.Parallel()
	r := healthy()

	r.Policy.PreferredPrimaries = []string{"ag1-1"}
	r.Decision.Wait = &ag.Wait{Until: r.Now.Add(20 * time.Second)}
	if v := idle.Judge(r, time.Minute); v.IdleFor != 20*time.Second {
		t.Errorf("got %+v", v)
	}
}

func TestRestsAreSpreadBelowTheInterval(t *testing.T) {
	t.Parallel()

	seconds := map[time.Duration]bool{}
	for i := range 100 {
		r := healthy()
		r.Policy.UID = strconv.Itoa(i)

		v := idle.Judge(r, time.Minute)
		if v.IdleFor < 54*time.Second || v.IdleFor > time.Minute {
			t.Fatalf("got %+v", v)
		}

		seconds[v.IdleFor.Truncate(time.Second)] = true
	}

	if len(seconds) < 6 {
		t.Errorf("the rests have only these lengths: %v", seconds)
	}
}
