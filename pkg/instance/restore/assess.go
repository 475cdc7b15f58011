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

// assessRestore makes all checks before the first byte, and changes nothing. With backUpFirst, it counts on a backup of
// the live database where that is possible and needed. An error means that the local server cannot be asked.
func (r *Restorer) assessRestore(
	ctx context.Context,
	c mssql.Conn,
	t ag.RestoreTask,
	backUpFirst bool,
) (*assessment, error) {
	a := &assessment{
		RestorePlan: backup.RestorePlan{
			Replica:  r.Identity.Pod,
			Now:      r.now(),
			Archive:  t.Source.Archive,
			Database: t.Source.Database,
			Binding:  true,
		},
	}
	a.Backup = t.Source.Backup
	// A copy would show jobs and logins to a user who may only declare databases.
	if isSystem(t.Source.Database) || r.Config.Containment().System(t.Source.Database) {
		return a.refuseSystemDatabase(), nil
	}

	target, err := r.readTarget(ctx, c, t.Identity)
	if err != nil {
		return nil, err
	}

	a.FreeBytes = target.Volumes[v1alpha1.VolumeData].Free + target.Volumes[v1alpha1.VolumeLog].Free

	live, err := findDatabase(ctx, c, t.Source.Database)
	if err != nil {
		return nil, err
	}

	a.Live = live != nil
	if t.Name != "" {
		if err := r.checkName(ctx, c, a, t); err != nil {
			return nil, err
		}
	}

	backups, err := r.openBackups(ctx, t.Source, t.Outcome)
	if err != nil {
		a.addStoreObstacle(err)
		return a, nil
	}

	switch system, err := backups.isContainedSystemDatabase(ctx); {
	case err != nil:
		a.addStoreObstacle(err)
		return a, nil
	case system:
		return a.refuseSystemDatabase(), nil
	}

	a.backups = backups
	a.Archive = backups.source.Archive
	if backUpFirst && a.Backup == "" && t.Outcome != ag.RestoreCopy && backups.isCurrentArchive() {
		if runs, err := r.canHaveNewCommits(ctx, live); err != nil {
			return nil, err
		} else if runs {
			a.liveDatabase = live
		}
	}

	if a.chooseSteps(ctx, t.Source); len(a.steps) > 0 {
		a.Obstacles = append(a.Obstacles, a.checkSteps(ctx, target)...)
	}

	if name := a.resolveSpelling(t.Source, live); name != t.Source.Database {
		t.Source.Database = name
		return r.assessRestore(ctx, c, t, backUpFirst)
	}

	return a, nil
}

// checkSteps returns what keeps the server from restoring the steps. If it lacks a certificate, the remedy says
// whether the archive has that.
func (a *assessment) checkSteps(ctx context.Context, target Target) []backup.Obstacle {
	obstacles := Check(a.steps, target)
	if !slices.ContainsFunc(obstacles, func(o backup.Obstacle) bool { return o.Reason == backup.ObstacleCertificate }) {
		return obstacles
	}

	// After a failure, the remedy says only that the archive may have it.
	target.SavedCertificates, _ = a.backups.archive.SavedCertificates(ctx, archive.SavedCertificates{})

	return Check(a.steps, target)
}

// resolveSpelling returns the name that a request means. The server's collation decides for a database that it has. For
// another one, the archive must have exactly one name that differs only in letter case.
func (a *assessment) resolveSpelling(s backup.Source, live *database) string {
	alike := slices.DeleteFunc(slices.Clone(a.Databases), func(name string) bool {
		return !strings.EqualFold(name, s.Database)
	})
	switch {
	case s.Family != "":
	case live != nil && ((a.liveDatabase != nil && s.At.IsZero()) || slices.Contains(alike, live.name)):
		return live.name
	case live == nil && len(alike) == 1:
		return alike[0]
	}

	return s.Database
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

// checkName looks for databases that have the new name, here and on the other replicas.
func (r *Restorer) checkName(ctx context.Context, c mssql.Conn, a *assessment, t ag.RestoreTask) error {
	const other = "restore under " + advice.OtherName
	switch d, err := findDatabase(ctx, c, t.Name); {
	case err != nil:
		return err
	case isSystem(t.Name), r.Config.Containment().System(t.Name):
		a.addObstacle(backup.ObstacleName, other, "%s is a system database", t.Name)
	case d != nil && d.state == ag.DatabaseRestoring:
		drop := advice.For(r.Config.Namespace, r.Config.Name).Query(r.Identity.Pod, "DROP DATABASE "+tsql.Ident(d.name))
		a.addObstacle(backup.ObstacleName, other+"; or, if no restore is running and you need nothing in it: "+drop,
			"%s already has a database %s, which is RESTORING", r.Identity.Pod, d.name)
	case d != nil:
		a.addObstacle(backup.ObstacleName, other, "%s already has a database %s, and a restore never overwrites one",
			r.Identity.Pod, d.name)
	case t.Outcome != ag.RestoreCopy:
		for _, x := range r.deps.Others(ctx, t.Name) {
			if x.Opens && !x.Empty {
				a.addObstacle(backup.ObstacleName, other, "%s has a database %s outside the group", x.Replica, x.Name)
			} else if x.Name != "" && !x.Empty {
				a.Leftovers = append(a.Leftovers, x.Replica)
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

// chooseSteps finds the steps, or the obstacles in the archive.
func (a *assessment) chooseSteps(ctx context.Context, s backup.Source) {
	at := s.At
	if at.After(a.Now) && s.Backup == "" {
		a.addObstacle(backup.ObstacleTime, "check the time and its zone",
			"%s is in the future: it is %s on %s",
			humanize.Exact(at), humanize.Exact(a.Now.Truncate(time.Minute)), a.Replica)

		return
	}

	plan, err := a.backups.Plan(ctx, at, nil)
	failure, noWay := errors.AsType[*archive.PlanError](err)
	if noWay && a.liveDatabase != nil && a.liveDatabase.name == s.Database && !a.backups.isExcluded() {
		if start, ok := a.planBeforeNextLog(ctx, failure); ok && a.canLogBackupExtend(start) && start.Until.Before(at) {
			a.usePlan(start)
			a.LogFirst = true
			a.Until = at

			return
		}
	}

	switch unusable, ofName := errors.AsType[*archive.NamedError](err); {
	case ofName:
		a.Obstacles = append(a.Obstacles, unusable.Obstacle)
	case noWay:
		a.addUnreachableObstacles(ctx, failure)
	case isUnproven(err):
		a.addObstacle(backup.ObstacleFile, "", "%v", err)
	case err != nil:
		a.addStoreObstacle(err)
	case at.IsZero() && a.liveDatabase != nil:
		a.usePlanToPresent(plan)
	case s.Backup != "" && plan.Until.Before(s.NotBefore.Truncate(time.Millisecond)):
		a.addObstacle(backup.ObstacleDatabase, "choose another backup, or leave out notBefore",
			"backup %s is from %s, before %s", s.Backup, humanize.Exact(plan.Until), humanize.Exact(s.NotBefore))
	case plan.Until.Before(s.NotBefore.Truncate(time.Millisecond)):
		a.refuseBackupsEndEarly(plan.Until, "the planned moment: its usable backups end at "+humanize.Exact(plan.Until))
	default:
		a.usePlan(plan)
		a.LogFirst = a.needsLogBackupToBeExact(plan, s)
	}
}

func (a *assessment) addUnreachableObstacles(ctx context.Context, e *archive.PlanError) {
	if e.Reason != chain.NoBackups || len(e.Problems) > 0 {
		o := backup.Obstacle{
			Reason:  backup.ObstacleTime,
			Message: e.Unreachable.Error(),
			Before:  e.Before,
			After:   e.After,
		}
		o.RenamedTo = a.backups.renamedTo(ctx, e.At)
		if o.RenamedTo != "" {
			o.Message += fmt.Sprintf(
				"; %s was renamed to %s, and the time since its last backup before that is under the new name",
				a.Database, o.RenamedTo,
			)
		}

		a.Obstacles = append(a.Obstacles, o)
		for _, text := range describeProblems(e.Problems) {
			a.addObstacle(backup.ObstacleFile, "", "%s", text)
		}

		return
	}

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

// usePlan describes a plan for people.
func (a *assessment) usePlan(plan archive.Plan) {
	a.steps, a.Until, a.Bytes, a.Notes = plan.Steps, plan.Until, plan.Bytes(), notesOf(plan)
	a.DatabaseBytes, a.EstimatedSeconds = databaseBytes(plan.Steps), int64(estimateSeconds(plan.Steps))+1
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

func describeProblems(problems []*archive.Problem) (texts []string) {
	for _, p := range problems[:min(len(problems), maxNamed)] {
		texts = append(texts, p.Error())
	}

	if more := len(problems) - maxNamed; more > 0 {
		texts = append(texts, fmt.Sprintf("%d more objects cannot be used", more))
	}

	return texts
}
