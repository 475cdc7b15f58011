//go:build linux

package uploads

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

const (
	// activeFor is how long after its last byte an upload counts as running. It covers a broken
	// connection and the next attempt.
	activeFor = 2 * upload.ResponseTimeout
	// activePollInterval is the pause between two checks while an upload runs.
	activePollInterval = time.Second
)

// Watcher deletes abandoned uploads, and knows of those that no SQLServerDatabase shows yet.
type Watcher struct {
	disk      spool.Disk
	wake      chan struct{}
	uploading atomic.Bool
}

// NewWatcher returns a Watcher. The caller runs Loop.
func NewWatcher(disk spool.Disk) *Watcher { return &Watcher{disk: disk, wake: make(chan struct{}, 1)} }

// Uploading reports whether the plugin is sending files for an import whose SQLServerDatabase does not exist yet. It
// reads only memory.
func (w *Watcher) Uploading() bool { return w.uploading.Load() }

// Wake makes Loop check the uploads now. Another process receives the files, so a request for a plan is the first
// sign of an upload.
func (w *Watcher) Wake() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// Loop watches the uploads until ctx ends. It periodically deletes stale ones. It also tracks whether files are
// arriving for an upload that has no owner yet, which [Watcher.Uploading] reports.
func (w *Watcher) Loop(ctx context.Context, now func() time.Time, log *slog.Logger) {
	cleanup := time.NewTicker(cleanupInterval)
	recheck := time.NewTimer(activePollInterval)
	defer cleanup.Stop()
	defer recheck.Stop()

	for {
		// After a failure, the next round tries again.
		active, _ := findUploads(w.disk, func(u *Upload) bool { return u.Owner == "" && now().Sub(u.Used) < activeFor })
		w.uploading.Store(len(active) > 0)

		if len(active) > 0 {
			recheck.Reset(activePollInterval)
		}

		select {
		case <-ctx.Done():
			return
		case <-cleanup.C:
			removeStaleUploads(w.disk, now(), log)
		case <-w.wake:
		case <-recheck.C:
		}
	}
}
