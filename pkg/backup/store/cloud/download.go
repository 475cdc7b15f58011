package cloud

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// Download writes an object to a stream, and returns the number of bytes written. If the connection breaks, it
// continues where it was, with the same version of the object.
func (s *remote) Download(ctx context.Context, key string, to io.Writer, progress store.Progress) (int64, error) {
	if err := store.CheckKey(key); err != nil {
		return 0, err
	}

	out := &downloadWriter{to: to, progressMeter: &progressMeter{progress: progress}}
	const anyETag, toEndOfObject = "", 0
	err := s.readRange(ctx, key, anyETag, out, toEndOfObject)

	return out.offset, err
}

// ResumeDownload downloads an object in several ranges at once, and skips those that the journal records from an
// earlier attempt. The journal's session is the ETag of the object. It implements [store.Resumer].
func (s *remote) ResumeDownload(
	ctx context.Context,
	key string,
	to io.WriterAt,
	size int64,
	journal store.Journal,
	progress store.Progress,
) error {
	etag, err := s.probeRanges(ctx, key, size)

	// The journal's parts are useless if they are from another version of the object.
	if session, _ := journal.Recorded(); err == nil && session != etag {
		err = journal.Begin(etag)
	}

	if err != nil {
		return err
	}

	meter := &progressMeter{progress: progress}
	downloadPart := func(ctx context.Context, part store.Part) (string, error) {
		out := &downloadWriter{to: io.NewOffsetWriter(to, part.Offset), offset: part.Offset, progressMeter: meter}

		return "", s.readRange(ctx, key, etag, out, part.Offset+part.Bytes) // Only uploaded parts have a tag.
	}
	_, err = transferParts(ctx, size, s.limits.partSize, journal, meter, downloadPart)

	return err
}

// probeRanges requests the first byte of an object, and returns the object's ETag. It fails with [store.ErrNoRanges] if
// the store serves no ranges or no strong ETag, or if the object does not have the given size.
func (s *remote) probeRanges(ctx context.Context, key string, size int64) (etag string, err error) {
	err = s.runSmallRequests(ctx, operation{permission: permissionRead, key: key}, func(ctx context.Context) error {
		firstByte, err := s.backend.getObject(ctx, s.prefix+key, 0, 1)
		if err == nil {
			_ = firstByte.Close()
		} else if !wasRangeRefused(ctx) {
			return err
		}

		etag = firstByte.strongETag()
		if etag == "" || firstByte.contentRange != fmt.Sprint("bytes 0-0/", size) {
			return passThroughError{store.ErrNoRanges}
		}

		return nil
	})

	return etag, err
}

// wasRangeRefused reports whether the store has refused the last request of the call in ctx because of its range.
func wasRangeRefused(ctx context.Context) bool {
	refusal := ctx.Value(callKey{}).(*callState).refusal

	return refusal != nil &&
		(refusal.status == http.StatusNotImplemented || refusal.status == http.StatusRequestedRangeNotSatisfiable)
}

// readRange copies an object to out, from out.offset up to end, or to the end of the object if end is 0. After a broken
// connection it continues where it was. It compares the ETag of each response with etag itself, because not all stores
// honor If-Match.
func (s *remote) readRange(ctx context.Context, key, etag string, out *downloadWriter, end int64) error {
	const bufferBytes = 256 << 10

	readRest := func(ctx context.Context) error {
		body, err := s.backend.getObject(ctx, s.prefix+key, out.offset, end)
		if err != nil {
			return err
		}

		defer body.Close()

		switch {
		case out.offset == 0 && end == 0: // A download of the whole object begins, so any version will do.
			etag = body.strongETag()
		case body.strongETag() == "" || !body.startsAt(out.offset):
			return store.ErrNoRanges
		case body.strongETag() != etag:
			return passThroughError{
				newStoreError(store.ReasonDamaged, "find out what else writes to it",
					"%s changed on its way from %s", key, s.hostName()),
			}
		}

		_, err = io.CopyBuffer(out, body, make([]byte, bufferBytes))
		if err == nil && end > 0 && out.offset != end {
			return store.ErrNoRanges
		}

		return err
	}

	return s.retryTransient(ctx, out.totalBytes, func() error {
		return s.runRequests(ctx, operation{permission: permissionRead, key: key}, s.limits.stallTimeout, readRest)
	})
}

// startsAt reports whether the response's Content-Range begins at an offset.
func (c content) startsAt(offset int64) bool {
	var first int64
	_, err := fmt.Sscanf(c.contentRange, "bytes %d-", &first)

	return err == nil && first == offset
}

// downloadWriter passes the bytes of an object to the caller's writer and reports progress. offset is the position of
// the next byte in the object.
type downloadWriter struct {
	to     io.Writer
	offset int64
	*progressMeter
}

// Write passes bytes on to the caller's writer, and reports the progress. It marks an error of that writer, so that it
// is not explained as a failure of the store.
func (w *downloadWriter) Write(p []byte) (int, error) {
	n, err := w.to.Write(p)
	w.offset += int64(n)
	w.addBytes(int64(n))

	if err != nil {
		return n, passThroughError{err}
	}

	return n, nil
}
