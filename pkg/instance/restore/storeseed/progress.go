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

// isClearlyShorter reports whether a duration is less than 90 % of an earlier one. It is also true if there is no
// earlier one, which is given as 0.
func isClearlyShorter(duration, earlier time.Duration) bool {
	return earlier == 0 || duration < earlier*9/10
}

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
	// needsLogBackup is true if that pass ended with a full or differential backup.
	needsLogBackup bool
	// reached and percent are those of the last reading that showed progress.
	reached chain.LSN
	percent int
	// slowPasses counts the passes longer than maxFinalPass that were not clearly shorter than the shortest one.
	slowPasses int

	// quickPasses counts the passes within maxFinalPass. The first of them ended at firstQuickAt.
	quickPasses  int
	firstQuickAt time.Duration
}

// observe updates the progress of a secondary's copy that is being rebuilt from backups. It reports whether the restore
// has advanced since the last call. The first call counts as an advance.
func (p *rebuildProgress) observe(now time.Duration, state facts, answer ag.TaskAnswer) (progressed bool) {
	if p.began == 0 {
		p.began = now
		p.inGroupAt = now
		p.passBeganAt = now
		progressed = true
	}

	// inGroupAt stops advancing only when this secondary sees that the group lacks the database.
	if state.isInGroup || state.role != ag.RoleSecondary {
		p.inGroupAt = now
	}

	// A restore that finds nothing to apply also goes from 0 % to 99 %, so those values prove no progress.
	percentChanged := answer.Percent > 0 && answer.Percent < 99 && answer.Percent != p.percent
	if percentChanged || state.restoredLSN != p.reached {
		p.percent = answer.Percent
		p.reached = state.restoredLSN
		progressed = true
	}

	if state.restoreState == ag.TaskDone && state.restoredLSN != p.lastPassLSN {
		p.recordPass(now, state.restoredLSN)
		p.needsLogBackup = state.endsWithDataBackup
	}

	return progressed
}

// recordPass records the end of a pass, in which a copy has applied all backups that the store had. It counts the
// passes that were slow without getting shorter, and those that were quick enough for the copy to join. Too many of
// either end the rebuild.
func (p *rebuildProgress) recordPass(now time.Duration, restoredLSN chain.LSN) {
	p.lastPassLSN = restoredLSN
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

// isAboutToJoin reports whether a rebuilt copy has nearly caught up: its last pass over the new backups was short, and
// ended recently. It can then join if the primary takes no further log backup.
func (p *rebuildProgress) isAboutToJoin(now time.Duration) bool {
	// After a full or differential backup, a copy needs the next log backup to join (Msg 1478). Do not postpone it.
	if p.needsLogBackup {
		return false
	}

	return p.lastPassEndedAt > 0 && p.lastPass <= maxFinalPass && now-p.lastPassEndedAt <= maxFinalPass
}

// keepsMissingLog reports whether a rebuilt copy keeps failing to join, although it applies each new backup quickly.
// That must have happened many times, and for long. The timeout for a stall misses this case, because each backup
// counts as progress.
func (p *rebuildProgress) keepsMissingLog() bool {
	// Allow at least as much time as the rebuild took to catch up at first.
	timeout := max(noProgressTimeout, p.firstQuickAt-p.began)

	return p.quickPasses > maxQuickPasses && p.lastPassEndedAt-p.firstQuickAt >= timeout
}

// whyAbandon returns why the rebuild of a copy from backups should be left to automatic seeding, or "". stalledFor is
// the time since any rebuild on this server has made progress. fillTime is how long SQL Server may need to fill new
// files with zeros, which shows no progress.
func (p *rebuildProgress) whyAbandon(now, stalledFor, fillTime time.Duration, answer ag.TaskAnswer) string {
	switch {
	case answer.Error != nil && now-p.began >= startTimeout:
		return answer.Error.Message
	case p.slowPasses >= maxSlowPasses:
		return "the restores do not catch up with the primary's transaction log"
	case p.keepsMissingLog():
		return "the copy gets each new backup, and still lacks transaction log that it needs to join"
	// A rebuild may stall for as long as it had worked before, and for at least noProgressTimeout.
	case stalledFor >= max(noProgressTimeout, now-stalledFor-p.began)+fillTime:
		return "no progress for " + humanize.Age(stalledFor) + ": " +
			cmp.Or(answer.Step, "the copy cannot join with the log backups in the store")
	}

	return ""
}

// chooseStep chooses the next step for a copy that a secondary rebuilds from backups. The copy is restored, tries to
// join, and applies more log backups whenever the join is refused. Each such attempt is a pass, and
// chooseStep records when one begins.
func (p *rebuildProgress) chooseStep(now time.Duration, state facts) step {
	switch {
	case state.role == ag.RolePrimary: // After a forced failover this can be the last copy, so it is not dropped.
		return stepRelease
	// The copy has joined for good, so the restore is forgotten, and the database stays.
	case state.hasJoined && (state.receivesLog || now-p.lastPassEndedAt >= maxFinalPass):
		return stepRelease
	// The group no longer has the database.
	case now-p.inGroupAt >= startTimeout:
		return stepEndRebuild
	case state.hasJoined, state.restoreState == ag.TaskFailed:
		return stepWait
	case state.restoreState != ag.TaskDone:
		return stepRestore
	case state.role != ag.RoleSecondary, state.noMoreLogs && now-p.passBeganAt < storePollInterval:
		return stepWait
	case state.joinRefused || !state.copyExists:
		p.passBeganAt = now
		return stepApplyMoreLogs
	}

	return stepJoin
}
