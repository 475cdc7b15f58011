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

// standby is what a record has for spec.restoreFrom.follow.
type standby struct {
	Source             string `json:"source,omitempty"`
	LogIntervalSeconds int32  `json:"logIntervalSeconds,omitempty"`
	// Slots counts the databases that the standby has ever had.
	Slots int `json:"slots,omitempty"`
	// Opened is on the disk before the first database is recovered. Closure is that of the cutover.
	Opened  bool   `json:"opened,omitempty"`
	Closure string `json:"closure,omitempty"`
}

// numberSlots gives the databases of a standby's first plan their slots.
func (r *record) numberSlots() {
	for i := range r.Results {
		r.Results[i].Slot = i + 1
	}

	r.Standby.Slots = len(r.Results)
}

// isFollowing reports whether the record is that of a standby before its cutover.
func (r *record) isFollowing() bool { return r.From.Follow && !r.Standby.Opened }

// follower is what the loop knows about the source in this run.
type follower struct {
	source *source
	// listedAt and surveyed are when the sets and the databases were last read. problem is why that has failed.
	listedAt, surveyedAt time.Time
	problem              string
	// newestSetKey is the key of the newest set at that survey, and closing is from that set.
	newestSetKey string
	closing      *serverset.Closing
	// sourceDatabases names the user databases in that set.
	sourceDatabases []string
	// certificates has the thumbprints that the survey has looked for in all sets.
	certificates []string
	// standings and failedAt are by the name of a database.
	standings map[string]restore.Standing
	failedAt  map[string]time.Time
	cutover   cutover
}

func (r *Recoverer) now() time.Time { return r.Clock.Now().Wall.UTC() }

// advanceStandby keeps a standby current, and opens it when a cutover allows that. ready is true once it is opened, and
// has only the databases that are to be recovered.
func (r *Recoverer) advanceStandby(ctx context.Context, t ag.RecoverTask) (ready bool, err error) {
	if err := r.connectSource(t); err != nil {
		return false, err
	}

	following := r.record.Load().isFollowing()
	if following {
		r.follower.cutover.update(t.Cutover, r.now())
		r.watchSource(ctx, t)
	}

	if done, err := r.dropGoneDatabases(); err != nil || !done || !following {
		return done && err == nil, err
	}

	if err := r.followAll(); err != nil {
		return false, err
	}

	return false, r.openIfReady()
}

func (r *Recoverer) connectSource(t ag.RecoverTask) error {
	f := &r.follower
	if f.source != nil && reflect.DeepEqual(f.source.credentials, *t.Store) {
		return nil
	}

	remote, err := r.deps.Site.Connect(t.Store.For, *t.Store)
	if err != nil {
		return asStoreObstacle(err)
	}

	f.source = &source{credentials: *t.Store, remote: remote, id: r.record.Load().Plan.Archive}
	f.listedAt = time.Time{}

	return nil
}

// watchSource reads the list of sets when that is due. A failure does not stop the databases, or a
// cutover with data loss.
func (r *Recoverer) watchSource(ctx context.Context, t ag.RecoverTask) {
	f := &r.follower
	if r.now().Sub(f.listedAt) < restore.LookEvery && f.cutover.listedIn == f.cutover.round {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	err := r.surveySource(ctx, t)
	r.LogOnce("source of the standby", err)
	f.listedAt = r.now()

	f.problem = ""
	f.cutover.listedIn = f.cutover.round
	if err != nil {
		f.problem = backup.Obstacle{Message: err.Error(), Remedy: store.RemedyOf(err)}.String()
	}
}

// surveySource finds the source's databases and objects, if they can have changed.
func (r *Recoverer) surveySource(ctx context.Context, t ag.RecoverTask) error {
	f, rec := &r.follower, r.record.Load()

	a, err := f.source.openArchive(ctx)
	if err != nil {
		return err
	}

	newest, err := a.ServerAt(ctx, time.Time{})
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}

	awaited := slices.ContainsFunc(rec.Plan.Databases, func(d serverplan.Database) bool { return d.Failure != "" })
	wanted := f.source.wanted.list()
	if f.surveyedAt.IsZero() {
		wanted = append(wanted, rec.Plan.Certificates...)
	}

	unchanged := newest.Key == f.newestSetKey && !slices.ContainsFunc(wanted, func(thumbprint string) bool {
		return !slices.Contains(f.certificates, thumbprint)
	})
	if unchanged &&
		r.now().Sub(f.surveyedAt) < costlyRetryInterval &&
		!awaited &&
		!f.surveyedAt.Before(f.cutover.since) {
		return nil
	}

	_, key, err := r.openSourceStore(t)
	if err != nil {
		return err
	}

	plan, o, err := serverplan.Survey(ctx, a, serverplan.Request{
		Recovery:  t.From,
		Name:      r.Config.Name,
		Contained: r.Config.Containment(),
		Key:       key,
	})
	if err == nil {
		err = o.AddCertificates(ctx, a, key, wanted)
	}

	if err != nil {
		return err
	}

	refused, err := r.withSetWriter(ctx, func(w *serverobjects.SetWriter) error {
		return errors.Join(w.Settings(ctx, o.Set), w.Certificates(ctx, o.Secrets.Certificates))
	})
	if err == nil && plan.Set != "" && (plan.Set != rec.Plan.Set || f.surveyedAt.IsZero()) {
		err = r.saveServerSet(o.Set)
	}

	if err != nil {
		return err
	}

	next := rec.withSurvey(plan, o)
	next.Notes = refused
	if info := a.Info(); info.Name != "" {
		next.Standby.Source = info.Namespace + "/" + info.Name
	}

	if !reflect.DeepEqual(next, rec) {
		if err := r.storeRecord(next); err != nil {
			return err
		}
	}

	f.newestSetKey, f.closing, f.surveyedAt = newest.Key, o.Closing, r.now()
	f.certificates = wanted
	f.sourceDatabases = userDatabasesOf(o.Set)

	return nil
}

// withSurvey returns the record with what a survey has found.
func (r *record) withSurvey(found serverplan.Plan, o serverplan.Objects) *record {
	next := r.clone()
	for i, was := range r.Plan.Databases {
		now, gone := found.Fate(o, was)
		next.Plan.Databases[i], next.Results[i].Gone = now, gone || r.Results[i].Gone
	}

	for _, d := range found.Databases {
		if next.indexOf(d.Name) < 0 {
			next.Standby.Slots++
			next.Plan.Databases = append(next.Plan.Databases, d)
			next.Results = append(next.Results, databaseResult{Slot: next.Standby.Slots})
		}
	}

	next.Plan.Set = found.Set
	next.Plan.Excluded = found.Excluded
	next.Plan.Notes = found.Notes
	next.Objects = o.Set.Objects
	next.Certificates = len(o.Secrets.Certificates)
	next.Standby.LogIntervalSeconds = o.LogIntervalSeconds

	return next
}

// indexOf finds the database that has a name and is not gone, or returns -1.
func (r *record) indexOf(name string) int {
	for i, d := range r.Plan.Databases {
		if d.Name == name && !r.Results[i].Gone {
			return i
		}
	}

	return -1
}

// dropGoneDatabases drops the copies of databases that the source no longer has, or that a cutover has given up.
func (r *Recoverer) dropGoneDatabases() (done bool, err error) {
	for {
		rec := r.record.Load()

		i := slices.IndexFunc(rec.Results, func(x databaseResult) bool { return x.Gone })
		if i < 0 {
			return true, nil
		}

		if r.deps.Restore(ag.RestoreTask{Identity: rec.restoreIdentity(i), Cancel: true}).State == ag.TaskRunning {
			return false, nil
		}

		name := rec.Plan.Databases[i].Name

		err := r.updateRecord(func(next *record) {
			next.Plan.Databases, next.Results = slices.Delete(next.Plan.Databases, i, i+1),
				slices.Delete(next.Results, i, i+1)
		})
		if err != nil {
			return false, err
		}

		clear(r.progress)
		delete(r.follower.standings, name)
		r.Log.Info("Copy of a database was dropped from the standby", "database", name)
	}
}

// followAll starts or continues the restore of each database that has a backup.
func (r *Recoverer) followAll() error {
	f, rec := &r.follower, r.record.Load()
	for i, d := range rec.Plan.Databases {
		if d.Failure != "" || r.now().Sub(f.failedAt[d.Name]) < costlyRetryInterval {
			continue
		}

		answer := r.askToFollow(rec, i)
		if answer.State == ag.TaskFailed {
			f.failedAt[d.Name] = r.now()
		}

		if err := r.recordAnswer(i, answer); err != nil {
			return err
		}
	}

	return nil
}

// askToFollow is the only place from which a standby's database can be recovered.
func (r *Recoverer) askToFollow(rec *record, i int) ag.TaskAnswer {
	f, d, identity := &r.follower, rec.Plan.Databases[i], rec.restoreIdentity(i)
	ended := func() bool {
		now := r.record.Load()
		if !now.Standby.Opened {
			return false
		}

		at := now.indexOf(d.Name)

		return at >= 0 && now.restoreIdentity(at) == identity
	}

	round := f.cutover.round
	if rec.Standby.Opened {
		round = "opened"
	}

	answer, standing := r.deps.Follow(restore.Follow{
		Identity: identity,
		Name:     d.Name,
		Source:   d.Name,
		Round:    round,
		Backups:  followedBackups{source: f.source, database: d, isCutOver: ended},
		Ends:     func(restore.Standing) bool { return ended() },
	})
	if answer.State == ag.TaskFailed {
		standing = restore.Standing{}
	}

	f.standings[d.Name] = standing

	return answer
}
