package lease

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestLearn(t *testing.T) {
	t.Parallel()

	tests := map[string]struct {
		change func(*ag.Authority)
		want   Standing
	}{
		"this run holds it": {change: func(*ag.Authority) {}, want: StandingHolder},
		"another replica holds it": {
			change: func(a *ag.Authority) { a.Holder = other() },
			want:   StandingOther,
		},
		"an earlier run of this pod holds it": {
			change: func(a *ag.Authority) { a.Holder.Nonce = "n0" },
			want:   StandingOther,
		},
		"nobody holds it": {
			change: func(a *ag.Authority) { a.Holder = ag.Run{} },
			want:   StandingOther,
		},
		"it is missing": {
			change: func(a *ag.Authority) { a.Exists = false },
			want:   StandingNoProof,
		},
		"it is of another custom resource": {
			change: func(a *ag.Authority) { a.AGUID = "cr-0" },
			want:   StandingNoProof,
		},
		"its epoch is older than what was seen": {
			change: func(a *ag.Authority) { a.Epoch = 2 },
			want:   StandingNoProof,
		},
		"its rule is older than what was seen": {
			change: func(a *ag.Authority) { a.CommitRule.Number = 6 },
			want:   StandingNoProof,
		},
		"it is of an earlier moment of the grant": {
			change: func(a *ag.Authority) { a.ChangeCount = 19 },
			want:   StandingNoProof,
		},
		"it was written by one who does not count": {
			change: func(a *ag.Authority) { a.ChangeCount = 0 },
			want:   StandingHolder,
		},
		"a later epoch of another replica's run": {
			change: func(a *ag.Authority) { a.Epoch, a.Holder = 4, other() },
			want:   StandingOther,
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := holder()
			a := lease3()
			tt.change(&a)

			next, got := s.ApplyRecord(a, 12*time.Second)
			if got != tt.want {
				t.Fatalf("standing %s, want %s", got, tt.want)
			}

			if may := next.MayRenewLease(primary()); may.OK != (tt.want == StandingHolder) {
				t.Errorf("may renew: %+v under standing %s", may, got)
			}

			if got == StandingOther && next.Proof.Valid {
				t.Error("a run that does not hold the Lease kept its proof")
			}
		})
	}
}

func TestLearn_AnOvertakenAnswerChangesNothing(t *testing.T) {
	t.Parallel()
	s := holder()
	newer := lease3()
	newer.Epoch, newer.Holder = 4, other()
	s, _ = s.ApplyRecord(newer, 20*time.Second)

	late := newer
	late.Holder = self()
	if _, st := s.ApplyRecord(late, 15*time.Second); st != StandingOther {
		t.Errorf("an answer to an older question made it %s", st)
	}
}

func TestLearn_ANewEpochVoidsTheProofOfTheOld(t *testing.T) {
	t.Parallel()
	s := holder()
	a := lease3()
	a.Epoch = 5

	s, st := s.ApplyRecord(a, 12*time.Second)
	if st != StandingHolder || s.Proof.Valid {
		t.Fatalf("standing %s with proof %+v: a proof of epoch 3 is none in epoch 5", st, s.Proof)
	}

	if v := s.MayRenewWriteLease(primary(), 12*time.Second); v.OK {
		t.Error("the write lease may be renewed without a proof of this epoch")
	}

	s = s.RecordLeaseRenewal(a, 13*time.Second)
	if v := s.MayRenewWriteLease(primary(), 14*time.Second); !v.OK {
		t.Errorf("a renewal of this epoch is a proof: %s", v.Why)
	}
}

func TestRestart_HasNoAuthority(t *testing.T) {
	t.Parallel()
	s := holder()
	run := self()
	run.Nonce = "n2"

	next := NewState(run, uid, timing(), at(0), s.Persisted)
	next, st := next.ApplyRecord(lease3(), time.Second)
	if st != StandingOther || next.MayRenewLease(primary()).OK || next.MayRenewWriteLease(primary(), time.Second).OK {
		t.Errorf("a restarted run has authority: %s", st)
	}

	if foreign := NewState(run, "cr-2", timing(), at(0), s.Persisted); foreign.Persisted.Epoch != 0 {
		t.Error("what was seen under another custom resource is believed")
	}
}

func TestMayRenewLease(t *testing.T) {
	t.Parallel()

	op := &ag.Operation{Kind: ag.OperationFailover}
	tests := map[string]struct {
		server Server
		op     *ag.Operation
		want   bool
	}{
		"a PRIMARY renews": {server: primary(), op: nil, want: true},
		"a server that is RESOLVING stops renewing": {
			server: Server{Running: true, Role: ag.RoleResolving},
			op:     nil,
			want:   false,
		},
		"a RESOLVING target of an operation renews": {
			server: Server{Running: true, Role: ag.RoleResolving},
			op:     op,
			want:   true,
		},
		"a server that does not answer goes on renewing": {
			server: Server{Running: true, LastRole: ag.RolePrimary},
			op:     nil,
			want:   true,
		},
		"a server that does not run stops renewing": {server: Server{}, op: nil, want: false},
		"a SECONDARY stops renewing while no operation is seen": {
			server: Server{Running: true, Role: ag.RoleSecondary},
			op:     nil,
			want:   false,
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := lease3()

			a.Operation = tt.op
			s := holder().RecordLeaseRenewal(a, 11*time.Second)
			if v := s.MayRenewLease(tt.server); v.OK != tt.want {
				t.Errorf("%+v, want %v", v, tt.want)
			}
		})
	}
}

// Where a renewal revives a server whose lease has run out, a nominee's must not come before the
// fence; from phase promoting on it keeps the lease that the FAILOVER's batch has begun.
func TestMayRenewWriteLease_OfANomineeNotBeforeItsPromotion(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		role  ag.Role
		phase ag.OperationPhase
		want  bool
	}{
		"a RESOLVING nominee while the earlier holders are fenced": {
			role:  ag.RoleResolving,
			phase: ag.PhaseFencing,
			want:  false,
		},
		"a SECONDARY nominee":                          {role: ag.RoleSecondary, phase: ag.PhaseFencing, want: false},
		"a nominee that does not answer":               {role: ag.RoleUnknown, phase: ag.PhaseFencing, want: false},
		"a nominee that is PRIMARY already":            {role: ag.RolePrimary, phase: ag.PhaseFencing, want: true},
		"a target that is being promoted":              {role: ag.RoleResolving, phase: ag.PhasePromoting, want: true},
		"a target whose databases are not ONLINE yet":  {role: ag.RolePrimary, phase: ag.PhasePublishing, want: true},
		"an old primary that a planned move has taken": {role: ag.RoleResolving, phase: ag.PhaseDemoting, want: false},
		"an old primary that is about to be taken":     {role: ag.RolePrimary, phase: ag.PhaseDemoting, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := lease3()
			a.Operation = &ag.Operation{Kind: ag.OperationFailover, Phase: tt.phase}
			s := holder().RecordLeaseRenewal(a, 11*time.Second)

			v := s.MayRenewWriteLease(Server{Running: true, Role: tt.role}, 12*time.Second)
			if v.OK != tt.want || v.OK == v.Expected {
				t.Errorf("%+v, want %v", v, tt.want)
			}

			if l := s.MayRenewLease(Server{Running: true, Role: ag.RoleResolving}); !l.OK {
				t.Errorf("the Lease itself is not renewed: %s", l.Why)
			}
		})
	}
}

func TestMayRenewWriteLease_CountsFromWhenTheProofWasSent(t *testing.T) {
	t.Parallel()

	s := holder() // proof sent at 10 s
	for _, tt := range []struct {
		now  time.Duration
		want bool
	}{
		{now: 10 * time.Second, want: true},
		{now: 15 * time.Second, want: true},
		{now: 15*time.Second + 1, want: false},
		{now: time.Minute, want: false},
	} {
		v := s.MayRenewWriteLease(primary(), tt.now)
		if v.OK != tt.want {
			t.Errorf("at %s: %+v, want %v", tt.now, v, tt.want)
		}

		if v.OK && v.NotAfter != 15*time.Second {
			t.Errorf("at %s it may be used until %s, want 15s", tt.now, v.NotAfter)
		}
	}

	// An older answer that arrives late does not make the proof older.
	if late := s.RecordLeaseRenewal(lease3(), 8*time.Second); late.Proof.Sent != 10*time.Second {
		t.Errorf("a late answer moved the proof to %s", late.Proof.Sent)
	}

	if v := s.MayRenewWriteLease(Server{Running: true, Role: ag.RoleResolving}, 11*time.Second); v.OK {
		t.Error("a RESOLVING server's write lease is renewed while no operation runs")
	}

	if v := s.MayRenewWriteLease(Server{
		Running:      true,
		Role:         ag.RolePrimary,
		NoWriteLease: true,
	}, 11*time.Second); v.OK {
		t.Error("a write lease that is not there is renewed")
	}
}

func TestClockJump(t *testing.T) {
	t.Parallel()

	tests := map[string]struct {
		jump time.Duration
		want bool
	}{
		"no jump":                      {jump: 0, want: false},
		"a tenth back":                 {jump: -100 * time.Millisecond, want: false},
		"half a second back":           {jump: -500 * time.Millisecond, want: false},
		"more than half a second back": {jump: -501 * time.Millisecond, want: true},
		"one second forward":           {jump: time.Second, want: false},
		"more than a second forward":   {jump: 1001 * time.Millisecond, want: true},
		"an hour back":                 {jump: -time.Hour, want: true},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := holder()
			s.LastClockReading = at(10 * time.Second)
			now := at(11 * time.Second)

			now.Wall = now.Wall.Add(tt.jump)
			next, jumped := s.Tick(now)
			if jumped != tt.want || next.Proof.Valid == tt.want {
				t.Fatalf("jumped %v, proof %+v; want jumped %v", jumped, next.Proof, tt.want)
			}

			if !jumped {
				return
			}

			// What was asked before the jump is no proof, what is asked after it is.
			if s := next.RecordLeaseRenewal(lease3(), 10500*time.Millisecond); s.Proof.Valid {
				t.Error("a renewal sent before the jump counts")
			}

			after := next.RecordLeaseRenewal(lease3(), 12*time.Second)
			if !after.Proof.Valid || after.MayRenewWriteLease(primary(), 12*time.Second).OK {
				t.Error("after a jump the remaining write lease is to be read before it is renewed")
			}

			if v := after.ShouldKill(KillInput{
				Now:            12 * time.Second,
				Server:         primary(),
				RemainingKnown: true,
				Remaining:      16 * time.Second,
			}); !v.OK {
				t.Error("R6: a remaining lease above L survives a jump")
			}

			ok := after.RecordWriteLeaseAfterJump(14*time.Second, 12*time.Second)
			if !ok.MayRenewWriteLease(primary(), 12*time.Second).OK ||
				ok.ShouldKill(KillInput{
					Now:            12 * time.Second,
					Server:         primary(),
					RemainingKnown: true,
					Remaining:      16 * time.Second,
				}).OK {
				t.Error("a remaining lease in order ends the alarm")
			}
		})
	}
}

func TestKill(t *testing.T) {
	t.Parallel()
	// The newest proof was sent at 10 s: nothing may write after 10 + A + q + L = 32 s.
	base := holder().RecordWriteLeaseRenewalSent(15 * time.Second)
	frozen := Server{Running: true, LastRole: ag.RolePrimary}

	tests := map[string]struct {
		in   KillInput
		want bool
	}{
		"PRIMARY within its lease": {
			in:   KillInput{Now: 30 * time.Second, Server: primary()},
			want: false,
		},
		"PRIMARY at the last moment": {
			in:   KillInput{Now: 31900 * time.Millisecond, Server: primary()},
			want: false,
		},
		"PRIMARY although OFFLINE was sent": {
			in:   KillInput{Now: 32 * time.Second, Server: primary()},
			want: true,
		},
		"frozen PRIMARY after its last moment": {
			in:   KillInput{Now: 32 * time.Second, Server: frozen},
			want: true,
		},
		"RESOLVING after the lease": {
			in: KillInput{
				Now:    39 * time.Second,
				Server: Server{Running: true, Role: ag.RoleResolving, LastRole: ag.RolePrimary},
			},
			want: false,
		},
		"a group without a write lease": {
			in:   KillInput{Now: time.Hour, Server: Server{Running: true, Role: ag.RolePrimary, NoWriteLease: true}},
			want: false,
		},
		"a server that is gone": {in: KillInput{Now: time.Hour, Server: Server{}}, want: false},
		"one bad answer of the diagnostics": {
			in:   KillInput{Now: 30 * time.Second, Server: primary(), BadDiagnostics: 1, MaxBadDiagnostics: 2},
			want: false,
		},
		"two bad answers of the diagnostics": {
			in:   KillInput{Now: 30 * time.Second, Server: primary(), BadDiagnostics: 2, MaxBadDiagnostics: 2},
			want: true,
		},
		"a secondary beyond saving is killed as well": {
			in: KillInput{
				Now:               30 * time.Second,
				Server:            Server{Running: true, Role: ag.RoleSecondary},
				BadDiagnostics:    2,
				MaxBadDiagnostics: 2,
			},
			want: true,
		},
		"a long lease without a clock jump is no alarm": {
			in:   KillInput{Now: 30 * time.Second, Server: primary(), RemainingKnown: true, Remaining: time.Hour},
			want: false,
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			if v := base.ShouldKill(tt.in); v.OK != tt.want {
				t.Errorf("%+v, want %v", v, tt.want)
			}
		})
	}
}

// A lapsed write lease alone is no reason for anything: it is renewed.
func TestStepDown(t *testing.T) {
	t.Parallel()
	proven := holder() // at 10 s
	before := holder()
	before.Proof = Proof{}

	before.ProvenUntil = 0
	before = before.RecordRemainingWriteLease(15*time.Second, 12*time.Second) // by the batch that promoted it
	for name, tt := range map[string]struct {
		s    State
		now  time.Duration
		role ag.Role
		want bool
	}{
		"within the last lease": {
			s:    proven,
			now:  29900 * time.Millisecond,
			role: ag.RolePrimary,
			want: false,
		},
		"q before nothing may write": {
			s:    proven,
			now:  30 * time.Second,
			role: ag.RolePrimary,
			want: true,
		},
		"a new proof": {
			s:    proven.RecordLeaseRenewal(*proven.Record, 29*time.Second),
			now:  31 * time.Second,
			role: ag.RolePrimary,
			want: false,
		},
		"it has stepped down": {
			s:    proven,
			now:  31 * time.Second,
			role: ag.RoleResolving,
			want: false,
		},
		"before the first proof: its promotion's own": {
			s:    before,
			now:  24 * time.Second,
			role: ag.RolePrimary,
			want: false,
		},
		"before the first proof: that is about to end": {
			s:    before,
			now:  25 * time.Second,
			role: ag.RolePrimary,
			want: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			if v := tt.s.ShouldTakeOffline(Server{
				Running:  true,
				Role:     tt.role,
				LastRole: tt.role,
			}, tt.now); v.OK != tt.want {
				t.Errorf("%+v, want %v", v, tt.want)
			}
		})
	}
}

func TestKill_AfterAClockJump(t *testing.T) {
	t.Parallel()
	jumped := holder().RecordWriteLeaseRenewalSent(20 * time.Second) // may last until 20 + q + L = 37 s
	jumped.JumpUnchecked = true
	unknown := jumped
	unknown.WriteLease = WriteLease{}

	tests := map[string]struct {
		s         State
		remaining time.Duration
		want      bool
	}{
		"a lease that ends when a renewal can make it end": {s: jumped, remaining: 7 * time.Second, want: false},
		"a lease within L that no renewal makes last so long": {
			s:         jumped,
			remaining: 7100 * time.Millisecond,
			want:      true,
		},
		"a lease above L": {s: jumped, remaining: 15100 * time.Millisecond, want: true},
		"a lease within L, of whose renewals nothing is known": {
			s:         unknown,
			remaining: 15 * time.Second,
			want:      false,
		},
		"a lease above L, of whose renewals nothing is known": {
			s:         unknown,
			remaining: 15100 * time.Millisecond,
			want:      true,
		},
		"a lease that has ended, as a clock set forward leaves it": {s: jumped, remaining: 0, want: false},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			in := KillInput{Now: 30 * time.Second, Server: primary(), RemainingKnown: true, Remaining: tt.remaining}
			if v := tt.s.ShouldKill(in); v.OK != tt.want {
				t.Errorf("%+v, want %v", v, tt.want)
			}
		})
	}
}

func TestDiagnosticsBad(t *testing.T) {
	t.Parallel()

	tests := map[string]struct {
		d    ag.Diagnostics
		t    Threshold
		want bool
	}{
		"all clean": {
			d:    ag.Diagnostics{System: 1, Resource: 1, QueryProcessing: 1},
			t:    ThresholdQueryProcessing,
			want: false,
		},
		"system warning":                          {d: ag.Diagnostics{System: 2}, t: ThresholdSystem, want: false},
		"system error":                            {d: ag.Diagnostics{System: 3}, t: ThresholdSystem, want: true},
		"resource error under threshold system":   {d: ag.Diagnostics{Resource: 3}, t: ThresholdSystem, want: false},
		"resource error under threshold resource": {d: ag.Diagnostics{Resource: 3}, t: ThresholdResource, want: true},
		"query error under threshold resource": {
			d:    ag.Diagnostics{QueryProcessing: 3},
			t:    ThresholdResource,
			want: false,
		},
		"query error under threshold query": {
			d:    ag.Diagnostics{QueryProcessing: 3},
			t:    ThresholdQueryProcessing,
			want: true,
		},
		"no answer counts under every threshold": {
			d:    ag.Diagnostics{Error: "time-out"},
			t:    ThresholdSystem,
			want: true,
		},
		"resource error under threshold query": {
			d:    ag.Diagnostics{Resource: 3},
			t:    ThresholdQueryProcessing,
			want: true,
		},
		"unknown state 0 is no failure by its own": {d: ag.Diagnostics{}, t: ThresholdQueryProcessing, want: false},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			if got := IsFailedHealthCheck(tt.d, tt.t); got != tt.want {
				t.Errorf("%v, want %v", got, tt.want)
			}
		})
	}
}

func TestPendingCommit(t *testing.T) {
	t.Parallel()

	s := holder()
	for _, tt := range []struct {
		pending, now time.Duration
		want         Pending
	}{
		{pending: time.Minute, now: 11 * time.Second, want: PendingNothing},
		{pending: 61 * time.Second, now: 11 * time.Second, want: PendingCondition},
		{pending: 61 * time.Second, now: 16 * time.Second, want: PendingTakeOffline},
	} {
		if got := s.DecideOnPendingCommit(tt.pending, tt.now); got != tt.want {
			t.Errorf("pending %s at %s: %q, want %q", tt.pending, tt.now, got, tt.want)
		}
	}
}

// The end of a container proves the end of a grant only when the two can be told to
// belong together: by when each began.
func TestAManagerSaysWhenItBegan(t *testing.T) {
	t.Parallel()
	began := time.Date(2026, 3, 1, 12, 0, 5, 280_000_000, time.FixedZone("CET", 3600))

	s := NewState(
		ag.Run{Replica: "a", PodUID: "pod", Nonce: "run"},
		"uid",
		ag.Timing{},
		Instant{Mono: time.Second, Wall: began},
		Persisted{},
	)
	m := s.ManagerStatus(11 * time.Second)
	if !m.StartedAt.Equal(began) || m.StartedAgo != 10*time.Second {
		t.Errorf("it says that it began at %s, %s ago; want %s, 10s ago", m.StartedAt, m.StartedAgo, began)
	}
}
