//go:build linux

package mounts

import (
	"context"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

const (
	// roundEvery is the pause between two readings of the configuration file, and retryEvery that after a
	// failed move of tempdb.
	roundEvery = 2 * time.Second
	retryEvery = 30 * time.Second
	// moveTimeout limits the statements that move tempdb.
	moveTimeout = 30 * time.Second
	// uploadTimeout is how long backups may wait on a removed volume before that is reported.
	uploadTimeout = 2 * time.Minute
)

// Deps holds what a Reconciler needs from the rest of the instance manager.
type Deps struct {
	// Spool is nil if the pod has no backup volume.
	Spool *spool.Split
	// Waiting counts the backups on a disk that are still to be uploaded.
	Waiting func(spool.Disk) (int, error)
}

// Reconciler follows spec.storage.volumes for one run. A nil Reconciler reports nothing.
type Reconciler struct {
	*local.Server
	deps   Deps
	report atomic.Pointer[report]

	// mu guards the rest.
	mu sync.Mutex
	// wantedVolumes are the volumes in the spec.
	wantedVolumes []v1alpha1.VolumeKind
	// lastAttempt is the last attempt to place tempdb, or nil.
	lastAttempt *attempt
	// tempDBOffVolume is true if the running server has created files of tempdb outside its volume.
	tempDBOffVolume bool
	// oldFiles are the files that tempdb had before the restart that AtStart asked for. restartRequestedInStart is the
	// number of the server start in which it asked, or 0.
	oldFiles                []tempFile
	restartRequestedInStart int64
	// spoolLeavingSince is when new backups began to avoid the backup volume, or nil.
	spoolLeavingSince *time.Duration
}

type attempt struct {
	onVolume bool
	at       time.Duration
	err      error
}

type report struct{ released, problems []string }

// New returns a Reconciler whose loop the caller starts.
func New(server *local.Server, deps Deps) *Reconciler {
	reconciler := &Reconciler{Server: server, deps: deps, wantedVolumes: server.Config.Volumes}
	if deps.Spool != nil {
		deps.Spool.SetBackupVolumeRemoved(!reconciler.wantsVolume(v1alpha1.VolumeBackup))
	}

	return reconciler
}

// Status returns the kinds of the removed volumes that the server no longer needs, and what a person must solve.
func (r *Reconciler) Status() (released, problems []string) {
	if r == nil {
		return nil, nil
	}

	if current := r.report.Load(); current != nil {
		return current.released, current.problems
	}

	return nil, nil
}

// wantsVolume reports whether the pod has a volume and is to keep it.
func (r *Reconciler) wantsVolume(kind v1alpha1.VolumeKind) bool {
	return r.Options.Mounts(kind) && slices.Contains(r.wantedVolumes, kind)
}

// AtStart moves tempdb to the volume that the spec wants, before a server that has just started counts as ready. SQL
// Server uses the new paths only after a restart, so AtStart returns true to request one, at most once in a run. A
// failure leaves tempdb where it is, and the server runs.
func (r *Reconciler) AtStart(ctx context.Context, conn mssql.Conn) (restart bool) {
	r.mu.Lock()
	defer r.mu.Unlock()

	mounted := r.Options.Mounts(v1alpha1.VolumeTempDB)
	if r.restartRequestedInStart == r.Starts.Load() {
		return true // the restart was requested, and has not happened yet
	}

	// Without the volume, the folder has files only if the server has just created them there.
	inFolder, _ := os.ReadDir(r.Options.VolumeDir(v1alpha1.VolumeTempDB))
	if !mounted && len(inFolder) == 0 {
		return false
	}

	files, moved := r.tryPlaceTempDB(ctx, conn)
	r.tempDBOffVolume = slices.ContainsFunc(files, func(f tempFile) bool {
		return !isBelow(r.Options.VolumeDir(v1alpha1.VolumeTempDB), f.path)
	})
	if files != nil {
		r.removeOldFiles(files)
	}

	// No restart is needed if nothing was moved, and a second one is not allowed. If the volume was removed from the
	// spec, the operator restarts the whole pod instead.
	volumeRemoved := mounted && !r.wantsVolume(v1alpha1.VolumeTempDB)
	if len(moved) == 0 || r.restartRequestedInStart > 0 || volumeRemoved {
		return false
	}

	r.oldFiles = moved
	r.restartRequestedInStart = r.Starts.Load()

	return true
}

// tryPlaceTempDB moves the files of tempdb to the volume that the spec wants, and stores the outcome as the last
// attempt. It returns all files with their earlier paths, and those that it has moved.
func (r *Reconciler) tryPlaceTempDB(ctx context.Context, conn mssql.Conn) (files, moved []tempFile) {
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	result := &attempt{onVolume: r.wantsVolume(v1alpha1.VolumeTempDB), at: r.Clock.Now().Mono}

	files, moved, result.err = r.placeTempDB(ctx, conn, result.onVolume)
	r.lastAttempt = result
	if len(moved) > 0 {
		r.Log.Info("Files of tempdb were moved, from the next start on",
			"files", len(moved), "onItsVolume", result.onVolume)
	}

	return files, moved
}

// Loop moves tempdb and the spool when volumes are added to or removed from the spec, until ctx ends.
func (r *Reconciler) Loop(ctx context.Context) {
	for r.Pause(ctx, roundEvery) {
		r.runRound(ctx)
	}
}

// runRound reads which volumes the spec wants, moves tempdb and the spool accordingly, and publishes the status.
func (r *Reconciler) runRound(ctx context.Context) {
	r.mu.Lock()
	defer r.mu.Unlock()

	// A pod without additional volumes has nothing to do, unless tempdb had to be moved at its start.
	if len(r.Options.Volumes) == 0 && r.lastAttempt == nil {
		return
	}

	// If the file cannot be read, keep the volumes that were wanted last.
	if config, err := r.LoadConfig(); err == nil {
		r.wantedVolumes = config.Volumes
	}

	var status report
	r.reconcileTempDB(ctx, &status)
	r.reconcileSpool(&status)
	r.report.Store(&status)
}

// reconcileTempDB moves tempdb to or from its volume when an attempt is due, and adds the outcome to status.
func (r *Reconciler) reconcileTempDB(ctx context.Context, status *report) {
	mounted := r.Options.Mounts(v1alpha1.VolumeTempDB)
	onVolume := r.wantsVolume(v1alpha1.VolumeTempDB)
	if !mounted && r.lastAttempt == nil {
		return
	}

	now := r.Clock.Now().Mono

	untried := r.lastAttempt == nil || r.lastAttempt.onVolume != onVolume
	due := untried || (r.lastAttempt.err != nil && now-r.lastAttempt.at >= retryEvery)
	if v := r.View.Snapshot(); due && v.HasAcceptedLogin && v.Serving() {
		if conn, err := r.DialSysadmin(ctx); err != nil {
			r.lastAttempt = &attempt{onVolume: onVolume, at: now, err: err}
		} else {
			r.tryPlaceTempDB(ctx, conn)
			_ = conn.Close()
		}
	}

	switch last := r.lastAttempt; {
	case last == nil || last.onVolume != onVolume: // nothing to report before the first attempt
	case last.err != nil:
		status.problems = append(status.problems, "tempdb cannot be moved: "+last.err.Error())
	case onVolume && r.tempDBOffVolume:
		status.problems = append(status.problems,
			"tempdb uses its volume after the next restart: "+
				advice.For(r.Config.Namespace, r.Config.Name).RestartReplica(r.Identity.Pod))
	case mounted && !onVolume:
		status.released = append(status.released, string(v1alpha1.VolumeTempDB))
	}
}

// reconcileSpool directs new backups away from a backup volume that was removed from the spec. It adds the volume to
// status as released once no backup on it waits for its upload.
func (r *Reconciler) reconcileSpool(status *report) {
	if r.deps.Spool == nil {
		return
	}

	leaving := !r.wantsVolume(v1alpha1.VolumeBackup)
	now := r.Clock.Now().Mono
	r.deps.Spool.SetBackupVolumeRemoved(leaving)

	if !leaving {
		r.spoolLeavingSince = nil
		return
	}

	if r.spoolLeavingSince == nil {
		r.spoolLeavingSince = &now
		return // a backup that has just chosen the volume is seen in the next round
	}

	switch waiting, err := r.deps.Waiting(r.deps.Spool.OnBackupVolume()); {
	case waiting == 0 && err == nil:
		status.released = append(status.released, string(v1alpha1.VolumeBackup))
	case now-*r.spoolLeavingSince >= uploadTimeout:
		status.problems = append(status.problems,
			"the backup volume stays mounted, because backups on it may not be in the store yet. "+
				"Repair the uploads or, to give those backups up: "+advice.On(r.Config.Namespace, "pvc",
				v1alpha1.VolumeBackup.ClaimName(r.Identity.Pod)).Confirm(v1alpha1.AnnotationReleased))
	}
}
