package agops

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Window bounds the time for which databases that join keep a group from failing over. However many join, a replica
// that could be promoted has them all within firstCopyTimeout, or they leave again. The zero value is ready for use.
type Window struct {
	mu sync.Mutex
	// open counts the databases that are joining, and began is when the first of them entered.
	open  int
	began time.Time
	// failed holds the last failure of each attempt, for [Joining.checkBackoff].
	failed map[attempt]failure
}

// tryEnter lets a database join now, unless others have used up too much of the time. It is left what remains of it.
func (w *Window) tryEnter(now time.Time) (began time.Time, ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.open == 0 {
		w.began = now
	}

	if now.Sub(w.began) > windowEntryPeriod {
		return time.Time{}, false
	}

	w.open++

	return w.began, true
}

func (w *Window) leave() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.open--
}

// enterWindow waits until the database may be added, and returns since when the group may be without failover.
// A join that a person has agreed to does not wait.
func (j *Joining) enterWindow(ctx context.Context) (began time.Time, leave func(), err error) {
	if j.Window == nil || j.Task.Agreed {
		return j.Clock.Now(), func() {}, nil
	}

	for {
		if began, ok := j.Window.tryEnter(j.Clock.Now()); ok {
			return began, j.Window.leave, nil
		}

		j.Say("waiting until another database has joined group "+j.Task.Group, 0)

		if !sleepWithinDeadline(ctx, j.Clock, copyPollInterval) {
			return time.Time{}, func() {}, ctx.Err()
		}
	}
}

// consentError says what it costs to let a large database join, and what a person runs who agrees.
func (j *Joining) consentError(db *database) error {
	var first []string
	if !db.fullRecovery {
		first = append(first, tsql.SetRecoveryFull(db.name))
	}

	if db.autoClose {
		first = append(first, tsql.SetAutoCloseOff(db.name))
	}

	if !db.hasLogChain || !db.fullRecovery {
		first = append(first,
			"a full backup, or a differential one where you have a full one (not COPY_ONLY, not to NUL);")
	}

	took := max(time.Duration(float64(db.bytes)/seedingRate)*time.Second, time.Minute).Round(time.Minute)

	text := fmt.Sprintf("database %s has %s: while it is copied, for about %s over 1 Gbit/s, "+
		"the group cannot fail over without data loss. "+
		"When that is all right: %s, or run on the primary: %s",
		db.name, humanize.Size(db.bytes), humanize.Age(took), j.addCommand(),
		tsql.AddDatabaseManually(j.Task.Group, db.name))
	if len(first) > 0 {
		text += "; before it: " + strings.Join(first, " ")
	}

	return ag.NeedPerson(ag.ReasonJoinNeedsConsent, "%s", strings.TrimSuffix(text, ";"))
}

// awaitFirstCopy waits for a replica that could be promoted with the database, and takes it out of
// the group again where none comes in time. A large database has come from the store: its time counts from when its
// send queue last shrank.
func (j *Joining) awaitFirstCopy(ctx context.Context, db *database, began time.Time) error {
	p := seedingProgress{changedAt: j.Clock.Now()}
	var shortest int64
	for {
		r, err := j.queryRow(ctx, tsql.FirstCopy(j.Task.Group, db.name))
		if err == nil && r != nil {
			switch {
			case !r.Bool(tsql.DatabaseGrouped):
				return j.removedError(db.name)
			case r.Int(tsql.CopySecondaries) == 0 || r.Int(tsql.CopySynchronized) > 0:
				return nil
			}

			if queue := r.Int(tsql.CopyQueue); db.bytes > JoinsAtOnce &&
				queue > 0 &&
				(shortest == 0 || queue < shortest) {
				shortest = queue
				began = j.Clock.Now()
			}

			j.Say(p.recordReading(db.name, r.Int(tsql.CopyCopied), r.Int(tsql.CopyTotal), j.Clock.Now()), p.percent)
		}

		if j.Clock.Since(began) >= firstCopyTimeout && !j.Task.Agreed {
			break
		}

		if !sleepWithinDeadline(ctx, j.Clock, copyPollInterval) {
			if j.Task.Agreed {
				return ctx.Err() // a person wants it there, however long that takes
			}

			break
		}
	}

	// This runs even if the task was canceled: the group must be able to fail over.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), statementTimeout)
	defer cancel()

	var forgotten error
	if j.Record != nil {
		forgotten = j.Record.Leave(db.name, db.family) // first: else a person seems to have done it
	}

	if err := j.execBatch(ctx, statementTimeout, tsql.RemoveDatabase(j.Task.Group, db.name)); err != nil {
		return fmt.Errorf("take database %s out of the group, which cannot fail over while no replica has a copy: %w",
			db.name, err)
	}

	if forgotten != nil {
		return forgotten
	}

	return &ag.Error{
		Kind: ag.ErrTimeout,
		Message: fmt.Sprintf("no replica had a copy of database %s %s after it was added: it was taken out again, "+
			"so that the group can fail over", db.name, humanize.Duration(firstCopyTimeout)),
	}
}

// seedingProgress tells a seeding that makes progress from one that has stalled.
type seedingProgress struct {
	copied, total int64
	percent       int
	changedAt     time.Time
}

// recordReading takes a reading, and gives the step in words. There are no numbers before and after the copying itself.
func (p *seedingProgress) recordReading(name string, copied, total int64, now time.Time) string {
	if total > 0 {
		p.percent = int(100 * copied / total)
	}

	if copied != p.copied || total != p.total {
		p.copied = copied
		p.total = total
		p.changedAt = now
	}

	if now.Sub(p.changedAt) >= repair.SeedingTimeout(total > 0, total) {
		return "seeding of database " + name + " has stalled, and is begun again"
	}

	return "copying database " + name + " to the other replicas"
}
