//go:build linux

package backups

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// storeWithClock gives a fixed answer when the retention asks for its time.
type storeWithClock struct {
	store.Store
	now time.Time
	err error
}

func (s storeWithClock) Stat(ctx context.Context, key string) (store.Object, error) {
	if strings.Contains(key, "/clock-") {
		return store.Object{Key: key, Modified: s.now}, s.err
	}

	return s.Store.Stat(ctx, key)
}

func TestRetention_NeedsTheClockOfTheStore(t *testing.T) {
	for name, c := range map[string]struct {
		clock  storeWithClock
		reason string
	}{
		"an error": {clock: storeWithClock{err: store.ErrNotFound}, reason: reasonRetentionFailed},
		"silence":  {clock: storeWithClock{err: context.DeadlineExceeded}, reason: reasonRetentionFailed},
		"no time":  {reason: reasonRetentionFailed},
		"a year earlier": {
			clock:  storeWithClock{now: time.Date(1999, 1, 1, 0, 0, 0, 0, time.UTC)},
			reason: reasonRetentionHeld,
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				c.clock.Store = w.store
				w.front = c.clock

				expire(w, func() {})
				w.wantData("orders", "FF")
				w.problem(0, backup.SeverityNote, c.reason)
			})
		})
	}
}
