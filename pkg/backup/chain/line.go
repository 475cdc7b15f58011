package chain

import (
	"cmp"
	"slices"
	"time"
)

// history is an [Archive] prepared for questions.
type history struct {
	// sets are the usable sets, in the order of epoch and reach.
	sets []*Set
	// quiet are those of them that come from [Set.QuietLog]. They count only for a restore to a given moment.
	quiet  map[*Set]bool
	fulls  map[string]*Set
	terms  map[int64]*term
	epochs []int64 // of terms, ascending
	// births has the forks that a failover began. A fork that a restore began has no parent here: neither the moment of
	// the restore nor the branch that it took is known, so its line starts with its own full or differential backup.
	births map[string]birth
	// returns are the forced failovers that went back to an earlier history, the oldest first.
	returns []*historyReturn
	lines   map[branch]*line
	zones   map[string]*time.Location
	// without is set only by the tests that show that each rule is needed.
	without struct{ terms, forks bool }
}

// term is what documents and sets show of a [Term].
type term struct {
	previous int64
	since    time.Time
	forced   bool
	starts   []start
	// replica had the primary, and forks are those on which the family's databases were.
	replica string
	forks   []string
}

type start struct {
	fork       string
	lsn        LSN
	lastCommit time.Time
}

type birth struct {
	parent string
	point  LSN
}

// branch identifies a line by its newest part.
type branch struct {
	epoch int64
	fork  string
}

func branchOf(s *Set) branch { return branch{epoch: s.Epoch, fork: s.LastFork} }

func newHistory(a Archive, refused []string) *history {
	h := &history{
		fulls:  map[string]*Set{},
		terms:  map[int64]*term{},
		births: map[string]birth{},
		lines:  map[branch]*line{},
		zones:  map[string]*time.Location{},
		quiet:  map[*Set]bool{},
	}
	for _, t := range a.Terms {
		h.addDocument(t)
	}

	for i := range a.Sets {
		s := &a.Sets[i]
		h.addEvidence(s)
		// SQL Server restores a damaged set only with CONTINUE_AFTER_ERROR, which can leave a corrupt database.
		if s.Damaged || slices.Contains(refused, s.ID) {
			continue
		}

		h.sets = append(h.sets, s)
		if q := s.QuietLog(); q != nil {
			h.sets = append(h.sets, q)
			h.quiet[q] = true
		}

		if s.Kind == Full && !s.CopyOnly && s.SetGUID != "" {
			h.fulls[s.SetGUID] = s
		}
	}

	slices.Sort(h.epochs)
	slices.SortFunc(h.sets, byAge)
	h.returns = h.findReturns(a.Sets)

	return h
}

func byAge(a, b *Set) int {
	return cmp.Or(
		cmp.Compare(a.Epoch, b.Epoch),
		a.Reach().Compare(b.Reach()),
		a.LastLSN.Compare(b.LastLSN),
		cmp.Compare(a.ID, b.ID),
	)
}

func (h *history) addDocument(doc Term) {
	t := h.addTerm(doc.Epoch, doc.PreviousEpoch, doc.Since, doc.Forced)
	t.replica = cmp.Or(t.replica, doc.Replica)
	for _, d := range doc.Databases {
		t.addStart(start{fork: d.Fork, lsn: d.StartLSN, lastCommit: d.LastCommit})
		// The fork existed at the start of the term. It began there if the failover was forced, or if it is not older.
		if doc.Forced || (!d.StartLSN.IsZero() && !d.ForkPointLSN.Block().Less(d.StartLSN.Block())) {
			h.addBirth(d.Fork, birth{parent: d.ParentFork, point: d.ForkPointLSN})
		}
	}
}

func (h *history) addEvidence(s *Set) {
	if s.Epoch == 0 {
		return
	}

	t := h.addTerm(s.Epoch, s.PreviousEpoch, s.TermSince, s.TermForced)
	t.replica = cmp.Or(t.replica, s.Replica)
	t.addStart(start{fork: s.LastFork, lsn: s.TermStartLSN})

	if showsBirth(s) {
		h.addBirth(s.LastFork, birth{parent: s.FirstFork, point: s.ForkPointLSN})
	}
}

// showsBirth reports whether a set crosses the fork that its term began with.
func showsBirth(s *Set) bool {
	point := s.ForkPointLSN.Block()
	began := s.TermStartLSN.Block()

	return s.Kind == Log && s.FirstFork != s.LastFork && !s.TermStartLSN.IsZero() &&
		(s.TermForced || point == began || (s.LastFork == s.TermFork && began.Less(point)))
}

// contradicted is the previous epoch of a term whose witnesses disagree.
const contradicted = -1

func (h *history) addTerm(epoch, previous int64, since time.Time, forced bool) *term {
	t := h.terms[epoch]
	if t == nil {
		t = &term{}
		h.terms[epoch], h.epochs = t, append(h.epochs, epoch)
	}

	if t.previous == 0 {
		t.previous = previous
	} else if previous != 0 && previous != t.previous {
		t.previous = contradicted
	}

	if !since.IsZero() && (t.since.IsZero() || since.Before(t.since)) {
		t.since = since.Truncate(tick)
	}

	t.forced = t.forced || forced

	return t
}

func (t *term) addStart(s start) {
	if s.fork != "" && !slices.Contains(t.forks, s.fork) {
		t.forks = append(t.forks, s.fork)
	}

	if s.lsn.IsZero() {
		return
	}

	s.lastCommit = s.lastCommit.Truncate(tick)
	if !slices.ContainsFunc(t.starts, func(o start) bool { return o.fork == s.fork && o.lsn == s.lsn }) {
		t.starts = append(t.starts, s)
	}
}

func (h *history) addBirth(fork string, b birth) {
	if b.parent != "" && b.parent != fork && h.births[fork].point.Less(b.point) {
		h.births[fork] = b
	}
}

// epochAt returns the newest term that had begun at a time.
func (h *history) epochAt(at time.Time) int64 {
	for _, epoch := range slices.Backward(h.epochs) {
		if since := h.terms[epoch].since; !since.IsZero() && !since.After(at) {
			return epoch
		}
	}

	return 0
}

// line is one history of a database.
type line struct {
	// forks has the highest LSN of each fork on the line, and blocks the highest block of each epoch.
	forks  map[string]LSN
	blocks map[int64]LSN
	// data is in the order of finish, and logs in that of the last LSN. lowest[i] is the lowest first LSN of logs[i:].
	data, logs []*Set
	lowest     []LSN
}

var endless = LSN{file: 1 << 63}

func lower(a, b LSN) LSN {
	if b.Less(a) {
		return b
	}

	return a
}

func (h *history) line(b branch) *line {
	if l := h.lines[b]; l != nil {
		return l
	}

	l := &line{forks: h.forksOf(b.fork)}
	l.blocks = h.termsOf(b.epoch, l.forks)
	for _, s := range h.sets {
		switch {
		case !h.on(l, s):
		case s.Kind == Log:
			l.logs = append(l.logs, s)
		default:
			l.data = append(l.data, s)
		}
	}

	slices.SortStableFunc(l.data, func(a, b *Set) int { return a.Finish.Compare(b.Finish) })
	slices.SortStableFunc(l.logs, func(a, b *Set) int { return a.LastLSN.Compare(b.LastLSN) })

	l.lowest = make([]LSN, len(l.logs))
	lowest := endless
	for i, s := range slices.Backward(l.logs) {
		lowest = lower(lowest, s.FirstLSN)
		l.lowest[i] = lowest
	}

	h.lines[b] = l

	return l
}

// forksOf is the fork rule: an older fork counts up to the point at which the next one left it.
func (h *history) forksOf(fork string) map[string]LSN {
	forks := map[string]LSN{fork: endless}
	for {
		b, known := h.births[fork]
		if _, circle := forks[b.parent]; !known || circle {
			return forks
		}

		forks[b.parent] = lower(forks[fork], b.point)
		fork = b.parent
	}
}

// termsOf is the term rule: an older term counts up to the lowest block at which a later one started.
func (h *history) termsOf(epoch int64, forks map[string]LSN) map[int64]LSN {
	blocks := map[int64]LSN{epoch: endless}
	for {
		// A return continues the term that it resumes, whichever it names as the previous one.
		if r := h.provenReturn(epoch, forks); r != nil {
			blocks[r.resumed] = lower(blocks[epoch], r.firstLog.FirstLSN.Block())
			epoch = r.resumed

			continue
		}

		t := h.terms[epoch]
		if t == nil || t.previous <= 0 || t.previous >= epoch {
			return blocks
		}

		began := endless
		for _, s := range t.starts {
			if h.related(s.fork, forks) {
				began = lower(began, s.lsn.Block())
			}
		}

		if began == endless {
			return blocks
		}

		blocks[t.previous] = lower(blocks[epoch], began)
		epoch = t.previous
	}
}

// related reports whether a fork is among others or has left one of them. A forced failover can go back beyond the
// start of the term before it, whose start still bounds the older ones.
func (h *history) related(fork string, others map[string]LSN) bool {
	for range len(h.births) + 1 {
		if _, ok := others[fork]; ok {
			return true
		}

		fork = h.births[fork].parent
		if fork == "" {
			break
		}
	}

	return false
}

func (h *history) on(l *line, s *Set) bool {
	point, forkReached := l.forks[s.LastFork]
	block, termReached := l.blocks[s.Epoch]

	return (h.without.forks || (forkReached && !point.Less(s.LastLSN))) &&
		(h.without.terms || (termReached && !block.Less(s.LastLSN.Block())))
}

// Cuts returns the LSNs at which a line can leave another. Logs that follow each other without a gap, in one term and
// fork, can be given to this package as one set if their last LSNs are all on the same side of each cut.
func Cuts(a Archive) []LSN {
	h := newHistory(a, nil)
	var cuts []LSN
	for _, b := range h.births {
		cuts = append(cuts, b.point)
	}

	for _, t := range h.terms {
		for _, s := range t.starts {
			cuts = append(cuts, LSN{file: s.lsn.file, offset: s.lsn.Block().offset + slots - 1})
		}
	}

	for _, r := range h.returns {
		if r.firstLog != nil {
			cuts = append(cuts, r.firstLog.FirstLSN)
		}
	}

	slices.SortFunc(cuts, LSN.Compare)

	return slices.Compact(cuts)
}
