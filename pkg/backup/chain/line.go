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
	// quietLogs are those of them that come from [Set.QuietLog]. They count only for a restore to a given moment.
	quietLogs   map[*Set]bool
	fullsByGUID map[string]*Set
	terms       map[int64]*term
	epochs      []int64 // of terms, ascending
	// forkOrigins has the forks that a failover began. A fork that a restore began has no parent here: neither the moment of
	// the restore nor the branch that it took is known, so its line starts with its own full or differential backup.
	forkOrigins map[string]forkOrigin
	// returns are the forced failovers that went back to an earlier history, the oldest first.
	returns []*historyReturn
	lines   map[branch]*line
	zones   map[string]*time.Location
	// withoutRule is set only by the tests that show that each rule is needed.
	withoutRule struct{ terms, forks bool }
}

// term is what documents and sets show of a [Term].
type term struct {
	previousEpoch int64
	since         time.Time
	forced        bool
	starts        []termStart
	// replica had the primary, and forks are those on which the family's databases were.
	replica string
	forks   []string
}

type termStart struct {
	fork       string
	lsn        LSN
	lastCommit time.Time
}

type forkOrigin struct {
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
		fullsByGUID: map[string]*Set{},
		terms:       map[int64]*term{},
		forkOrigins: map[string]forkOrigin{},
		lines:       map[branch]*line{},
		zones:       map[string]*time.Location{},
		quietLogs:   map[*Set]bool{},
	}
	for _, t := range a.Terms {
		h.addTermDocument(t)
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
			h.quietLogs[q] = true
		}

		if s.Kind == Full && !s.CopyOnly && s.SetGUID != "" {
			h.fullsByGUID[s.SetGUID] = s
		}
	}

	slices.Sort(h.epochs)
	slices.SortFunc(h.sets, compareByAge)
	h.returns = h.findReturns(a.Sets)

	return h
}

func compareByAge(a, b *Set) int {
	return cmp.Or(
		cmp.Compare(a.Epoch, b.Epoch),
		a.Reach().Compare(b.Reach()),
		a.LastLSN.Compare(b.LastLSN),
		cmp.Compare(a.ID, b.ID),
	)
}

func (h *history) addTermDocument(doc Term) {
	t := h.addTerm(doc.Epoch, doc.PreviousEpoch, doc.Since, doc.Forced)
	t.replica = cmp.Or(t.replica, doc.Replica)
	for _, d := range doc.Databases {
		t.addStart(termStart{fork: d.Fork, lsn: d.StartLSN, lastCommit: d.LastCommit})
		// The fork existed at the start of the term. It began there if the failover was forced, or if it is not older.
		if doc.Forced || (!d.StartLSN.IsZero() && !d.ForkPointLSN.Block().Less(d.StartLSN.Block())) {
			h.addForkOrigin(d.Fork, forkOrigin{parent: d.ParentFork, point: d.ForkPointLSN})
		}
	}
}

func (h *history) addEvidence(s *Set) {
	if s.Epoch == 0 {
		return
	}

	t := h.addTerm(s.Epoch, s.PreviousEpoch, s.TermSince, s.TermForced)
	t.replica = cmp.Or(t.replica, s.Replica)
	t.addStart(termStart{fork: s.LastFork, lsn: s.TermStartLSN})

	if showsForkOrigin(s) {
		h.addForkOrigin(s.LastFork, forkOrigin{parent: s.FirstFork, point: s.ForkPointLSN})
	}
}

// showsForkOrigin reports whether a set crosses the fork that its term began with.
func showsForkOrigin(s *Set) bool {
	point := s.ForkPointLSN.Block()
	began := s.TermStartLSN.Block()

	return s.Kind == Log && s.FirstFork != s.LastFork && !s.TermStartLSN.IsZero() &&
		(s.TermForced || point == began || (s.LastFork == s.TermFork && began.Less(point)))
}

// contradictedEpoch is the previous epoch of a term whose witnesses disagree.
const contradictedEpoch = -1

func (h *history) addTerm(epoch, previous int64, since time.Time, forced bool) *term {
	t := h.terms[epoch]
	if t == nil {
		t = &term{}
		h.terms[epoch], h.epochs = t, append(h.epochs, epoch)
	}

	if t.previousEpoch == 0 {
		t.previousEpoch = previous
	} else if previous != 0 && previous != t.previousEpoch {
		t.previousEpoch = contradictedEpoch
	}

	if !since.IsZero() && (t.since.IsZero() || since.Before(t.since)) {
		t.since = since.Truncate(resolution)
	}

	t.forced = t.forced || forced

	return t
}

func (t *term) addStart(s termStart) {
	if s.fork != "" && !slices.Contains(t.forks, s.fork) {
		t.forks = append(t.forks, s.fork)
	}

	if s.lsn.IsZero() {
		return
	}

	s.lastCommit = s.lastCommit.Truncate(resolution)
	if !slices.ContainsFunc(t.starts, func(o termStart) bool { return o.fork == s.fork && o.lsn == s.lsn }) {
		t.starts = append(t.starts, s)
	}
}

func (h *history) addForkOrigin(fork string, b forkOrigin) {
	if b.parent != "" && b.parent != fork && h.forkOrigins[fork].point.Less(b.point) {
		h.forkOrigins[fork] = b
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
	// forkLimits has the highest LSN of each fork on the line, and blocks the highest block of each epoch.
	forkLimits map[string]LSN
	termLimits map[int64]LSN
	// dataBackups is in the order of finish, and logs in that of the last LSN. lowest[i] is the lowest first LSN of logs[i:].
	dataBackups, logs []*Set
	lowestFirstLSN    []LSN
}

var unlimitedLSN = LSN{file: 1 << 63}

func minLSN(a, b LSN) LSN {
	if b.Less(a) {
		return b
	}

	return a
}

func (h *history) lineOf(b branch) *line {
	if l := h.lines[b]; l != nil {
		return l
	}

	l := &line{forkLimits: h.forkLimitsOf(b.fork)}
	l.termLimits = h.termLimitsOf(b.epoch, l.forkLimits)
	for _, s := range h.sets {
		switch {
		case !h.isOnLine(l, s):
		case s.Kind == Log:
			l.logs = append(l.logs, s)
		default:
			l.dataBackups = append(l.dataBackups, s)
		}
	}

	slices.SortStableFunc(l.dataBackups, func(a, b *Set) int { return a.Finish.Compare(b.Finish) })
	slices.SortStableFunc(l.logs, func(a, b *Set) int { return a.LastLSN.Compare(b.LastLSN) })

	l.lowestFirstLSN = make([]LSN, len(l.logs))
	lowest := unlimitedLSN
	for i, s := range slices.Backward(l.logs) {
		lowest = minLSN(lowest, s.FirstLSN)
		l.lowestFirstLSN[i] = lowest
	}

	h.lines[b] = l

	return l
}

// forkLimitsOf is the fork rule: an older fork counts up to the point at which the next one left it.
func (h *history) forkLimitsOf(fork string) map[string]LSN {
	forks := map[string]LSN{fork: unlimitedLSN}
	for {
		b, known := h.forkOrigins[fork]
		if _, circle := forks[b.parent]; !known || circle {
			return forks
		}

		forks[b.parent] = minLSN(forks[fork], b.point)
		fork = b.parent
	}
}

// termLimitsOf is the term rule: an older term counts up to the lowest block at which a later one started.
func (h *history) termLimitsOf(epoch int64, forks map[string]LSN) map[int64]LSN {
	blocks := map[int64]LSN{epoch: unlimitedLSN}
	for {
		// A return continues the term that it resumes, whichever it names as the previous one.
		if r := h.provenReturn(epoch, forks); r != nil {
			blocks[r.resumedEpoch] = minLSN(blocks[epoch], r.firstLog.FirstLSN.Block())
			epoch = r.resumedEpoch

			continue
		}

		t := h.terms[epoch]
		if t == nil || t.previousEpoch <= 0 || t.previousEpoch >= epoch {
			return blocks
		}

		began := unlimitedLSN
		for _, s := range t.starts {
			if h.descendsFromAny(s.fork, forks) {
				began = minLSN(began, s.lsn.Block())
			}
		}

		if began == unlimitedLSN {
			return blocks
		}

		blocks[t.previousEpoch] = minLSN(blocks[epoch], began)
		epoch = t.previousEpoch
	}
}

// descendsFromAny reports whether a fork is among others or has left one of them. A forced failover can go back beyond the
// start of the term before it, whose start still bounds the older ones.
func (h *history) descendsFromAny(fork string, others map[string]LSN) bool {
	for range len(h.forkOrigins) + 1 {
		if _, ok := others[fork]; ok {
			return true
		}

		fork = h.forkOrigins[fork].parent
		if fork == "" {
			break
		}
	}

	return false
}

func (h *history) isOnLine(l *line, s *Set) bool {
	point, forkReached := l.forkLimits[s.LastFork]
	block, termReached := l.termLimits[s.Epoch]

	return (h.withoutRule.forks || (forkReached && !point.Less(s.LastLSN))) &&
		(h.withoutRule.terms || (termReached && !block.Less(s.LastLSN.Block())))
}

// Cuts returns the LSNs at which a line can leave another. Logs that follow each other without a gap, in one term and
// fork, can be given to this package as one set if their last LSNs are all on the same side of each cut.
func Cuts(a Archive) []LSN {
	h := newHistory(a, nil)
	var cuts []LSN
	for _, b := range h.forkOrigins {
		cuts = append(cuts, b.point)
	}

	for _, t := range h.terms {
		for _, s := range t.starts {
			cuts = append(cuts, LSN{file: s.lsn.file, offset: s.lsn.Block().offset + slotsPerBlock - 1})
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
