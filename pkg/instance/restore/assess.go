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
	backups *stored
	steps   []chain.Step
	// running is the live database, if the restore can count on a new backup of it.
	running *database
}

func (a *assessment) has(reason backup.ObstacleReason) bool {
	return slices.ContainsFunc(a.Obstacles, func(o backup.Obstacle) bool { return o.Reason == reason })
}

func (a *assessment) obstruct(reason backup.ObstacleReason, remedy, format string, args ...any) {
	a.Obstacles = append(a.Obstacles, backup.Obstacle{
		Reason:  reason,
		Message: fmt.Sprintf(format, args...),
		Remedy:  remedy,
	})
}

// assess makes all checks before the first byte, and changes nothing. With backUpFirst, it counts on a backup of the
// live database where that is possible and needed. An error means that the local server cannot be asked.
func (r *Restorer) assess(ctx context.Context, c mssql.Conn, t ag.RestoreTask, backUpFirst bool) (*assessment, error) {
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
		return a.ofSystem(), nil
	}

	target, err := r.target(ctx, c, t.Identity)
	if err != nil {
		return nil, err
	}

	a.FreeBytes = target.Volumes[v1alpha1.VolumeData].Free + target.Volumes[v1alpha1.VolumeLog].Free

	live, err := describe(ctx, c, t.Source.Database)
	if err != nil {
		return nil, err
	}

	a.Live = live != nil
	if t.Name != "" {
		if err := r.checkName(ctx, c, a, t); err != nil {
			return nil, err
		}
	}

	backups, err := r.openFor(ctx, t.Source, t.Outcome)
	if err != nil {
		a.storeFailed(err)
		return a, nil
	}

	switch system, err := backups.systemOfGroup(ctx); {
	case err != nil:
		a.storeFailed(err)
		return a, nil
	case system:
		return a.ofSystem(), nil
	}

	a.backups = backups
	a.Archive = backups.source.Archive
	if backUpFirst && a.Backup == "" && t.Outcome != ag.RestoreCopy && backups.current() {
		if runs, err := r.runs(ctx, live); err != nil {
			return nil, err
		} else if runs {
			a.running = live
		}
	}

	if a.choose(ctx, t.Source); len(a.steps) > 0 {
		a.Obstacles = append(a.Obstacles, a.checkSteps(ctx, target)...)
	}

	if name := a.spelling(t.Source, live); name != t.Source.Database {
		t.Source.Database = name
		return r.assess(ctx, c, t, backUpFirst)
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

// spelling returns the name that a request means. The server's collation decides for a database that it has. For
// another one, the archive must have exactly one name that differs only in letter case.
func (a *assessment) spelling(s backup.Source, live *database) string {
	alike := slices.DeleteFunc(slices.Clone(a.Databases), func(name string) bool {
		return !strings.EqualFold(name, s.Database)
	})
	switch {
	case s.Family != "":
	case live != nil && ((a.running != nil && s.At.IsZero()) || slices.Contains(alike, live.name)):
		return live.name
	case live == nil && len(alike) == 1:
		return alike[0]
	}

	return s.Database
}

func (a *assessment) ofSystem() *assessment {
	a.obstruct(backup.ObstacleDatabase,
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
	switch d, err := describe(ctx, c, t.Name); {
	case err != nil:
		return err
	case isSystem(t.Name), r.Config.Containment().System(t.Name):
		a.obstruct(backup.ObstacleName, other, "%s is a system database", t.Name)
	case d != nil && d.state == ag.DatabaseRestoring:
		drop := advice.For(r.Config.Namespace, r.Config.Name).Query(r.Identity.Pod, "DROP DATABASE "+tsql.Ident(d.name))
		a.obstruct(backup.ObstacleName, other+"; or, if no restore is running and you need nothing in it: "+drop,
			"%s already has a database %s, which is RESTORING", r.Identity.Pod, d.name)
	case d != nil:
		a.obstruct(backup.ObstacleName, other, "%s already has a database %s, and a restore never overwrites one",
			r.Identity.Pod, d.name)
	case t.Outcome != ag.RestoreCopy:
		for _, x := range r.deps.Others(ctx, t.Name) {
			if x.Opens && !x.Empty {
				a.obstruct(backup.ObstacleName, other, "%s has a database %s outside the group", x.Replica, x.Name)
			} else if x.Name != "" && !x.Empty {
				a.Leftovers = append(a.Leftovers, x.Replica)
			}
		}
	}

	return nil
}

func (a *assessment) storeFailed(err error) {
	remedy := store.RemedyOf(err)
	if errors.Is(err, spool.ErrNoStore) {
		remedy = "only backups that the operator has taken can be restored"
	}

	a.obstruct(backup.ObstacleStore, remedy, "cannot read the backups: %v", err)
}

// choose finds the steps, or the obstacles in the archive.
func (a *assessment) choose(ctx context.Context, s backup.Source) {
	at := s.At
	if at.After(a.Now) && s.Backup == "" {
		a.obstruct(backup.ObstacleTime, "check the time and its zone",
			"%s is in the future: it is %s on %s",
			humanize.Exact(at), humanize.Exact(a.Now.Truncate(time.Minute)), a.Replica)

		return
	}

	plan, err := a.backups.Plan(ctx, at, nil)
	failure, noWay := errors.AsType[*archive.PlanError](err)
	if noWay && a.running != nil && a.running.name == s.Database && !a.backups.excluded() {
		if start, ok := a.planBeforeNextLog(ctx, failure); ok && a.logExtends(start) && start.Until.Before(at) {
			a.take(start)
			a.LogFirst = true
			a.Until = at

			return
		}
	}

	switch unusable, ofName := errors.AsType[*archive.NamedError](err); {
	case ofName:
		a.Obstacles = append(a.Obstacles, unusable.Obstacle)
	case noWay:
		a.noWay(ctx, failure)
	case isUnproven(err):
		a.obstruct(backup.ObstacleFile, "", "%v", err)
	case err != nil:
		a.storeFailed(err)
	case at.IsZero() && a.running != nil:
		a.takePresent(plan)
	case s.Backup != "" && plan.Until.Before(s.NotBefore.Truncate(time.Millisecond)):
		a.obstruct(backup.ObstacleDatabase, "choose another backup, or leave out notBefore",
			"backup %s is from %s, before %s", s.Backup, humanize.Exact(plan.Until), humanize.Exact(s.NotBefore))
	case plan.Until.Before(s.NotBefore.Truncate(time.Millisecond)):
		a.fallShort(plan.Until, "the planned moment: its usable backups end at "+humanize.Exact(plan.Until))
	default:
		a.take(plan)
		a.LogFirst = a.logMakesExact(plan, s)
	}
}

func (a *assessment) noWay(ctx context.Context, e *archive.PlanError) {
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
		for _, text := range named(e.Problems) {
			a.obstruct(backup.ObstacleFile, "", "%s", text)
		}

		return
	}

	names, err := a.backups.names(ctx)
	if err != nil {
		a.storeFailed(err)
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

	a.obstruct(backup.ObstacleDatabase, remedy, "archive %s has no backups of a database %s", a.Archive, a.Database)
}

// take describes a plan for people.
func (a *assessment) take(plan archive.Plan) {
	a.steps, a.Until, a.Bytes, a.Notes = plan.Steps, plan.Until, plan.Bytes(), notesOf(plan)
	a.DatabaseBytes, a.EstimatedSeconds = databaseBytes(plan.Steps), int64(estimate(plan.Steps))+1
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

func notesOf(plan archive.Plan) []string { return slices.Concat(plan.Notes, named(plan.Problems)) }

func named(problems []*archive.Problem) (texts []string) {
	for _, p := range problems[:min(len(problems), maxNamed)] {
		texts = append(texts, p.Error())
	}

	if more := len(problems) - maxNamed; more > 0 {
		texts = append(texts, fmt.Sprintf("%d more objects cannot be used", more))
	}

	return texts
}
