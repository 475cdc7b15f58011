//go:build linux

package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Values for the parameter backUpFirst of assessRestore.
const (
	mayBackUpFirst      = true
	onlyExistingBackups = false
)

// maxNamed bounds the files and the databases that a message names.
const maxNamed = 10

// assessment is what a restore would do, and what keeps it from starting.
type assessment struct {
	backup.RestorePlan
	// backups is nil if the archive cannot be opened, and steps is empty if no way leads to the moment.
	backups *archivedBackups
	steps   []chain.Step
	// liveDatabase is the live database, if the restore can count on a new backup of it.
	liveDatabase *database
}

func (a *assessment) hasObstacle(reason backup.ObstacleReason) bool {
	return slices.ContainsFunc(a.Obstacles, func(o backup.Obstacle) bool { return o.Reason == reason })
}

func (a *assessment) addObstacle(reason backup.ObstacleReason, remedy, format string, args ...any) {
	a.Obstacles = append(a.Obstacles, backup.NewObstacle(reason, fmt.Sprintf(format, args...), remedy))
}

// assessRestore plans a restore, and collects the obstacles that keep it from starting. It changes nothing. If
// backUpFirst is true, the plan may include a backup of the live database that has yet to be taken. An error means that
// the local server cannot be queried.
func (r *Restorer) assessRestore(
	ctx context.Context,
	conn mssql.Conn,
	task ag.RestoreTask,
	backUpFirst bool,
) (*assessment, error) {
	assessed := &assessment{
		RestorePlan: backup.RestorePlan{
			Replica:  r.Identity.Pod,
			Now:      r.now(),
			Archive:  task.Source.Archive,
			Database: task.Source.Database,
			Binding:  true,
		},
	}
	assessed.Backup = task.Source.Backup

	// A copy of a system database would show jobs and logins to a user who may only declare databases.
	if isSystemDatabase(task.Source.Database) || r.Config.Containment().IsSystemDatabase(task.Source.Database) {
		return assessed.refuseSystemDatabase(), nil
	}

	// The target is this server: its version, certificates and free space.
	target, err := r.readTarget(ctx, conn, task.Identity)
	if err != nil {
		return nil, err
	}

	assessed.FreeBytes = target.Volumes[v1alpha1.VolumeData].Free + target.Volumes[v1alpha1.VolumeLog].Free

	// The live database is the one on this server that has the source's name, if there is one.
	live, err := findDatabase(ctx, conn, task.Source.Database)
	if err != nil {
		return nil, err
	}

	assessed.Live = live != nil
	if live != nil && live.state != ag.DatabaseOnline {
		assessed.LiveState = string(live.state)
	}

	if task.Name != "" {
		if err := r.checkName(ctx, conn, assessed, task); err != nil {
			return nil, err
		}
	}

	// Open the archive. A failure of the store is an obstacle, not an error.
	backups, err := r.openBackups(ctx, task.Source, task.Outcome)
	if err != nil {
		assessed.addStoreObstacle(err)
		return assessed, nil
	}

	switch system, err := backups.isContainedSystemDatabase(ctx); {
	case err != nil:
		assessed.addStoreObstacle(err)
		return assessed, nil
	case system:
		return assessed.refuseSystemDatabase(), nil
	}

	assessed.backups = backups
	assessed.Archive = backups.source.Archive

	// Decide whether the live database can be backed up first. The restore of a named backup, and that of a secondary's
	// copy, use only existing backups.
	canUseNewBackup := backUpFirst && assessed.Backup == "" && task.Outcome != ag.RestoreCopy
	if canUseNewBackup && backups.isCurrentArchive() {
		hasNewCommits, err := r.canHaveNewCommits(ctx, live)
		if err != nil {
			return nil, err
		}

		if hasNewCommits {
			assessed.liveDatabase = live
		}
	}

	// Choose the backups, and check that this server can restore them.
	assessed.chooseSteps(ctx, task.Source)

	if len(assessed.steps) > 0 {
		assessed.Obstacles = append(assessed.Obstacles, assessed.checkSteps(ctx, target)...)
		assessed.avoidMissingCertificates(task.Source)

		// A log backup that is taken first shows by itself whether the backups are those of the damaged database.
		isDamaged := live != nil && live.state.IsDamaged()
		if isDamaged && canUseNewBackup && backups.isCurrentArchive() && !assessed.LogFirst {
			assessed.warnOfPredecessor(ctx, conn)
		}
	}

	// If the request spells the database differently from the archive, start again with the exact name.
	if name := assessed.resolveSpelling(task.Source, live); name != task.Source.Database {
		task.Source.Database = name
		return r.assessRestore(ctx, conn, task, backUpFirst)
	}

	return assessed, nil
}

// checkSteps returns the obstacles that keep the target server from restoring the steps. If the server lacks a
// certificate, the check runs a second time with the list of certificates in the archive, so that the remedy can say
// whether the archive has the missing one.
func (a *assessment) checkSteps(ctx context.Context, target Target) []backup.Obstacle {
	obstacles := Check(a.steps, target)
	if !slices.ContainsFunc(obstacles, func(o backup.Obstacle) bool { return o.Reason == backup.ObstacleCertificate }) {
		return obstacles
	}

	// If the list cannot be read, the remedy says only that the archive may have the certificate.
	target.SavedCertificates, _ = a.backups.archive.SavedCertificates(ctx, archive.SavedCertificates{})

	return Check(a.steps, target)
}

// resolveSpelling corrects the letter case of the requested database name, such as "shop" to "Shop", because the
// archive compares names exactly. live is the database that SQL Server finds under the requested name, or nil. If there
// is no clear match, the name is returned as requested.
func (a *assessment) resolveSpelling(source backup.Source, live *database) string {
	restoresToPresent := a.liveDatabase != nil && source.At.IsZero()
	// a.Databases has the names in the archive. It is set only if the requested spelling has no backups.
	archivedSpellings := slices.DeleteFunc(slices.Clone(a.Databases), func(name string) bool {
		return !strings.EqualFold(name, source.Database)
	})
	switch {
	case source.Family != "": // The family identifies the database, so its name stays as it is.
	case live != nil && (restoresToPresent || slices.Contains(archivedSpellings, live.name)):
		return live.name
	case live == nil && len(archivedSpellings) == 1:
		return archivedSpellings[0]
	}

	return source.Database
}

// refuseSystemDatabase adds the obstacle that the operator restores no system database, and returns the assessment.
func (a *assessment) refuseSystemDatabase() *assessment {
	a.addObstacle(backup.ObstacleDatabase,
		"an administrator can restore its backup with T-SQL, as RESTORE.txt in the archive says",
		"%s is a system database, which the operator does not restore", a.Database)

	return a
}

func isSystemDatabase(name string) bool {
	return slices.Contains([]string{"master", "model", "msdb", "tempdb"}, strings.ToLower(name))
}

// checkName adds an obstacle to the assessment if the name for the restored database is taken, on this server or on
// another replica. A restore never overwrites a database.
func (r *Restorer) checkName(ctx context.Context, conn mssql.Conn, assessed *assessment, task ag.RestoreTask) error {
	const useOtherName = "restore under another name"
	switch db, err := findDatabase(ctx, conn, task.Name); {
	case err != nil:
		return err
	case isSystemDatabase(task.Name), r.Config.Containment().IsSystemDatabase(task.Name):
		assessed.addObstacle(backup.ObstacleName, useOtherName, "%s is a system database", task.Name)
	case db != nil && db.state == ag.DatabaseRestoring:
		drop := advice.For(r.Config.Namespace, r.Config.Name).Query(r.Identity.Pod,
			tsql.DropManually(db.name))
		obstacle := backup.NewObstacle(backup.ObstacleName,
			r.Identity.Pod+" already has a database "+db.name+", which is RESTORING", useOtherName)
		dropIt := advice.Do("Or, if no restore is running and you need nothing in it", drop)
		assessed.Obstacles = append(assessed.Obstacles, obstacle.WithSteps(obstacle.Steps[0], dropIt))
	case db != nil:
		assessed.addObstacle(backup.ObstacleName, useOtherName,
			"%s already has a database %s, and a restore never overwrites one",
			r.Identity.Pod, db.name)
	case task.Outcome != ag.RestoreCopy:
		// The name is free here. A secondary's copy skips this check, because the primary has the same database.
		for _, peerDatabase := range r.deps.Others(ctx, task.Name) {
			if peerDatabase.IsUsable && !peerDatabase.Empty {
				assessed.addObstacle(backup.ObstacleName, useOtherName, "%s has a database %s outside the group",
					peerDatabase.Replica, peerDatabase.Name)
			} else if peerDatabase.Name != "" && !peerDatabase.Empty {
				// That database cannot be opened, so it is no obstacle, and its replica is only listed.
				assessed.Leftovers = append(assessed.Leftovers, peerDatabase.Replica)
			}
		}
	}

	return nil
}

func (a *assessment) addStoreObstacle(err error) {
	if ambiguous, ok := errors.AsType[*archive.AmbiguousError](err); ok {
		a.addObstacle(backup.ObstacleStore,
			"choose a time (--at) before the second of them had a backup; or save one with backup download "+
				"--replica, and then run database import",
			"%v", ambiguous)

		return
	}

	remedy := store.RemedyOf(err)
	if errors.Is(err, spool.ErrNoStore) {
		remedy = "only backups that the operator has taken can be restored"
	}

	a.addObstacle(backup.ObstacleStore, remedy, "cannot read the backups: %v", err)
}

// chooseSteps finds the backup sets that lead to the requested time, or adds the obstacles that explain why none do.
func (a *assessment) chooseSteps(ctx context.Context, source backup.Source) {
	at := source.At
	if at.After(a.Now) && source.Backup == "" {
		a.addObstacle(backup.ObstacleTime, "check the time and its zone",
			"%s is in the future: it is about %s on %s",
			humanize.Exact(at), humanize.Exact(a.Now.Truncate(time.Minute)), a.Replica)

		return
	}

	plan, err := a.backups.Plan(ctx, at, nil)
	failure, noPlan := errors.AsType[*archive.PlanError](err)
	if noPlan && a.canBackUpLive(source) {
		// The archive does not reach the requested time, but a new log backup of the live database may.
		// start is the plan that such a backup would continue. LogFirst asks for that backup.
		start, ok := a.planBeforeNextLog(ctx, failure)
		if ok && a.canLogBackupExtend(start) && start.Until.Before(at) {
			a.usePlanWithNewBackup(start, at)
			return
		}

		// A scheduled log backup can have reached the store between the two plans.
		if ok && !start.Until.Before(at) {
			plan, err = a.backups.Plan(ctx, at, nil)
			failure, noPlan = errors.AsType[*archive.PlanError](err)
		}
	}

	switch namedErr, isNamedErr := errors.AsType[*archive.NamedError](err); {
	case isNamedErr:
		a.Obstacles = append(a.Obstacles, namedErr.Obstacle)
	case noPlan:
		a.addUnreachableObstacles(ctx, failure)
	case isUnauthenticated(err):
		a.addObstacle(backup.ObstacleFile, "", "%v", err)
	case err != nil:
		a.addStoreObstacle(err)
		// Without a requested time, the goal is the present state of the live database.
	case at.IsZero() && a.liveDatabase != nil:
		a.usePlanToPresent(plan)
		// NotBefore is the earliest end that the caller accepts. The next two cases refuse a plan that ends sooner.
	case source.Backup != "" && plan.Until.Before(source.NotBefore.Truncate(time.Millisecond)):
		a.addObstacle(backup.ObstacleDatabase, "choose another backup, or leave out notBefore",
			"backup %s is from %s, before %s",
			source.Backup, humanize.Exact(plan.Until), humanize.Exact(source.NotBefore))
	case plan.Until.Before(source.NotBefore.Truncate(time.Millisecond)):
		a.refuseBackupsEndEarly(plan.Until, "the planned moment: its usable backups end at "+humanize.Exact(plan.Until))
	default:
		a.usePlan(plan)
		a.LogFirst = a.needsLogBackupToBeExact(plan, source)
	}
}

// canBackUpLive reports whether the source is a live database of which this server takes backups.
func (a *assessment) canBackUpLive(source backup.Source) bool {
	return a.liveDatabase != nil && a.liveDatabase.name == source.Database && !a.backups.isExcluded()
}

// addUnreachableObstacles explains why no plan exists: either the backups do not reach the requested time, or the
// archive has no backups of the database.
func (a *assessment) addUnreachableObstacles(ctx context.Context, planErr *archive.PlanError) {
	// The archive has backups of the database, or files that it cannot read.
	if planErr.Reason != chain.NoBackups || len(planErr.Problems) > 0 {
		obstacle := backup.Obstacle{
			Reason:  backup.ObstacleTime,
			Message: planErr.Unreachable.Error(),
			Before:  planErr.Before,
			After:   planErr.After,
		}
		obstacle.RenamedTo = a.backups.renamedTo(ctx, planErr.At)
		if obstacle.RenamedTo != "" {
			obstacle.Message += fmt.Sprintf(
				"; %s was renamed to %s, and the time since its last backup before that is under the new name",
				a.Database, obstacle.RenamedTo,
			)
		}

		a.Obstacles = append(a.Obstacles, obstacle)
		for _, text := range describeProblems(planErr.Problems) {
			a.addObstacle(backup.ObstacleFile, "", "%s", text)
		}

		return
	}

	// The archive has no backups under this name, so tell the user which names it has.
	names, err := a.backups.listDatabaseNames(ctx)
	if err != nil {
		a.addStoreObstacle(err)
		return
	}

	a.Databases = names

	remedy := "it has no backups yet"
	names = humanize.First(names, maxNamed)
	if len(names) > 0 {
		remedy = "it has: " + strings.Join(names, ", ")
	}

	if p := a.backups.policy; p != nil && len(p.EarlierArchives) > 0 && a.Archive == p.Archive {
		remedy += "; earlier archives: " + strings.Join(p.EarlierArchives, ", ")
	}

	a.addObstacle(backup.ObstacleDatabase, remedy, "archive %s has no backups of a database %s", a.Archive, a.Database)
}

// usePlan makes the plan's steps those of the assessment. It also fills in the summary that users see: the sizes, the
// estimated duration, the times of the full and differential backups, and the number of log backups.
func (a *assessment) usePlan(plan archive.Plan) {
	a.steps = plan.Steps
	a.Until = plan.Until
	a.Bytes = plan.Bytes()
	a.Notes = notesOf(plan)
	a.DatabaseBytes = databaseBytes(plan.Steps)
	a.EstimatedSeconds = int64(estimateSeconds(plan.Steps)) + 1

	for i := range plan.Steps {
		switch set := &plan.Steps[i].Set; set.Kind {
		case chain.Full:
			a.Full = set.Finish
		case chain.Differential:
			a.Differential = set.Finish
		case chain.Log:
			a.Logs++
		}
	}
}

// notesOf returns what a user should know about a plan: its notes, and the archive's objects that it cannot use.
func notesOf(plan archive.Plan) []string {
	return slices.Concat(plan.Notes, describeProblems(plan.OtherProblems()))
}

// describeProblems returns the texts of the first maxNamed problems, and a count of the others.
func describeProblems(problems []*archive.Problem) (texts []string) {
	for _, p := range problems[:min(len(problems), maxNamed)] {
		texts = append(texts, p.Error())
	}

	if more := len(problems) - maxNamed; more > 0 {
		texts = append(texts, fmt.Sprintf("%d more objects cannot be used", more))
	}

	return texts
}
