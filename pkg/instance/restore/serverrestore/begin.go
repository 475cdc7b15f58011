//go:build linux

package serverrestore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// newObstacle returns the error for something that a user must correct.
func newObstacle(reason backup.ObstacleReason, remedy, format string, args ...any) error {
	return &serverplan.Refusal{
		Obstacle: backup.NewObstacle(reason, fmt.Sprintf(format, args...), remedy),
	}
}

// asStoreObstacle turns an error of the store into an obstacle. It returns nil and other obstacles as they are.
func asStoreObstacle(err error) error {
	if _, refused := errors.AsType[*serverplan.Refusal](err); refused || err == nil {
		return err
	}

	return newObstacle(backup.ObstacleStore, store.RemedyOf(err), "%v", err)
}

// checkForData finds out whether the server is empty, so that it may be restored from a store. The report's stage is
// HasData if the server has a user database or is in a group, and otherwise Empty.
func (r *Recoverer) checkForData(ctx context.Context) (backup.RecoveryReport, error) {
	// The databases of a restore in progress do not count, so report that restore instead.
	if rec := r.record.Load(); rec != nil && rec.isRestoring() {
		return r.buildReport(), nil
	}

	var databases []serverset.Database
	_, err := r.withSetWriter(ctx, func(w *serverobjects.SetWriter) (err error) {
		databases, err = serverobjects.ReadDatabases(ctx, w.Conn)
		return err
	})
	if len(databases) > 0 || (r.Config.Group != "" && r.View.Snapshot().Local.Role != ag.RoleNone) {
		return backup.RecoveryReport{Stage: backup.RecoveryHasData}, nil
	}

	return backup.RecoveryReport{Stage: backup.RecoveryEmpty}, err
}

// beginRecovery starts the restore of a whole server: it plans the restore, checks the space, and saves the plan on the
// data volume. It does nothing if the server already has data.
func (r *Recoverer) beginRecovery(ctx context.Context, task ag.RecoverTask) (backup.RecoveryReport, error) {
	// The volume has the record of an earlier restore, but that cannot be read.
	if r.recordErr != nil {
		return backup.RecoveryReport{}, newObstacle(backup.ObstacleVolume, "", "%v", r.recordErr)
	}

	if report, err := r.checkForData(ctx); err != nil || report.Stage == backup.RecoveryHasData {
		return report, err
	}

	if task.Rebuild != nil {
		var err error
		if task.From, err = r.chooseForRebuild(ctx, task); err != nil || task.From.Archive == "" {
			return backup.RecoveryReport{Stage: backup.RecoveryNoArchive}, err
		}
	}

	plan, objects, err := r.buildPlan(ctx, task)
	if err == nil {
		err = r.checkSpace(ctx, plan)
	}

	if err != nil {
		return backup.RecoveryReport{}, err
	}

	rec := &record{
		UID:          r.Config.UID,
		From:         task.From,
		Stage:        backup.RecoveryRestoring,
		Started:      r.Clock.Now().Wall.UTC(),
		Plan:         plan,
		Results:      make([]databaseResult, len(plan.Databases)),
		Objects:      objects.Set.Objects,
		Certificates: len(objects.Secrets.Certificates),
	}
	// The databases of a standby come and go, so each gets a number that never changes.
	if task.From.Follow {
		rec.numberSlots()
	}

	if err := r.storeRecord(rec); err != nil {
		return backup.RecoveryReport{}, err
	}

	r.objects = &objects
	r.Log.Info("Restore of the server was started",
		"archive", plan.Archive, "until", plan.Until, "databases", len(plan.Databases))
	r.logNewLacks(nil, plan.Lacks)

	return r.buildReport(), nil
}

// logNewLacks logs each thing that the restore lacks, unless it is known already.
func (r *Recoverer) logNewLacks(known, lacks []string) {
	for _, lack := range lacks {
		if !slices.Contains(known, lack) {
			r.Log.Warn("Restore lacks data, because the store has unusable objects", "detail", lack)
		}
	}
}

// chooseForRebuild searches the store for the backups of a server with this namespace and name.
func (r *Recoverer) chooseForRebuild(ctx context.Context, task ag.RecoverTask) (backup.Recovery, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	from, key, err := r.openSourceStore(task)
	if err != nil {
		return backup.Recovery{}, err
	}

	lineage, err := serverplan.ReadLineage(ctx, from, archive.Info{Namespace: r.Config.Namespace, Name: r.Config.Name})
	if err != nil {
		return backup.Recovery{}, asStoreObstacle(err)
	}

	return lineage.ChooseForRebuild(*task.Rebuild, key, r.Clock.Now().Wall)
}

// buildPlan connects to the stores, and plans which databases and server objects to restore.
func (r *Recoverer) buildPlan(ctx context.Context, task ag.RecoverTask) (serverplan.Plan, serverplan.Objects, error) {
	request := serverplan.Request{
		Recovery:     task.From,
		Namespace:    r.Config.Namespace,
		Name:         r.Config.Name,
		Contained:    r.Config.Containment(),
		IsBasicGroup: r.isBasicGroup(),
	}

	sourceStore, key, err := r.openSourceStore(task)
	request.Key = key
	// OwnStore is where the new server will write its own backups.
	if err == nil && task.OwnStore != nil {
		request.OwnStore, err = r.connectStore(*task.OwnStore)
	}

	if err == nil && key != nil {
		request.ExistingCertificates, err = r.heldCertificates(ctx)
	}

	if err != nil {
		return serverplan.Plan{}, serverplan.Objects{}, err
	}

	plan, objects, err := serverplan.Make(ctx, sourceStore, request)

	return plan, objects, asStoreObstacle(err)
}

func (r *Recoverer) isBasicGroup() bool {
	return r.Config.Group != "" && v1alpha1.Edition(r.Config.Edition).HasOnlyBasicGroups()
}

// openSourceStore connects to the store of a task, and parses its recovery key. The key is nil if the task has none.
func (r *Recoverer) openSourceStore(task ag.RecoverTask) (from store.Store, key serverset.Key, err error) {
	if task.Key != "" {
		if key, err = serverset.ParseKey(string(task.Key)); err != nil {
			return nil, nil, newObstacle(backup.ObstacleKey, "", "cannot use the recovery key: %v", err)
		}
	}

	from, err = r.connectStore(*task.Store)

	return from, key, err
}

func (r *Recoverer) connectStore(c backup.Credentials) (store.Store, error) {
	remote, err := r.deps.Site.Connect(c.For, c)
	return remote.Store, asStoreObstacle(err)
}

// checkSpace refuses a plan whose databases do not fit on the volumes together, unless those grow.
func (r *Recoverer) checkSpace(ctx context.Context, plan serverplan.Plan) error {
	volumes, err := r.deps.Site.Volumes()
	if err != nil {
		return err
	}

	_, databaseBytes := plan.Bytes()

	need := spool.Need{v1alpha1.VolumeData: databaseBytes - plan.LogBytes(), v1alpha1.VolumeLog: plan.LogBytes()}
	var obstacles []backup.Obstacle
	for _, kind := range v1alpha1.VolumeKinds() {
		bytes := need.BytesOn(volumes, kind)
		space := volumes[kind]
		if bytes > max(space.Spare(), 0) {
			obstacles = append(obstacles, r.deps.Site.SpaceObstacle(kind, space.SizeFor(bytes),
				fmt.Sprintf("the databases need %s, and the %s volume of %s has room for %s",
					humanize.Size(bytes), kind, r.Identity.Pod, humanize.Size(max(space.Spare(), 0)))))
		}
	}

	if len(obstacles) == 0 {
		return nil
	}

	// If the volumes can be expanded, wait for that and check again.
	if r.deps.Site.AwaitGrowth(ctx, obstacles, r.showActivity) {
		return r.checkSpace(ctx, plan)
	}

	// Report a volume that cannot grow, which has the smallest GrowsTo.
	return &serverplan.Refusal{
		Obstacle: slices.MinFunc(obstacles, func(a, b backup.Obstacle) int {
			return cmp.Compare(a.GrowsTo, b.GrowsTo)
		}),
	}
}

// showActivity replaces the report with a text about a long step, such as waiting for a larger volume. It does nothing
// if the text is empty, or if the report shows an obstacle.
func (r *Recoverer) showActivity(activity string) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if activity != "" && len(r.report.Obstacles) == 0 {
		r.reportedStep = r.task.Step
		r.reportedSet = r.task.Set
		r.report = planningReport(activity)
	}
}

// readObjects opens an archive in the task's store, and calls read to get the server objects from it, such as logins
// and certificates. read gets the recovery key, or nil. Errors of the store become obstacles.
func (r *Recoverer) readObjects(
	ctx context.Context,
	task ag.RecoverTask,
	archiveID string,
	read func(*archive.Archive, serverset.Key) (serverplan.Objects, error),
) (serverplan.Objects, error) {
	from, key, err := r.openSourceStore(task)
	if err != nil {
		return serverplan.Objects{}, err
	}

	opened, err := archive.Open(ctx, from, archiveID)
	if err != nil {
		return serverplan.Objects{}, asStoreObstacle(err)
	}

	objects, err := read(opened, key)

	return objects, asStoreObstacle(err)
}

// installCertificates installs the source server's certificates from the archive on this replica. It needs them to hold
// copies of restored databases with TDE. The report's notes list what SQL Server has refused.
func (r *Recoverer) installCertificates(ctx context.Context, task ag.RecoverTask) (backup.RecoveryReport, error) {
	objects, err := r.readObjects(ctx, task, task.From.Archive,
		func(a *archive.Archive, key serverset.Key) (serverplan.Objects, error) {
			return serverplan.ObjectsAt(ctx, a, task.From.At, key)
		})
	if err != nil {
		return backup.RecoveryReport{}, err
	}

	refused, err := r.withSetWriter(ctx, func(w *serverobjects.SetWriter) error {
		return w.Certificates(ctx, objects.Secrets.Certificates)
	})

	return backup.RecoveryReport{Stage: backup.RecoveryDone, Notes: refused}, err
}
