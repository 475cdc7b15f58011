package storeseed

import (
	"cmp"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// startTimeout is how long a rebuild waits for its restore to be accepted, and for the group to list its database.
	startTimeout = time.Minute
	// noProgressTimeout is how long it may make no progress. One that has worked for longer gets that time.
	noProgressTimeout = 30 * time.Minute
	// maxFinalPass is the longest pass after which scheduled log backups wait for the copy.
	maxFinalPass = 4 * time.Minute
	// storePollInterval is the pause after a pass that has found no log.
	storePollInterval = 10 * time.Second
	// maxSlowPasses bounds the long passes that gain nothing on the primary.
	maxSlowPasses = 3
	// maxQuickPasses bounds the passes that were short enough to be the last, and after which the copy did not join.
	maxQuickPasses = 10
)

// WaitForFill is the name by which [ag.Omit] leaves out the time for filling files. Managers of 0.4.0 do not allow it.
const WaitForFill = "wait for fill"

// isClearlyShorter reports whether a pass was clearly shorter than an earlier one, if there was any.
func isClearlyShorter(pass, earlier time.Duration) bool { return earlier == 0 || pass < earlier*9/10 }

// rebuildProgress follows a rebuild. In each pass the copy gets all that the store has, and then tries to join.
type rebuildProgress struct {
	began, inGroupAt, passBeganAt time.Duration
	// lastPass is the length of the newest pass that has applied something. It ended at lastPassEndedAt
	// and at the LSN end.
	lastPass, lastPassEndedAt, shortestPass time.Duration
	lastPassLSN, reached                    chain.LSN
	percent, slowPasses                     int

	// quickPasses counts the passes within maxFinalPass. The first of them ended at firstQuickAt.
	quickPasses  int
	firstQuickAt time.Duration
}

// observe takes a reading, and reports whether it shows progress.
func (p *rebuildProgress) observe(now time.Duration, f facts, a ag.TaskAnswer) (moved bool) {
	if p.began == 0 {
		p.began = now
		p.inGroupAt = now
		p.passBeganAt = now
		moved = true
	}

	if f.isInGroup || f.role != ag.RoleSecondary {
		p.inGroupAt = now
	}

	if (a.Percent > 0 && a.Percent < 99 && a.Percent != p.percent) || f.reached != p.reached {
		p.percent = a.Percent
		p.reached = f.reached
		moved = true
	}

	if f.restoreState == ag.TaskDone && f.reached != p.lastPassLSN {
		p.lastPassLSN = f.reached

		p.lastPass = now - p.passBeganAt
		p.lastPassEndedAt = now
		if isClearlyShorter(p.lastPass, p.shortestPass) {
			p.shortestPass = p.lastPass
		} else if p.lastPass > maxFinalPass {
			p.slowPasses++
		}

		if p.lastPass <= maxFinalPass {
			p.quickPasses++
			p.firstQuickAt = cmp.Or(p.firstQuickAt, now)
		}
	}

	return moved
}

// isAboutToJoin reports whether the next pass can be the last, if no further log backup is taken.
func (p *rebuildProgress) isAboutToJoin(now time.Duration) bool {
	return p.lastPassEndedAt > 0 && p.lastPass <= maxFinalPass && now-p.lastPassEndedAt <= maxFinalPass
}

// keepsMissingLog reports whether the copy gets each new backup at once, and has long been refused all the same. Each
// of those backups counts as progress, so the limit on the time without progress does not end that.
func (p *rebuildProgress) keepsMissingLog() bool {
	patience := max(noProgressTimeout, p.firstQuickAt-p.began)

	return p.quickPasses > maxQuickPasses && p.lastPassEndedAt-p.firstQuickAt >= patience
}

// whyAbandon says why the store cannot serve, or "". still is the time since any rebuild of this server has
// made progress.
// fillTime extends the limit on that time.
func (p *rebuildProgress) whyAbandon(now, still, fillTime time.Duration, a ag.TaskAnswer) string {
	switch {
	case a.Error != nil && now-p.began >= startTimeout:
		return a.Error.Message
	case p.slowPasses >= maxSlowPasses:
		return "the restores do not catch up with the primary's transaction log"
	case p.keepsMissingLog():
		return "the copy gets each new backup, and still lacks transaction log that it needs to join"
	case still >= max(noProgressTimeout, now-still-p.began)+fillTime:
		return "no progress for " + humanize.Age(still) + ": " +
			cmp.Or(a.Step, "the copy cannot join with the log backups in the store")
	}

	return ""
}

func (p *rebuildProgress) chooseStep(now time.Duration, f facts) step {
	switch {
	// after a forced failover it can be the last copy
	case f.hasJoined && (f.receivesLog || now-p.lastPassEndedAt >= maxFinalPass), f.role == ag.RolePrimary:
		return stepRelease
	case now-p.inGroupAt >= startTimeout:
		return stepLeave
	case f.hasJoined, f.restoreState == ag.TaskFailed:
		return stepWait
	case f.restoreState != ag.TaskDone:
		return stepRestore
	case f.role != ag.RoleSecondary, f.noMoreLogs && now-p.passBeganAt < storePollInterval:
		return stepWait
	case f.joinRefused || !f.exists:
		p.passBeganAt = now
		return stepExtend
	}

	return stepJoin
}
