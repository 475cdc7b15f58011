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

// isClearlyShorter reports whether a pass was clearly shorter than an earlier one, if there was any.
func isClearlyShorter(pass, earlier time.Duration) bool { return earlier == 0 || pass < earlier*9/10 }

// rebuildProgress tracks a rebuild. In each pass the copy applies all backups that the store has, and then tries to
// join. All times are monotonic.
type rebuildProgress struct {
	began, passBeganAt time.Duration
	// inGroupAt is when the group was last seen to have the database, or this server was not a secondary.
	inGroupAt time.Duration
	// lastPass is the length of the newest pass that has applied something. It ended at lastPassEndedAt, with the copy
	// at lastPassLSN.
	lastPass, lastPassEndedAt, shortestPass time.Duration
	lastPassLSN                             chain.LSN
	// reached and percent are those of the last reading that showed progress.
	reached chain.LSN
	percent int
	// slowPasses counts the passes longer than maxFinalPass that were not clearly shorter than the shortest one.
	slowPasses int

	// quickPasses counts the passes within maxFinalPass. The first of them ended at firstQuickAt.
	quickPasses  int
	firstQuickAt time.Duration
}

// observe records a reading of the copy and of its restore, and reports whether the reading shows progress.
func (p *rebuildProgress) observe(now time.Duration, state facts, answer ag.TaskAnswer) (progressed bool) {
	if p.began == 0 {
		p.began = now
		p.inGroupAt = now
		p.passBeganAt = now
		progressed = true
	}

	if state.isInGroup || state.role != ag.RoleSecondary {
		p.inGroupAt = now
	}

	// A pass that applies nothing also begins at 0 % and ends at 99 %, so those values prove no progress.
	percentChanged := answer.Percent > 0 && answer.Percent < 99 && answer.Percent != p.percent
	if percentChanged || state.reached != p.reached {
		p.percent = answer.Percent
		p.reached = state.reached
		progressed = true
	}

	if state.restoreState == ag.TaskDone && state.reached != p.lastPassLSN {
		p.recordPass(now, state.reached)
	}

	return progressed
}

// recordPass records a pass that has just ended, and has brought the copy to the LSN reached.
func (p *rebuildProgress) recordPass(now time.Duration, reached chain.LSN) {
	p.lastPassLSN = reached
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

// isAboutToJoin reports whether the next pass can be the last, if no further log backup is taken.
func (p *rebuildProgress) isAboutToJoin(now time.Duration) bool {
	return p.lastPassEndedAt > 0 && p.lastPass <= maxFinalPass && now-p.lastPassEndedAt <= maxFinalPass
}

// keepsMissingLog reports whether the copy gets each new backup at once, and has long been refused all the same. Each
// of those backups counts as progress, so the limit on the time without progress does not end that.
func (p *rebuildProgress) keepsMissingLog() bool {
	timeout := max(noProgressTimeout, p.firstQuickAt-p.began)

	return p.quickPasses > maxQuickPasses && p.lastPassEndedAt-p.firstQuickAt >= timeout
}

// whyAbandon returns why the rebuild should be left to automatic seeding, or "". stalledFor is the time since any
// rebuild of this server has made progress. The limit on that time is noProgressTimeout, or as long as the rebuild had
// worked before, plus fillTime.
func (p *rebuildProgress) whyAbandon(now, stalledFor, fillTime time.Duration, answer ag.TaskAnswer) string {
	switch {
	case answer.Error != nil && now-p.began >= startTimeout:
		return answer.Error.Message
	case p.slowPasses >= maxSlowPasses:
		return "the restores do not catch up with the primary's transaction log"
	case p.keepsMissingLog():
		return "the copy gets each new backup, and still lacks transaction log that it needs to join"
	case stalledFor >= max(noProgressTimeout, now-stalledFor-p.began)+fillTime:
		return "no progress for " + humanize.Age(stalledFor) + ": " +
			cmp.Or(answer.Step, "the copy cannot join with the log backups in the store")
	}

	return ""
}

// chooseStep chooses the next step of a rebuild. When it chooses stepExtend, a new pass begins.
func (p *rebuildProgress) chooseStep(now time.Duration, state facts) step {
	switch {
	case state.role == ag.RolePrimary: // After a forced failover this can be the last copy, so it is not dropped.
		return stepRelease
	case state.hasJoined && (state.receivesLog || now-p.lastPassEndedAt >= maxFinalPass):
		return stepRelease
	case now-p.inGroupAt >= startTimeout:
		return stepLeave
	case state.hasJoined, state.restoreState == ag.TaskFailed:
		return stepWait
	case state.restoreState != ag.TaskDone:
		return stepRestore
	case state.role != ag.RoleSecondary, state.noMoreLogs && now-p.passBeganAt < storePollInterval:
		return stepWait
	case state.joinRefused || !state.exists:
		p.passBeganAt = now
		return stepExtend
	}

	return stepJoin
}
