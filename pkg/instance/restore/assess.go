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
	a.Obstacles = append(a.Obstacles, backup.Obstacle{
		Reason:  reason,
		Message: fmt.Sprintf(format, args...),
		Remedy:  remedy,
	})
}

// assessRestore runs all checks that precede a download, and changes nothing. With backUpFirst, the plan may count on a
// new backup of the live database. An error means that the local server cannot be queried; everything else that keeps
// the restore from starting is an obstacle in the result.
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
	if isSystem(task.Source.Database) || r.Config.Containment().System(task.Source.Database) {
		return assessed.refuseSystemDatabase(), nil
	}

	// The target is this server: its version, certificates and free space.
	target, err := r.readTarget(ctx, conn, task.Identity)
	if err != nil {
		return nil, err
	}

	assessed.FreeBytes = target.Volumes[v1alpha1.VolumeData].Free + target.Volumes[v1alpha1.VolumeLog].Free

	live, err := findDatabase(ctx, conn, task.Source.Database)
	if err != nil {
		return nil, err
	}

	assessed.Live = live != nil
	if task.Name != "" {
		if err := r.checkName(ctx, conn, assessed, task); err != nil {
			return nil, err
		}
	}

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

	// A named backup and a secondary's copy use only existing backups.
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

	assessed.chooseSteps(ctx, task.Source)

	if len(assessed.steps) > 0 {
		assessed.Obstacles = append(assessed.Obstacles, assessed.checkSteps(ctx, target)...)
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

// resolveSpelling returns the requested database name in its exact letter case, such as "Shop" for "shop". live is the
// database that the server's collation finds under the requested name, or nil. Without a live database, the archive
// must have exactly one name that differs only in case. If no match is found, the name stays as requested.
func (a *assessment) resolveSpelling(source backup.Source, live *database) string {
	restoresToPresent := a.liveDatabase != nil && source.At.IsZero()
	// a.Databases has the names in the archive. It is set only if the requested spelling has no backups.
	alike := slices.DeleteFunc(slices.Clone(a.Databases), func(name string) bool {
		return !strings.EqualFold(name, source.Database)
	})
	switch {
	case source.Family != "": // The family identifies the database, so its name stays as it is.
	case live != nil && (restoresToPresent || slices.Contains(alike, live.name)):
		return live.name
	case live == nil && len(alike) == 1:
		return alike[0]
	}

	return source.Database
}

func (a *assessment) refuseSystemDatabase() *assessment {
	a.addObstacle(backup.ObstacleDatabase,
		"an administrator can restore its backup with T-SQL, as RESTORE.txt in the archive says",
		"%s is a system database, which the operator does not restore", a.Database)

	return a
}

func isSystem(name string) bool {
	return slices.Contains([]string{"master", "model", "msdb", "tempdb"}, strings.ToLower(name))
}

// checkName adds an obstacle if the name for the restored database is taken, on this server or on another
// replica. If another replica has a database of that name that cannot be opened, that is no obstacle: the
// replica is only listed in Leftovers.
func (r *Restorer) checkName(ctx context.Context, conn mssql.Conn, assessed *assessment, task ag.RestoreTask) error {
	const useOtherName = "restore under " + advice.OtherName
	switch db, err := findDatabase(ctx, conn, task.Name); {
	case err != nil:
		return err
	case isSystem(task.Name), r.Config.Containment().System(task.Name):
		assessed.addObstacle(backup.ObstacleName, useOtherName, "%s is a system database", task.Name)
	case db != nil && db.state == ag.DatabaseRestoring:
		drop := advice.For(r.Config.Namespace, r.Config.Name).Query(r.Identity.Pod,
			"DROP DATABASE "+tsql.Ident(db.name))
		assessed.addObstacle(backup.ObstacleName,
			useOtherName+"; or, if no restore is running and you need nothing in it: "+drop,
			"%s already has a database %s, which is RESTORING", r.Identity.Pod, db.name)
	case db != nil:
		assessed.addObstacle(backup.ObstacleName, useOtherName,
			"%s already has a database %s, and a restore never overwrites one",
			r.Identity.Pod, db.name)
	case task.Outcome != ag.RestoreCopy:
		// The name is free here. A secondary's copy skips this check, because the primary has the same database.
		for _, elsewhere := range r.deps.Others(ctx, task.Name) {
			if elsewhere.IsUsable && !elsewhere.Empty {
				assessed.addObstacle(backup.ObstacleName, useOtherName, "%s has a database %s outside the group",
					elsewhere.Replica, elsewhere.Name)
			} else if elsewhere.Name != "" && !elsewhere.Empty {
				assessed.Leftovers = append(assessed.Leftovers, elsewhere.Replica)
			}
		}
	}

	return nil
}

func (a *assessment) addStoreObstacle(err error) {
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
			"%s is in the future: it is %s on %s",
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
			a.usePlan(start)
			a.LogFirst = true
			a.Until = at

			return
		}
	}

	switch namedErr, isNamedErr := errors.AsType[*archive.NamedError](err); {
	case isNamedErr:
		a.Obstacles = append(a.Obstacles, namedErr.Obstacle)
	case noPlan:
		a.addUnreachableObstacles(ctx, failure)
	case isUnproven(err):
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

// usePlan takes the steps of a plan, and fills in the summary that users see.
func (a *assessment) usePlan(plan archive.Plan) {
	a.steps = plan.Steps
	a.Until = plan.Until
	a.Bytes = plan.Bytes()
	a.Notes = notesOf(plan)
	a.DatabaseBytes = databaseBytes(plan.Steps)
	a.EstimatedSeconds = int64(estimateSeconds(plan.Steps)) + 1

	for i := range plan.Steps {
		switch s := &plan.Steps[i].Set; s.Kind {
		case chain.Full:
			a.Full = s.Finish
		case chain.Differential:
			a.Differential = s.Finish
		case chain.Log:
			a.Logs++
		}
	}
}

func notesOf(plan archive.Plan) []string {
	return slices.Concat(plan.Notes, describeProblems(plan.Problems))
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
