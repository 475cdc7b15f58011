//go:build linux

package serverrestore

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// maxConcurrentRestores is how many databases are restored at the same time.
const maxConcurrentRestores = 2

// advanceRestore takes the recovery one step further: certificates and logins, then the databases, then
// what needs those.
func (r *Recoverer) advanceRestore(ctx context.Context, t ag.RecoverTask) error {
	rec := r.record.Load()
	if !rec.matchesRequest(t.From) || t.From.Backup != rec.From.Backup {
		return newObstacle(backup.ObstacleVolume, "",
			"the data volume of %s has a part of another restore, from archive %s",
			r.Identity.Pod, rec.Plan.Archive)
	}

	if rec.From.Follow {
		if ready, err := r.advanceStandby(ctx, t); !ready {
			return err
		}
	}

	if err := r.restorePrerequisites(ctx, t); err != nil {
		return err
	}

	running, err := r.driveRestores(t)
	if err != nil || running > 0 {
		return err
	}

	if err := r.restoreDependents(ctx); err != nil {
		return err
	}

	if slices.ContainsFunc(r.record.Load().Results, func(x databaseResult) bool { return !x.isRestored() }) {
		return nil
	}

	return r.endRestoring(ctx)
}

// restorePrerequisites restores what the databases need. Each run repeats it, because it can have been interrupted.
func (r *Recoverer) restorePrerequisites(ctx context.Context, t ag.RecoverTask) error {
	rec := r.record.Load()
	if r.prepared {
		return nil
	}

	if r.objects == nil && rec.From.Follow {
		objects, err := r.readSavedObjects(t)
		if err != nil {
			return err
		}

		r.objects = &objects
	}

	if r.objects == nil {
		objects, err := r.readObjects(ctx, t, rec.Plan.Archive,
			func(a *archive.Archive, key serverset.Key) (serverplan.Objects, error) {
				objects, err := serverplan.ReadObjects(ctx, a, rec.Plan.Set, key)
				if err == nil {
					err = objects.AddCertificates(ctx, a, key, rec.Plan.Certificates)
				}

				return objects, err
			})
		if err != nil {
			return err
		}

		r.objects = &objects
	}

	o := r.objects.For(r.Config.Contained)
	if err := r.saveContainedObjects(o, t.EnableJobs); err != nil {
		return err
	}

	refused, err := r.withSetWriter(ctx, func(w *serverobjects.SetWriter) error {
		if err := errors.Join(w.Settings(ctx, o.Set), w.Certificates(ctx, o.Secrets.Certificates)); err != nil {
			return err
		}

		return w.Logins(ctx, o.Logins, o.Secrets.Hashes)
	})
	if err != nil {
		return err
	}

	err = r.updateRecord(func(next *record) {
		next.UID = r.Config.UID

		next.Notes = refused
		next.Jobs = nil
		for _, j := range o.Secrets.Jobs {
			if j.Enabled && t.EnableJobs {
				next.Jobs = append(next.Jobs, j.Name)
			}
		}
	})
	r.prepared = err == nil

	return err
}

// driveRestores follows the restores that were started, and starts the next ones. One that was refused is asked for
// again, because its obstacle can go away. One that has failed is tried again only by the next run.
func (r *Recoverer) driveRestores(t ag.RecoverTask) (running int, err error) {
	rec := r.record.Load()
	for _, started := range []bool{true, false} {
		for i, d := range rec.Plan.Databases {
			p := r.progress[i]
			if rec.Results[i].isRestored() ||
				d.Failure != "" ||
				(p != nil) != started ||
				(started && p.State == ag.TaskFailed) ||
				(!started && running >= maxConcurrentRestores && !rec.From.Follow) {
				continue
			}

			answer := r.requestRestore(t, rec, i)
			if err := r.recordAnswer(i, answer); err != nil {
				return running, err
			}

			if answer.State == ag.TaskRunning {
				running++
			}
		}
	}

	return running, nil
}

func (r *Recoverer) requestRestore(t ag.RecoverTask, rec *record, i int) ag.TaskAnswer {
	if rec.From.Follow {
		return r.askToFollow(rec, i)
	}

	d := rec.Plan.Databases[i]

	return r.deps.Restore(ag.RestoreTask{
		Identity: rec.restoreIdentity(i),
		Name:     d.Name,
		Outcome:  ag.RestoreOrdinary,
		Source: backup.Source{
			Store:       &t.Store.For,
			Credentials: t.Store,
			Archive:     rec.Plan.Archive,
			Database:    d.Name,
			Family:      d.Family,
			At:          d.At,
			Backup:      rec.From.Backup,
			NotBefore:   d.Until,
		},
	})
}

// recordAnswer keeps an answer, and records one that is final.
func (r *Recoverer) recordAnswer(i int, a ag.TaskAnswer) (err error) {
	switch {
	case a.State == ag.TaskDone && a.Restore != nil && !a.Restore.Finished.IsZero():
		r.dependentsRestored = false
		err = r.updateRecord(func(next *record) {
			next.Results[i] = databaseResult{
				Slot:  next.Results[i].Slot,
				Until: cmp.Or(a.Restore.Until, next.Plan.Until),
				Notes: a.Restore.Notes,
			}
		})
	case a.State == ag.TaskFailed:
		err = r.updateRecord(func(next *record) {
			next.Results[i].Failures, next.Results[i].Failure = next.Results[i].Failures+1, a.Error.Error()
		})
	}

	if err == nil {
		r.progress[i] = &a
	}

	return err
}

// restoreDependents restores what names databases: default databases, owners and jobs.
func (r *Recoverer) restoreDependents(ctx context.Context) error {
	if r.dependentsRestored {
		return nil
	}

	rec := r.record.Load()
	o := cmp.Or(r.objects, &serverplan.Objects{}).For(r.Config.Contained)

	refused, err := r.withSetWriter(ctx, func(w *serverobjects.SetWriter) error {
		err := errors.Join(
			w.Settings(ctx, o.Set),
			w.Certificates(ctx, o.Secrets.Certificates),
			w.Logins(ctx, o.Logins, o.Secrets.Hashes),
		)
		for i, d := range rec.Plan.Databases {
			if err == nil &&
				rec.Results[i].isRestored() &&
				d.Owner != "" &&
				d.Owner != ag.SIDOfSA &&
				!isOwnedByContainedLogin(o, d) {
				err = w.Owner(ctx, d.Name, d.Owner)
			}
		}

		if err != nil {
			return err
		}

		return w.Jobs(ctx, o.Secrets.Jobs, o.Messages)
	})
	if err != nil {
		return err
	}

	err = r.updateRecord(func(next *record) {
		switch {
		case r.objects != nil:
			next.Settled = true
			next.Notes = refused
			if o.ContainedAuthentication && r.Config.Group != "" {
				next.Notes = append(next.Notes,
					"a contained database joins the group only after you run this on the other replicas: "+
						strings.Join(strings.Fields(tsql.EnableContainedAuthentication()), " "))
			}
		case !next.Settled && next.Plan.Set != "":
			next.Notes = append(refused,
				"jobs, messages and default databases are not restored, because spec.restoreFrom was removed before")
		}
	})
	r.dependentsRestored = err == nil

	return err
}

// cancelUnfinished cancels the restores that have not finished, and ends the recovery without their databases.
func (r *Recoverer) cancelUnfinished(ctx context.Context) error {
	if done, err := r.recoverStandbyDatabases(); err != nil || !done {
		return err
	}

	rec := r.record.Load()
	stopping := false
	for i, x := range rec.Results {
		if x.isRestored() {
			continue
		}

		switch a := r.deps.Restore(ag.RestoreTask{Identity: rec.restoreIdentity(i), Cancel: true}); {
		case a.State == ag.TaskRunning:
			stopping = true
		case a.Restore != nil && !a.Restore.Finished.IsZero():
			if err := r.recordAnswer(i, a); err != nil {
				return err
			}
		}
	}

	if stopping {
		return nil
	}

	if err := r.restoreDependents(ctx); err != nil {
		return err
	}

	return r.endRestoring(ctx)
}

// endRestoring ends the restoring, so that the server can open.
func (r *Recoverer) endRestoring(ctx context.Context) error {
	rec := r.record.Load()
	var err error
	for _, d := range rec.Plan.Excluded {
		err = errors.Join(err, r.deps.Lost(d.Name, d.Family))
	}

	for i, d := range rec.Plan.Databases {
		if !rec.Results[i].isRestored() {
			err = errors.Join(err, r.deps.Lost(d.Name, d.Family))
		}
	}

	if err != nil {
		return err
	}

	err = r.updateRecord(func(next *record) {
		next.UID = r.Config.UID
		next.Stage = backup.RecoveryJoining
		for i, p := range r.progress {
			if p.State == ag.TaskRefused {
				next.Results[i].Failure = p.Error.Error()
			}
		}
	})
	if err != nil {
		return err
	}

	r.objects = nil
	clear(r.progress)
	r.Log.Info("Data of the server is restored", "archive", rec.Plan.Archive)

	return r.finishAfterJoin(ctx)
}
