//go:build linux

package serverrestore

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// costlyRetryInterval is the pause between two surveys of a source whose set has not changed, and before a failed
// database is tried again.
const costlyRetryInterval = 5 * time.Minute

// standby is the part of a record that exists only with spec.restoreFrom.follow.
type standby struct {
	Source             string `json:"source,omitempty"`
	LogIntervalSeconds int32  `json:"logIntervalSeconds,omitempty"`
	// Slots counts the databases that the standby has ever had.
	Slots int `json:"slots,omitempty"`
	// Opened is on the disk before the first database is recovered. Closure is that of the cutover.
	Opened  bool   `json:"opened,omitempty"`
	Closure string `json:"closure,omitempty"`
}

// numberSlots numbers the databases of a standby's first plan from 1. A database keeps that number, its slot, when
// others are added or dropped, so the ID of its restore stays the same.
func (r *record) numberSlots() {
	for i := range r.Results {
		r.Results[i].Slot = i + 1
	}

	r.Standby.Slots = len(r.Results)
}

// isFollowing reports whether the record is that of a standby before its cutover.
func (r *record) isFollowing() bool { return r.From.Follow && !r.Standby.Opened }

// follower is what the loop of a standby knows about the source in this run.
type follower struct {
	source *source
	// listedAt is when the server sets were last listed, and surveyedAt when the source's databases were last read.
	listedAt, surveyedAt time.Time
	// readFailure is why the last reading has failed, or empty.
	readFailure string
	// newestSetKey is the key of the newest server set at the last survey.
	newestSetKey string
	// lastBackups names the last backups of a closed source, and sourceDatabases its user databases. Both are
	// from that set.
	lastBackups     *serverset.Closing
	sourceDatabases []string
	// certificates has the thumbprints that the survey has searched all sets for.
	certificates []string
	// statuses and failedAt are keyed by the name of a database.
	statuses map[string]restore.FollowStatus
	failedAt map[string]time.Time
	cutover  cutover
}

func (r *Recoverer) now() time.Time { return r.Clock.Now().Wall.UTC() }

// advanceStandby does one round of a standby's work: it looks for changes at the source, drops the databases that are
// gone, and applies new backups. It also commits to a requested cutover when possible. ready is true once that has
// happened, and the databases can be recovered.
func (r *Recoverer) advanceStandby(ctx context.Context, task ag.RecoverTask) (ready bool, err error) {
	if err := r.connectSource(task); err != nil {
		return false, err
	}

	isFollowing := r.record.Load().isFollowing()
	if isFollowing {
		r.follower.cutover.update(task.Cutover, r.now())
		r.watchSource(ctx, task)
	}

	if done, err := r.dropGoneDatabases(); err != nil || !done {
		return false, err
	}

	if !isFollowing {
		return true, nil
	}

	if err := r.followAll(); err != nil {
		return false, err
	}

	return false, r.openIfReady()
}

// connectSource connects to the source's store, unless it is connected with the task's credentials already.
func (r *Recoverer) connectSource(task ag.RecoverTask) error {
	follower := &r.follower
	if follower.source != nil && reflect.DeepEqual(follower.source.credentials, *task.Store) {
		return nil
	}

	remote, err := r.deps.Site.Connect(task.Store.For, *task.Store)
	if err != nil {
		return asStoreObstacle(err)
	}

	follower.source = &source{credentials: *task.Store, remote: remote, archiveID: r.record.Load().Plan.Archive}
	follower.listedAt = time.Time{}

	return nil
}

// watchSource checks the source's archive for new databases and server objects. It does so once per poll interval, and
// whenever a cutover asks for a new round. A failure is only recorded, because it must stop neither log shipping nor a
// cutover with data loss.
func (r *Recoverer) watchSource(ctx context.Context, task ag.RecoverTask) {
	follower := &r.follower
	if r.now().Sub(follower.listedAt) < restore.PollInterval &&
		follower.cutover.lastListedRound == follower.cutover.round {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	err := r.surveySource(ctx, task)
	r.LogOnce("source of the standby", err)
	follower.listedAt = r.now()

	follower.readFailure = ""
	follower.cutover.lastListedRound = follower.cutover.round
	if err != nil {
		follower.readFailure = backup.Obstacle{Message: err.Error(), Remedy: store.RemedyOf(err)}.String()
	}
}

// surveySource brings a standby up to date with what the source has saved in its archive. It installs the source's
// settings and certificates, saves its logins and jobs locally, and records added and dropped databases. It returns
// early if nothing can have changed.
func (r *Recoverer) surveySource(ctx context.Context, task ag.RecoverTask) error {
	follower := &r.follower
	rec := r.record.Load()

	source, err := follower.source.openArchive(ctx)
	if err != nil {
		return err
	}

	// Find the newest server set, the source's snapshot of its logins, jobs and certificates.
	newest, err := source.ServerAt(ctx, time.Time{})
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}

	// Collect the certificates that the backups need. The first survey of a run adds those of the plan.
	thumbprints := follower.source.neededCertificates.list()
	if follower.surveyedAt.IsZero() {
		thumbprints = append(thumbprints, rec.Plan.Certificates...)
	}

	if !r.isSurveyDue(rec, newest.Key, thumbprints) {
		return nil
	}

	_, key, err := r.openSourceStore(task)
	if err != nil {
		return err
	}

	plan, objects, err := serverplan.Survey(ctx, source, serverplan.Request{
		Recovery:       task.From,
		Name:           r.Config.Name,
		Contained:      r.Config.Containment(),
		IsBasicGroup:   r.isBasicGroup(),
		Key:            key,
		UploadedBy:     follower.uploadsEndedBy(r.now()),
		NamedServerSet: follower.namedServerSet(),
	})
	if err != nil {
		return err
	}

	r.logNewLacks(rec.Plan.Lacks, plan.Lacks)

	if err := objects.AddCertificates(ctx, source, key, thumbprints); err != nil {
		return err
	}

	refused, err := r.withSetWriter(ctx, func(w *serverobjects.SetWriter) error {
		return errors.Join(w.Settings(ctx, objects.Set), w.Certificates(ctx, objects.Secrets.Certificates))
	})
	if err != nil {
		return err
	}

	// Keep a copy of a new server set, so that the standby can open without the store.
	if plan.Set != "" && (plan.Set != rec.Plan.Set || follower.surveyedAt.IsZero()) {
		if err := r.saveServerSet(objects.Set); err != nil {
			return err
		}
	}

	next := rec.withSurvey(plan, objects)
	next.Notes = refused
	if info := source.Info(); info.Name != "" {
		next.Standby.Source = info.Namespace + "/" + info.Name
	}

	if !reflect.DeepEqual(next, rec) {
		if err := r.storeRecord(next); err != nil {
			return err
		}
	}

	// Remember what this survey has seen, to tell when the next one is due.
	follower.newestSetKey = newest.Key
	follower.lastBackups = objects.Closing
	follower.surveyedAt = r.now()
	follower.certificates = thumbprints
	follower.sourceDatabases = userDatabasesOf(objects.Set)

	return nil
}

// uploadsEndedBy returns the time before which a file without a manifest is worth a note. The first survey and that for
// a cutover name every such file, and get the zero time.
func (f *follower) uploadsEndedBy(now time.Time) time.Time {
	if f.surveyedAt.IsZero() || f.cutover.request != nil {
		return time.Time{}
	}

	return now.Add(-time.Minute)
}

// namedServerSet returns the newest server set that the manifests of the restored backups name, or "".
func (f *follower) namedServerSet() (key string) {
	for _, status := range f.statuses {
		key = max(key, status.Last.ServerSet)
	}

	return key
}

// isSurveyDue reports whether a standby must read the source's databases and server objects again. newestSetKey
// identifies the source's newest snapshot of those objects. thumbprints are those of the certificates that the backups
// need.
func (r *Recoverer) isSurveyDue(rec *record, newestSetKey string, thumbprints []string) bool {
	follower := &r.follower

	needsNewCertificate := slices.ContainsFunc(thumbprints, func(thumbprint string) bool {
		return !slices.Contains(follower.certificates, thumbprint)
	})
	if newestSetKey != follower.newestSetKey || needsNewCertificate {
		return true
	}

	isOld := r.now().Sub(follower.surveyedAt) >= costlyRetryInterval
	// A planned database has a Failure while it has no usable backup.
	awaitsBackup := slices.ContainsFunc(rec.Plan.Databases, func(db serverplan.Database) bool {
		return db.Failure != ""
	})
	predatesCutover := follower.surveyedAt.Before(follower.cutover.since)

	return isOld || awaitsBackup || predatesCutover
}

// withSurvey returns a copy of a standby's record, updated with the source's current databases and server objects. New
// databases are added, and those that the source no longer has are marked as gone.
func (r *record) withSurvey(currentPlan serverplan.Plan, objects serverplan.Objects) *record {
	next := r.clone()
	for i, before := range r.Plan.Databases {
		after, gone := currentPlan.CompareWithEarlier(objects, before)
		next.Plan.Databases[i] = after
		next.Results[i].Gone = gone || r.Results[i].Gone
	}

	for _, db := range currentPlan.Databases {
		if next.indexOf(db.Name) < 0 {
			next.Standby.Slots++
			next.Plan.Databases = append(next.Plan.Databases, db)
			next.Results = append(next.Results, databaseResult{Slot: next.Standby.Slots})
		}
	}

	next.Plan.Set = currentPlan.Set
	next.Plan.Excluded = currentPlan.Excluded
	next.Plan.Lacks = currentPlan.Lacks
	next.Plan.Notes = currentPlan.Notes
	next.Objects = objects.Set.Objects
	next.Certificates = len(objects.Secrets.Certificates)
	next.Standby.LogIntervalSeconds = objects.LogIntervalSeconds

	return next
}

// indexOf finds the database that has a name and is not gone, or returns -1.
func (r *record) indexOf(name string) int {
	for i, db := range r.Plan.Databases {
		if db.Name == name && !r.Results[i].Gone {
			return i
		}
	}

	return -1
}

// dropGoneDatabases drops the copies of databases that the source no longer has, or that a cutover has left out. done
// is false while a drop is in progress.
func (r *Recoverer) dropGoneDatabases() (done bool, err error) {
	for {
		rec := r.record.Load()

		i := slices.IndexFunc(rec.Results, func(x databaseResult) bool { return x.Gone })
		if i < 0 {
			return true, nil
		}

		// Canceling the restore drops its database.
		if r.deps.Restore(ag.RestoreTask{Identity: rec.restoreIdentity(i), Cancel: true}).State == ag.TaskRunning {
			return false, nil
		}

		name := rec.Plan.Databases[i].Name

		err := r.updateRecord(func(next *record) {
			next.Plan.Databases = slices.Delete(next.Plan.Databases, i, i+1)
			next.Results = slices.Delete(next.Results, i, i+1)
		})
		if err != nil {
			return false, err
		}

		// The answers are stored by index, and the indexes have shifted.
		clear(r.lastAnswers)
		delete(r.follower.statuses, name)
		r.Log.Info("Copy of a database was dropped from the standby", "database", name)
	}
}

// followAll starts or continues log shipping for each database of the standby. It skips a database that has no usable
// backup, or whose restore has failed recently.
func (r *Recoverer) followAll() error {
	follower := &r.follower
	rec := r.record.Load()
	for i, db := range rec.Plan.Databases {
		if db.Failure != "" || r.now().Sub(follower.failedAt[db.Name]) < costlyRetryInterval {
			continue
		}

		answer := r.askToFollow(rec, i)
		if answer.State == ag.TaskFailed {
			follower.failedAt[db.Name] = r.now()
		}

		if err := r.recordAnswer(i, answer); err != nil {
			return err
		}
	}

	return nil
}

// askToFollow starts or polls log shipping for the standby's database i, and remembers its status. The restore recovers
// the database only once the record says that a cutover has opened the standby.
func (r *Recoverer) askToFollow(rec *record, i int) ag.TaskAnswer {
	follower := &r.follower
	db := rec.Plan.Databases[i]
	identity := rec.restoreIdentity(i)

	// The restore calls this later, from its own goroutine, so it must load the record again.
	isOpened := func() bool {
		current := r.record.Load()
		if !current.Standby.Opened {
			return false
		}

		index := current.indexOf(db.Name)

		return index >= 0 && current.restoreIdentity(index) == identity
	}

	// Each change of round makes the restore poll at once.
	round := follower.cutover.round
	if rec.Standby.Opened {
		round = "opened"
	}

	answer, status := r.deps.Follow(restore.Follow{
		Identity:      identity,
		Name:          db.Name,
		Source:        db.Name,
		Round:         round,
		Backups:       followedBackups{source: follower.source, database: db, isCutOver: isOpened},
		ShouldRecover: func(restore.FollowStatus) bool { return isOpened() },
	})
	if answer.State == ag.TaskFailed {
		status = restore.FollowStatus{}
	}

	if status.Lack != "" && follower.statuses[db.Name].Lack == "" {
		r.logNewLacks(nil, []string{status.Lack})
	}

	follower.statuses[db.Name] = status

	return answer
}
