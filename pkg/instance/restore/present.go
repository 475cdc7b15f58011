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

// canHaveNewCommits reports whether a database can have commits that a new backup would save. A damaged
// one can, in its log.
func (r *Restorer) canHaveNewCommits(ctx context.Context, d *database) (bool, error) {
	switch {
	case d == nil || r.Objects.Get().Copies().Has(d.name):
		return false, nil
	case d.state != ag.DatabaseOnline:
		return d.hasLog(), nil
	case d.isGrouped || r.Config.Group == "":
		return true, nil
	}

	// The copy that a database leaves behind when it is taken out of the group is ONLINE too.
	c, err := r.DialSysadmin(ctx)
	if err != nil {
		return false, err
	}

	defer func() { _ = c.Close() }()

	if err = execBatch(ctx, c, tsql.Open(d.name)); isServerUnreachable(err) {
		return false, err
	}

	return err == nil || !mssql.AsError(err).Has(msgNotInRole), nil
}

// canLogBackupExtend reports whether a log backup of the running database is expected to continue a plan
// for the latest moment.
func (a *assessment) canLogBackupExtend(latest archive.Plan) bool {
	d := a.liveDatabase

	return d.hasLog() &&
		latest.Newer.IsZero() &&
		(d.family == "" || strings.EqualFold(d.family, latest.Steps[0].Set.Family))
}

// planBeforeNextLog returns the plan that the next log backup would continue to a moment that has no plan yet. It
// returns false if that moment lies before the newest log backup, or on a history that the database has left.
func (a *assessment) planBeforeNextLog(ctx context.Context, failure *archive.PlanError) (archive.Plan, bool) {
	if failure.Passed || (failure.Reason != chain.TooLate && failure.Reason != chain.MissingLog) {
		return archive.Plan{}, false
	}

	latest, err := a.backups.Plan(ctx, time.Time{}, nil)
	if err != nil || failure.Reason == chain.TooLate {
		return latest, err == nil
	}

	// A full or differential backup after the moment makes the log that is not backed up yet look missing.
	if failure.Before.IsZero() || failure.After.IsZero() || latest.Steps[len(latest.Steps)-1].Set.Kind == chain.Log {
		return archive.Plan{}, false
	}

	before, err := a.backups.Plan(ctx, failure.Before, nil)

	return before, err == nil
}

// needsLogBackupToBeExact reports whether a plan can lack commits that were made while its last backup ran, and a log
// backup of the running database would add them.
func (a *assessment) needsLogBackupToBeExact(plan archive.Plan, s backup.Source) bool {
	if plan.UnprovenAfter.IsZero() || s.Backup != "" || a.liveDatabase == nil {
		return false
	}

	return a.liveDatabase.name == s.Database && !a.backups.isExcluded() && a.canLogBackupExtend(plan)
}

// usePlanToPresent describes a restore to the present, from the plan for the latest moment of the archive.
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

// backUpAndReassess takes the backups that an assessment counts on, and assesses again. Only the present can be
// reached with a full backup.
func (j *job) backUpAndReassess(ctx context.Context, c mssql.Conn, promised *assessment) (a *assessment, err error) {
	t := j.task
	d := promised.liveDatabase
	t.Source.Database = d.name
	t.Source.Family = d.family
	var failure error
	try := func(what string, limit time.Duration, backUp func(context.Context) error) {
		j.meter.showActivity("taking a %s backup of %s", what, d.name)
		limited, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		failure = backUp(limited)
		a, err = j.assessRestore(ctx, c, t, false)
	}
	t.Source.NotBefore = slices.MaxFunc([]time.Time{t.Source.NotBefore, promised.Until}, time.Time.Compare)

	if d.hasLog() {
		try("log", logBackupTimeout, func(ctx context.Context) error {
			_, err := j.deps.BackUpLog(ctx, d.name, d.state != ag.DatabaseOnline)
			return err
		})

		if err != nil || len(a.steps) > 0 || a.hasObstacle(backup.ObstacleStore) {
			return a, err
		}
	}

	if !d.hasLog() ||
		(t.Source.At.IsZero() &&
			d.state == ag.DatabaseOnline &&
			!isStoreUnreachable(failure) &&
			!errors.Is(failure, context.DeadlineExceeded)) {
		try("full", fullBackupTimeout, func(ctx context.Context) error { return j.backUpFull(ctx, d.name) })
	}

	if err == nil && len(a.steps) == 0 && failure != nil {
		a.addObstacle(backup.ObstacleTime, "",
			"the newest commits of %s are not in the store, because its backup has failed: %v", d.name, failure)
	}

	return a, err
}

// fullAttempt is the last full backup that a restore has asked for.
type fullAttempt struct {
	ended time.Time
	err   error
	// pause is how long the next one waits.
	pause time.Duration
}

// backUpFull keeps a restore that is refused again and again from loading the server with one full backup
// after the other.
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
