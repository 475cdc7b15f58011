//go:build linux

package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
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
	case db == nil || r.Objects.Get().ExtraDatabases().Has(db.name):
		// Applications do not use the extra databases that restores and replacements create.
		return false, nil
	case db.state != ag.DatabaseOnline:
		// The log of a damaged database can still be backed up, and that of an OFFLINE one once it is online again.
		return !db.isSimple && db.state != ag.DatabaseRestoring, nil
	// The database is in the group, or the server is standalone.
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

	// Such a copy fails with msgNotInRole. Any other result counts as a database in use.
	return err == nil || !mssql.AsError(err).Has(msgNotInRole), nil
}

// canLogBackupExtend reports whether a new log backup of the live database would continue a restore plan. That needs an
// unbroken log chain, and the same database as in the plan's backups.
func (a *assessment) canLogBackupExtend(plan archive.Plan) bool {
	db := a.liveDatabase

	// Newer is set if the archive has later backups that the plan cannot reach, so the log chain is broken.
	if !db.canBackUpLog() || !plan.Newer.IsZero() {
		return false
	}

	// A database that was recreated under the same name has another family.
	return db.family == "" || strings.EqualFold(db.family, plan.Steps[0].Set.Family)
}

// planBeforeNextLog handles a requested time that the archive does not reach yet. It returns the existing backups to
// which a new log backup could be added to reach that time. failure is the error of the first plan. The bool is false
// if no new log backup can help.
func (a *assessment) planBeforeNextLog(ctx context.Context, failure *archive.PlanError) (archive.Plan, bool) {
	// Waiting is useless if no future log backup can cover the time.
	if failure.WaitingIsUseless || (failure.Reason != chain.TooLate && failure.Reason != chain.MissingLog) {
		return archive.Plan{}, false
	}

	latestPlan, err := a.backups.Plan(ctx, time.Time{}, nil)
	// TooLate means that the time lies after all backups, so the new log backup continues the latest plan.
	if err != nil || failure.Reason == chain.TooLate {
		return latestPlan, err == nil
	}

	// The reason is MissingLog: the time lies in a gap from failure.Before to failure.After. If the
	// archive ends with a full or differential backup, the log of that gap may just not be backed up yet.
	// If it ends with a log backup, the gap is real.
	if failure.Before.IsZero() ||
		failure.After.IsZero() ||
		latestPlan.Steps[len(latestPlan.Steps)-1].Set.Kind == chain.Log {
		return archive.Plan{}, false
	}

	planToGap, err := a.backups.Plan(ctx, failure.Before, nil)

	return planToGap, err == nil
}

// needsLogBackupToBeExact reports whether the live database should get a log backup before the restore. A plan can lack
// commits that were made while its last backup ran, and a new log backup would add them.
func (a *assessment) needsLogBackupToBeExact(plan archive.Plan, source backup.Source) bool {
	// UnprovenAfter is set if the plan can lack such commits. A backup requested by name is restored as it is.
	if plan.UnprovenAfter.IsZero() || source.Backup != "" || a.liveDatabase == nil {
		return false
	}

	// A plan ends early if the database was in SIMPLE recovery, and no log backup covers that time.
	endsEarly := plan.Until.Before(source.At.Truncate(time.Millisecond))

	return !endsEarly && a.canBackUpLive(source) && a.canLogBackupExtend(plan)
}

// usePlanToPresent plans a restore to the present state of the live database. latestPlan ends at the archive's newest
// backup, so one more backup must be taken first. If none can be taken, an obstacle is added.
func (a *assessment) usePlanToPresent(latestPlan archive.Plan) {
	switch logCanExtend := a.canLogBackupExtend(latestPlan); {
	case a.backups.isExcluded() && logCanExtend && a.liveDatabase.state.IsDamaged():
		a.refuseBackupsEndEarly(latestPlan.Until, "its present state: it is excluded from backups. To save its "+
			"newest commits, first remove it from spec.backup.excludedDatabases, and then try again")
	case a.backups.isExcluded():
		a.refuseBackupsEndEarly(latestPlan.Until, "its present state: it is excluded from backups")
	case a.liveDatabase.state == ag.DatabaseOffline:
		a.refuseBackupsEndEarly(
			latestPlan.Until,
			"its present state: it is OFFLINE. For its newest commits, set it ONLINE first",
		)
	case !logCanExtend && a.liveDatabase.state != ag.DatabaseOnline:
		a.refuseBackupsEndEarly(latestPlan.Until,
			"its present state: it is "+string(a.liveDatabase.state)+", and its log does not continue its backups")
	default:
		a.usePlanWithNewBackup(latestPlan, a.Now)

		// FullFirst says that the new backup has to be a full one.
		a.FullFirst = !logCanExtend
		if a.FullFirst {
			a.Notes = nil // they are about backups that will not be used
		}
	}
}

// usePlanWithNewBackup uses a plan that a new backup of the live database will extend to a later moment.
func (a *assessment) usePlanWithNewBackup(plan archive.Plan, until time.Time) {
	// The restore begins only once the new backup has led past whatever the plan lacks.
	plan.Notes = plan.NotesWithoutShortfall()
	plan.Shortfall = nil

	a.usePlan(plan)
	a.LogFirst = true
	a.Until = until

	// The new backup has the commits that the plan's last one can lack.
	a.Notes = slices.DeleteFunc(a.Notes, chain.IsUnprovenNote)
}

// avoidMissingCertificates lets a restore to the present count on a new full backup, if the server lacks a certificate
// of the existing backups.
func (a *assessment) avoidMissingCertificates(source backup.Source) {
	fullCanHelp := a.LogFirst && source.At.IsZero() && a.liveDatabase.state == ag.DatabaseOnline
	if !fullCanHelp || !a.hasObstacle(backup.ObstacleCertificate) {
		return
	}

	a.FullFirst = true
	a.Notes = nil // They are about backups that will not be used.
	a.Obstacles = slices.DeleteFunc(a.Obstacles, func(o backup.Obstacle) bool {
		return o.Reason == backup.ObstacleCertificate
	})
}

// refuseBackupsEndEarly adds the obstacle that the backups end too early, at backupsEnd. goal describes what the user
// has asked for, such as "its present state".
func (a *assessment) refuseBackupsEndEarly(backupsEnd time.Time, goal string) {
	obstacle := backup.NewObstacle(backup.ObstacleTime, "cannot restore "+a.Database+" to "+goal,
		"to accept the older state that the backups have, use --at "+humanize.Exact(backupsEnd)+
			", or that time in restoreFrom.pointInTime")
	obstacle.Before = backupsEnd

	a.Obstacles = append(a.Obstacles, obstacle)
}

// backUpAndReassess backs up the live database because the archive does not reach the requested time, and then assesses
// the restore again. It tries a log backup first. A full backup is the fallback, and helps only a restore to the
// present.
func (j *job) backUpAndReassess(
	ctx context.Context,
	conn mssql.Conn,
	firstAssessment *assessment,
) (*assessment, error) {
	live := firstAssessment.liveDatabase
	task := j.task
	task.Source.Database = live.name
	task.Source.Family = live.family
	// The new plan must reach at least the time that the first assessment has promised.
	task.Source.NotBefore = slices.MaxFunc([]time.Time{task.Source.NotBefore, firstAssessment.Until}, time.Time.Compare)

	var reassessed *assessment
	var err, backupErr error
	// tryBackup takes one backup and assesses again. It sets the three variables above.
	tryBackup := func(kind string, timeout time.Duration, backUp func(context.Context) error) {
		j.meter.showActivity("taking a %s backup of %s", kind, live.name)

		limited, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()

		backupErr = backUp(limited)
		reassessed, err = j.assessRestore(ctx, conn, task, onlyExistingBackups)
	}

	if live.canBackUpLog() {
		var tail chain.Set
		tryBackup("log", logBackupTimeout, func(ctx context.Context) (err error) {
			isDamaged := live.state != ag.DatabaseOnline
			tail, err = j.deps.BackUpLog(ctx, live.name, isDamaged)

			return err
		})

		if err != nil {
			return reassessed, err
		}

		// A full backup is pointless if there is a usable plan now, or if the store cannot be read.
		hasUsablePlan := len(reassessed.steps) > 0 && !reassessed.hasObstacle(backup.ObstacleCertificate)
		if hasUsablePlan || reassessed.hasObstacle(backup.ObstacleStore) {
			return reassessed, nil
		}

		if backupErr == nil && live.state.IsDamaged() {
			reassessed.explainUselessTail(tail)
		}
	}

	fullCanHelp := task.Source.At.IsZero() && live.state == ag.DatabaseOnline
	fullWouldFailToo := isStoreUnreachable(backupErr) || errors.Is(backupErr, context.DeadlineExceeded)
	if !live.canBackUpLog() || (fullCanHelp && !fullWouldFailToo) {
		tryBackup("full", fullBackupTimeout, func(ctx context.Context) error { return j.backUpFull(ctx, live.name) })
	}

	if err == nil && len(reassessed.steps) == 0 && backupErr != nil {
		reassessed.addObstacle(backup.ObstacleTime, "",
			"the newest commits of %s are not in the store, because its backup has failed: %v", live.name, backupErr)
	}

	return reassessed, err
}

// explainUselessTail says why the backups still end too early, although the log of a damaged database was backed up.
func (a *assessment) explainUselessTail(tail chain.Set) {
	const lost = "the newest commits of %s cannot be restored, because "
	switch {
	case !a.hasObstacle(backup.ObstacleTime):
	case tail.Damaged:
		a.addObstacle(backup.ObstacleTime, "", lost+"its log is damaged", a.Database)
	default:
		a.addObstacle(backup.ObstacleTime,
			"look for that backup in msdb.dbo.backupset, and for its file in msdb.dbo.backupmediafamily",
			lost+"its log does not continue the backups in the store, as after a log backup by other software",
			a.Database)
	}
}

// warnOfPredecessor adds a note if the damaged database is younger than all backups under its name. It shows no family
// to compare them with. Its age is no reason to refuse, because a restore, a seeding and a rename reset it too.
func (a *assessment) warnOfPredecessor(ctx context.Context, conn mssql.Conn) {
	const risk = "so the backups may be those of another database that had this name, and have none of its rows"

	created, err := readCreationTime(ctx, conn, a.Database, a.backups.policy.Zone)

	var latest archive.Plan
	if err == nil {
		latest, err = a.backups.Plan(ctx, time.Time{}, nil)
	}

	switch {
	case err != nil:
		a.Notes = append(a.Notes,
			fmt.Sprintf("the age of the damaged %s cannot be checked, %s: %v", a.Database, risk, err))
	case created.After(latest.Steps[len(latest.Steps)-1].Set.Finish):
		a.Notes = append(a.Notes,
			fmt.Sprintf("the damaged %s was created, restored or renamed at %s, after the last backup, %s",
				a.Database, humanize.Exact(created.UTC()), risk))
	}
}

// readCreationTime returns the create_date of a database, which is the second part of its [tsql.CatalogID].
func readCreationTime(ctx context.Context, conn mssql.Conn, name, serverZone string) (time.Time, error) {
	zone, err := time.LoadLocation(serverZone)
	if err != nil {
		return time.Time{}, err
	}

	files, err := queryRows(ctx, conn, tsql.CatalogEntry(name))
	if len(files) == 0 {
		return time.Time{}, cmp.Or(err, errors.New("SQL Server lists none of its files"))
	}

	_, created, _ := strings.Cut(files[0].Text(tsql.CatalogID), "/")

	return time.ParseInLocation("2006-01-02T15:04:05", created, zone)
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
	if j.deps.BackUp != nil && j.now().Sub(j.lastFullBackup.ended) >= j.lastFullBackup.pause {
		// The last argument, forGroup, is false because this is an ordinary backup.
		_, err := j.deps.BackUp(ctx, name, chain.Full, false)
		j.lastFullBackup = fullAttempt{
			ended: j.now(),
			err:   err,
			pause: min(max(2*j.lastFullBackup.pause, rules.LongestPause), longestFullPause),
		}
	}

	return j.lastFullBackup.err
}
