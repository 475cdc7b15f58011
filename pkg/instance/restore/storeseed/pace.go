package storeseed

import (
	"cmp"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// startWithin is how long a rebuild waits for its restore to be accepted, and for the group to list its database.
	startWithin = time.Minute
	// stillFor is how long it may make no progress. One that has worked for longer gets that time.
	stillFor = 30 * time.Minute
	// closeWithin is the longest pass after which scheduled log backups wait for the copy.
	closeWithin = 4 * time.Minute
	// askStoreEvery is the pause after a pass that has found no log.
	askStoreEvery = 10 * time.Second
	// maxSlowPasses bounds the long passes that gain nothing on the primary.
	maxSlowPasses = 3
	// maxQuickPasses bounds the passes that were short enough to be the last, and after which the copy did not join.
	maxQuickPasses = 10
)

// WaitForFill is the name by which [ag.Omit] leaves out the time for filling files. Managers of 0.4.0 do not allow it.
const WaitForFill = "wait for fill"

// gains reports whether a pass was clearly shorter than an earlier one, if there was any.
func gains(pass, earlier time.Duration) bool { return earlier == 0 || pass < earlier*9/10 }

// rebuildProgress follows a rebuild. In each pass the copy gets all that the store has, and then tries to join.
type rebuildProgress struct {
	began, listedAt, passAt time.Duration
	// last is the length of the newest pass that has applied something. It ended at lastAt and at the LSN end.
	last, lastAt, shortest time.Duration
	end, reached           chain.LSN
	percent, slow          int

	// quick counts the passes within closeWithin. The first of them ended at firstQuickAt.
	quick        int
	firstQuickAt time.Duration
}

// saw takes a reading, and reports whether it shows progress.
func (p *rebuildProgress) saw(now time.Duration, f facts, a ag.TaskAnswer) (moved bool) {
	if p.began == 0 {
		p.began = now
		p.listedAt = now
		p.passAt = now
		moved = true
	}

	if f.listed || f.role != ag.RoleSecondary {
		p.listedAt = now
	}

	if (a.Percent > 0 && a.Percent < 99 && a.Percent != p.percent) || f.reached != p.reached {
		p.percent = a.Percent
		p.reached = f.reached
		moved = true
	}

	if f.restore == ag.TaskDone && f.reached != p.end {
		p.end = f.reached

		p.last = now - p.passAt
		p.lastAt = now
		if gains(p.last, p.shortest) {
			p.shortest = p.last
		} else if p.last > closeWithin {
			p.slow++
		}

		if p.last <= closeWithin {
			p.quick++
			p.firstQuickAt = cmp.Or(p.firstQuickAt, now)
		}
	}

	return moved
}

// closing reports whether the next pass can be the last, if no further log backup is taken.
func (p *rebuildProgress) closing(now time.Duration) bool {
	return p.lastAt > 0 && p.last <= closeWithin && now-p.lastAt <= closeWithin
}

// keepsMissingLog reports whether the copy gets each new backup at once, and has long been refused all the same. Each
// of those backups counts as progress, so the limit on the time without progress does not end that.
func (p *rebuildProgress) keepsMissingLog() bool {
	patience := max(stillFor, p.firstQuickAt-p.began)

	return p.quick > maxQuickPasses && p.lastAt-p.firstQuickAt >= patience
}

// hopeless says why the store cannot serve, or "". still is the time since any rebuild of this server has
// made progress.
// fillTime extends the limit on that time.
func (p *rebuildProgress) hopeless(now, still, fillTime time.Duration, a ag.TaskAnswer) string {
	switch {
	case a.Error != nil && now-p.began >= startWithin:
		return a.Error.Message
	case p.slow >= maxSlowPasses:
		return "the restores do not catch up with the primary's transaction log"
	case p.keepsMissingLog():
		return "the copy gets each new backup, and still lacks transaction log that it needs to join"
	case still >= max(stillFor, now-still-p.began)+fillTime:
		return "no progress for " + humanize.Age(still) + ": " +
			cmp.Or(a.Step, "the copy cannot join with the log backups in the store")
	}

	return ""
}

func (p *rebuildProgress) next(now time.Duration, f facts) step {
	switch {
	// after a forced failover it can be the last copy
	case f.grouped && (f.flowing || now-p.lastAt >= closeWithin), f.role == ag.RolePrimary:
		return stepRelease
	case now-p.listedAt >= startWithin:
		return stepLeave
	case f.grouped, f.restore == ag.TaskFailed:
		return stepWait
	case f.restore != ag.TaskDone:
		return stepRestore
	case f.role != ag.RoleSecondary, f.stuck && now-p.passAt < askStoreEvery:
		return stepWait
	case f.refused || !f.exists:
		p.passAt = now
		return stepExtend
	}

	return stepJoin
}
