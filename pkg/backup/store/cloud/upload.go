package cloud

import (
	"cmp"
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

const (
	maxParts     = 10_000 // of S3; Azure allows more
	abortTimeout = 5 * time.Second
	// maxRefusals is how many attempts in a row can add no part, in a store that responds, before an
	// upload starts again.
	maxRefusals = 6
	// joinRate is the least speed, in bytes a second, of a store that copies the parts to join them.
	joinRate = 20 << 20
)

// noJournal is the journal of an upload that is never resumed.
type noJournal struct{}

func (noJournal) Recorded() (string, map[int64]store.Part) { return "", nil }
func (noJournal) Begin(string) error                       { return nil }
func (noJournal) Add(context.Context, store.Part) error    { return nil }

// Refused returns the limit of refusals, so that a failed upload, which cannot be resumed, is discarded at once.
func (noJournal) Refused() int { return maxRefusals }

// partSize returns the size of the parts of an upload: minPartBytes, or more if the object would otherwise have too
// many parts.
func partSize(objectBytes, minPartBytes int64) int64 {
	return max(minPartBytes, (objectBytes+maxParts-1)/maxParts)
}

func (s *remote) Upload(ctx context.Context, key string, from io.ReaderAt, size int64, progress store.Progress) error {
	return s.ResumeUpload(ctx, key, from, size, noJournal{}, progress)
}

// ResumeUpload uploads an object in parts, and skips those that the journal records from an earlier attempt. An object
// that fits into one part is written in one request. It implements [store.Resumer].
func (s *remote) ResumeUpload(
	ctx context.Context,
	key string,
	from io.ReaderAt,
	size int64,
	journal store.Journal,
	progress store.Progress,
) error {
	if err := store.CheckKey(key); err != nil {
		return err
	}

	op := operation{permission: permissionWrite, key: key}
	meter := &progressMeter{progress: progress}

	partBytes := partSize(size, s.limits.partSize)
	if size <= partBytes {
		return s.runRequests(ctx, op, s.limits.stallTimeout, func(ctx context.Context) error {
			return sendPart(from, 0, size, meter, func(body *partBody) error {
				return s.backend.putObject(ctx, s.prefix+key, body)
			})
		})
	}

	uploadID, err := s.beginOrContinueUpload(ctx, op, journal)
	if err != nil {
		return err
	}

	uploadPart := func(ctx context.Context, part store.Part) (tag string, err error) {
		err = sendPart(from, part.Offset, part.Bytes, meter, func(body *partBody) error {
			return s.retryTransient(ctx, meter.totalBytes, func() error {
				body.seekToStart()

				return s.runRequests(ctx, op, s.limits.stallTimeout, func(ctx context.Context) (err error) {
					tag, err = s.backend.putPart(ctx, s.prefix+key, uploadID, int(part.Offset/partBytes), body)
					return err
				})
			})
		})

		return tag, err
	}

	tags, err := transferParts(ctx, size, partBytes, journal, meter, uploadPart)
	if err == nil {
		joinTimeout := s.limits.assemblyTimeout + time.Duration(size/joinRate)*time.Second
		err = s.runRequests(ctx, op, joinTimeout, func(ctx context.Context) error {
			return s.backend.finishUpload(ctx, s.prefix+key, uploadID, tags)
		})
	}

	// After a failure the parts normally stay for the next attempt. If they must not, discard them and clear the
	// journal.
	if err != nil && ctx.Err() == nil && s.mustRestartUpload(ctx, key, journal, err) {
		ctx, cancel := context.WithTimeout(ctx, abortTimeout)
		defer cancel()

		_ = journal.Begin("")
		_ = s.backend.abortUpload(ctx, s.prefix+key, uploadID) // If this fails, AbortUploads finds what is left.
	}

	return err
}

// beginOrContinueUpload returns the ID of the upload in the journal. If there is none, it begins and records one.
func (s *remote) beginOrContinueUpload(ctx context.Context, op operation, journal store.Journal) (string, error) {
	uploadID, _ := journal.Recorded()
	if uploadID != "" {
		return uploadID, nil
	}

	storeErr := s.runSmallRequests(ctx, op, func(ctx context.Context) (err error) {
		uploadID, err = s.backend.beginUpload(ctx, s.prefix+op.key)
		return err
	})
	journalErr := journal.Begin(uploadID) // The journal is reset also if the store has refused.

	return uploadID, cmp.Or(storeErr, journalErr)
}

// mustRestartUpload reports whether the parts of a failed upload must be discarded, so that the next attempt starts
// from the beginning. In a full store, they would take the space that log backups need.
func (s *remote) mustRestartUpload(ctx context.Context, key string, journal store.Journal, err error) bool {
	switch store.ReasonOf(err) {
	case store.ReasonOther, store.ReasonNotFound, store.ReasonFull, store.ReasonTooLarge, store.ReasonLocked:
		return true
	default:
		// Some stores give no clear error when they are full, or have lost an upload. So a failure counts as a refusal
		// if the store responds to another request.
		_, err = s.Stat(ctx, key)
		storeResponds := err == nil || errors.Is(err, store.ErrNotFound)

		return storeResponds && journal.Refused() >= maxRefusals
	}
}

// partBody is the body of one request. It is read twice instead of being held in memory: for its MD5, by which the
// store refuses damaged data and which buckets with object lock require, and to be sent.
type partBody struct {
	section       *io.SectionReader
	md5           []byte
	meter         *progressMeter
	reportedBytes int64
	readErr       error
}

// sendPart calls put with a request body for one range of the source, after computing the MD5 of that range. If reading
// the source fails, it returns that error, and not the one that the store's client derives from it.
func sendPart(from io.ReaderAt, offset, size int64, meter *progressMeter, put func(*partBody) error) error {
	body := &partBody{section: io.NewSectionReader(from, offset, size), meter: meter}
	sum := md5.New()
	if _, err := io.CopyN(sum, body.section, size); errors.Is(err, io.EOF) {
		return passThroughError{fmt.Errorf("the source has fewer than %d bytes: %w", offset+size, io.ErrUnexpectedEOF)}
	} else if err != nil {
		return passThroughError{err}
	}

	body.md5 = sum.Sum(nil)
	body.seekToStart()

	err := put(body)
	if err != nil && body.readErr != nil {
		return passThroughError{body.readErr}
	}

	return err
}

func (p *partBody) seekToStart() { _, _ = p.Seek(0, io.SeekStart) }

func (p *partBody) Seek(offset int64, whence int) (int64, error) {
	return p.section.Seek(offset, whence)
}

// Read reads from the part, and remembers an error of the source. It reports only new bytes as progress, because a
// retry reads the same bytes again.
func (p *partBody) Read(b []byte) (int, error) {
	n, err := p.section.Read(b)
	if err != nil && !errors.Is(err, io.EOF) {
		p.readErr = err
	}

	if at, _ := p.Seek(0, io.SeekCurrent); at > p.reportedBytes {
		p.meter.addBytes(at - p.reportedBytes)
		p.reportedBytes = at
	}

	return n, err
}
