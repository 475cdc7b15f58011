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

// Deps holds what a Keeper needs from the rest of the instance manager.
type Deps struct {
	// Spool is nil if the pod has no backup volume.
	Spool *spool.Split
	// Waiting counts the backups on a disk that are still to be uploaded.
	Waiting func(spool.Disk) (int, error)
}

// Reconciler follows spec.storage.volumes for one run. A nil Keeper reports nothing.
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
	// oldFiles are the files of tempdb before the restart that the Keeper asked for, in the start restartedIn.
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

// New returns a keeper whose loop the caller starts.
func New(server *local.Server, deps Deps) *Reconciler {
	k := &Reconciler{Server: server, deps: deps, wanted: server.Config.Volumes}
	if deps.Spool != nil {
		deps.Spool.SetLeaving(!k.wantsVolume(v1alpha1.VolumeBackup))
	}

	return k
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
	if inFolder, _ := os.ReadDir(k.Options.VolumeDir(v1alpha1.VolumeTempDB)); !mounted && len(inFolder) == 0 {
		return false
	}

	files, moved := k.tryPlaceTempDB(ctx, c)
	k.tempDBOffVolume = slices.ContainsFunc(files, func(f tempFile) bool {
		return !isBelow(k.Options.VolumeDir(v1alpha1.VolumeTempDB), f.path)
	})
	if files != nil {
		k.removeOldFiles(files)
	}

	// With a volume that is leaving, the operator restarts the pod.
	if len(moved) == 0 || k.restartedIn > 0 || (mounted && !k.wantsVolume(v1alpha1.VolumeTempDB)) {
		return false
	}

	k.oldFiles, k.restartedIn = moved, k.Starts.Load()

	return true
}

func (k *Reconciler) tryPlaceTempDB(ctx context.Context, c mssql.Conn) (files, moved []tempFile) {
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	a := &attempt{onVolume: k.wantsVolume(v1alpha1.VolumeTempDB), at: k.Clock.Now().Mono}

	files, moved, a.err = k.placeTempDB(ctx, c, a.onVolume)
	k.lastAttempt = a
	if len(moved) > 0 {
		k.Log.Info("Files of tempdb were moved, from the next start on", "files", len(moved), "onItsVolume", a.onVolume)
	}

	return files, moved
}

// Loop follows the configuration file until ctx ends.
func (k *Reconciler) Loop(ctx context.Context) {
	for k.Pause(ctx, roundEvery) {
		k.runRound(ctx)
	}
}

func (k *Reconciler) runRound(ctx context.Context) {
	k.mu.Lock()
	defer k.mu.Unlock()

	if len(k.Options.Volumes) == 0 && k.lastAttempt == nil {
		return
	}

	// A file that cannot be read must not bring back the volumes from the start of the container.
	if now, err := k.LoadConfig(); err == nil {
		k.wanted = now.Volumes
	}

	var r report
	k.reconcileTempDB(ctx, &r)
	k.reconcileSpool(&r)
	k.report.Store(&r)
}

func (k *Reconciler) reconcileTempDB(ctx context.Context, r *report) {
	mounted := k.Options.Mounts(v1alpha1.VolumeTempDB)
	onVolume := k.wantsVolume(v1alpha1.VolumeTempDB)
	if !mounted && k.lastAttempt == nil {
		return
	}

	now := k.Clock.Now().Mono
	due := k.lastAttempt == nil ||
		k.lastAttempt.onVolume != onVolume ||
		(k.lastAttempt.err != nil && now-k.lastAttempt.at >= retryEvery)
	if v := k.View.Snapshot(); due && v.Accepted && v.Serving() {
		if c, err := k.DialSysadmin(ctx); err != nil {
			k.lastAttempt = &attempt{onVolume: onVolume, at: now, err: err}
		} else {
			k.tryPlaceTempDB(ctx, c)
			_ = c.Close()
		}
	}

	switch a := k.lastAttempt; {
	case a == nil || a.onVolume != onVolume:
	case a.err != nil:
		r.problems = append(r.problems, "tempdb cannot be moved: "+a.err.Error())
	case onVolume && k.tempDBOffVolume:
		r.problems = append(r.problems,
			"tempdb uses its volume after the next restart: "+
				advice.For(k.Config.Namespace, k.Config.Name).RestartReplica(k.Identity.Pod))
	case mounted && !onVolume:
		r.released = append(r.released, string(v1alpha1.VolumeTempDB))
	}
}

func (k *Reconciler) reconcileSpool(r *report) {
	if k.deps.Spool == nil {
		return
	}

	leaving, now := !k.wantsVolume(v1alpha1.VolumeBackup), k.Clock.Now().Mono
	k.deps.Spool.SetLeaving(leaving)

	if !leaving {
		k.spoolLeftAt = nil
		return
	}

	if k.spoolLeftAt == nil {
		k.spoolLeftAt = &now
		return // a backup that has just chosen the volume is seen in the next round
	}

	switch n, err := k.deps.Waiting(k.deps.Spool.OnBackupVolume()); {
	case n == 0 && err == nil:
		r.released = append(r.released, string(v1alpha1.VolumeBackup))
	case now-*k.spoolLeftAt >= uploadTimeout:
		r.problems = append(r.problems,
			"the backup volume stays mounted, because backups on it may not be in the store yet. "+
				"Repair the uploads or, to give those backups up: "+advice.On(k.Config.Namespace, "pvc",
				v1alpha1.VolumeBackup.ClaimName(k.Identity.Pod)).Confirm(v1alpha1.AnnotationReleased))
	}
}
