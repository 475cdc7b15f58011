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

// transferParts splits an object into parts, and transfers several at once. It skips the parts that the journal records
// from an earlier attempt, and records the new ones. It returns the store's receipts (tags) for all parts, in order.
func transferParts(
	ctx context.Context,
	size, partBytes int64,
	journal store.Journal,
	meter *progressMeter,
	transfer func(context.Context, store.Part) (string, error),
) ([]string, error) {
	_, recorded := journal.Recorded()
	tags := make([]string, (size+partBytes-1)/partBytes)

	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(partsAtOnce)

	for i := 0; i < len(tags) && groupCtx.Err() == nil; i++ {
		offset := int64(i) * partBytes
		part := store.Part{Offset: offset, Bytes: min(partBytes, size-offset)}

		if done := recorded[offset]; done.Bytes == part.Bytes {
			tags[i] = done.Tag
			meter.addBytes(part.Bytes)

			continue
		}

		group.Go(func() (err error) {
			part.Tag, err = transfer(groupCtx, part)
			if err != nil {
				return err
			}

			tags[i] = part.Tag

			return journal.Add(groupCtx, part)
		})
	}

	// If ctx has ended between two parts, the loop has stopped early although no part has failed.
	return tags, cmp.Or(group.Wait(), ctx.Err())
}

// retryTransient repeats a step of a transfer after transient failures, so that a short outage does not waste hours of
// work. The stores' clients retry only for seconds. It does not retry before the first byte has moved, and stops after
// six failures in a row without progress.
func (s *remote) retryTransient(ctx context.Context, bytesMoved func() int64, step func() error) error {
	const maxFailures = 6

	movedBefore := bytesMoved()
	for retries := 0; ; retries++ {
		err := step()

		moved := bytesMoved()
		if moved > movedBefore {
			retries = 0
			movedBefore = moved
		}

		isWorthRetrying := isTransient(err) && moved != 0
		if !isWorthRetrying || retries == maxFailures-1 || ctx.Err() != nil {
			return err
		}

		pause := time.NewTimer(s.limits.firstRetryDelay << retries)
		select {
		case <-pause.C:
		case <-ctx.Done():
			pause.Stop()
			return ctx.Err()
		}
	}
}

func isTransient(err error) bool {
	switch store.ReasonOf(err) {
	case store.ReasonUnreachable, store.ReasonTimeout, store.ReasonUnavailable, store.ReasonDNS:
		return true
	default:
		return false
	}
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
