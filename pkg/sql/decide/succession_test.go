package decide

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func (w *world) succession() (out string) {
	s, _ := w.lease.Succession()
	for _, t := range s.Starts {
		out += fmt.Sprintf("epoch %d: %s continues epoch %d from %q, again=%t forced=%t\n",
			t.Epoch, t.Replica, t.Previous, t.Positions.Of("orders"), t.Again, t.Forced)
	}

	return out
}

// inputWithNominee is a pass in which mssql-1 is about to be promoted in epoch 3. mssql-0 began epoch 2 at LSN 100.
func inputWithNominee(t *testing.T) (Input, *ag.Replica) {
	in := settledInput(t)
	to := in.Snapshot.Find("mssql-1")
	a := &in.Authority
	to.Local.Databases[0].HardenedLSN = "200"
	a.Epoch, a.Holder, a.Operation = 3, runOf(to), &ag.Operation{Phase: ag.PhaseFencing}
	a.Notes = &ag.Notes{
		UpdatedInEpoch: ag.EpochInfo{Epoch: 3},
		Succession: ag.Succession{
			Epoch:    3,
			Holder:   a.Holder.Identity(),
			Previous: 2,
			Starts: []ag.EpochStart{
				{
					Epoch:     2,
					Previous:  1,
					Replica:   "mssql-0",
					Sequence:  to.Local.Sequence - 1,
					Positions: ag.Position("orders", "100"),
				},
			},
		},
	}

	return in, to
}

func promotedRecord(in Input) ag.Authority {
	next := in.Authority.Clone()
	next.Operation.Phase = ag.PhasePromoting
	newView(in).noteSuccession(&next)

	return next
}

func TestAStartClaimsOnlyTheLogOfThePreviousPrimary(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		change   func(*ag.Authority, *ag.Local)
		previous int64
		lsn      string
	}{
		"it has followed": {change: func(*ag.Authority, *ag.Local) {}, previous: 2, lsn: "200"},
		"a log backup ends above": {
			change:   func(_ *ag.Authority, l *ag.Local) { l.Databases[0].BackedUpLSN = "201" },
			previous: 2,
			lsn:      "201",
		},
		"the server shows none": {
			change:   func(_ *ag.Authority, l *ag.Local) { l.Databases[0].HardenedLSN = "4294967295429496729500001" },
			previous: 2,
			lsn:      "",
		},
		"it has not heard of it": {
			change:   func(_ *ag.Authority, l *ag.Local) { l.Sequence-- },
			previous: 2,
			lsn:      "100",
		},
		"that one is unconfirmed": {
			change: func(a *ag.Authority, _ *ag.Local) {
				a.LastPrimary = "mssql-1"
				a.MaybePrimary = []string{"mssql-0"}
			},
			previous: 2,
			lsn:      "100",
		},
		"an unrecorded promotion": {
			change:   func(a *ag.Authority, _ *ag.Local) { a.MaybePrimary = []string{"mssql-2"} },
			previous: 0,
			lsn:      "200",
		},
		"a promotion by hand": {
			change: func(a *ag.Authority, _ *ag.Local) {
				a.ManualPromotions = []ag.ManualPromotion{{Replica: "mssql-2"}}
			},
			previous: 0,
			lsn:      "200",
		},
		"forced and stale": {
			change: func(a *ag.Authority, _ *ag.Local) {
				a.Notes.UpdatedInEpoch.Forced = true
				a.StaleReplicas = []string{"mssql-1"}
			},
			previous: 0,
			lsn:      "200",
		},
		"an older release granted": {
			change:   func(a *ag.Authority, _ *ag.Local) { a.Epoch = 5 },
			previous: 4,
			lsn:      "200",
		},
		"an older release promoted": {
			change:   func(a *ag.Authority, _ *ag.Local) { a.Operation.Phase = ag.PhasePromoting },
			previous: 0,
			lsn:      "",
		},
		"it has written since": {
			change:   func(a *ag.Authority, _ *ag.Local) { a.Operation.Phase = ag.PhaseDemoting },
			previous: 0,
			lsn:      "",
		},
	} {
		in, to := inputWithNominee(t)
		c.change(&in.Authority, &to.Local)

		s, _ := promotedRecord(in).Succession()
		if got, _ := s.Start(s.Epoch); got.Previous != c.previous || got.Positions.Of("orders") != c.lsn || got.Again {
			t.Errorf("%s: %+v, want epoch %d up to %q", name, got, c.previous, c.lsn)
		}
	}
}

func TestMsg41142SkipsAnEpochOnlyIfNoEarlierFailoverTookEffect(t *testing.T) {
	t.Parallel()

	for raised, want := range []bool{true, false} {
		in, to := inputWithNominee(t)
		in.Authority = promotedRecord(in)

		in.Memory.Promotion = &ag.Promotion{Replica: to.Name, Epoch: 3, Msg: ag.MsgNotSynchronized}
		to.Local.Sequence += int64(raised)
		if got := newView(in).epochHadNoPrimary(); got != want {
			t.Errorf("sequence number raised by %d: skipped is %t", raised, got)
		}
	}
}

func TestACanceledFailoverSkipsItsEpochOnlyIfItsTargetWasNeverPrimary(t *testing.T) {
	t.Parallel()

	const neverPromoted = "it was never promoted"

	for name, change := range map[string]func(*ag.Authority, *ag.Replica){
		neverPromoted:              func(*ag.Authority, *ag.Replica) {},
		"it was seen as primary":   func(a *ag.Authority, to *ag.Replica) { a.LastPrimary = to.Name },
		"it was sent FAILOVER":     func(a *ag.Authority, to *ag.Replica) { a.MaybePrimary = []string{to.Name} },
		"it is PRIMARY":            func(_ *ag.Authority, to *ag.Replica) { to.Local.Role = ag.RolePrimary },
		"it does not respond":      func(_ *ag.Authority, to *ag.Replica) { *to = ag.Replica{Name: to.Name} },
		"an older release granted": func(a *ag.Authority, _ *ag.Replica) { a.Epoch++ },
		"a person has promoted a replica": func(a *ag.Authority, _ *ag.Replica) {
			a.ManualPromotions = []ag.ManualPromotion{{Replica: "mssql-2"}}
		},
	} {
		in, to := inputWithNominee(t)
		in.Authority.Operation = nil
		change(&in.Authority, to)

		if got := newView(in).epochHadNoPrimary(); got != (name == neverPromoted) {
			t.Errorf("%s: skipped is %t", name, got)
		}
	}
}

func TestTheLeaseStaysSmallWith800Databases(t *testing.T) {
	t.Parallel()

	in, to := inputWithNominee(t)
	const lsn = "1234567890123456789000001"
	for i := range 800 {
		to.Local.Databases = append(to.Local.Databases, ag.Database{Name: fmt.Sprintf("%0128d", i), HardenedLSN: lsn})
	}

	size := func(a ag.Authority) int {
		text, _ := json.Marshal(a.Notes)
		return len(text)
	}
	one := promotedRecord(in)
	start := one.Notes.Succession.Starts[1]
	in.Authority.Notes.Succession.Starts = slices.Repeat([]ag.EpochStart{start}, 10)

	many := promotedRecord(in)
	starts := many.Notes.Succession.Starts
	if size(one) > 29_000 ||
		size(many) > 58_000 ||
		starts[len(starts)-1].Positions.Of(to.Local.Databases[800].Name) != lsn {
		t.Errorf("%d bytes after one promotion, %d after many", size(one), size(many))
	}

	w := newWorld(3)
	w.runQuietly(5 * time.Second)
	w.lease.Notes.Succession = ag.Succession{Epoch: w.lease.Epoch, Holder: w.lease.Holder.Identity(), Starts: starts}
	w.runQuietly(9 * time.Minute)
	before := size(w.lease)
	w.runQuietly(2 * time.Minute)

	if before < 28_000 || size(w.lease) > 1000 {
		t.Errorf("%d bytes after 9 minutes, %d after 11", before, size(w.lease))
	}
}

// The Lease was recreated, and mssql-1 is about to be promoted. All volumes record that mssql-0 began epoch 2.
func TestAfterALostLeaseAStartInheritsOnlyTheLastTerm(t *testing.T) {
	t.Parallel()

	last := termAt(2, "mssql-0", 30)

	for name, c := range map[string]struct {
		change   func(a *ag.Authority, former, nominee, third *ag.Replica)
		inherits bool
	}{
		"it has followed": {change: func(_ *ag.Authority, _, _, _ *ag.Replica) {}, inherits: true},
		"a third volume is older": {
			change:   func(_ *ag.Authority, _, _, third *ag.Replica) { third.Manager.Term = termAt(1, "mssql-2", 10) },
			inherits: true,
		},
		"it is forced": {
			change: func(a *ag.Authority, _, _, _ *ag.Replica) { a.Notes.UpdatedInEpoch.Forced = true },
		},
		"the Lease knows the last primary": {
			change: func(a *ag.Authority, _, _, _ *ag.Replica) { a.LastPrimary = "mssql-0" },
		},
		"a promotion was sent since": {
			change: func(a *ag.Authority, _, _, _ *ag.Replica) { a.MaybePrimary = []string{"mssql-2"} },
		},
		"its volume records no term": {
			change: func(_ *ag.Authority, _, nominee, _ *ag.Replica) { nominee.Manager.Term = ag.Term{} },
		},
		"another was nominated later": {
			change: func(_ *ag.Authority, _, _, third *ag.Replica) { third.Manager.NominatedIn = 3 },
		},
		"a lower epoch is later": {
			change: func(_ *ag.Authority, _, _, third *ag.Replica) { third.Manager.Term = termAt(1, "mssql-2", 40) },
		},
		"an instance manager is silent": {
			change: func(_ *ag.Authority, _, _, third *ag.Replica) { third.Manager = ag.ManagerStatus{} },
		},
		"the last primary has a new volume": {
			change: func(_ *ag.Authority, former, _, _ *ag.Replica) { former.Manager.Term = ag.Term{} },
		},
		"it has missed a promotion": {
			change: func(_ *ag.Authority, former, _, _ *ag.Replica) { former.Local.Sequence += 1 << 32 },
		},
		"a person has promoted it": {
			change: func(_ *ag.Authority, _, nominee, _ *ag.Replica) { nominee.Local.PrimaryName = nominee.Name },
		},
	} {
		in, nominee := inputWithNominee(t)
		in.Authority.LastPrimary = ""

		for i := range in.Snapshot.Replicas {
			in.Snapshot.Replicas[i].Manager.Term = last
		}

		c.change(&in.Authority, in.Snapshot.Find("mssql-0"), nominee, in.Snapshot.Find("mssql-2"))

		s, _ := promotedRecord(in).Succession()
		if got, _ := s.Start(s.Epoch); (got.Inherited == last) != c.inherits || got.Again {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
