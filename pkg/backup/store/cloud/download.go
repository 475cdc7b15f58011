package cloud

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// Download continues where a connection broke, with the same version of the object.
func (s *remote) Download(ctx context.Context, key string, to io.Writer, progress store.Progress) (int64, error) {
	if err := store.CheckKey(key); err != nil {
		return 0, err
	}

	out := &downloadWriter{to: to, progressMeter: &progressMeter{progress: progress}}
	err := s.readRange(ctx, key, "", out, 0)

	return out.offset, err
}

func (s *remote) ResumeDownload(
	ctx context.Context,
	key string,
	to io.WriterAt,
	size int64,
	j store.Journal,
	progress store.Progress,
) error {
	var version string
	err := s.runSmallRequests(ctx, operation{permission: permissionRead, key: key}, func(ctx context.Context) error {
		c, err := s.backend.getObject(ctx, s.prefix+key, 0, 1)
		if err == nil {
			_ = c.Close()
		} else if a := ctx.Value(callKey{}).(*callState).refusal; a == nil ||
			(a.status != http.StatusNotImplemented && a.status != http.StatusRequestedRangeNotSatisfiable) {
			return err
		}

		version = c.strongETag()
		if version == "" || c.contentRange != fmt.Sprint("bytes 0-0/", size) {
			return passThroughError{store.ErrNoRanges}
		}

		return nil
	})
	if session, _ := j.Recorded(); err == nil && session != version {
		err = j.Begin(version)
	}

	if err != nil {
		return err
	}

	m := &progressMeter{progress: progress}
	_, err = transferParts(ctx, size, s.limits.partSize, j, m, func(ctx context.Context, p store.Part) (string, error) {
		return "", s.readRange(ctx, key, version, &downloadWriter{
			to:            io.NewOffsetWriter(to, p.Offset),
			offset:        p.Offset,
			progressMeter: m,
		}, p.Offset+p.Bytes)
	})

	return err
}

// readRange continues out up to end, or to the end of the object if that is 0. It compares the version of each answer
// itself, because not all stores heed If-Match.
func (s *remote) readRange(ctx context.Context, key, version string, out *downloadWriter, end int64) error {
	op := operation{permission: permissionRead, key: key}

	return s.retryTransient(ctx, out.totalBytes, func() error {
		return s.runRequests(ctx, op, s.limits.stallTimeout, func(ctx context.Context) error {
			c, err := s.backend.getObject(ctx, s.prefix+key, out.offset, end)
			if err != nil {
				return err
			}

			defer c.Close()

			switch {
			case out.offset == 0 && end == 0:
				version = c.strongETag()
			case c.strongETag() == "" || !c.startsAt(out.offset):
				return store.ErrNoRanges
			case c.strongETag() != version:
				return passThroughError{
					newStoreError(store.ReasonDamaged, "find out what else writes to it",
						"%s changed on its way from %s", key, s.hostName()),
				}
			}

			if _, err = io.CopyBuffer(out, c, make([]byte, 256<<10)); err == nil && end > 0 && out.offset != end {
				return store.ErrNoRanges
			}

			return err
		})
	})
}

func (c content) startsAt(offset int64) bool {
	var first int64
	_, err := fmt.Sscanf(c.contentRange, "bytes %d-", &first)

	return err == nil && first == offset
}

// downloadWriter takes an object from the offset at on.
type downloadWriter struct {
	to     io.Writer
	offset int64
	*progressMeter
}

func (s *downloadWriter) Write(p []byte) (int, error) {
	n, err := s.to.Write(p)
	s.offset += int64(n)
	s.addBytes(int64(n))

	if err != nil {
		return n, passThroughError{err}
	}

	return n, nil
}
