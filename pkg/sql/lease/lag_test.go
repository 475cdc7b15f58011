package lease

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestLags_NeverSayLessThanAReplicaLacks(t *testing.T) {
	t.Parallel()
	const unknown = -1
	type reading struct {
		at, jump time.Duration // the wall clock is off by jump
		replica  *ReplicaLag   // nil: disconnected
		second   bool          // the group has a second database
		want     int64
	}

	const s = time.Second
	behind := func(seconds int64) *ReplicaLag { return &ReplicaLag{Behind: true, Seconds: seconds} }
	for name, readings := range map[string][]reading{
		"never connected":        {{at: 10 * s, want: unknown}},
		"synchronized":           {{at: 10 * s, replica: &ReplicaLag{}, want: 1}},
		"the server rounds down": {{at: 10 * s, replica: behind(4), want: 6}},
		"disconnected":           {{at: 10 * s, replica: behind(4), want: 6}, {at: 40 * s, want: 36}},
		"suspended": {
			{at: 10 * s, replica: &ReplicaLag{}, want: 1},
			{at: 40 * s, replica: &ReplicaLag{ReceivesNoChanges: true}, want: 31},
		},
		"a copy is gone": {
			{at: 10 * s, replica: &ReplicaLag{}, want: 1},
			{at: 12 * s, replica: &ReplicaLag{LacksDatabase: true}, want: unknown},
		},
		"a database joins": {
			{at: 10 * s, replica: &ReplicaLag{}, want: 1},
			{at: 12 * s, second: true, want: unknown},
		},
		"the clock goes back": {
			{at: 100 * s, replica: behind(40), want: 42},
			{at: 102 * s, jump: -30 * s, replica: behind(12), want: 44},
			{at: 140 * s, jump: -30 * s, replica: behind(0), want: 32},
			{at: 142 * s, jump: -30 * s, replica: behind(0), want: 2},
		},
	} {
		var l LagTracker
		for _, r := range readings {
			in := LagReading{AskedAt: r.at, Databases: []string{"a"}}
			if r.second {
				in.Databases = []string{"a", "b"}
			}

			if r.replica != nil {
				in.Replicas = map[string]ReplicaLag{"b": *r.replica}
			}

			now := r.at + s/2

			got, known := l.Report(State{GrantedEpoch: 1}, ag.RolePrimary, in, Instant{
				Mono: now,
				Wall: time.Unix(1e9, 0).Add(now + r.jump),
			}).SecondsBehind["b"]
			if !known {
				got = unknown
			}

			if got != r.want {
				t.Errorf("%s, at %s: got %d, want %d", name, r.at, got, r.want)
			}
		}
	}
}

func TestLags_OnlyAPrimaryReportsAndThenAlways(t *testing.T) {
	t.Parallel()

	var l LagTracker
	for i, tt := range []struct {
		epoch int64
		role  ag.Role
		want  bool
	}{
		{epoch: 0, role: ag.RolePrimary, want: false},
		{epoch: 1, role: ag.RoleSecondary, want: false},
		{epoch: 1, role: ag.RolePrimary, want: true},
		{epoch: 1, role: ag.RoleUnknown, want: true},
		{epoch: 2, role: ag.RoleResolving, want: false},
	} {
		if got := l.Report(State{GrantedEpoch: tt.epoch}, tt.role, LagReading{}, Instant{}) != nil; got != tt.want {
			t.Errorf("step %d: a report: %v, want %v", i, got, tt.want)
		}
	}
}

func TestHeard_IsCompleteAfterThreeReportsInOrder(t *testing.T) {
	t.Parallel()

	var h ReceivedLagReports
	for i, r := range []*ag.LagReport{
		nil,
		{Epoch: 1, At: 5},
		{Epoch: 1, At: 5},
		{Epoch: 1, At: 3},
		{Epoch: 1, At: 7},
		nil,
	} {
		h = h.Receive(r)
		if h.Status().Complete {
			t.Fatalf("complete after report %d", i)
		}
	}

	if got := h.Receive(&ag.LagReport{Epoch: 2, At: 1}).Status(); !got.Complete || got.Report.Epoch != 2 {
		t.Errorf("got %+v", got)
	}
}
