//go:build linux

package restore

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// While a database runs, its latest moment is the present. A restore backs it up first, and is refused if the archive
// does not reach the present then.

const (
	logBackupTimeout  = 30 * time.Minute
	fullBackupTimeout = 24 * time.Hour
	longestFullPause  = 24 * time.Hour
)

// canHaveNewCommits reports whether a database can have commits that a new backup would save. db is nil
// if the database does not exist.
func (r *Restorer) canHaveNewCommits(ctx context.Context, db *database) (bool, error) {
	switch {
	case db == nil || r.Objects.Get().Copies().Has(db.name):
		// Copies are the extra databases of restores and replacements, which applications do not use.
		return false, nil
	case db.state != ag.DatabaseOnline:
		// The transaction log of a damaged database can still be backed up.
		return db.hasLog(), nil
	case db.isGrouped || r.Config.Group == "":
		return true, nil
	}

	// The copy that stays behind when a database is taken out of the group is ONLINE too, but refuses to open.
	conn, err := r.DialSysadmin(ctx)
	if err != nil {
		return false, err
	}

	defer func() { _ = conn.Close() }()

	if err = execBatch(ctx, conn, tsql.Open(db.name)); isServerUnreachable(err) {
		return false, err
	}

	// Only the error of such a copy means no.
	return err == nil || !mssql.AsError(err).Has(msgNotInRole), nil
}

// canLogBackupExtend reports whether a new log backup of the live database is expected to continue latest, the plan for
// the latest time in the archive.
func (a *assessment) canLogBackupExtend(latest archive.Plan) bool {
	db := a.liveDatabase

	// Newer is set if the archive has later backups that the plan cannot reach, so the log chain is broken.
	if !db.hasLog() || !latest.Newer.IsZero() {
		return false
	}

	// A database that was recreated under the same name has another family.
	return db.family == "" || strings.EqualFold(db.family, latest.Steps[0].Set.Family)
}

// planBeforeNextLog returns the plan that a new log backup would continue to the requested time. failure says why the
// archive does not reach that time yet. The bool is false if no new log backup can help: for example, the time lies
// before the newest log backup, or on a recovery fork that the database has left.
func (a *assessment) planBeforeNextLog(ctx context.Context, failure *archive.PlanError) (archive.Plan, bool) {
	// Passed means that no future log backup can cover the time.
	if failure.Passed || (failure.Reason != chain.TooLate && failure.Reason != chain.MissingLog) {
		return archive.Plan{}, false
	}

	latest, err := a.backups.Plan(ctx, time.Time{}, nil)
	// TooLate means that the time lies after all backups, so the new log backup continues the latest plan.
	if err != nil || failure.Reason == chain.TooLate {
		return latest, err == nil
	}

	// The reason is MissingLog: the time lies in a gap from failure.Before to failure.After. If the
	// archive ends with a full or differential backup, the log of that gap may just not be backed up yet.
	// If it ends with a log backup, the gap is real.
	if failure.Before.IsZero() || failure.After.IsZero() || latest.Steps[len(latest.Steps)-1].Set.Kind == chain.Log {
		return archive.Plan{}, false
	}

	before, err := a.backups.Plan(ctx, failure.Before, nil)

	return before, err == nil
}

// needsLogBackupToBeExact reports whether a plan can lack commits that were made while its last backup ran, and a log
// backup of the running database would add them.
func (a *assessment) needsLogBackupToBeExact(plan archive.Plan, source backup.Source) bool {
	// UnprovenAfter is set if the plan can lack such commits. A backup requested by name is restored as it is.
	if plan.UnprovenAfter.IsZero() || source.Backup != "" || a.liveDatabase == nil {
		return false
	}

	return a.canBackUpLive(source) && a.canLogBackupExtend(plan)
}

// usePlanToPresent describes a restore to the present: the plan for the archive's latest time, plus a new log backup,
// or a new full backup if no log backup continues that plan. It adds an obstacle if neither can be taken.
func (a *assessment) usePlanToPresent(latest archive.Plan) {
	switch extends := a.canLogBackupExtend(latest); {
	case a.backups.isExcluded():
		a.refuseBackupsEndEarly(latest.Until, "its present state: it is excluded from backups")
	case !extends && a.liveDatabase.state != ag.DatabaseOnline:
		a.refuseBackupsEndEarly(latest.Until,
			"its present state: it is "+string(a.liveDatabase.state)+", and its log does not continue its backups")
	default:
		a.usePlan(latest)
		a.LogFirst = true

		a.FullFirst = !extends
		a.Until = a.Now
		if a.FullFirst {
			a.Notes = nil // they are about backups that will not be used
		}
	}
}

// refuseBackupsEndEarly refuses a restore whose backups end before its goal.
func (a *assessment) refuseBackupsEndEarly(until time.Time, goal string) {
	a.Obstacles = append(a.Obstacles, backup.Obstacle{
		Reason:  backup.ObstacleTime,
		Message: "cannot restore " + a.Database + " to " + goal,
		Before:  until,
		Remedy: "to accept the older state that the backups have, use --at " + humanize.Exact(until) +
			", or that time in restoreFrom.pointInTime",
	})
}

// backUpAndReassess takes the backups of the live database that an assessment counts on, and assesses again. It tries a
// log backup first. A full backup helps only a restore to the present.
func (j *job) backUpAndReassess(ctx context.Context, conn mssql.Conn, before *assessment) (*assessment, error) {
	live := before.liveDatabase
	task := j.task
	task.Source.Database = live.name
	task.Source.Family = live.family
	// The new plan must reach at least the time that the first assessment has promised.
	task.Source.NotBefore = slices.MaxFunc([]time.Time{task.Source.NotBefore, before.Until}, time.Time.Compare)

	var after *assessment
	var err, backupErr error
	tryBackup := func(kind string, timeout time.Duration, backUp func(context.Context) error) {
		j.meter.showActivity("taking a %s backup of %s", kind, live.name)

		limited, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()

		backupErr = backUp(limited)
		after, err = j.assessRestore(ctx, conn, task, onlyExistingBackups)
	}

	if live.hasLog() {
		tryBackup("log", logBackupTimeout, func(ctx context.Context) error {
			isDamaged := live.state != ag.DatabaseOnline
			_, err := j.deps.BackUpLog(ctx, live.name, isDamaged)

			return err
		})

		// A full backup is pointless if there is a plan now, or if the store cannot be read.
		if err != nil || len(after.steps) > 0 || after.hasObstacle(backup.ObstacleStore) {
			return after, err
		}
	}

	fullCanHelp := task.Source.At.IsZero() && live.state == ag.DatabaseOnline
	fullWouldFailToo := isStoreUnreachable(backupErr) || errors.Is(backupErr, context.DeadlineExceeded)
	if !live.hasLog() || (fullCanHelp && !fullWouldFailToo) {
		tryBackup("full", fullBackupTimeout, func(ctx context.Context) error { return j.backUpFull(ctx, live.name) })
	}

	if err == nil && len(after.steps) == 0 && backupErr != nil {
		after.addObstacle(backup.ObstacleTime, "",
			"the newest commits of %s are not in the store, because its backup has failed: %v", live.name, backupErr)
	}

	return after, err
}

// fullAttempt is the last full backup that a restore has asked for.
type fullAttempt struct {
	ended time.Time
	err   error
	// pause is how long the next one waits.
	pause time.Duration
}

// backUpFull takes a full backup, or returns the result of the last one if that was recent. The pause doubles each
// time, so that a restore that is refused repeatedly does not load the server with full backups.
func (j *job) backUpFull(ctx context.Context, name string) error {
	if j.deps.BackUp != nil && j.now().Sub(j.lastFull.ended) >= j.lastFull.pause {
		_, err := j.deps.BackUp(ctx, name, chain.Full, false)
		j.lastFull = fullAttempt{
			ended: j.now(),
			err:   err,
			pause: min(max(2*j.lastFull.pause, rules.LongestPause), longestFullPause),
		}
	}

	return j.lastFull.err
}
