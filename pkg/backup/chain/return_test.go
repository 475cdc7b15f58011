package chain_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// twoFailovers describes an archive. A is the primary until minute 25, and B, which has its log up to block 3, until
// minute 55. Then a person returns to the copy of A, which has its own log up to block 6.
type twoFailovers struct {
	// Without a Lease, a term names the last one in the archive as its previous one. With a Lease, a return names none.
	withoutLease bool
	// tailOfA and tailOfB are true if a log backup has the last commits of that primary.
	tailOfA, tailOfB bool
	// returnsTo is the replica of the third term.
	returnsTo string
}

func inTerm(term chain.Term) func(*chain.Set) {
	return func(s *chain.Set) {
		s.Epoch = term.Epoch
		s.PreviousEpoch = term.PreviousEpoch
		s.Replica = term.Replica
		s.TermSince = term.Since
		s.TermForced = term.Forced

		start := term.Databases[0]
		s.TermStartLSN = start.StartLSN
		s.FirstFork = start.Fork
		s.LastFork = start.Fork
	}
}

func leaving(fork string, block uint32) func(*chain.Set) {
	return func(s *chain.Set) { s.FirstFork, s.ForkPointLSN = fork, lsn(block) }
}

func termOf(epoch int64, replica string, since int, fork string, start uint32) chain.Term {
	return chain.Term{
		Epoch:         epoch,
		PreviousEpoch: epoch - 1,
		Replica:       replica,
		Since:         minute(since),
		Forced:        epoch > 1,
		Databases:     []chain.TermDatabase{{Database: "orders", Fork: fork, StartLSN: lsn(start)}},
	}
}

func (f twoFailovers) archive() chain.Archive {
	backedUpOnA := uint32(2)
	if f.tailOfA {
		backedUpOnA = 5
	}

	first := termOf(1, "A", -1, "a", 1)

	second := termOf(2, "B", 25, "b", 3)
	third := termOf(3, f.returnsTo, 55, "c", backedUpOnA)
	if !f.withoutLease {
		third = termOf(3, f.returnsTo, 55, "c", 6)
		third.PreviousEpoch = 0
	}

	sets := []chain.Set{
		set("f1", 0, 1, 1, inTerm(first)),
		set("lA", 10, 1, 2, inTerm(first)),
		set("lB1", 30, 2, 4, inTerm(second), leaving("a", 3)),
		set("dB", 31, 4, 4, inTerm(second)),
		set("lB2", 40, 4, 5, inTerm(second)),
		set("lC1", 60, backedUpOnA, 7, inTerm(third), leaving("a", 6)),
		set("dC", 62, 8, 8, inTerm(third)),
		set("lC2", 70, 7, 9, inTerm(third)),
	}
	if f.tailOfA {
		sets = append(sets, set("lAtail", 20, 2, 5, inTerm(first)))
	}

	if f.tailOfB {
		sets = append(sets, set("lBtail", 50, 5, 12, inTerm(second)))
	}

	return chain.Archive{Sets: sets, Terms: []chain.Term{first, second, third}}
}

func without(a chain.Archive, ids ...string) chain.Archive {
	a.Sets = slices.DeleteFunc(slices.Clone(a.Sets), func(s chain.Set) bool { return slices.Contains(ids, s.ID) })
	return a
}

const latest = -1

func planAt(a chain.Archive, at int) (chain.Restore, error) {
	if at == latest {
		return chain.Plan(a, "orders", time.Time{}, nil)
	}

	return chain.Plan(a, "orders", minute(at), nil)
}

// outcome gives the steps of a plan, and its loss in minutes.
func outcome(a chain.Archive, at int) string {
	r, err := planAt(a, at)
	if _, refused := errors.AsType[*chain.Unreachable](err); refused {
		return "refused"
	}

	var words []string
	for _, step := range r.Steps {
		words = append(words, step.Set.ID)
	}

	if l := r.Loss; l != nil {
		verdict := "may lack"
		if l.Abandoned {
			verdict = "abandoned"
		}

		from := l.From.Sub(minute(0))
		until := l.Until.Sub(minute(0))
		words = append(words, fmt.Sprintf("(%s %v-%v)", verdict, from.Minutes(), until.Minutes()))
	}

	return strings.Join(words, " ")
}

func expectOutcomes(t *testing.T, a chain.Archive, want map[int]string) {
	t.Helper()

	got := map[int]string{}
	for at := range want {
		got[at] = outcome(a, at)
	}

	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the plans by minute (-want +got):\n%s", diff)
	}
}

func TestPlan_AfterAReturnFollowsThePrimaryOfTheMoment(t *testing.T) {
	t.Parallel()

	for n := range 8 {
		f := twoFailovers{withoutLease: n&1 != 0, tailOfA: n&2 != 0, tailOfB: n&4 != 0, returnsTo: "A"}
		t.Run(fmt.Sprintf("%+v", f), func(t *testing.T) {
			want := map[int]string{
				5:      "f1 lA",
				15:     "f1 lA lC1",
				22:     "f1 lA lC1",
				25:     "f1 lA lB1 (abandoned 25-55)",
				35:     "f1 dB lB2 (abandoned 25-55)",
				45:     "refused",
				52:     "refused",
				57:     "f1 lA lC1",
				65:     "f1 dC lC2",
				latest: "f1 dC lC2",
			}
			if f.tailOfA {
				want[15] = "f1 lA lAtail"
				want[22] = "f1 lA lAtail lC1"
				want[57] = "f1 lA lAtail lC1"
			}

			if f.tailOfB {
				want[45] = "f1 dB lB2 lBtail (abandoned 25-55)"
			}

			expectOutcomes(t, f.archive(), want)
		})
	}
}

func TestPlan_AfterAReturnWithLessProof(t *testing.T) {
	t.Parallel()

	toA := twoFailovers{tailOfA: true, returnsTo: "A"}.archive()
	toC := twoFailovers{tailOfA: true, returnsTo: "C"}.archive()
	withoutLease := twoFailovers{withoutLease: true, returnsTo: "A"}.archive()

	for name, c := range map[string]struct {
		archive chain.Archive
		want    map[int]string
	}{
		"no data backup has followed": {
			archive: without(toA, "dC", "lC2"),
			want:    map[int]string{latest: "f1 lA lAtail lC1"},
		},
		"another replica had the history": {
			archive: toC,
			want: map[int]string{
				15:     "f1 lA lAtail",
				22:     "f1 lA lB1 (may lack 10-25)",
				35:     "f1 dB lB2 (abandoned 25-55)",
				45:     "refused",
				57:     "refused",
				latest: "f1 dC lC2",
			},
		},
		"another replica had the history, and no data backup has followed": {
			archive: without(toC, "dC", "lC2"),
			want:    map[int]string{latest: "f1 lA lAtail"},
		},
		"the first log of the return is lost": {
			archive: without(toA, "lC1"),
			want:    map[int]string{35: "f1 dB lB2 (abandoned 25-55)", 45: "refused", latest: "f1 dC lC2"},
		},
		"only the document of the return exists": {
			archive: without(toA, "lC1", "dC", "lC2"),
			want:    map[int]string{latest: "f1 dB lB2 (abandoned 25-55)"},
		},
		"the logs around the first failover have expired": {
			archive: without(withoutLease, "lA", "lB1"),
			want:    map[int]string{35: "f1 dB lB2 (abandoned 25-55)", latest: "f1 dC lC2"},
		},
	} {
		t.Run(name, func(t *testing.T) { expectOutcomes(t, c.archive, c.want) })
	}
}

func TestPlan_AfterASecondReturnNamesTheOtherBranch(t *testing.T) {
	t.Parallel()

	fourth := termOf(4, "B", 75, "d", 12)
	fourth.PreviousEpoch = 0

	a := twoFailovers{tailOfA: true, returnsTo: "A"}.archive()
	a.Terms = append(a.Terms, fourth)
	a.Sets = append(a.Sets, set("lD", 80, 5, 13, inTerm(fourth), leaving("b", 12)))

	expectOutcomes(t, a, map[int]string{
		5:      "f1 lA",
		15:     "f1 lA lAtail (abandoned 10-25)",
		22:     "f1 lA lAtail lC1 (abandoned 10-25)",
		35:     "f1 dB lB2",
		45:     "f1 dB lB2 lD",
		65:     "f1 dC lC2 (abandoned 55-75)",
		72:     "refused",
		latest: "f1 dB lB2 lD",
	})
}

// The primary of the return crashes before its first log backup, and is promoted again.
func TestPlan_SeesAReturnInTheFirstLogOfALaterTerm(t *testing.T) {
	t.Parallel()

	const ofB = "f1 dB lB2 (abandoned 25-55)"

	for name, c := range map[string]struct {
		returnsTo, lastFork string
		want                map[int]string
	}{
		"to A": {"A", "c", map[int]string{22: "f1 lA lD", 35: ofB, 56: "f1 lA lD", latest: "f1 lA lD"}},
		"to C": {"C", "c", map[int]string{35: ofB, 56: "refused", latest: "f1 lA"}},

		"to A, with a second fork": {"A", "d", map[int]string{35: ofB, latest: "f1 lA lD"}},
	} {
		fourth := termOf(4, "A", 57, c.lastFork, 6)
		a := without(twoFailovers{returnsTo: c.returnsTo}.archive(), "lC1", "dC", "lC2")
		a.Terms = append(a.Terms, fourth)
		a.Sets = append(a.Sets, set("lD", 60, 2, 7, inTerm(fourth), leaving("a", 6)))

		// The archive does not show that B followed A, so the return cannot be suspected.
		a.Terms[1].PreviousEpoch = 0
		for i := range a.Sets {
			if a.Sets[i].Epoch == 2 {
				a.Sets[i].PreviousEpoch = 0
			}
		}

		t.Run(name, func(t *testing.T) { expectOutcomes(t, a, c.want) })
	}
}

// The return has left no document, and the Lease was lost before the next promotion, which was not forced.
func TestPlan_SeesAnUnrecordedReturnInTheForks(t *testing.T) {
	t.Parallel()

	fourth := termOf(4, "A", 55, "c", 2)
	fourth.PreviousEpoch, fourth.Forced = 0, false
	onItsFork := func(s *chain.Set) { s.TermFork = "c" }

	for forkPoint, want := range map[uint32]map[int]string{
		6: {35: "f1 dB lB2 (abandoned 25-55)", 56: "refused", latest: "f1 lA"},
		// The copy has left the first fork where B did, so it can have followed B without learning of its log backups.
		3: {35: "f1 dB lB2", 56: "refused", latest: "f1 dB lB2"},
	} {
		a := without(twoFailovers{returnsTo: "A"}.archive(), "lC1", "dC", "lC2")
		a.Terms[2] = fourth
		a.Sets = append(a.Sets, set("lD", 60, 2, 7, inTerm(fourth), onItsFork, leaving("a", forkPoint)))

		expectOutcomes(t, a, want)
	}
}

// B is forced twice before the return, so a restore to its last moments before the second time may also lack commits.
func TestWindows_ShowAllOfAnAbandonedBranchAsAbandoned(t *testing.T) {
	t.Parallel()

	again := termOf(3, "B", 45, "b2", 6)
	back := termOf(4, "A", 55, "c", 6)
	back.PreviousEpoch = 0

	a := without(twoFailovers{returnsTo: "A"}.archive(), "lC1", "dC", "lC2")
	a.Terms = append(a.Terms[:2], again, back)
	a.Sets = append(a.Sets,
		set("lB3", 50, 5, 7, inTerm(again), leaving("b", 6)),
		set("lC", 60, 2, 7, inTerm(back), leaving("a", 6)))

	want := []chain.Window{
		{From: minute(0), Until: minute(25).Add(-time.Millisecond)},
		{From: minute(25), Until: minute(50), Abandoned: true},
		{From: minute(55), Until: minute(60)},
	}
	if diff := cmp.Diff(want, chain.Windows(a, "orders")); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestPlan_NotesOfAReturnSayWhatTheRestoreLacks(t *testing.T) {
	t.Parallel()

	const (
		returned = "a forced failover at 2026-10-25T00:55:00Z returned to an earlier history, " +
			"and abandoned the commits since 2026-10-25T00:25:00Z (30m); this restore "
		live = returned + "follows the history that it returned to, which lacks them"
	)
	a := twoFailovers{returnsTo: "C"}.archive()

	for at, want := range map[int][]string{
		5: nil,
		22: {"a forced failover may have lost commits between 2026-10-25T00:10:00Z and 2026-10-25T00:25:00Z (15m); " +
			"this restore may lack them, even those that a later forced failover has brought back"},
		35: {returned + "follows the abandoned branch: it has those up to its moment, " +
			"and lacks what only the live history had committed before 2026-10-25T00:25:00Z"},
		65:     {live},
		latest: {live},
	} {
		r, err := planAt(a, at)
		if err != nil {
			t.Fatalf("minute %d: %v", at, err)
		}

		if diff := cmp.Diff(want, r.Notes); diff != "" {
			t.Errorf("minute %d (-want +got):\n%s", at, diff)
		}
	}
}

func TestWindows_AfterAReturnOnlyTheTimeBetweenIsAbandoned(t *testing.T) {
	t.Parallel()

	want := []chain.Window{
		{From: minute(0), Until: minute(25).Add(-time.Millisecond)},
		{From: minute(25), Until: minute(40), Abandoned: true},
		{From: minute(55), Until: minute(70)},
	}
	for _, withoutLease := range []bool{false, true} {
		a := twoFailovers{withoutLease: withoutLease, tailOfA: true, returnsTo: "A"}.archive()
		if diff := cmp.Diff(want, chain.Windows(a, "orders")); diff != "" {
			t.Errorf("without a Lease %t (-want +got):\n%s", withoutLease, diff)
		}
	}
}

func TestKeep_LeavesThePlansAroundAReturnAsTheyAre(t *testing.T) {
	t.Parallel()

	a := twoFailovers{tailOfA: true, tailOfB: true, returnsTo: "A"}.archive()
	for from := range 70 {
		kept := chain.Keep(a, []string{"orders"}, minute(from))
		after := a
		after.Sets = slices.DeleteFunc(slices.Clone(a.Sets), func(s chain.Set) bool { return !kept.IDs[s.ID] })

		for at := from; at <= 70; at++ {
			if got, want := outcome(after, at), outcome(a, at); got != want {
				t.Fatalf("kept from minute %d, minute %d is %q instead of %q", from, at, got, want)
			}
		}
	}
}
