package decide

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Whatever loss a person accepts, it is the loss on the replica that was named.
func TestAServerThatIsNotTheReplicaIsNotForced(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		spoil func(l *ag.Local)
		want  string
	}{
		"as it is": {spoil: func(*ag.Local) {}, want: ""},
		"on the volume of another replica": {
			spoil: func(l *ag.Local) { l.ServerName = "mssql-2" },
			want:  "called mssql-2",
		},
		"on the volume of another group": {
			spoil: func(l *ag.Local) { l.GroupID = "another" },
			want:  "group_id",
		},
		"on a volume that has not seen the group": {
			spoil: func(l *ag.Local) { l.Role = ag.RoleNone },
			want:  "no replica of the group",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(3)
			w.runQuietly(5 * time.Second)

			in, ok := w.input()
			if !ok {
				t.Fatal("the controller cannot read the Lease")
			}

			v := newView(in)
			r := v.snapshot.Find("mssql-1")
			tt.spoil(&r.Local)

			got := v.whyCannotForce(r)
			if tt.want == "" && got.applies() {
				t.Errorf("refused with %q, want no refusal", got.why)
			}

			if tt.want != "" && !strings.Contains(got.why, tt.want) {
				t.Errorf("refused with %q, want %q", got.why, tt.want)
			}
		})
	}
}

// The grace period before the policy's FORCE begins when nobody can have written any more. A primary that
// the API server did not hear may have written on the word of its peers.
func TestTheGracePeriodCountsFromTheLastWordOfThePeers(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		answered time.Duration // ago
		started  time.Duration // ago
		want     bool
	}{
		"no peer was asked":                        {answered: -1, started: time.Hour, want: true},
		"peers answered the primary just now":      {answered: 5 * time.Second, started: time.Hour, want: false},
		"they answered before the grace period":    {answered: 5 * time.Minute, started: time.Hour, want: true},
		"not even for a whole grace period then":   {answered: 59 * time.Second, started: time.Hour, want: false},
		"earlier runs of theirs may have answered": {answered: -1, started: 30 * time.Second, want: false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			in := orphanedInput(t)
			in.Memory.BlockedSince = in.Now.Add(-2 * time.Minute)
			for i := range in.Snapshot.Replicas {
				if m := &in.Snapshot.Replicas[i].Manager; m.Reach == ag.ReachOK {
					m.StartedAgo = tt.started
					m.LastFailsafeAgo = tt.answered
				}
			}

			v := newView(in)
			if got := v.forceIfPolicyAllows(newDraft(v)); got != tt.want {
				t.Errorf("somebody is forced: %v, want %v", got, tt.want)
			}
		})
	}
}

// A replica that was forced and passed over has the higher number and the older data.
func TestThePolicyForcesOneThatFollowedTheLastPrimary(t *testing.T) {
	t.Parallel()
	in := orphanedInput(t)
	in.Memory.BlockedSince = in.Now.Add(-time.Hour)
	in.Authority.StaleReplicas = []string{"mssql-0", "mssql-1"}
	in.Snapshot.Find("mssql-1").Local.Sequence += 1 << 32

	v := newView(in)
	d := newDraft(v)
	if !v.forceIfPolicyAllows(d) {
		t.Fatalf("nobody is forced: %+v", d.result.Blocks)
	}

	for _, a := range d.result.Actions {
		if s, ok := a.(ag.Swap); ok && s.Next.Operation.Target != "mssql-2" {
			t.Errorf("%s is forced, want mssql-2, which followed the last primary", s.Next.Operation.Target)
		}
	}
}

// orphanedInput: the last primary, mssql-0, is gone, and the policy accepts a loss after a minute.
func orphanedInput(t *testing.T) Input {
	t.Helper()
	in := settledInput(t)
	in.Policy.AllowDataLoss = true
	in.Policy.ForceAfter = time.Minute
	in.Authority.LastPrimary = "mssql-0"
	in.Authority.Holder = ag.Run{}
	gone := in.Snapshot.Find("mssql-0")

	gone.Local = ag.Local{Reach: ag.ReachTimeout}
	gone.Manager = ag.ManagerStatus{Reach: ag.ReachTimeout}
	for _, n := range []string{"mssql-1", "mssql-2"} {
		r := in.Snapshot.Find(n)
		r.Local.Role = ag.RoleResolving
		r.Manager.StartedAgo = time.Hour
	}

	return in
}

// A server that is PRIMARY without the Lease, as after the Lease was deleted during its promotion, may
// acknowledge commits.
func TestTheGracePeriodBeginsAgainAfterAPrimaryWithoutTheLease(t *testing.T) {
	t.Parallel()

	for role, want := range map[ag.Role]bool{ag.RoleResolving: true, ag.RolePrimary: false} {
		in := orphanedInput(t)
		in.Authority.CommitRule.RequiredSecondaries = 0
		in.Memory.BlockedSince = in.Now.Add(-50 * time.Second)
		in.Memory.NoPrimarySince = in.Now.Add(-50 * time.Second)
		in.Snapshot.Find("mssql-1").Local.Role = role
		in.Memory = Decide(in).Memory

		in.Snapshot.Find("mssql-1").Local.Role = ag.RoleResolving
		in.Now = in.Now.Add(20 * time.Second)

		forced := slices.ContainsFunc(Decide(in).Actions, func(a ag.Action) bool {
			s, ok := a.(ag.Swap)
			return ok && s.Next.Operation != nil && s.Next.Operation.Kind == ag.OperationForced
		})
		if forced != want {
			t.Errorf("20 s after a replica was %s, one is forced: %t", role, forced)
		}
	}
}
