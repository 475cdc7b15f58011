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
	// nextLogBackupDepth is where the next log backup begins, and base is the differential base.
	nextLogBackupDepth int
	differentialBase   string
}

type fork struct {
	id, parent string
	point      int
}

// ancestorAt returns the block at a position of the log that ends in this block. Positions are counted in blocks from
// the log's start.
func (b *block) ancestorAt(depth int) *block {
	for b.depth > depth {
		b = b.previous
	}

	return b
}

// leadsTo reports whether the block is part of the log that ends at a later block.
func (b *block) leadsTo(later *block) bool { return later.ancestorAt(b.depth).id == b.id }

// lsnAt returns the LSN of the block at a position of the model's log. All blocks are in one arbitrary virtual log
// file.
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

	randomBelow func(n int) int
	// These are drawn once for each history.
	isInstance, forksOnEveryFailover, losesObjects bool
	// parentForkIsOfNextLog is true if a term document's parent fork is that of the next log backup's start.
	parentForkIsOfNextLog bool
	zone                  string
	eventInterval         time.Duration

	lastID    int
	term      chain.Term
	databases []*database
	moments   []moment
	contents  map[string]content
}

// New builds a random history of commits, backups and failovers. The function randomBelow must return a number from 0
// to n-1.
func New(randomBelow func(n int) int, eventCount int) *World {
	w := &World{randomBelow: randomBelow, contents: map[string]content{}, Names: []string{Name}}
	w.isInstance = w.oneIn(6)
	w.forksOnEveryFailover = w.oneIn(2)
	w.losesObjects = w.oneIn(2)
	w.parentForkIsOfNextLog = w.oneIn(2)
	// Berlin's clock goes back at 01:00 UTC on this day.
	w.Begin = time.Date(2026, 10, 24, 21, 0, 0, 0, time.UTC)

	w.eventInterval = 7 * time.Minute
	w.Now = w.Begin
	if w.oneIn(4) {
		w.zone = "Europe/Berlin"
	} else if w.oneIn(2) {
		w.eventInterval = 97 * time.Minute
	}

	first := &database{name: Name, joinDepth: 2, end: &block{depth: 1, nextLogBackupDepth: 1, fork: fork{id: "first"}}}

	w.databases = []*database{first}
	if !w.isInstance {
		const forced = false
		w.beginTerm(forced)
	}

	w.recordMoment()
	w.backUp(first, chain.Full, w.term)

	for range eventCount {
		w.Now = w.Now.Add(w.eventInterval)
		w.playEvent(w.databases[randomBelow(len(w.databases))])
	}

	w.Now = w.Now.Add(w.eventInterval)

	return w
}

// oneIn returns true with a probability of one in n.
func (w *World) oneIn(n int) bool { return w.randomBelow(n) == n-1 }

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

// playEvent lets one random event happen to a database. The width of each range below is the weight of its event.
func (w *World) playEvent(db *database) {
	switch roll := w.randomBelow(32); {
	case roll < 10:
		w.commitTransaction(db)
	case roll < 21:
		w.backUp(db, chain.Log, w.term)
	case roll < 24:
		w.backUp(db, chain.Differential, w.term)
	case roll < 26:
		w.backUp(db, chain.Full, w.term)
	case roll < 30 && !w.isInstance:
		forced := roll == 29
		w.failOver(forced)
	case roll == 30:
		w.renameDatabase(db, fmt.Sprint("renamed", w.nextID()))
	case roll == 31 && len(w.databases) < 3:
		w.restoreCopy(db)
	}
}

// backUp simulates a backup, and adds it to the archive unless the store loses it at random. Sometimes a commit happens
// during the backup. That never happens on a dying primary, whose database is not one of w.databases.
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

	// Record what the file holds, and how the backup changes what the next one is based on.
	w.contents[set.ID] = content{database: db.number, end: db.end}
	stateAfter := *db.end
	switch kind {
	case chain.Log:
		set.FirstLSN = lsnAt(db.end.nextLogBackupDepth)

		set.FirstFork = db.end.ancestorAt(db.end.nextLogBackupDepth).fork.id
		set.BulkLogged = w.oneIn(30)
		if set.FirstFork != set.LastFork {
			set.ForkPointLSN = lsnAt(db.end.fork.point)
		}

		stateAfter.nextLogBackupDepth = db.end.depth
	case chain.Differential:
		set.BaseGUID = db.end.differentialBase
	case chain.Full:
		set.CopyOnly = db.end.differentialBase != "" && w.oneIn(5)
		if !set.CopyOnly {
			stateAfter.differentialBase = set.ID
		}
	}

	// SQL Server records a backup in a log block of its own, which the next primary can lack. An idle log
	// does not move.
	if kind == chain.Log && w.oneIn(4) {
		db.end = &stateAfter
	} else {
		w.appendBlock(db, time.Time{})
		db.end.nextLogBackupDepth = stateAfter.nextLogBackupDepth
		db.end.differentialBase = stateAfter.differentialBase
	}

	if !w.drawLoss(15) {
		w.Archive.Sets = append(w.Archive.Sets, set)
	}
}

// beginFork starts a new recovery fork at the end of a database's log, as a restore or a failover does.
func (w *World) beginFork(db *database) {
	newFork := fork{id: fmt.Sprint("fork", w.nextID()), parent: db.end.fork.id, point: db.end.depth}
	w.appendBlock(db, time.Time{})
	db.end.fork = newFork
}

// failOver simulates a change of the primary, and begins a new term. A forced failover loses the last few blocks of
// each log. The old primary can still back up commits that were never acknowledged, before or after its successor has
// begun.
func (w *World) failOver(forced bool) {
	oldTerm := w.term
	var copiesOnOldPrimary []*database
	for _, db := range w.databases {
		if (forced || w.oneIn(2)) && w.oneIn(2) {
			oldCopy := *db
			for range w.randomBelow(3) {
				w.advanceClock()
				w.appendBlock(&oldCopy, w.Now)
			}

			copiesOnOldPrimary = append(copiesOnOldPrimary, &oldCopy)
		}

		if forced {
			db.end = db.end.ancestorAt(max(db.end.depth-w.randomBelow(5), db.joinDepth))
		}
	}

	backsUpLate := w.oneIn(3)
	for _, db := range copiesOnOldPrimary {
		if !backsUpLate {
			w.backUp(
				db,
				[]chain.Kind{chain.Log, chain.Log, chain.Log, chain.Differential, chain.Full}[w.randomBelow(5)],
				oldTerm,
			)
		}
	}

	w.advanceClock()
	// Nothing can tell that a primary was deposed if its successor left no trace at all.
	if termIsRecorded := w.beginTerm(forced); backsUpLate && termIsRecorded {
		for _, db := range copiesOnOldPrimary {
			w.backUp(db, chain.Log, oldTerm)
		}
	}
}

// beginTerm starts the term of a new primary, and reports whether its term document reached the archive.
func (w *World) beginTerm(forced bool) (recorded bool) {
	term := chain.Term{
		Epoch:         w.term.Epoch + 1 + int64(w.randomBelow(2)),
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
		if w.parentForkIsOfNextLog {
			entry.ParentFork = db.end.ancestorAt(db.end.nextLogBackupDepth).fork.id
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

// restoreCopy simulates the restore of a random backup as a new database. In half of the cases, the copy then replaces
// db by taking its name.
func (w *World) restoreCopy(db *database) {
	if len(w.Archive.Sets) == 0 {
		return
	}

	backupEnd := w.contents[w.Archive.Sets[w.randomBelow(len(w.Archive.Sets))].ID].end
	restored := &database{number: len(w.databases), end: backupEnd}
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
