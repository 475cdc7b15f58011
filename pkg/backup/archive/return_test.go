package archive_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// withReturn fills an archive in which A is the primary until hour 4, B until hour 40, and then A again, with the copy
// that it had. B takes more log backups than a plan looks ahead at first.
func withReturn(t *testing.T) fixture {
	t.Helper()
	f := empty(t)

	var term chain.Term
	begin := func(next chain.Term, fork string, block uint32) {
		term = next
		term.Databases = []chain.TermDatabase{
			{Database: "orders", Family: "a", Fork: fork, StartLSN: chain.NewLSN(1, block, 1)},
		}
		check(f.PutTerm(t.Context(), term))
	}
	put := func(id string, at int, first, last uint32, leavesFirstFork bool) {
		began := term.Databases[0]
		s := set(id, "orders", "a", at, first, last)
		s.Epoch = term.Epoch
		s.PreviousEpoch = term.PreviousEpoch
		s.Replica = term.Replica
		s.TermSince = term.Since
		s.TermForced = term.Forced
		s.TermStartLSN = began.StartLSN

		s.FirstFork = began.Fork
		s.LastFork = began.Fork
		if leavesFirstFork {
			s.FirstFork = "a"
			s.ForkPointLSN = began.StartLSN
		}

		f.put(s)
	}

	begin(chain.Term{Epoch: 1, Replica: "A", Since: hour(-1)}, "a", 1)
	put("f1", 0, 1, 1, false)
	put("la", 1, 1, 2, false)

	begin(chain.Term{Epoch: 2, PreviousEpoch: 1, Replica: "B", Since: hour(4), Forced: true}, "b", 3)
	put("lb", 5, 2, 5, true)

	for block := uint32(5); block < 30; block++ {
		put(fmt.Sprint("lb", block), int(block)+1, block, block+1, false)
	}

	begin(chain.Term{Epoch: 3, Replica: "A", Since: hour(40), Forced: true}, "c", 6)
	put("lc1", 41, 2, 7, true)
	put("f2", 42, 8, 8, false)
	put("lc2", 43, 7, 9, false)

	return f
}

func TestPlan_SeesAReturnFromEveryMoment(t *testing.T) {
	t.Parallel()
	f := withReturn(t)

	for _, c := range []struct {
		name        string
		at          time.Time
		steps, note string
	}{
		{name: "in the tail of A", at: hour(3), steps: "f1 la lc1"},
		{name: "while B was the primary", at: hour(6), steps: "f1 la lb lb5", note: "follows the abandoned branch"},
		{name: "after the return", at: hour(43), steps: "f2 lc2", note: "follows the history that it returned to"},
		{name: "latest", steps: "f2 lc2", note: "follows the history that it returned to"},
	} {
		plan := must(f.plan("orders", c.at))
		notes := strings.Join(plan.Notes, "|")

		expect(t, c.name+": steps", ids(plan.Restore), c.steps)
		expect(t, c.name+": has a note", notes != "", c.note != "")
		expect(t, c.name+": the right one in "+notes, strings.Contains(notes, c.note), true)
	}
}

func TestSpan_BeginsAfterWhatAnAbandonedPrimaryDidNotBackUp(t *testing.T) {
	t.Parallel()

	span := must(withReturn(t).Span(t.Context(), archive.Database{Name: "orders", Family: "a"}))

	expect(t, "from", span.From, hour(40))
	expect(t, "until", span.Until, hour(43))
}

// The forced term has left no document, and the Lease was lost before the next one. Only the fork shows the loss.
func TestPlan_NamesABranchThatAnUnrecordedFailoverHasAbandoned(t *testing.T) {
	t.Parallel()
	f := empty(t)

	check(f.PutTerm(t.Context(), chain.Term{Epoch: 1, Replica: "A", Since: hour(-1)}))
	putOfA := func(s chain.Set) {
		s.Epoch, s.TermSince, s.FirstFork, s.LastFork = 1, hour(-1), "a", "a"
		f.put(s)
	}
	putOfA(set("f1", "orders", "a", 0, 1, 1))

	// A takes more log backups than a plan looks ahead at first.
	for block := uint32(1); block < 30; block++ {
		putOfA(set(fmt.Sprint("la", block), "orders", "a", int(block), block, block+1))
	}

	start := chain.TermDatabase{Database: "orders", Family: "a", Fork: "b", StartLSN: chain.NewLSN(1, 2, 1)}
	term := chain.Term{Epoch: 4, Replica: "B", Since: hour(40), Databases: []chain.TermDatabase{start}}
	check(f.PutTerm(t.Context(), term))

	first := set("lb", "orders", "a", 41, 2, 5)
	first.Epoch, first.TermSince, first.TermStartLSN, first.TermFork = term.Epoch, term.Since, start.StartLSN, "b"
	first.FirstFork, first.LastFork, first.ForkPointLSN = "a", "b", chain.NewLSN(1, 3, 1)
	f.put(first)

	for at, want := range map[int]bool{1: false, 2: false, 3: true, 29: true} {
		notes := strings.Join(must(f.plan("orders", hour(at))).Notes, "|")
		isNamed := strings.Contains(notes, "follows the abandoned branch")

		expect(t, fmt.Sprintf("hour %d is named as abandoned in %q", at, notes), isNamed, want)
	}
}

// A is cut off with a peer, and goes on taking backups after B was forced.
func TestTail_DoesNotCountOnTheBackupsOfAReplacedPrimary(t *testing.T) {
	t.Parallel()
	f := empty(t)

	for _, s := range []chain.Set{
		set("f1", "orders", "a", 0, 1, 1),
		set("l1", "orders", "a", 1, 1, 2),
		set("l2", "orders", "a", 3, 2, 3),
	} {
		s.Epoch, s.TermSince = 1, hour(-1)
		f.put(s)
	}

	start := chain.TermDatabase{Database: "orders", Family: "a", Fork: "b", StartLSN: chain.NewLSN(1, 2, 1)}
	check(f.PutTerm(t.Context(), chain.Term{
		Epoch: 2, PreviousEpoch: 1, Since: hour(2), Forced: true, Databases: []chain.TermDatabase{start},
	}))

	until := must(f.Tail(t.Context(), archive.Database{Name: "orders", Family: "a"})).Until()

	expect(t, "until", until, hour(2).Add(-time.Millisecond))
	expect(t, "its plan", ids(must(f.plan("orders", until)).Restore), "f1 l1 l2")
}

// A term that names no predecessor can follow a primary of which the archive knows nothing. The log backup that the
// replaced primary took across the start of that term then lacks commits from before it.
func TestRestorableTime_EndsBeforeABackupAcrossAnUnprovenFailover(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		previousEpoch int64
		want          time.Time
	}{
		"the term follows the replaced primary": {previousEpoch: 1, want: hour(4).Add(-time.Millisecond)},
		"its predecessor is unknown":            {previousEpoch: 0, want: hour(3)},
		"its predecessor has no document":       {previousEpoch: 2, want: hour(3)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := empty(t)

			for _, s := range []chain.Set{
				set("f1", "orders", "a", 0, 1, 1),
				set("l1", "orders", "a", 1, 1, 2),
				set("l2", "orders", "a", 2, 2, 3),
				set("l3", "orders", "a", 3, 3, 4),
				set("l4", "orders", "a", 5, 4, 5),
				set("l5", "orders", "a", 6, 5, 6),
			} {
				s.Epoch, s.TermSince = 1, hour(-1)
				f.put(s)
			}

			start := chain.TermDatabase{Database: "orders", Family: "a", Fork: "b"}
			check(f.PutTerm(t.Context(), chain.Term{
				Epoch: 3, PreviousEpoch: tt.previousEpoch, Since: hour(4), Databases: []chain.TermDatabase{start},
			}))

			orders := archive.Database{Name: "orders", Family: "a"}
			expect(t, "the tail", must(f.Tail(t.Context(), orders)).Until(), tt.want)
			expect(t, "the span", must(f.Span(t.Context(), orders)).Until, tt.want)
		})
	}
}
