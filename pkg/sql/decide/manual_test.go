package decide

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A person's FAILOVER was over before it was seen: its replica was taken offline, and does not say that
// it was the primary.
// Two have the configuration of that promotion. A third, which did not follow, must tell that it was not
// promoted itself.
func TestAPromotionThatNoReplicaOwnsUpToIsFollowed(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		change func(other, found *ag.Replica)
		want   string
	}{
		"it has an earlier configuration": {change: func(_, _ *ag.Replica) {}, want: "mssql-1"},
		"it does not answer": {
			change: func(other, _ *ag.Replica) { other.Local.Reach = ag.ReachTimeout },
			want:   "",
		},
		"it has another volume": {change: func(other, _ *ag.Replica) { other.Pod.PVCUID = "new" }, want: ""},
		"the primary wrote without one": {
			change: func(_, found *ag.Replica) {
				for i := range found.SeenByPrimary.Databases {
					found.SeenByPrimary.Databases[i].FailoverReady = false
				}
			},
			want: "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(4)
			w.runQuietly(5 * time.Second)

			in, ok := w.input()
			if !ok {
				t.Fatal("the controller cannot read the Lease")
			}

			for i := range in.Snapshot.Replicas[1:] {
				l := &in.Snapshot.Replicas[i+1].Local

				l.Role = ag.RoleResolving
				l.PrimaryName = ""
				if i < 2 {
					l.Sequence += 1 << 32
				}
			}

			tt.change(in.Snapshot.Find("mssql-3"), in.Snapshot.Find("mssql-2"))

			got := ""
			if x := newView(in).findEndedManualPromotion(); x != nil {
				got = x.Name
			}

			if got != tt.want {
				t.Errorf("promoted manually: %q, want %q", got, tt.want)
			}
		})
	}
}

// A switchover's target has become PRIMARY unseen, and a person has promoted the old primary beside it.
func TestAManualPromotionBesideAnUnconfirmedTargetNeedsProof(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		change   func(old, target *ag.Replica)
		disputed bool
	}{
		"it has no more": {change: func(_, _ *ag.Replica) {}, disputed: false},
		"it is silent": {
			change:   func(_, target *ag.Replica) { target.Local = ag.Local{Reach: ag.ReachTimeout} },
			disputed: true,
		},
		"it has more log": {
			change:   func(old, _ *ag.Replica) { old.Local.Databases[0].HardenedLSN = "1" },
			disputed: true,
		},
		"it was a FORCE": {
			change: func(old, target *ag.Replica) {
				old.Local.Databases[0].RecoveryFork, target.Local.Databases[0].RecoveryFork = "new", "old"
			},
			disputed: true,
		},
	} {
		in := settledInput(t)
		r := in.Snapshot.Replicas
		in.Authority.MaybePrimary = []string{"mssql-1", "mssql-0"}

		in.Authority.ManualPromotions = []ag.ManualPromotion{{Replica: "mssql-0", SequenceBefore: r[0].Local.Sequence}}
		for i := range r {
			r[i].Local.Role = ag.RoleResolving
			r[i].Local.Sequence += 1 << 32
		}

		tt.change(&r[0], &r[1])

		if b := newView(in).holdElection(electionOptions{}); b.reason == ag.ReasonTwoPrimaries != tt.disputed {
			t.Errorf("%s: elected %q: %s", name, b.winner, b.why)
		}
	}
}

// The target of a switchover, mssql-1, is cut off before its promotion is confirmed. The two other replicas have raised
// sequence numbers: from following it, or because a person has forced mssql-0 unseen.
func TestAnUnseenForceBesideAnUnconfirmedTargetIsNotElected(t *testing.T) {
	t.Parallel()

	suspended := ag.Database{Suspended: true, SuspendReason: ag.SuspendedByPartner}
	restarted := ag.Database{Suspended: true, SuspendReason: ag.SuspendedBeforeRestart}

	cases := map[string]struct {
		ownFork   string
		otherCopy ag.Database
		isForced  bool
	}{
		"both have followed the target":        {"old", ag.Database{RecoveryFork: "old"}, false},
		"the forks differ":                     {"new", ag.Database{RecoveryFork: "old"}, true},
		"no fork shows":                        {"", ag.Database{}, false},
		"no fork shows, a copy is suspended":   {"", suspended, true},
		"a restart hides why it was suspended": {"", restarted, true},
	}

	for name, c := range cases {
		in := settledInput(t)
		in.Authority.MaybePrimary = []string{"mssql-1"}
		in.Snapshot.Find("mssql-1").Local = ag.Local{Reach: ag.ReachTimeout}

		oldPrimary, other := in.Snapshot.Find("mssql-0"), in.Snapshot.Find("mssql-2")
		for _, replica := range []*ag.Replica{oldPrimary, other} {
			replica.Local.Role, replica.Local.PrimaryName = ag.RoleResolving, ""
			replica.Local.Sequence += 1 << 32
		}

		oldPrimary.Local.Databases[0].RecoveryFork = c.ownFork
		otherCopy := &other.Local.Databases[0]
		otherCopy.RecoveryFork = c.otherCopy.RecoveryFork
		otherCopy.Suspended, otherCopy.SuspendReason = c.otherCopy.Suspended, c.otherCopy.SuspendReason

		elected := newView(in).holdElection(electionOptions{})
		if personChooses := elected.reason == ag.ReasonTwoPrimaries; personChooses != c.isForced {
			t.Errorf("%s: elected %q: %s", name, elected.winner, elected.why)
		}
	}
}

// The target is back, and the election relies on it. A replica that was forced meanwhile can have the same number.
func TestAReplicaOnAnotherForkIsNotLevelWithTheLastPrimary(t *testing.T) {
	t.Parallel()

	for fork, want := range map[string]string{"old": "mssql-0", "new": "mssql-1"} {
		in := settledInput(t)
		in.Authority.MaybePrimary, in.Authority.StaleReplicas = []string{"mssql-1"}, []string{"mssql-1"}
		in.Snapshot.Find("mssql-2").Local = ag.Local{Reach: ag.ReachTimeout}

		oldPrimary, target := in.Snapshot.Find("mssql-0"), in.Snapshot.Find("mssql-1")
		for _, replica := range []*ag.Replica{oldPrimary, target} {
			replica.Local.Role = ag.RoleResolving
			replica.Local.Sequence += 1 << 32
		}

		oldPrimary.Local.Databases[0].RecoveryFork, target.Local.Databases[0].RecoveryFork = fork, "old"

		if elected := newView(in).holdElection(electionOptions{avoid: target.Name}); elected.winner != want {
			t.Errorf("on the %s fork: elected %q, want %s: %s", fork, elected.winner, want, elected.why)
		}
	}
}

func TestSwappedVolumesStillTellOfAManualPromotion(t *testing.T) {
	t.Parallel()

	for later, winner := range map[int64]string{0: "mssql-0", 1 << 32: ""} {
		in := settledInput(t)
		r := in.Snapshot.Replicas
		r[0].Local.Role = ag.RoleResolving
		r[1].Local.Sequence += later
		r[1].Local, r[2].Local = r[2].Local, r[1].Local

		if b := newView(in).holdElection(electionOptions{}); b.winner != winner {
			t.Errorf("later by %d: elected %q, want %q: %s", later, b.winner, winner, b.why)
		}
	}
}

func TestWithoutARecordAPersonChoosesBetweenTwoLastPrimaries(t *testing.T) {
	t.Parallel()

	for named, blocked := range map[string]bool{"mssql-1": false, "mssql-2": true} {
		in := settledInput(t)
		r := in.Snapshot.Replicas
		in.Authority.LastPrimary = ""
		r[0].Local.Role = ag.RoleResolving

		r[1].Local.PrimaryName, r[2].Local.PrimaryName = "mssql-1", named
		if b := newView(in).holdElection(electionOptions{}); b.reason == ag.ReasonTwoPrimaries != blocked {
			t.Errorf("mssql-2 names %s: elected %q: %s", named, b.winner, b.why)
		}
	}
}

// A replica that has missed one promotion is forced unseen: its number is then of the same promotion as
// the last primary's.
func TestAnUnseenForceWithTheLastPrimarysNumberIsNotElected(t *testing.T) {
	t.Parallel()

	for named, blocked := range map[string]bool{"mssql-0": false, "mssql-1": true} {
		in := settledInput(t)
		r := in.Snapshot.Replicas
		before := r[1].Local.Sequence
		in.Authority.Sequences = []ag.ReplicaSequence{
			{Replica: "mssql-0", Sequence: before + 1<<32},
			{Replica: "mssql-1", Sequence: before},
		}
		r[0].Local = ag.Local{Reach: ag.ReachTimeout}

		r[1].Local.Sequence, r[1].Local.PrimaryName = before+1<<32, named
		if b := newView(in).holdElection(electionOptions{}); b.reason == ag.ReasonTwoPrimaries != blocked {
			t.Errorf("it names %s: elected %q: %s", named, b.winner, b.why)
		}
	}
}

// A secondary that steps aside has the primary's newest number, and lacks what is committed from then on.
// A person forces it while the primary is silent: its number of before is no proof that it was complete.
func TestAForcedReplicaThatHadSteppedAsideIsNotElected(t *testing.T) {
	t.Parallel()

	for _, seen := range []bool{true, false} {
		for _, aside := range []bool{true, false} {
			in := settledInput(t)

			r := in.Snapshot.Replicas
			for i := range r {
				r[i].Local.Sequence++
			}

			r[1].Local.Databases[0].FailoverReady = !aside
			in.Authority = swapped(t, Decide(in))

			r[0].Local = ag.Local{Reach: ag.ReachTimeout}
			r[1].Local.Sequence, r[1].Local.PrimaryName, r[1].Local.Databases[0].FailoverReady = r[1].Local.Sequence+
				1<<32, "mssql-1", true
			if seen {
				r[1].Local.Role = ag.RolePrimary
				in.Authority = swapped(t, Decide(in))
			}

			r[1].Local.Role = ag.RoleResolving

			if b := newView(in).holdElection(electionOptions{}); b.reason == ag.ReasonTwoPrimaries != aside ||
				b.winner == "mssql-1" == aside {
				t.Errorf("seen PRIMARY: %t, stepped aside: %t: elected %q: %s", seen, aside, b.winner, b.why)
			}
		}
	}
}

func TestTheNoteOfALeftOutReplicaLastsUntilItIsSeenSynchronized(t *testing.T) {
	t.Parallel()
	in := settledInput(t)

	r := in.Snapshot.Replicas
	local := r[1].Local
	for _, step := range []struct {
		what   string
		change func()
		noted  bool
	}{
		{what: "it steps aside", change: func() { r[1].Local.Databases[0].FailoverReady = false }, noted: true},
		{
			what:   "it stops",
			change: func() { r[1].Local = ag.Local{Reach: ag.ReachTimeout}; r[0].Local.Sequence++ },
			noted:  true,
		},
		{
			what:   "it is back",
			change: func() { r[1].Local = local; r[1].Local.Databases[0].FailoverReady = true },
			noted:  false,
		},
	} {
		step.change()

		in.Authority = swapped(t, Decide(in))
		if got := in.Authority.Notes.LeftOut; slices.Contains(got, "mssql-1") != step.noted || len(got) > 1 {
			t.Errorf("%s: left out are %v", step.what, got)
		}
	}
}

// swapped is the record that the decision asks for.
func swapped(t *testing.T, d ag.Decision) ag.Authority {
	t.Helper()

	for _, a := range d.Actions {
		if s, ok := a.(ag.Swap); ok {
			return s.Next
		}
	}

	t.Fatalf("the record is not changed:\n%s", Explain(d))

	return ag.Authority{}
}
