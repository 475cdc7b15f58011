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
	// wanted are the volumes in the spec.
	wanted []v1alpha1.VolumeKind
	// lastAttempt is the last attempt to place tempdb, or nil.
	lastAttempt *attempt
	// tempDBOffVolume is true if the running server has created files of tempdb outside its volume.
	tempDBOffVolume bool
	// oldFiles are the files that tempdb had before the restart that AtStart asked for. restartedIn is the number
	// of the server start in which it asked, or 0.
	oldFiles    []tempFile
	restartedIn int64
	// spoolLeftAt is when new backups began to avoid the backup volume, or nil.
	spoolLeftAt *time.Duration
}

type attempt struct {
	onVolume bool
	at       time.Duration
	err      error
}

type report struct{ released, problems []string }

// New returns a Reconciler whose loop the caller starts.
func New(server *local.Server, deps Deps) *Reconciler {
	reconciler := &Reconciler{Server: server, deps: deps, wanted: server.Config.Volumes}
	if deps.Spool != nil {
		deps.Spool.SetLeaving(!reconciler.wantsVolume(v1alpha1.VolumeBackup))
	}

	return reconciler
}

// Status returns the kinds of the removed volumes that the server no longer needs, and what a person must solve.
func (k *Reconciler) Status() (released, problems []string) {
	if k == nil {
		return nil, nil
	}

	if r := k.report.Load(); r != nil {
		return r.released, r.problems
	}

	return nil, nil
}

// wantsVolume reports whether the pod has a volume and is to keep it.
func (k *Reconciler) wantsVolume(kind v1alpha1.VolumeKind) bool {
	return k.Options.Mounts(kind) && slices.Contains(k.wanted, kind)
}

// AtStart places tempdb before a server that has just started counts as ready. It returns true if the server must
// restart first, which it does once in a run at most. A failure leaves tempdb where it is, and the server runs.
func (k *Reconciler) AtStart(ctx context.Context, c mssql.Conn) (restart bool) {
	k.mu.Lock()
	defer k.mu.Unlock()

	mounted := k.Options.Mounts(v1alpha1.VolumeTempDB)
	if k.restartedIn == k.Starts.Load() {
		return true
	}

	// Without the volume, the folder has files only if the server has just created them there.
	inFolder, _ := os.ReadDir(k.Options.VolumeDir(v1alpha1.VolumeTempDB))
	if !mounted && len(inFolder) == 0 {
		return false
	}

	files, moved := k.tryPlaceTempDB(ctx, c)
	k.tempDBOffVolume = slices.ContainsFunc(files, func(f tempFile) bool {
		return !isBelow(k.Options.VolumeDir(v1alpha1.VolumeTempDB), f.path)
	})
	if files != nil {
		k.removeOldFiles(files)
	}

	// If the volume was removed from the spec, the operator restarts the pod.
	volumeRemoved := mounted && !k.wantsVolume(v1alpha1.VolumeTempDB)
	if len(moved) == 0 || k.restartedIn > 0 || volumeRemoved {
		return false
	}

	k.oldFiles = moved
	k.restartedIn = k.Starts.Load()

	return true
}

// tryPlaceTempDB calls placeTempDB for the volume that the spec wants, and stores the outcome as the last attempt.
func (k *Reconciler) tryPlaceTempDB(ctx context.Context, conn mssql.Conn) (files, moved []tempFile) {
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	result := &attempt{onVolume: k.wantsVolume(v1alpha1.VolumeTempDB), at: k.Clock.Now().Mono}

	files, moved, result.err = k.placeTempDB(ctx, conn, result.onVolume)
	k.lastAttempt = result
	if len(moved) > 0 {
		k.Log.Info("Files of tempdb were moved, from the next start on",
			"files", len(moved), "onItsVolume", result.onVolume)
	}

	return files, moved
}

// Loop follows the configuration file until ctx ends.
func (k *Reconciler) Loop(ctx context.Context) {
	for k.Pause(ctx, roundEvery) {
		k.runRound(ctx)
	}
}

// runRound rereads which volumes the spec wants, acts on that, and publishes the status.
func (k *Reconciler) runRound(ctx context.Context) {
	k.mu.Lock()
	defer k.mu.Unlock()

	if len(k.Options.Volumes) == 0 && k.lastAttempt == nil {
		return
	}

	// A file that cannot be read must not bring back the volumes from the start of the container.
	if config, err := k.LoadConfig(); err == nil {
		k.wanted = config.Volumes
	}

	var status report
	k.reconcileTempDB(ctx, &status)
	k.reconcileSpool(&status)
	k.report.Store(&status)
}

// reconcileTempDB moves tempdb to or from its volume when an attempt is due, and adds the outcome to status.
func (k *Reconciler) reconcileTempDB(ctx context.Context, status *report) {
	mounted := k.Options.Mounts(v1alpha1.VolumeTempDB)
	onVolume := k.wantsVolume(v1alpha1.VolumeTempDB)
	if !mounted && k.lastAttempt == nil {
		return
	}

	now := k.Clock.Now().Mono

	untried := k.lastAttempt == nil || k.lastAttempt.onVolume != onVolume
	due := untried || (k.lastAttempt.err != nil && now-k.lastAttempt.at >= retryEvery)
	if v := k.View.Snapshot(); due && v.Accepted && v.Serving() {
		if conn, err := k.DialSysadmin(ctx); err != nil {
			k.lastAttempt = &attempt{onVolume: onVolume, at: now, err: err}
		} else {
			k.tryPlaceTempDB(ctx, conn)
			_ = conn.Close()
		}
	}

	switch last := k.lastAttempt; {
	case last == nil || last.onVolume != onVolume: // nothing to report before the first attempt
	case last.err != nil:
		status.problems = append(status.problems, "tempdb cannot be moved: "+last.err.Error())
	case onVolume && k.tempDBOffVolume:
		status.problems = append(status.problems,
			"tempdb uses its volume after the next restart: "+
				advice.For(k.Config.Namespace, k.Config.Name).RestartReplica(k.Identity.Pod))
	case mounted && !onVolume:
		status.released = append(status.released, string(v1alpha1.VolumeTempDB))
	}
}

// reconcileSpool directs new backups away from a backup volume that was removed from the spec. It adds the volume to
// status as released once no backup on it waits for its upload.
func (k *Reconciler) reconcileSpool(status *report) {
	if k.deps.Spool == nil {
		return
	}

	leaving := !k.wantsVolume(v1alpha1.VolumeBackup)
	now := k.Clock.Now().Mono
	k.deps.Spool.SetLeaving(leaving)

	if !leaving {
		k.spoolLeftAt = nil
		return
	}

	if k.spoolLeftAt == nil {
		k.spoolLeftAt = &now
		return // a backup that has just chosen the volume is seen in the next round
	}

	switch waiting, err := k.deps.Waiting(k.deps.Spool.OnBackupVolume()); {
	case waiting == 0 && err == nil:
		status.released = append(status.released, string(v1alpha1.VolumeBackup))
	case now-*k.spoolLeftAt >= uploadTimeout:
		status.problems = append(status.problems,
			"the backup volume stays mounted, because backups on it may not be in the store yet. "+
				"Repair the uploads or, to give those backups up: "+advice.On(k.Config.Namespace, "pvc",
				v1alpha1.VolumeBackup.ClaimName(k.Identity.Pod)).Confirm(v1alpha1.AnnotationReleased))
	}
}
