// Package chaintest is a model of databases and their backups through crashes, failovers, renames and
// restores. It knows what was committed when, and so it can judge a plan. Its SQL Server checks LSNs and
// recovery forks, and nothing else.
package chaintest

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Name is the name that the first database has at first.
const Name = "orders"

// block is the end of a transaction log: one block, and the state of the database after it.
type block struct {
	previous  *block
	id, depth int
	// commit is zero for a block without one.
	commit time.Time
	fork   fork
	// backedUp is where the next log backup begins, and base is the differential base.
	backedUp int
	base     string
}

type fork struct {
	id, parent string
	point      int
}

func (b *block) ancestorAt(depth int) *block {
	for b.depth > depth {
		b = b.previous
	}

	return b
}

// leadsTo reports whether the block is part of the log that ends at a later block.
func (b *block) leadsTo(later *block) bool { return later.ancestorAt(b.depth).id == b.id }

func lsnAt(depth int) chain.LSN { return chain.NewLSN(35, uint32(depth), 1) }

type database struct {
	number int
	name   string
	end    *block
	// joinDepth is the depth that all replicas had when the database joined the group. termStartLSN is where it stood
	// when the current term began.
	joinDepth    int
	termStartLSN chain.LSN
}

// moment is the state of the databases that had been acknowledged to clients at a time.
type moment struct {
	at        time.Time
	databases []database
}

// content is what a backup file holds.
type content struct {
	database int
	end      *block
}

// World is one history.
type World struct {
	// Archive has what was not lost.
	Archive chain.Archive
	// Names are all names that a database has had.
	Names        []string
	Begin, Now   time.Time
	LostAnything bool

	draw func(n int) int
	// These are drawn once for each history.
	isInstance, forksOnEveryFailover, losesObjects bool
	// startingFork is true if a term document's parent fork is that of the next log backup's start.
	startingFork  bool
	zone          string
	eventInterval time.Duration

	lastID    int
	term      chain.Term
	databases []*database
	moments   []moment
	contents  map[string]content
}

// New plays a history. draw returns a number below n.
func New(draw func(n int) int, events int) *World {
	w := &World{draw: draw, contents: map[string]content{}, Names: []string{Name}}
	w.isInstance = w.oneIn(6)
	w.forksOnEveryFailover = w.oneIn(2)
	w.losesObjects = w.oneIn(2)
	w.startingFork = w.oneIn(2)
	// Berlin's clock goes back at 01:00 UTC on this day.
	w.Begin = time.Date(2026, 10, 24, 21, 0, 0, 0, time.UTC)

	w.eventInterval = 7 * time.Minute
	w.Now = w.Begin
	if w.oneIn(4) {
		w.zone = "Europe/Berlin"
	} else if w.oneIn(2) {
		w.eventInterval = 97 * time.Minute
	}

	first := &database{name: Name, joinDepth: 2, end: &block{depth: 1, backedUp: 1, fork: fork{id: "first"}}}

	w.databases = []*database{first}
	if !w.isInstance {
		w.beginTerm(false)
	}

	w.recordMoment()
	w.backUp(first, chain.Full, w.term)

	for range events {
		w.Now = w.Now.Add(w.eventInterval)
		w.playEvent(w.databases[draw(len(w.databases))])
	}

	w.Now = w.Now.Add(w.eventInterval)

	return w
}

// oneIn returns true with a probability of one in n.
func (w *World) oneIn(n int) bool { return w.draw(n) == n-1 }

// drawLoss decides whether the store loses an object: one in n, if this history loses objects at all.
func (w *World) drawLoss(n int) bool {
	lost := w.losesObjects && w.oneIn(n)
	w.LostAnything = w.LostAnything || lost

	return lost
}

func (w *World) nextID() int {
	w.lastID++
	return w.lastID
}

func (w *World) advanceClock() { w.Now = w.Now.Add(time.Second) }

// recordMoment notes that the present state of all databases is acknowledged to clients.
func (w *World) recordMoment() {
	m := moment{at: w.Now}
	for _, db := range w.databases {
		m.databases = append(m.databases, *db)
	}

	w.moments = append(w.moments, m)
}

// appendBlock extends the log of a database by one block. The time of the commit is zero for a block without one.
func (w *World) appendBlock(db *database, commit time.Time) {
	next := *db.end
	next.previous = db.end
	next.id = w.nextID()
	next.depth = db.end.depth + 1
	next.commit = commit
	db.end = &next
}

func (w *World) commitTransaction(db *database) {
	w.advanceClock()
	w.appendBlock(db, w.Now)
	w.recordMoment()
}

// playEvent draws what happens next to a database. The width of a range is the weight of its event.
func (w *World) playEvent(db *database) {
	switch n := w.draw(32); {
	case n < 10:
		w.commitTransaction(db)
	case n < 21:
		w.backUp(db, chain.Log, w.term)
	case n < 24:
		w.backUp(db, chain.Differential, w.term)
	case n < 26:
		w.backUp(db, chain.Full, w.term)
	case n < 30 && !w.isInstance:
		w.failOver(n == 29)
	case n == 30:
		w.renameDatabase(db, fmt.Sprint("renamed", w.nextID()))
	case n == 31 && len(w.databases) < 3:
		w.restoreCopy(db)
	}
}

// backUp takes a backup during a term, and sometimes loses it. A commit can happen during the backup, except on the
// database of a dying primary, which is a copy and not one of w.databases.
func (w *World) backUp(db *database, kind chain.Kind, term chain.Term) {
	w.advanceClock()

	set := chain.Set{
		ID:            fmt.Sprint("s", w.nextID()),
		Kind:          kind,
		Database:      db.name,
		Family:        "family",
		Start:         w.Now,
		End:           w.Now,
		Zone:          w.zone,
		Epoch:         term.Epoch,
		PreviousEpoch: term.PreviousEpoch,
		TermSince:     term.Since,
		TermStartLSN:  db.termStartLSN,
		TermForced:    term.Forced,
		Run:           term.Run,
		RecoveryModel: "FULL",
	}
	if slices.Contains(w.databases, db) && w.oneIn(5) {
		w.commitTransaction(db)
	}

	w.advanceClock()
	set.SetGUID = set.ID
	set.Finish = w.Now
	set.FirstLSN = lsnAt(db.end.depth)
	set.LastLSN = lsnAt(db.end.depth)
	set.FirstFork = db.end.fork.id
	set.LastFork = db.end.fork.id

	w.contents[set.ID] = content{database: db.number, end: db.end}
	after := *db.end
	switch kind {
	case chain.Log:
		set.FirstLSN = lsnAt(db.end.backedUp)

		set.FirstFork = db.end.ancestorAt(db.end.backedUp).fork.id
		set.BulkLogged = w.oneIn(30)
		if set.FirstFork != set.LastFork {
			set.ForkPointLSN = lsnAt(db.end.fork.point)
		}

		after.backedUp = db.end.depth
	case chain.Differential:
		set.BaseGUID = db.end.base
	case chain.Full:
		set.CopyOnly = db.end.base != "" && w.oneIn(5)
		if !set.CopyOnly {
			after.base = set.ID
		}
	}

	// SQL Server records a backup in a log block of its own, which the next primary can lack. An idle log
	// does not move.
	if kind == chain.Log && w.oneIn(4) {
		db.end = &after
	} else {
		w.appendBlock(db, time.Time{})
		db.end.backedUp = after.backedUp
		db.end.base = after.base
	}

	if !w.drawLoss(15) {
		w.Archive.Sets = append(w.Archive.Sets, set)
	}
}

func (w *World) beginFork(db *database) {
	f := fork{id: fmt.Sprint("fork", w.nextID()), parent: db.end.fork.id, point: db.end.depth}
	w.appendBlock(db, time.Time{})
	db.end.fork = f
}

// failOver begins a new term, as after a switchover or a crash. A dying primary can back up commits that were never
// acknowledged, also after its successor has begun.
func (w *World) failOver(forced bool) {
	old := w.term
	var dying []*database
	for _, db := range w.databases {
		if (forced || w.oneIn(2)) && w.oneIn(2) {
			last := *db
			for range w.draw(3) {
				w.advanceClock()
				w.appendBlock(&last, w.Now)
			}

			dying = append(dying, &last)
		}

		if forced {
			db.end = db.end.ancestorAt(max(db.end.depth-w.draw(5), db.joinDepth))
		}
	}

	late := w.oneIn(3)
	for _, db := range dying {
		if !late {
			w.backUp(db, []chain.Kind{chain.Log, chain.Log, chain.Log, chain.Differential, chain.Full}[w.draw(5)], old)
		}
	}

	w.advanceClock()
	// Nothing can tell that a primary was deposed if its successor left no trace at all.
	if known := w.beginTerm(forced); late && known {
		for _, db := range dying {
			w.backUp(db, chain.Log, old)
		}
	}
}

// beginTerm starts the term of a new primary, and reports whether its term document reached the archive.
func (w *World) beginTerm(forced bool) (recorded bool) {
	term := chain.Term{
		Epoch:         w.term.Epoch + 1 + int64(w.draw(2)),
		PreviousEpoch: w.term.Epoch,
		Since:         w.Now,
		Forced:        forced,
	}
	term.Run = fmt.Sprint("run", term.Epoch)
	for _, db := range w.databases {
		db.termStartLSN = lsnAt(db.end.depth).Block()
		if term.PreviousEpoch > 0 && (forced || w.forksOnEveryFailover) {
			w.beginFork(db)
		}

		entry := chain.TermDatabase{
			Database:   db.name,
			Family:     "family",
			StartLSN:   db.termStartLSN,
			Fork:       db.end.fork.id,
			ParentFork: db.end.fork.parent,
		}
		if w.startingFork {
			entry.ParentFork = db.end.ancestorAt(db.end.backedUp).fork.id
		}

		if db.end.fork.parent != "" {
			entry.ForkPointLSN = lsnAt(db.end.fork.point)
		}

		term.Databases = append(term.Databases, entry)
	}

	w.term = term
	w.recordMoment()

	recorded = !w.drawLoss(5)
	if recorded {
		w.Archive.Terms = append(w.Archive.Terms, term)
	}

	return recorded
}

func (w *World) renameDatabase(db *database, name string) {
	w.advanceClock()

	db.name = name
	if !slices.Contains(w.Names, name) {
		w.Names = append(w.Names, name)
	}

	w.recordMoment()
}

// restoreCopy restores any backup beside a database, also one of a dying primary, and sometimes puts it in its place.
func (w *World) restoreCopy(db *database) {
	if len(w.Archive.Sets) == 0 {
		return
	}

	from := w.contents[w.Archive.Sets[w.draw(len(w.Archive.Sets))].ID].end
	restored := &database{number: len(w.databases), end: from}
	w.beginFork(restored)
	w.databases = append(w.databases, restored)
	w.renameDatabase(restored, fmt.Sprint("copy", w.nextID()))
	w.backUp(restored, chain.Full, w.term)

	restored.joinDepth = restored.end.depth
	if name := db.name; w.oneIn(2) {
		// All replicas have its first log backup before it takes the name. A log that crossed the forks of both the
		// restore and a failover would show only the failover.
		w.backUp(restored, chain.Log, w.term)
		restored.joinDepth = restored.end.depth
		w.renameDatabase(db, fmt.Sprint("before", w.nextID()))
		w.renameDatabase(restored, name)
	}
}
