//go:build linux

package backups

import (
	"context"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// slowUploadStore is a store in which the first data backup takes 80 hours.
type slowUploadStore struct {
	store.Store
	stalls                  bool
	began                   atomic.Pointer[time.Time]
	canceled, aborted, kept atomic.Bool
}

func (c *slowUploadStore) Upload(
	ctx context.Context,
	key string,
	from io.ReaderAt,
	size int64,
	progress store.Progress,
) error {
	if strings.HasSuffix(key, ".bak") && c.began.CompareAndSwap(nil, new(time.Now())) {
		for hour := range int64(80) {
			if c.stalls {
				hour = 1
			}

			if progress.Report(hour); !local.Sleep(ctx, time.Hour) {
				c.canceled.Store(true)
				return ctx.Err()
			}
		}
	}

	return c.Store.Upload(ctx, key, from, size, progress)
}

func (c *slowUploadStore) AbortUploads(_ context.Context, _ string, before time.Time) (int, error) {
	if began := c.began.Load(); began != nil && before.After(*began) {
		c.aborted.Store(true)
	} else if began != nil && time.Since(*began) > 2*oneDay {
		c.kept.Store(true)
	}

	return 0, nil
}

func TestUpload_LastsAsLongAsItAdvances(t *testing.T) {
	long.Only(t, "it simulates six days")

	for name, stalls := range map[string]bool{"advances": false, "stalls": true} {
		t.Run(name, func(t *testing.T) {
			c := &slowUploadStore{stalls: stalls}
			inWorld(t, setup{front: c}, func(w *world) {
				c.Store = w.store
				w.policy.LogIntervalSeconds = 3600
				w.create("orders")
				w.begin()
				time.Sleep(73 * time.Hour)

				if c.canceled.Load() != stalls {
					w.t.Errorf("canceled: %t, want %t", c.canceled.Load(), stalls)
				}

				if !stalls && c.aborted.Load() {
					w.t.Error("retention has aborted an upload that advances")
				}

				if !stalls && !c.kept.Load() {
					w.t.Error("retention has never spared the running upload")
				}
			})
		})
	}
}
