package decide

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// termAt returns a term that was recorded the given number of minutes after the start.
func termAt(epoch int64, primary string, minutes int) ag.Term {
	return ag.Term{Epoch: epoch, Primary: primary, At: epochStart.Add(time.Duration(minutes) * time.Minute)}
}

// mssql-0 is PRIMARY in epoch 3, which began at minute 30. mssql-1 follows it, and the Lease is missing.
func TestWithoutALeaseAPrimaryIsTrustedOnlyOnProof(t *testing.T) {
	t.Parallel()

	const adopted, waits, offline = "adopted", "waits", "offline"

	for name, c := range map[string]struct {
		contact ag.Contact
		// third is what mssql-2 reports. It does not respond if this is nil.
		third *ag.ManagerStatus
		want  string
	}{
		"its contact is unbroken":   {contact: ag.ContactUnbroken, want: adopted},
		"its pod is older":          {want: adopted},
		"a gap, and one is missing": {contact: ag.ContactBroken, want: waits},
		"a gap, and all respond": {
			contact: ag.ContactBroken,
			third:   &ag.ManagerStatus{Term: termAt(2, "mssql-2", 20)},
			want:    adopted,
		},
		"another was promoted later": {
			contact: ag.ContactBroken,
			third:   &ag.ManagerStatus{Term: termAt(4, "mssql-2", 40)},
			want:    offline,
		},
		"its clocks stood still meanwhile": {
			contact: ag.ContactUnbroken,
			third:   &ag.ManagerStatus{Term: termAt(4, "mssql-2", 40)},
			want:    offline,
		},
		"another was nominated later": {
			contact: ag.ContactBroken,
			third:   &ag.ManagerStatus{NominatedIn: 4},
			want:    waits,
		},
		"a higher epoch is older, and its contact is unbroken": {
			contact: ag.ContactUnbroken,
			third:   &ag.ManagerStatus{Term: termAt(5, "mssql-2", 20), HighestEpoch: 5, LastHolder: "mssql-2"},
			want:    adopted,
		},
		"a higher epoch is older, after a gap": {
			contact: ag.ContactBroken,
			third:   &ag.ManagerStatus{Term: termAt(5, "mssql-2", 20)},
			want:    waits,
		},
		"a volume is of another group": {
			contact: ag.ContactBroken,
			third:   &ag.ManagerStatus{Term: ag.Term{GroupID: "another", Epoch: 9, Primary: "mssql-2"}},
			want:    adopted,
		},
	} {
		in := settledInput(t)
		in.Authority = ag.Authority{}
		in.Snapshot.Replicas[0].Manager.Contact = c.contact
		in.Snapshot.Replicas[0].Manager.Term = termAt(3, "mssql-0", 30)
		in.Snapshot.Replicas[1].Manager.Term = termAt(3, "mssql-0", 30)

		if third := &in.Snapshot.Replicas[2]; c.third == nil {
			third.Manager, third.Local = ag.ManagerStatus{}, ag.Local{Reach: ag.ReachTimeout}
		} else {
			third.Manager = *c.third
			third.Manager.Reach = ag.ReachOK
		}

		got := waits

		for _, action := range Decide(in).Actions {
			if swap, ok := action.(ag.Swap); ok && swap.Next.Holder.Replica == "mssql-0" {
				got = adopted
			} else if _, ok := action.(ag.TakeOffline); ok {
				got = offline
			}
		}

		if got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// mssql-0 and mssql-1 have the highest sequence number and the most log. mssql-2 was forced after their term.
func TestWithoutALeaseTheLastPrimaryIsOfferedFirst(t *testing.T) {
	t.Parallel()

	for name, forced := range map[string]ag.ManagerStatus{
		"its volume records the term": {Term: termAt(4, "mssql-2", 40)},
		"it crashed just after FORCE": {Term: termAt(1, "mssql-2", 10), NominatedIn: 4},
	} {
		v := viewWithoutLease(t, [3]resolving{{term: 3, log: "7"}, {term: 3, log: "7"}, {term: 2, log: "6"}})
		v.snapshot.Replicas[0].Manager.Term = termAt(3, "mssql-0", 30)
		v.snapshot.Replicas[1].Manager.Term = termAt(3, "mssql-0", 30)
		v.snapshot.Replicas[2].Manager.Term = forced.Term
		v.snapshot.Replicas[2].Manager.NominatedIn = forced.NominatedIn
		v = v.withRecreatedRecord()

		elected := v.holdElection(electionOptions{})
		if elected.winner != "" || elected.steps.offer() == nil ||
			!slices.Equal(elected.steps.offer().Targets, []string{"mssql-2", "mssql-0"}) {
			t.Errorf("%s: the winner is %q, and the offer %v: %s",
				name, elected.winner, elected.steps.offer(), elected.why)
		}

		if target := v.chooseReplicaToForce(newDraft(v)); target != nil && target.Name != "mssql-2" {
			t.Errorf("%s: allowDataLoss forces %s", name, target.Name)
		}
	}
}

func TestTheFirstEntryOfARebuiltStatusIsNoPromotion(t *testing.T) {
	t.Parallel()

	history := []ag.RoleChange{{Kind: ag.ChangeBootstrap, Result: ag.ChangeDone, To: "mssql-1", Epoch: 7}}
	if last := collectTerms(settledInput(t).Snapshot, history).lastPromoted(); last != "mssql-0" {
		t.Errorf("the last primary is %s, want mssql-0", last)
	}
}

// Two forced failovers have left three histories. The last primary has restarted, and shows no recovery fork.
func TestAChoiceBetweenOtherForksAlsoOffersTheLastPrimary(t *testing.T) {
	t.Parallel()

	v := viewWithoutLease(t, [3]resolving{{term: 3, log: "7"}, {term: 3, log: "7"}, {term: 2, log: "6"}})
	for i, fork := range []string{"first", "second", ""} {
		replica := &v.snapshot.Replicas[i]
		replica.Local.Databases[0].RecoveryFork = fork
		replica.Manager.Term = termAt(int64(i+1), replica.Name, 10*i)
	}

	want := []string{"mssql-2", "mssql-0", "mssql-1"}

	offer := v.withRecreatedRecord().holdElection(electionOptions{}).steps.offer()
	if !slices.Equal(offer.Targets, want) {
		t.Errorf("the offer is %v, want %v", offer.Targets, want)
	}
}

// mssql-0 was away while mssql-3 was the primary, which has since been scaled away. The others have followed it.
func TestAPrimaryThatWasScaledAwayStillCountsAsLater(t *testing.T) {
	t.Parallel()

	v := viewWithoutLease(t, [3]resolving{{term: 3, log: "7"}, {term: 2, log: "6"}, {term: 2, log: "6"}})
	v.snapshot.Replicas[0].Manager.Term = termAt(3, "mssql-0", 30)
	v.snapshot.Replicas[1].Manager.Term = termAt(4, "mssql-3", 40)
	v.snapshot.Replicas[2].Manager.Term = termAt(4, "mssql-3", 40)

	elected := v.withRecreatedRecord().holdElection(electionOptions{})
	if elected.winner != "" || elected.steps.offer() == nil || elected.steps.offer().Targets[0] == "mssql-0" {
		t.Errorf("the winner is %q, and the offer %v: %s", elected.winner, elected.steps.offer(), elected.why)
	}
}

// The Lease was restored to a moment at which mssql-0 held it. mssql-2 was promoted later, and does not respond.
func TestAnOlderLeaseIsNeitherUpdatedNorGivesTheLabel(t *testing.T) {
	t.Parallel()

	in := settledInput(t)
	in.Authority.ChangeCount = 23
	in.Authority.Sequences = nil
	in.Memory.HighestChangeCount = 26
	in.Snapshot.Replicas[0].Manager.Contact = ag.ContactBroken
	in.Snapshot.Replicas[0].Pod.RoleLabel = ag.RoleUnknown
	in.Snapshot.Replicas[2].Manager, in.Snapshot.Replicas[2].Local = ag.ManagerStatus{}, ag.Local{
		Reach: ag.ReachTimeout,
	}

	if actions := Decide(in).Actions; len(actions) > 0 {
		t.Errorf("the actions are %v, want none", actions)
	}
}

// mssql-0 was cut off while mssql-2 was forced, which is off now. Then mssql-0 has renewed the restored Lease.
func TestRenewingARestoredLeaseProvesNoContact(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		seenByPrimary          int64
		isRecreated, isTrusted bool
	}{
		"it has missed changes":                   {seenByPrimary: 23},
		"it has not read the recreated Lease yet": {seenByPrimary: 23, isRecreated: true},
		"it knows that the Lease is old":          {seenByPrimary: 26, isTrusted: true},
	} {
		in := settledInput(t)
		in.Authority.ChangeCount = 23
		in.Memory.HighestChangeCount = 26
		in.Snapshot.Replicas[0].Manager.Contact = ag.ContactUnbroken
		in.Snapshot.Replicas[0].Manager.HighestChangeCount = c.seenByPrimary
		in.Snapshot.Replicas[2].Manager = ag.ManagerStatus{}
		in.Snapshot.Replicas[2].Local = ag.Local{Reach: ag.ReachTimeout}

		if c.isRecreated {
			in.Authority = newView(in).recreatedRecord(nil /* no holder */)
		}

		isTrusted := !newView(in).withRecreatedRecord().mayHaveSuccessor(&in.Snapshot.Replicas[0])
		if isTrusted != c.isTrusted {
			t.Errorf("%s: the primary is trusted: %t, want %t", name, isTrusted, c.isTrusted)
		}
	}
}

// mssql-2 is asynchronous, and was forced while it lagged. It has restarted since, and shows no recovery fork.
func TestAnAsynchronousLastPrimaryIsOfferedFirstDespiteItsShorterLog(t *testing.T) {
	t.Parallel()

	v := viewWithoutLease(t, [3]resolving{{term: 3, log: "7"}, {term: 3, log: "7"}, {term: 2, log: "6"}})
	v.snapshot.Replicas[2].Mode = ag.ModeAsynchronous

	for i, fork := range []string{"first", "second", ""} {
		replica := &v.snapshot.Replicas[i]
		replica.Local.Databases[0].RecoveryFork = fork
		replica.Manager.Term = termAt(int64(i+1), replica.Name, 10*i)
	}

	offered := v.withRecreatedRecord().holdElection(electionOptions{}).steps
	if want := []string{"mssql-2", "mssql-0", "mssql-1"}; !slices.Equal(offered.offer().Targets, want) {
		t.Errorf("the offer is %v, want %v", offered.offer().Targets, want)
	}

	// Each choice also loses the commits of the third replica.
	for _, step := range offered {
		if want := "the commits that " + step.forced + " lacks are lost"; step.Cost != want {
			t.Errorf("the cost is %q, want %q", step.Cost, want)
		}
	}
}

// mssql-0 was the primary, and mssql-1 has an older history. The forced failover to mssql-2 may never have happened.
func TestAChoiceAfterANominationAlsoOffersTheLastConfirmedPrimary(t *testing.T) {
	t.Parallel()

	v := viewWithoutLease(t, [3]resolving{{term: 2, log: "7"}, {term: 3, log: "6"}, {term: 1, log: "5"}})
	v.snapshot.Replicas[0].Manager.Term = termAt(4, "mssql-0", 40)
	v.snapshot.Replicas[1].Manager.Term = termAt(2, "mssql-1", 20)
	v.snapshot.Replicas[2].Manager.NominatedIn = 5

	offer := v.withRecreatedRecord().refuseIfOfEarlierTerm("mssql-1").steps.offer()
	if want := []string{"mssql-2", "mssql-1", "mssql-0"}; !slices.Equal(offer.Targets, want) {
		t.Errorf("the offer is %v, want %v", offer.Targets, want)
	}
}
