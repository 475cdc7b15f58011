//go:build linux

package simulation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// randomRestores is the number of restores to random seconds in each run.
const randomRestores = 20

// examResults counts what a run with backups has met.
type examResults struct {
	// restores counts the restores that match the ledger, and abandoned those of them that follow a branch that a
	// forced failover has left.
	restores, abandoned int
	// claims counts the restorable times of the status that were checked, and present the restores of a
	// running database to "now".
	claims, present int
	// notSynchronized counts the answers Msg 41142.
	notSynchronized int
	// refused counts the moments that lie in a hole that the schedule has made.
	refused int
	holes   holeCounts
	keys    keyResults
	// faultsDuringBackup counts the faults that struck during a full or differential backup, and backupsAtOffline the
	// backups that still ran when their server was taken offline.
	faultsDuringBackup, backupsAtOffline int
	rebuilds                             rebuildCounts
	// expired counts the sets that retention has deleted.
	expired int
	// unanswered counts the writes that failed after the first backups, and logPause is the longest time
	// without a log backup.
	unanswered int
	logPause   time.Duration
	// outage is the time without a commit around the last promotion.
	outage time.Duration
}

func (r *examResults) add(o examResults) {
	r.restores += o.restores
	r.abandoned += o.abandoned
	r.refused += o.refused
	r.faultsDuringBackup += o.faultsDuringBackup
	r.backupsAtOffline += o.backupsAtOffline
	r.expired += o.expired
	r.claims += o.claims
	r.present += o.present
	r.notSynchronized += o.notSynchronized
	r.keys.add(o.keys)

	for cause, n := range o.holes {
		r.holes[cause] += n
	}

	r.rebuilds.add(o.rebuilds)
}

func (r examResults) String() string {
	return fmt.Sprintf(
		"%d restores equal the ledger, %d of them on an abandoned branch; "+
			"%d moments in holes; %d faults during data backups; %d sets expired\n"+
			"%d claims of the status; %d restores to now; %d times Msg 41142\nholes by cause: %s",
		r.restores,
		r.abandoned,
		r.refused,
		r.faultsDuringBackup,
		r.expired,
		r.claims,
		r.present,
		r.notSynchronized,
		r.holes,
	) +
		r.keys.summaryLine() + "\n" + r.rebuilds.String()
}

// archiveExam compares one archive with the ledger, after the group has ended.
type archiveExam struct {
	*backups
	spare   *spareInstance
	archive *archive.Archive
	// until is the last moment that must be restorable.
	until time.Time
	// excused are, by database, the times that the schedule has made unrestorable, and windows those that
	// the product lists.
	excused map[string][]excuse
	windows map[string][]backup.Window
	// usedExcuses are the excuses that were needed.
	usedExcuses map[*excuse]bool
}

// examineArchive waits for the archive to catch up, ends the group, and restores from the store alone. It takes mu.
func (b *backups) examineArchive() {
	if b == nil || b.hasFailed() {
		return
	}

	until := b.waitForArchive()
	b.restorePresent()
	b.cluster.world.mu.Lock()
	b.cluster.killAllProcesses()
	b.results.unanswered = b.ledger.countFailedWrites(b.restorableFrom, until)
	b.results.outage = b.ledger.lastOutage()
	b.cluster.world.mu.Unlock()

	if b.hasFailed() {
		return
	}

	e, err := b.newExam(until)
	for _, part := range []func() error{
		e.loadWindows, e.checkWindows, e.restoreAsPlanned, e.restoreAtRandom, e.restoreAtEdges,
		e.restoreClaimed, e.recoverClaimed, e.checkRetention, e.recoverOldestKept,
	} {
		if err == nil {
			err = part()
		}
	}

	e.spare.stop()

	if err == nil && b.plan.changes != nil {
		err = b.examineInstance()
	}

	b.reportError(err)
}

// reportError reports an error as a violation. It takes mu.
func (b *backups) reportError(err error) {
	if err != nil {
		b.cluster.world.mu.Lock()
		defer b.cluster.world.mu.Unlock()
		b.cluster.reportViolation("%v", err)
	}
}

func (b *backups) hasFailed() bool {
	b.cluster.world.mu.Lock()
	defer b.cluster.world.mu.Unlock()

	return len(b.cluster.checker.violations) > 0
}

// newExam starts a spare instance, opens the archive, and works out which moments may be unrestorable. It returns the
// exam even with an error, so that the caller can stop the spare.
func (b *backups) newExam(until time.Time) (e *archiveExam, err error) {
	e = &archiveExam{backups: b, until: until, excused: map[string][]excuse{}, usedExcuses: map[*excuse]bool{}}
	if e.spare, err = b.startSpare(nil); err != nil {
		return e, err
	}

	if err := b.keys.installCertificates(e.spare); err != nil {
		return e, err
	}

	id := b.policy.Load().Archive

	terms := readDocuments[chain.Term](b, id+"/terms/")
	holes := slices.Concat(b.holes, b.holesOfTerms())
	for _, name := range b.cluster.topology.databaseNames() {
		e.excused[name] = b.excusedWindows(b.listSets(id, name), terms, holes)
	}

	e.archive, err = archive.Open(context.Background(), b.store, id)

	return e, err
}

// windowsCover reports whether a moment is in a window. Windows and restores count whole milliseconds.
func windowsCover(windows []backup.Window, at time.Time) bool {
	at = at.Truncate(time.Millisecond)

	return slices.ContainsFunc(windows, func(w backup.Window) bool { return !at.Before(w.From) && !at.After(w.Until) })
}

// countIfInHole reports whether a moment that cannot be restored has an excuse, and counts its hole once.
func (e *archiveExam) countIfInHole(database string, at time.Time) bool {
	i := findExcuse(e.excused[database], at)
	if i < 0 {
		return false
	}

	if x := &e.excused[database][i]; !e.usedExcuses[x] {
		e.usedExcuses[x] = true
		e.results.holes[x.cause]++
	}

	return true
}

// loadWindows reads the restorable windows of the group's databases from the product's timeline. A problem in the
// archive is an error, unless it is about the file that a fault has deleted.
func (e *archiveExam) loadWindows() error {
	timeline, problems, err := e.archive.Timeline(context.Background())
	problems = slices.DeleteFunc(problems, func(p *archive.Problem) bool {
		return e.deletedSet.ID != "" && strings.Contains(p.Key, e.deletedSet.ID)
	})
	if err != nil || len(problems) > 0 {
		return fmt.Errorf("timeline: %v, %w", problems, err)
	}

	e.windows = map[string][]backup.Window{}
	for _, d := range timeline.Databases {
		if d.Replica == "" {
			e.windows[d.Name] = append(e.windows[d.Name], d.Windows...)
		}

		for _, w := range d.Windows {
			e.cluster.world.traceLine(
				"exam",
				"%s: %s to %s, abandoned %t",
				d.Name,
				timeOfDay(w.From),
				timeOfDay(w.Until),
				w.Abandoned,
			)
		}
	}

	return nil
}

// checkWindows demands that every second is restorable, unless the schedule has lost its log.
func (e *archiveExam) checkWindows() error {
	for _, name := range e.cluster.topology.databaseNames() {
		for at := e.restorableFrom; at.Before(e.until); at = at.Add(time.Second) {
			if !windowsCover(e.windows[name], at) && !e.countIfInHole(name, at) {
				plan, err := e.planRestore(e.archive.Info().ID, name, at)
				if err == nil {
					return fmt.Errorf("gap: the timeline of %s lacks %s, although a plan reaches %s with the notes %q",
						name, timeOfDay(at), timeOfDay(plan.Until), plan.Notes)
				}

				return fmt.Errorf("gap: no log of that time was lost: %w", err)
			}
		}
	}

	return nil
}

// restoreAsPlanned restores each database to the moments that the plan names.
func (e *archiveExam) restoreAsPlanned() error {
	for _, name := range e.cluster.topology.databaseNames() {
		for _, since := range e.plan.restoreTo {
			if err := e.checkRestore(name, e.cluster.world.start.Add(since)); err != nil {
				return err
			}
		}
	}

	return nil
}

// restoreAtRandom restores to random seconds, every other one shortly before or after a promotion.
func (e *archiveExam) restoreAtRandom() error {
	random := e.cluster.faults.plan.diceFor("restores")
	names := e.cluster.topology.databaseNames()
	for i := range randomRestores {
		at := e.restorableFrom.Add(drawDuration(random.Rand, 0, e.until.Sub(e.restorableFrom)))

		term := e.ledger.terms[random.IntN(len(e.ledger.terms))]
		near := term.since.Add(drawDuration(random.Rand, -90*time.Second, 30*time.Second))
		if i%2 == 1 && near.After(e.restorableFrom) && near.Before(e.until) {
			at = near
		}

		if err := e.checkRestore(random.oneOf(names...), at.Truncate(time.Second)); err != nil {
			return err
		}
	}

	return nil
}

// restoreAtEdges restores to both ends of each window, and to the latest moment.
func (e *archiveExam) restoreAtEdges() error {
	name := e.cluster.faults.plan.diceFor("edges").oneOf(e.cluster.topology.databaseNames()...)
	for _, w := range e.windows[name] {
		if err := errors.Join(e.checkRestore(name, w.From), e.checkRestore(name, w.Until)); err != nil {
			return err
		}
	}

	return e.checkRestore(name, time.Time{})
}

// restoreClaimed restores to both ends of the time that the status has last called restorable.
func (e *archiveExam) restoreClaimed() (err error) {
	for _, name := range e.cluster.topology.databaseNames() {
		if claim := e.checkedClaims[name]; !claim.From.IsZero() {
			err = errors.Join(err, e.checkRestore(name, claim.From), e.checkRestore(name, claim.Until))
		}
	}

	return err
}

// msgOtherFork is how SQL Server refuses a log that crosses a fork. No listing can foresee that.
const msgOtherFork = "(Msg 4330)"

// checkRestore compares one restore with the ledger. A moment that the timeline lists must not be refused.
func (e *archiveExam) checkRestore(database string, at time.Time) error {
	id := e.archive.Info().ID
	rows, report, err := e.spare.restoreFromStore(id, database, at)
	if _, refused := errors.AsType[refusedRestore](err); refused {
		crossesFork := e.cluster.readings.ForkNeedsDataBackup && strings.Contains(err.Error(), msgOtherFork)
		mayBeRefused := !windowsCover(e.windows[database], at) || crossesFork
		if mayBeRefused && e.countIfInHole(database, at) {
			e.results.refused++
			return nil
		}
	}

	if err != nil && !e.ledger.explainsMissingTable(database, at, err) {
		return fmt.Errorf("refusal: %s to %s: %w", database, timeOfDay(at), err)
	}

	// The zero time asks for the latest moment.
	latestEndsEarly := at.IsZero() && report.Until.Before(e.until)
	missesMoment := !at.IsZero() && !report.Until.Equal(at)
	if latestEndsEarly || missesMoment {
		return fmt.Errorf("restore: %s to %s ends at %s", database, timeOfDay(at), timeOfDay(report.Until))
	}

	plan, err := e.planRestore(id, database, at)
	if err != nil {
		return fmt.Errorf("restore: the task has found a way, and the planner none: %w", err)
	}

	if at.IsZero() {
		at = report.Until
		rows = e.ledger.dropRowsJustAfter(at, rows)
	}

	loss := e.lossNamedBy(plan.Restore, database, at)

	complete := promisedUntil(plan.Restore, at, report.Notes)
	if wrong := e.ledger.checkRowsBetween(database, complete, at, rows, loss); wrong != "" {
		return fmt.Errorf("restore: %s to %s: %s; the notes are %q", database, timeOfDay(at), wrong, report.Notes)
	}

	e.results.restores++
	if loss.isAbandoned {
		e.results.abandoned++
	}

	return nil
}

// lossNamedBy returns what a plan and the timeline say about the forced failovers around a moment.
func (e *archiveExam) lossNamedBy(plan chain.Restore, database string, at time.Time) namedLoss {
	notes := strings.Join(plan.Notes, " ")

	// A restore on an abandoned branch can also lack commits. Its loss then names only those.
	isListedAsAbandoned := slices.ContainsFunc(e.windows[database], func(w backup.Window) bool {
		return w.Abandoned && windowsCover([]backup.Window{w}, at)
	})
	isNotedAndListed := isListedAsAbandoned && strings.Contains(notes, "follows the abandoned branch")

	return namedLoss{
		Loss:          plan.Loss,
		isAbandoned:   isNotedAndListed || (plan.Loss != nil && plan.Loss.Abandoned),
		followsReturn: strings.Contains(notes, "follows the history that it returned to, which lacks them"),
	}
}

// promisedUntil returns the time until which a restore to a moment must have every commit. That is the moment itself,
// unless it is the finish of a backup that is restored whole, and the user was told that the restore can lack the
// commits since the start of that backup.
func promisedUntil(plan chain.Restore, at time.Time, notes []string) time.Time {
	last := plan.Steps[len(plan.Steps)-1].Set
	restoredWhole := last.Kind != chain.Log || last.BulkLogged

	warning := fmt.Sprintf("can lack commits between %s and %s", humanize.Exact(last.End), humanize.Exact(at))
	warned := slices.ContainsFunc(notes, func(note string) bool { return strings.Contains(note, warning) })

	if restoredWhole && last.Finish.Equal(at) && warned {
		return last.End
	}

	return at
}

// checkRetention applies a retention that begins at a random moment of the run. All later moments must stay restorable.
func (e *archiveExam) checkRetention() error {
	random := e.cluster.faults.plan.diceFor("retention")
	oldest := e.restorableFrom.Add(drawDuration(random.Rand, 0, e.until.Sub(e.restorableFrom))).
		Truncate(time.Millisecond)

	pruned, err := e.archive.Prune(context.Background(), archive.Retention{
		Now:      oldest.Add(24 * time.Hour),
		StoreNow: oldest.Add(24 * time.Hour),
		Days:     1,
		Confirm:  func(context.Context) error { return nil },
	})
	before := e.windows
	if err = errors.Join(err, e.loadWindows()); err != nil {
		return fmt.Errorf("retention: %w", err)
	}

	e.results.expired += pruned.Sets
	e.extendForkHoles(oldest)
	e.excuseExpiredLogs(oldest)

	for _, name := range e.cluster.topology.databaseNames() {
		for at := oldest; at.Before(e.until); at = at.Add(time.Second) {
			if windowsCover(before[name], at) && !windowsCover(e.windows[name], at) {
				return fmt.Errorf("retention: from %s on, it takes what %s needs for %s",
					timeOfDay(oldest), name, timeOfDay(at))
			}
		}

		oldestErr := e.checkRestore(name, oldest)
		later := oldest.Add(drawDuration(random.Rand, 0, e.until.Sub(oldest))).Truncate(time.Millisecond)
		if err := errors.Join(oldestErr, e.checkRestore(name, later)); err != nil {
			return fmt.Errorf("retention: from %s on: %w", timeOfDay(oldest), err)
		}
	}

	return nil
}
