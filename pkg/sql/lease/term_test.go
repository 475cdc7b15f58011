package lease

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

var (
	runOfA = ag.Run{Replica: "a", PodUID: "pod-a", Nonce: "1"}
	runOfB = ag.Run{Replica: "b", PodUID: "pod-b", Nonce: "1"}
)

// stateOfA returns the state of a run whose failover wait is 20 s.
func stateOfA(persisted Persisted) State {
	started := Instant{Wall: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)}
	return NewState(runOfA, "uid", ag.Timing{WriteLease: 20 * time.Second}, started, persisted)
}

func settledRecord(holder ag.Run, epoch int64) ag.Authority {
	return ag.Authority{
		Exists:      true,
		Version:     "1",
		AGUID:       "uid",
		GroupID:     "group",
		Holder:      holder,
		Epoch:       epoch,
		LastPrimary: holder.Replica,
	}
}

func TestTerm_IsRecordedOnlyWithThePrimarysHistory(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		change     func(*ag.Authority)
		isRecorded bool
	}{
		"it follows":           {change: func(*ag.Authority) {}, isRecorded: true},
		"it is stale":          {change: func(r *ag.Authority) { r.StaleReplicas = []string{"a"} }},
		"it may hold more":     {change: func(r *ag.Authority) { r.Notes = &ag.Notes{LostCommitHolders: []string{"a"}} }},
		"a failover runs":      {change: func(r *ag.Authority) { r.Operation = &ag.Operation{} }},
		"another was promoted": {change: func(r *ag.Authority) { r.MaybePrimary = []string{"c"} }},
		"nobody holds it":      {change: func(r *ag.Authority) { r.Holder = ag.Run{} }},
	} {
		record := settledRecord(runOfB, 2)
		c.change(&record)

		state, _ := stateOfA(Persisted{}).ApplyRecord(record, time.Minute)
		if term := state.Persisted.Term; (term.Epoch == 2 && term.Primary == "b") != c.isRecorded {
			t.Errorf("%s: the volume has %+v", name, term)
		}
	}
}

func TestTerm_IsWrittenOnceAndOutlivesTheResource(t *testing.T) {
	t.Parallel()

	first, _ := stateOfA(Persisted{}).ApplyRecord(settledRecord(runOfB, 2), time.Minute)
	if later, _ := first.ApplyRecord(settledRecord(runOfB, 2), time.Hour); !later.Persisted.Equal(first.Persisted) {
		t.Errorf("at rest, %+v has become %+v", first.Persisted, later.Persisted)
	}

	want := Persisted{AGUID: "another", Term: first.Persisted.Term, NominatedIn: 3}
	if kept := first.RecordNomination("a", 3).Persisted.OwnedBy("another"); !kept.Equal(want) {
		t.Errorf("another resource finds %+v, want %+v", kept, want)
	}
}

func TestNomination_LastsUntilItsOutcomeIsKnown(t *testing.T) {
	t.Parallel()

	renewed := settledRecord(runOfB, 2)
	renewed.Version = "2"

	promoting := settledRecord(runOfA, 3)
	promoting.Operation = &ag.Operation{}

	grantedToOther := settledRecord(runOfB, 3)
	grantedToOther.StaleReplicas = []string{"a"}

	for name, c := range map[string]struct {
		record ag.Authority
		want   int64
	}{
		"the grant can still succeed": {record: settledRecord(runOfB, 2), want: 3},
		"it is being promoted":        {record: promoting, want: 3},
		"the Lease is lost":           {want: 3},
		"the grant has failed":        {record: renewed},
		"another replica got it":      {record: grantedToOther},
		"it is the primary":           {record: settledRecord(runOfA, 3)},
	} {
		state, _ := stateOfA(Persisted{}).TakeSeal(Seal{AGUID: "uid", Epoch: 3, Version: "1"}, time.Second)

		state, _ = state.RecordNomination("a", 3).ApplyRecord(c.record, time.Minute)
		if got := state.Persisted.NominatedIn; got != c.want {
			t.Errorf("%s: nominated in epoch %d, want %d", name, got, c.want)
		}
	}
}

func TestNomination_OutlastsLaterOnes(t *testing.T) {
	t.Parallel()

	nominated := stateOfA(Persisted{})
	for _, epoch := range []int64{4, 6, 6, 8} {
		nominated = nominated.RecordNomination("a", epoch)
	}

	apply := func(record ag.Authority) State {
		sealed, _ := nominated.TakeSeal(Seal{AGUID: "uid", Epoch: 8, Version: "0"}, time.Second)
		state, _ := sealed.ApplyRecord(record, time.Minute)

		return state
	}
	unsettled := func(epoch int64) ag.Authority {
		record := settledRecord(runOfB, epoch)
		record.Operation = &ag.Operation{}

		return record
	}

	// Release 0.7.0 keeps the member that it does not know, and records a term beside it.
	rewritten := Persisted{Term: ag.Term{Epoch: 5}, NominatedIn: 8, EarlierNominations: []int64{4, 6}}

	for name, c := range map[string]struct {
		state State
		want  []int64
	}{
		"a third nomination":           {state: nominated, want: []int64{4, 6, 8}},
		"a new resource":               {state: stateOfA(nominated.Persisted.OwnedBy("b")), want: []int64{4, 6, 8}},
		"the newest grant has failed":  {state: apply(unsettled(7)), want: []int64{4, 6}},
		"another replica got it":       {state: apply(unsettled(8)), want: []int64{4, 6}},
		"a term is recorded":           {state: apply(settledRecord(runOfA, 8)), want: []int64{0}},
		"an older release recorded it": {state: stateOfA(rewritten), want: []int64{6, 8}},
	} {
		if got := c.state.ManagerStatus(time.Hour).Nominations(); !slices.Equal(got, c.want) {
			t.Errorf("%s: nominated in the epochs %v, want %v", name, got, c.want)
		}
	}
}

func TestNomination_ALongSeriesKeepsBothEnds(t *testing.T) {
	t.Parallel()

	state := stateOfA(Persisted{})
	for epoch := range int64(100) {
		state = state.RecordNomination("a", epoch+1)
	}

	got := state.Persisted.EarlierNominations
	if len(got) != maxEarlierNominations || got[0] != 1 || got[len(got)-1] != 99 {
		t.Errorf("the earlier nominations are %v", got)
	}
}

func TestContact_RulesOutASuccessorOnlyWithoutAGap(t *testing.T) {
	t.Parallel()

	// The Lease was last renewed at 1 s.
	often := []int{9, 18, 27, 36}

	for name, c := range map[string]struct {
		readsAt []int
		found   ag.Authority
		want    ag.Contact
	}{
		"missing at each read":   {readsAt: often, want: ag.ContactUnbroken},
		"a gap before the loss":  {readsAt: []int{12, 20, 28, 36}, want: ag.ContactBroken},
		"a gap after the loss":   {readsAt: []int{2, 20, 28, 36}, want: ag.ContactBroken},
		"no read of late":        {readsAt: []int{9, 18, 27}, want: ag.ContactBroken},
		"its own, from a backup": {readsAt: often, found: settledRecord(runOfA, 1), want: ag.ContactUnbroken},
		"another's, outdated":    {readsAt: often, found: settledRecord(runOfB, 1), want: ag.ContactBroken},
		"another's":              {readsAt: often, found: settledRecord(runOfB, 3), want: ag.ContactBroken},
		"unreadable":             {readsAt: often, found: ag.Authority{Version: "1"}, want: ag.ContactBroken},
	} {
		state := stateOfA(Persisted{}).RecordLeaseRenewal(settledRecord(runOfA, 2), time.Second)
		for _, seconds := range c.readsAt {
			state, _ = state.ApplyRecord(c.found, time.Duration(seconds)*time.Second)
		}

		if got := state.ManagerStatus(40 * time.Second).Contact; got != c.want {
			t.Errorf("%s: the contact is %q, want %q", name, got, c.want)
		}
	}
}
