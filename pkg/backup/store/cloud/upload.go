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
	// maxRefusals is how many attempts in a row can add no part, in a store that answers, before an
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
func (noJournal) Refused() int                             { return maxRefusals }

func partSize(size, least int64) int64 { return max(least, (size+maxParts-1)/maxParts) }

func (s *remote) Upload(ctx context.Context, key string, from io.ReaderAt, size int64, progress store.Progress) error {
	return s.ResumeUpload(ctx, key, from, size, noJournal{}, progress)
}

func (s *remote) ResumeUpload(
	ctx context.Context,
	key string,
	from io.ReaderAt,
	size int64,
	j store.Journal,
	progress store.Progress,
) error {
	if err := store.CheckKey(key); err != nil {
		return err
	}

	op := operation{permission: permissionWrite, key: key}

	m := &progressMeter{progress: progress}
	each := partSize(size, s.limits.partSize)
	if size <= each {
		return s.runRequests(ctx, op, s.limits.stallTimeout, func(ctx context.Context) error {
			return sendPart(from, 0, size, m, func(p *partBody) error {
				return s.backend.putObject(ctx, s.prefix+key, p)
			})
		})
	}

	id, _ := j.Recorded()
	if id == "" {
		err := s.runSmallRequests(ctx, op, func(ctx context.Context) (err error) {
			id, err = s.backend.beginUpload(ctx, s.prefix+key)
			return err
		})
		if err = cmp.Or(err, j.Begin(id)); err != nil {
			return err
		}
	}

	tags, err := transferParts(ctx, size, each, j, m, func(ctx context.Context, p store.Part) (tag string, err error) {
		err = sendPart(from, p.Offset, p.Bytes, m, func(body *partBody) error {
			return s.retryTransient(ctx, m.totalBytes, func() error {
				body.seekToStart()

				return s.runRequests(ctx, op, s.limits.stallTimeout, func(ctx context.Context) (err error) {
					tag, err = s.backend.putPart(ctx, s.prefix+key, id, int(p.Offset/each), body)
					return err
				})
			})
		})

		return tag, err
	})
	if err == nil {
		patience := s.limits.assemblyTimeout + time.Duration(size/joinRate)*time.Second
		err = s.runRequests(ctx, op, patience, func(ctx context.Context) error {
			return s.backend.finishUpload(ctx, s.prefix+key, id, tags)
		})
	}

	if err != nil && ctx.Err() == nil && s.mustRestartUpload(ctx, key, j, err) {
		ctx, cancel := context.WithTimeout(ctx, abortTimeout)
		defer cancel()
		_, _ = j.Begin(""), s.backend.abortUpload(ctx, s.prefix+key, id) // AbortUploads finds what is left
	}

	return err
}

// mustRestartUpload reports whether an upload that has failed must start again. In a full store, its parts would
// keep log backups out.
func (s *remote) mustRestartUpload(ctx context.Context, key string, j store.Journal, err error) bool {
	switch store.ReasonOf(err) {
	case store.ReasonOther, store.ReasonNotFound, store.ReasonFull, store.ReasonTooLarge, store.ReasonLocked:
		return true
	default: // some stores have no clear answer when they are full, or have lost an upload
		_, err = s.Stat(ctx, key)
		return (err == nil || errors.Is(err, store.ErrNotFound)) && j.Refused() >= maxRefusals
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

// sendPart passes a part to put. A failure to read the source takes precedence over what the client makes of it.
func sendPart(from io.ReaderAt, offset, size int64, m *progressMeter, put func(*partBody) error) error {
	p := &partBody{section: io.NewSectionReader(from, offset, size), meter: m}
	sum := md5.New()
	if _, err := io.CopyN(sum, p.section, size); errors.Is(err, io.EOF) {
		return passThroughError{fmt.Errorf("the source has fewer than %d bytes: %w", offset+size, io.ErrUnexpectedEOF)}
	} else if err != nil {
		return passThroughError{err}
	}

	p.md5 = sum.Sum(nil)
	p.seekToStart()

	err := put(p)
	if err != nil && p.readErr != nil {
		return passThroughError{p.readErr}
	}

	return err
}

func (p *partBody) seekToStart() { _, _ = p.Seek(0, io.SeekStart) }

func (p *partBody) Seek(offset int64, whence int) (int64, error) {
	return p.section.Seek(offset, whence)
}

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
