package decide

import (
	"fmt"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A promotion of the primary onto itself that has not helped does not hide the block for another
// minute; a wait of some seconds without one is nothing to tell yet.
func TestAPrimaryThatWaitsAgainAfterItsRenewalIsBlockedAtOnce(t *testing.T) {
	t.Parallel()

	onto := ag.RoleChange{Kind: "planned", From: "mssql-0", To: "mssql-0", Result: "done"}
	automatic := ag.RoleChange{Kind: "automatic", From: "mssql-0", To: "mssql-0", Result: "done"}
	for name, tt := range map[string]struct {
		history []ag.RoleChange
		ago     time.Duration
		pending time.Duration
		want    bool
	}{
		"it waits again": {
			history: []ag.RoleChange{onto},
			ago:     15 * time.Second,
			pending: 12 * time.Second,
			want:    true,
		},
		"it has only just begun to": {
			history: []ag.RoleChange{onto},
			ago:     15 * time.Second,
			pending: 5 * time.Second,
			want:    false,
		},
		"it has worked for a while since": {
			history: []ag.RoleChange{onto},
			ago:     10 * time.Minute,
			pending: 12 * time.Second,
			want:    false,
		},
		"it came back by an ordinary failover": {
			history: []ag.RoleChange{automatic},
			ago:     15 * time.Second,
			pending: 12 * time.Second,
			want:    false,
		},
		"it waits for the first time": {
			history: nil,
			ago:     15 * time.Second,
			pending: 12 * time.Second,
			want:    false,
		},
		"nothing waits after it was promoted anew": {
			history: []ag.RoleChange{onto},
			ago:     15 * time.Second,
			pending: 0,
			want:    false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			in := settledInput(t)
			for i := range tt.history {
				tt.history[i].CompletedAt = in.Now.Add(-tt.ago)
			}

			in.Memory.History = tt.history
			in.Memory.LastRoleChangeAt = in.Now.Add(-tt.ago)
			for i := range in.Snapshot.Replicas {
				if r := &in.Snapshot.Replicas[i]; r.Name == "mssql-0" {
					r.Local.CommitPendingFor = tt.pending
				}
			}

			v := newView(in)
			d := newDraft(v)
			if ruleSelfPromotion(v, d) == claimPass || len(d.result.Actions) > 0 {
				t.Fatalf("it does something: %v", d.result.Actions)
			}

			if got := d.hasBlock(ag.ReasonCommitPending); got != tt.want {
				t.Errorf("blocked: %v (%v), want %v", got, d.result.Blocks, tt.want)
			}
		})
	}
}

// Replicas over which a person has chosen the primary, with later changes than its own from a promotion
// of the same number, never follow it: another promotion of it onto itself ends that at once.
func TestAPrimaryChosenOverLaterChangesIsPromotedOntoItselfAtOnce(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		ahead int64
		stale []string
		want  bool
	}{
		"both were passed over":               {ahead: 1, stale: []string{"mssql-1", "mssql-2"}, want: true},
		"they know of a later promotion":      {ahead: 1 << 32, stale: []string{"mssql-1", "mssql-2"}, want: false},
		"nobody has chosen":                   {ahead: 1, stale: nil, want: false},
		"the ladder has its turn with theirs": {ahead: 0, stale: []string{"mssql-1", "mssql-2"}, want: false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in := settledInput(t)
			ago := 15 * time.Second
			in.Memory.History = []ag.RoleChange{{
				Kind:        "planned",
				From:        "mssql-0",
				To:          "mssql-0",
				Result:      "done",
				CompletedAt: in.Now.Add(-ago),
			}}
			in.Memory.LastRoleChangeAt = in.Now.Add(-ago)
			in.Authority.StaleReplicas = tt.stale

			p := in.Snapshot.Find("mssql-0")
			p.Local.RequiredToCommit = 1
			for _, n := range []string{"mssql-1", "mssql-2"} {
				r := in.Snapshot.Find(n)
				r.Local.Sequence = p.Local.Sequence + tt.ahead
				r.SeenByPrimary = &ag.Remote{}
			}

			v := newView(in)
			d := newDraft(v)
			if got := ruleSelfPromotion(v, d) == claimPass; got != tt.want {
				t.Errorf("promoted onto itself: %v, want %v (%+v)", got, tt.want, d.finishedDecision())
			}
		})
	}
}

func TestWithClusterTypeNoneAPersonCanPromoteThePrimaryPastARival(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		ahead    int64
		required int32
		attempts int32
		want     bool
	}{
		"the rival does not follow":      {ahead: 1, required: 1, attempts: repairStepsBeforeSelfPromotion, want: true},
		"repairs have only begun":        {ahead: 1, required: 1, attempts: 1},
		"commits need no secondary":      {ahead: 1, required: 0, attempts: repairStepsBeforeSelfPromotion},
		"its configuration is not newer": {ahead: 0, required: 1, attempts: repairStepsBeforeSelfPromotion},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			in := settledInput(t)
			in.Policy.IsClusterTypeExternal = false
			in.Authority.StaleReplicas = []string{"mssql-1", "mssql-2"}
			in.Memory.Recoveries = []ag.Recovery{{Replica: "mssql-2", Attempts: tt.attempts}}

			primary := in.Snapshot.Find("mssql-0")
			primary.Local.RequiredToCommit = tt.required

			for _, name := range in.Authority.StaleReplicas {
				in.Snapshot.Find(name).Local.Sequence = primary.Local.Sequence + tt.ahead
				in.Snapshot.Find(name).SeenByPrimary = &ag.Remote{}
			}

			v := newView(in)
			d := newDraft(v)

			if ruleSelfPromotion(v, d) == claimPass {
				t.Error("the operator has changed a role by itself")
			}

			if got := d.hasBlock(ag.ReasonCommitPending); got != tt.want {
				t.Errorf("blocked: %v, want %v", got, tt.want)
			}

			request := &ag.Request{ID: "r1", Kind: "failover", Target: "mssql-0", AllowDataLoss: true}
			if got := v.handleRequestForCurrentPrimary(newDraft(v), request, primary) == claimPass; got != tt.want {
				t.Errorf("the request has started a promotion: %v, want %v", got, tt.want)
			}
		})
	}
}

// A former primary that restarts is PRIMARY again, and can tell the real one of a newer configuration. A rejoin then
// erases the higher sequence number on the replicas, but the primary still accepts none of them.
func TestWithClusterTypeNoneAPrimaryThatNoRepairHelpsNamesItsPromotion(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		attempts   int32
		cutOffFrom string
		connected  bool
		want       bool
	}{
		"repairs have not helped":  {attempts: repairStepsBeforeSelfPromotion, want: true},
		"repairs have only begun":  {attempts: 1},
		"the network is the cause": {attempts: repairStepsBeforeSelfPromotion, cutOffFrom: "mssql-0"},
		"they are connected":       {attempts: repairStepsBeforeSelfPromotion, connected: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			in := settledInput(t)
			in.Policy.IsClusterTypeExternal = false

			primary := in.Snapshot.Find("mssql-0")
			primary.Local.RequiredToCommit = 2

			for _, name := range []string{"mssql-1", "mssql-2"} {
				in.Memory.Recoveries = append(in.Memory.Recoveries, ag.Recovery{Replica: name, Attempts: tt.attempts})
				in.Snapshot.Find(name).SeenByPrimary = &ag.Remote{Connected: tt.connected}
				in.Snapshot.Find(name).Manager.CutOffFrom = tt.cutOffFrom
			}

			v := newView(in)
			d := newDraft(v)

			if ruleSelfPromotion(v, d) == claimPass {
				t.Error("the operator has changed a role by itself")
			}

			if got := d.hasBlock(ag.ReasonCommitPending); got != tt.want {
				t.Errorf("blocked: %v, want %v", got, tt.want)
			}

			request := &ag.Request{ID: "r1", Kind: "failover", Target: "mssql-0", AllowDataLoss: true}
			if got := v.handleRequestForCurrentPrimary(newDraft(v), request, primary) == claimPass; got != tt.want {
				t.Errorf("the request has started a promotion: %v, want %v", got, tt.want)
			}
		})
	}
}

// Whatever makes the primary wait, the command that its block names is carried out, and not answered
// with "is primary already".
func TestTheOrderThatABlockedPrimaryNamesIsCarriedOut(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		pending time.Duration
		ahead   int64 // of the two others, which do not follow
		deaf    bool
		blocked bool
	}{
		"a change of the configuration waits again": {pending: 12 * time.Second, blocked: true},
		"nobody follows and the limit is reached":   {deaf: true, ahead: 5, blocked: true},
		"all is well": {},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in := settledInput(t)
			done := ag.RoleChange{
				Kind:        "planned",
				From:        "mssql-0",
				To:          "mssql-0",
				Result:      "done",
				CompletedAt: in.Now.Add(-15 * time.Second),
			}
			in.Memory.History = []ag.RoleChange{done, done, done}
			in.Memory.LastRoleChangeAt = done.CompletedAt

			p := in.Snapshot.Find("mssql-0")
			p.Local.CommitPendingFor = tt.pending
			if tt.deaf {
				in.Authority.StaleReplicas = []string{"mssql-1", "mssql-2"}
				p.Local.RequiredToCommit = 1
				for _, n := range in.Authority.StaleReplicas {
					r := in.Snapshot.Find(n)
					r.Local.Sequence = p.Local.Sequence + tt.ahead
					r.SeenByPrimary = &ag.Remote{}
				}
			}

			v := newView(in)
			d := newDraft(v)
			ruleSelfPromotion(v, d)

			if got := d.hasBlock(ag.ReasonCommitPending); got != tt.blocked {
				t.Fatalf("blocked: %v (%v), want %v", got, d.result.Blocks, tt.blocked)
			}

			in.Request = &ag.Request{ID: "r1", Kind: "failover", Target: "mssql-0", AllowDataLoss: true}
			v = newView(in)
			d = newDraft(v)
			ruleRequest(v, d)

			if r := d.nextMemory.LastResult; tt.blocked == (r != nil && r.Reason == ag.ReasonAlreadyPrimary) {
				t.Errorf("blocked: %v, answer: %+v", tt.blocked, r)
			}
		})
	}
}

// Replicas that knew of a later promotion have told the primary, which refuses every follower since. That
// they were joined anew, and have its own number now, does not end it: another promotion does, at once.
func TestAPrimaryThatWasToldOfALaterPromotionIsPromotedOntoItself(t *testing.T) {
	t.Parallel()

	for name, told := range map[string]bool{"they were of a later promotion": true, "they never were": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in := settledInput(t)
			p := in.Snapshot.Find("mssql-0")

			p.Local.RequiredToCommit = 1
			in.Authority.Sequences = nil
			for _, n := range []string{"mssql-1", "mssql-2"} {
				r := in.Snapshot.Find(n)
				r.Local.Role = ag.RoleResolving
				r.Local.Sequence = p.Local.Sequence
				r.SeenByPrimary = &ag.Remote{}

				if told {
					in.Authority.Sequences = append(in.Authority.Sequences, ag.ReplicaSequence{
						Replica:  n,
						Sequence: p.Local.Sequence + 1<<32,
					})
				}
			}

			v := newView(in)
			if got := ruleSelfPromotion(v, newDraft(v)) == claimPass; got != told {
				t.Errorf("promoted onto itself: %v, want %v", got, told)
			}
		})
	}
}

// A replica that was promoted manually beside the primary has joined again, and the ladder does not make it
// follow: the primary was told of that promotion, and acknowledges nothing, though the other one is in step.
func TestAPrimaryThatDoesNotTakeBackWhatWasPromotedManuallyIsPromotedOntoItself(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		byHand   bool
		attempts int32
		others   int // that follow the primary, beside one
		want     bool
	}{
		"the ladder has had its round": {
			byHand:   true,
			attempts: repairStepsBeforeSelfPromotion,
			others:   0,
			want:     true,
		},
		"most of five are in step": {
			byHand:   true,
			attempts: repairStepsBeforeSelfPromotion,
			others:   2,
			want:     true,
		},
		"the ladder has its turn": {
			byHand:   true,
			attempts: repairStepsBeforeSelfPromotion - 1,
			others:   0,
			want:     false,
		},
		"it has never been promoted here": {
			byHand:   false,
			attempts: repairStepsBeforeSelfPromotion,
			others:   0,
			want:     false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			in := settledInput(t)
			for i := range tt.others {
				more := *in.Snapshot.Find("mssql-2")
				more.Name = fmt.Sprintf("mssql-%d", 3+i)
				in.Snapshot.Replicas = append(in.Snapshot.Replicas, more)
			}

			p := in.Snapshot.Find("mssql-0")
			x := in.Snapshot.Find("mssql-1")
			p.Local.RequiredToCommit = 1
			x.Local.Role = ag.RoleResolving

			x.Local.Sequence = p.Local.Sequence
			x.SeenByPrimary = &ag.Remote{}
			if tt.byHand {
				in.Authority.ManualPromotions = []ag.ManualPromotion{{
					Replica:        x.Name,
					SequenceBefore: p.Local.Sequence,
				}}
			}

			in.Memory.Recoveries = []ag.Recovery{{
				Replica:  x.Name,
				Symptom:  ag.SymptomResolving,
				Since:    in.Now.Add(-time.Minute),
				Attempts: tt.attempts,
				LastMsg:  41104,
			}}

			v := newView(in)
			d := newDraft(v)
			if got := ruleSelfPromotion(v, d) == claimPass; got != tt.want {
				t.Errorf("promoted onto itself: %v, want %v (%+v)", got, tt.want, d.finishedDecision())
			}
		})
	}
}

// With k = 0 a primary without followers may be writing alone: it is left alone unless it turns them away.
func TestAPrimaryThatTurnsReplicasAwayIsDesertedAfterTheRecordWasLost(t *testing.T) {
	t.Parallel()

	for name, change := range map[string]func(*Input, *ag.Replica){
		"deserted":                    func(*Input, *ag.Replica) {},
		"the record was not lost":     func(in *Input, _ *ag.Replica) { in.Authority.Notes.UncheckedReplicas = nil },
		"the ladder has just begun":   func(in *Input, _ *ag.Replica) { in.Memory.Recoveries[0].Attempts = 1 },
		"it has continued without it": func(_ *Input, r *ag.Replica) { r.Local.Sequence-- },
		"the network is cut":          func(_ *Input, r *ag.Replica) { r.Manager.CutOffFrom = "mssql-0" },
	} {
		in := settledInput(t)
		r := in.Snapshot.Replicas
		r[0].Local.RequiredToCommit, r[1].Local.Role, r[1].SeenByPrimary.Connected, r[2].SeenByPrimary.Connected = 0,
			ag.RoleResolving, false, false
		in.Authority.Notes = &ag.Notes{
			UncheckedReplicas: []string{"mssql-1"},
			UpdatedInEpoch:    ag.EpochInfo{Epoch: in.Authority.Epoch},
		}
		in.Memory.Recoveries = []ag.Recovery{{Replica: "mssql-1", Attempts: repairStepsBeforeSelfPromotion}}
		change(&in, &r[1])

		if got := newView(in).noSecondaryIsConnected(&r[0]); got != (name == "deserted") {
			t.Errorf("%s: deserted %t", name, got)
		}
	}
}
