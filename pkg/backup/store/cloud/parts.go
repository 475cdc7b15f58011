package cloud

import (
	"cmp"
	"context"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

const partsAtOnce = 4

// transferParts moves the parts that a journal lacks, several at once, and returns the tags of all.
func transferParts(
	ctx context.Context,
	size, each int64,
	j store.Journal,
	m *progressMeter,
	move func(context.Context, store.Part) (string, error),
) ([]string, error) {
	_, done := j.Recorded()
	tags := make([]string, (size+each-1)/each)
	g, parts := errgroup.WithContext(ctx)
	g.SetLimit(partsAtOnce)

	for i := 0; i < len(tags) && parts.Err() == nil; i++ {
		p := store.Part{Offset: int64(i) * each, Bytes: min(each, size-int64(i)*each)}
		if old := done[p.Offset]; old.Bytes == p.Bytes {
			tags[i] = old.Tag
			m.addBytes(p.Bytes)

			continue
		}

		g.Go(func() (err error) {
			if p.Tag, err = move(parts, p); err != nil {
				return err
			}

			tags[i] = p.Tag

			return j.Add(parts, p)
		})
	}

	return tags, cmp.Or(g.Wait(), ctx.Err())
}

// retryTransient repeats a step of a transfer that has begun, so that a short outage does not waste hours. The clients
// retry only for seconds. It stops after six failures in a row during which no new byte moved.
func (s *remote) retryTransient(ctx context.Context, moved func() int64, step func() error) error {
	const mostFailures = 6
	for failures, before := 0, moved(); ; failures++ {
		err := step()

		now := moved()
		if now > before {
			failures = 0
			before = now
		}

		if !isTransient(err) || now == 0 || failures == mostFailures-1 || ctx.Err() != nil {
			return err
		}

		pause := time.NewTimer(s.limits.firstRetryDelay << failures)
		select {
		case <-pause.C:
		case <-ctx.Done():
			pause.Stop()
			return ctx.Err()
		}
	}
}

func isTransient(err error) bool {
	r := store.ReasonOf(err)

	return r == store.ReasonUnreachable ||
		r == store.ReasonTimeout ||
		r == store.ReasonUnavailable ||
		r == store.ReasonDNS
}

// progressMeter adds up the progress of concurrent parts.
type progressMeter struct {
	mu       sync.Mutex
	done     int64
	progress store.Progress
}

func (m *progressMeter) addBytes(n int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.done += n
	m.progress.Report(m.done)
}

func (m *progressMeter) totalBytes() int64 {
	m.mu.Lock()
	defer m.mu.Unlock()

	return m.done
}
