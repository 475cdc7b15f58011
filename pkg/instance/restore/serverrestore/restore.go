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

// advanceRestore takes the recovery one step further: first the certificates and logins, then the databases, and then
// the objects that refer to databases. The recovery stays in this stage until every database is restored.
func (r *Recoverer) advanceRestore(ctx context.Context, task ag.RecoverTask) error {
	rec := r.record.Load()
	if task.Rebuild != nil {
		task.From.Archive = rec.Plan.Archive // the archive was chosen when the restore began
	}

	if !rec.matchesRequest(task.From) || task.From.Backup != rec.From.Backup {
		return newObstacle(backup.ObstacleVolume, "",
			"the data volume of %s has a part of another restore, from archive %s",
			r.Identity.Pod, rec.Plan.Archive)
	}

	// A standby continues past this point only after its cutover.
	if rec.From.Follow {
		if ready, err := r.advanceStandby(ctx, task); !ready {
			return err
		}
	}

	if err := r.restorePrerequisites(ctx, task); err != nil {
		return err
	}

	running, err := r.driveRestores(task)
	if err != nil || running > 0 {
		return err
	}

	if err := r.restoreDependents(ctx); err != nil {
		return err
	}

	if slices.ContainsFunc(r.record.Load().Results, func(result databaseResult) bool { return !result.isRestored() }) {
		return nil
	}

	return r.endRestoring(ctx)
}

// restorePrerequisites restores the settings, certificates and logins, which the databases need. Each run of the
// instance manager repeats it once, because it can have been interrupted.
func (r *Recoverer) restorePrerequisites(ctx context.Context, task ag.RecoverTask) error {
	if r.prerequisitesRestored {
		return nil
	}

	if r.objects == nil {
		if err := r.planFailedAgain(ctx, task); err != nil {
			return err
		}

		loaded, err := r.loadObjects(ctx, task, r.record.Load())
		if err != nil {
			return err
		}

		r.objects = &loaded
	}

	// A copy under another name gets new passwords, so that its Secrets do not open the original.
	if r.record.Load().Plan.IsOwnArchive {
		passwords := r.objects.GeneratedPasswords()

		r.mu.Lock()
		r.passwords = passwords
		r.mu.Unlock()
	}

	// Select the objects for this kind of server. Those for a contained group wait on the volume until it exists.
	objects := r.objects.AdaptToContainment(r.Config.Contained)
	if err := r.saveContainedObjects(objects, task.EnableJobs); err != nil {
		return err
	}

	refused, err := r.withSetWriter(ctx, func(w *serverobjects.SetWriter) error {
		err := errors.Join(w.Settings(ctx, objects.Set), w.Certificates(ctx, objects.Secrets.Certificates))
		if err != nil {
			return err
		}

		return w.Logins(ctx, objects.Logins, objects.Secrets.Hashes)
	})
	if err != nil {
		return err
	}

	// Record what SQL Server has refused, and which jobs to enable at the end.
	err = r.updateRecord(func(next *record) {
		next.UID = r.Config.UID
		next.Notes = refused

		next.Jobs = nil
		for _, job := range objects.Secrets.Jobs {
			if job.Enabled && task.EnableJobs {
				next.Jobs = append(next.Jobs, job.Name)
			}
		}
	})
	r.prerequisitesRestored = err == nil

	return err
}

// planFailedAgain takes a new plan for each database that had none, because the missing backups or the key may have
// arrived since. It also does for one whose restore has failed, if its backups now end earlier, because a person has
// removed a damaged one. A standby does that by itself.
func (r *Recoverer) planFailedAgain(ctx context.Context, task ag.RecoverTask) error {
	rec := r.record.Load()

	lacksPlan := func(db serverplan.Database) bool { return db.Failure != "" }
	hasFailed := func(result databaseResult) bool { return result.Failures > 0 && !result.isRestored() }

	needsPlan := slices.ContainsFunc(rec.Plan.Databases, lacksPlan) || slices.ContainsFunc(rec.Results, hasFailed)
	if rec.From.Follow || !needsPlan {
		return nil
	}

	task.From = rec.From
	task.From.Archive, task.From.Server = rec.Plan.Archive, ""

	fresh, objects, err := r.buildPlan(ctx, task)
	if err != nil {
		// The databases that have a plan do not depend on this one.
		r.Log.Warn("The databases that have failed cannot be planned again", "err", err.Error())
		return nil
	}

	r.logNewLacks(rec.Plan.Lacks, fresh.Lacks)

	return r.updateRecord(func(next *record) {
		// What the first plan lacks stays true of the databases that it has restored.
		next.Plan.Lacks = withoutRepeats(slices.Concat(next.Plan.Lacks, fresh.Lacks))
		next.Certificates = max(next.Certificates, len(objects.Secrets.Certificates))
		thumbprints := slices.Concat(next.Plan.Certificates, fresh.Certificates)
		next.Plan.Certificates = slices.Compact(slices.Sorted(slices.Values(thumbprints)))

		for _, db := range fresh.Databases {
			i := next.indexOf(db.Name)
			if i < 0 {
				continue
			}

			endsEarlier := !lacksPlan(db) && db.Until.Before(next.Plan.Databases[i].Until)
			if lacksPlan(next.Plan.Databases[i]) || (hasFailed(next.Results[i]) && endsEarlier) {
				next.Plan.Databases[i] = db
			}
		}
	})
}

// loadObjects reads the source's logins, jobs and certificates that the plan has chosen from the archive. A standby
// reads its own copy on the volume instead, so that it can open without the store.
func (r *Recoverer) loadObjects(ctx context.Context, task ag.RecoverTask, rec *record) (serverplan.Objects, error) {
	if rec.From.Follow {
		return r.readSavedObjects(task)
	}

	readPlannedSet := func(source *archive.Archive, key serverset.Key) (serverplan.Objects, error) {
		objects, err := serverplan.ReadObjects(ctx, source, rec.Plan.Set, key)
		if err == nil {
			err = objects.AddCertificates(ctx, source, key, rec.Plan.Certificates)
		}

		return objects, err
	}

	return r.readObjects(ctx, task, rec.Plan.Archive, readPlannedSet)
}

// driveRestores polls the restores that were started, starts the next ones, and returns how many are running. A restore
// that was refused is requested again, because its obstacle can disappear. One that has failed is tried again only by
// the next run of the instance manager.
func (r *Recoverer) driveRestores(task ag.RecoverTask) (running int, err error) {
	rec := r.record.Load()
	// Go through the databases twice, first those that are started, so that they are counted before a new one begins.
	for _, wantStarted := range []bool{true, false} {
		for i, db := range rec.Plan.Databases {
			previous := r.lastAnswers[i]
			isStarted := previous != nil
			if isStarted != wantStarted || rec.Results[i].isRestored() || db.Failure != "" {
				continue
			}

			hasFailed := isStarted && previous.State == ag.TaskFailed
			// A standby (Follow) restores all databases at once, because its restores do not end before the cutover.
			mustQueue := !isStarted && running >= maxConcurrentRestores && !rec.From.Follow
			if hasFailed || mustQueue {
				continue
			}

			answer := r.requestRestore(task, rec, i)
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

// requestRestore starts or polls the restore of the plan's database i. It does not wait.
func (r *Recoverer) requestRestore(task ag.RecoverTask, rec *record, i int) ag.TaskAnswer {
	if rec.From.Follow {
		return r.askToFollow(rec, i)
	}

	db := rec.Plan.Databases[i]

	return r.deps.Restore(ag.RestoreTask{
		Identity: rec.restoreIdentity(i),
		Name:     db.Name,
		Outcome:  ag.RestoreOrdinary,
		Source: backup.Source{
			Store:       &task.Store.For,
			Credentials: task.Store,
			Archive:     rec.Plan.Archive,
			Database:    db.Name,
			Family:      db.Family,
			At:          db.At,
			Backup:      rec.From.Backup,
			NotBefore:   db.Until,
		},
	})
}

// recordAnswer remembers the answer about the plan's database i. A final answer also goes into the record on the disk.
func (r *Recoverer) recordAnswer(i int, answer ag.TaskAnswer) (err error) {
	switch {
	case answer.State == ag.TaskDone && answer.Restore != nil && !answer.Restore.Finished.IsZero():
		// One more database exists, so the objects that refer to databases must be restored again.
		r.dependentsRestored = false
		err = r.updateRecord(func(next *record) {
			next.Results[i] = databaseResult{
				Slot:  next.Results[i].Slot,
				Until: cmp.Or(answer.Restore.Until, next.Plan.Until),
				Notes: answer.Restore.Notes,
			}
		})
	case answer.State == ag.TaskFailed:
		err = r.updateRecord(func(next *record) {
			next.Results[i].Failures++
			next.Results[i].Failure = answer.Error.Error()
		})
	}

	if err == nil {
		r.lastAnswers[i] = &answer
	}

	return err
}

// restoreDependents restores the objects that refer to databases: the default databases of logins, the owners of
// databases, and the jobs.
func (r *Recoverer) restoreDependents(ctx context.Context) error {
	if r.dependentsRestored {
		return nil
	}

	rec := r.record.Load()
	// r.objects is nil if spec.restoreFrom was removed before this run could read them.
	objects := cmp.Or(r.objects, &serverplan.Objects{}).AdaptToContainment(r.Config.Contained)

	refused, err := r.withSetWriter(ctx, func(w *serverobjects.SetWriter) error {
		err := errors.Join(
			w.Settings(ctx, objects.Set),
			w.Certificates(ctx, objects.Secrets.Certificates),
			w.Logins(ctx, objects.Logins, objects.Secrets.Hashes),
		)
		for i, db := range rec.Plan.Databases {
			hasOtherOwner := db.Owner != "" && db.Owner != ag.SIDOfSA
			needsOwner := rec.Results[i].isRestored() && hasOtherOwner && !isOwnedByContainedLogin(objects, db)
			if err == nil && needsOwner {
				err = w.Owner(ctx, db.Name, db.Owner)
			}
		}

		if err != nil {
			return err
		}

		return w.Jobs(ctx, objects.Secrets.Jobs, objects.Messages)
	})
	if err != nil {
		return err
	}

	// Record what is not restored. Settled means that the objects were applied at least once.
	err = r.updateRecord(func(next *record) {
		switch {
		case r.objects != nil:
			next.Settled = true
			next.Notes = refused
			if objects.ContainedAuthentication && r.Config.Group != "" {
				next.Notes = append(next.Notes,
					"a contained database joins the group only after you run this on the other replicas: "+
						strings.Join(strings.Fields(tsql.WithoutName(tsql.EnableContainedAuthentication())), " "))
			}
		case !next.Settled && next.Plan.Set != "":
			next.Notes = append(refused,
				"jobs, messages and default databases are not restored, because spec.restoreFrom was removed before")
		}
	})
	r.dependentsRestored = err == nil

	return err
}

// cancelUnfinished ends a server's restore with the databases that it has so far, and cancels the restores of the
// others. While those are stopping it returns nil, and is called again.
func (r *Recoverer) cancelUnfinished(ctx context.Context) error {
	// The databases of an opened standby are recovered instead, because canceling would drop them.
	if done, err := r.recoverStandbyDatabases(); err != nil || !done {
		return err
	}

	rec := r.record.Load()
	stopping := false
	for i, result := range rec.Results {
		if result.isRestored() {
			continue
		}

		switch answer := r.deps.Restore(ag.RestoreTask{Identity: rec.restoreIdentity(i), Cancel: true}); {
		case answer.State == ag.TaskRunning:
			stopping = true
		// This restore finished before it could be canceled.
		case answer.Restore != nil && !answer.Restore.Finished.IsZero():
			if err := r.recordAnswer(i, answer); err != nil {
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

// endRestoring moves the recovery to the stage in which the databases join the group, so that the server can open. It
// first records each database that is not restored as lost, so that no empty one is created in its place.
func (r *Recoverer) endRestoring(ctx context.Context) error {
	rec := r.record.Load()
	var err error
	for _, db := range rec.Plan.Excluded {
		err = errors.Join(err, r.deps.RecordLostDatabase(db.Name, db.Family))
	}

	for i, db := range rec.Plan.Databases {
		if !rec.Results[i].isRestored() {
			err = errors.Join(err, r.deps.RecordLostDatabase(db.Name, db.Family))
		}
	}

	if err != nil {
		return err
	}

	err = r.updateRecord(func(next *record) {
		next.UID = r.Config.UID
		next.Stage = backup.RecoveryJoining
		for i, answer := range r.lastAnswers {
			if answer.State == ag.TaskRefused {
				next.Results[i].Failure = answer.Error.Error()
			}
		}
	})
	if err != nil {
		return err
	}

	r.objects = nil
	clear(r.lastAnswers)
	r.Log.Info("Data of the server is restored", "archive", rec.Plan.Archive)

	return r.finishAfterJoin(ctx)
}
