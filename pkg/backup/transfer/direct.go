package transfer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"os"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

const (
	// cacheWindow is how much of a streamed file stays in the page cache, which counts against the memory
	// limit of the pod.
	cacheWindow = 64 << 20
	// PartialSuffix ends the name of a file while it is downloaded, and JournalSuffix that of the record
	// of a large file's transfer.
	// Both must be deleted with their file.
	PartialSuffix, JournalSuffix = ".partial", ".journal"
)

// Direct is a [Mover] that works in the calling process. It runs under testing/synctest if its store does.
type Direct struct{ Store store.Store }

// Upload implements [Mover].
func (d Direct) Upload(ctx context.Context, file, key string, progress store.Progress) (Content, error) {
	f, err := os.Open(file)
	if err != nil {
		return Content{}, err
	}

	defer func() { _ = f.Close() }()

	before, err := f.Stat()
	if err != nil {
		return Content{}, err
	}

	size := before.Size()
	defer dropCache(f, size)

	j := readJournal(file, fmt.Sprintln("upload", key, size, before.ModTime().UnixNano()), f, false)
	if r, ok := d.Store.(store.Resumer); ok {
		err = r.ResumeUpload(ctx, key, f, size, j, progress)
	} else {
		err = d.Store.Upload(ctx, key, f, size, progress)
	}

	// An answer can get lost, now or in an earlier attempt, and an immutable store refuses the second write.
	failure, doubtful := errors.AsType[*store.Error](err)
	var storedSum string
	if doubtful {
		storedSum, err = d.checksumInStore(ctx, key, size, err)
	}

	if err != nil {
		return Content{}, err
	}

	sum, err := j.hashUpTo(ctx, size)
	if err != nil {
		return Content{}, err
	}

	if doubtful && sum != storedSum {
		return Content{}, failure
	}

	if after, err := f.Stat(); err != nil {
		return Content{}, err
	} else if after.Size() != size || !after.ModTime().Equal(before.ModTime()) {
		return Content{}, fmt.Errorf("%s changed during its upload", file)
	}

	stored, err := d.Store.Stat(ctx, key)
	if err != nil {
		return Content{}, err
	}

	_ = os.Remove(j.path) // or it goes with the file

	if stored.Size != size {
		return Content{}, &store.Error{
			Reason:  store.ReasonDamaged,
			Message: fmt.Sprintf("the store has %d bytes of %s after an upload of %d", stored.Size, key, size),
			Remedy:  "check the store and any proxy before it",
		}
	}

	return Content{Bytes: size, SHA256: sum}, nil
}

// checksumInStore reads the SHA-256 of an object. It returns otherwise unless the store shows the object
// with that size.
func (d Direct) checksumInStore(ctx context.Context, key string, size int64, otherwise error) (string, error) {
	if o, err := d.Store.Stat(ctx, key); err != nil || o.Size != size {
		return "", otherwise
	}

	sum := sha256.New()
	_, err := d.Store.Download(ctx, key, sum, nil)

	return hex.EncodeToString(sum.Sum(nil)), err
}

// Download implements [Mover].
func (d Direct) Download(ctx context.Context, key, file string, want Content, progress store.Progress) error {
	if info, err := os.Stat(file); err == nil && info.Size() == want.Bytes {
		_ = os.Rename(file, file+PartialSuffix) // its journal decides what it is worth
	}

	f, err := os.OpenFile(file+PartialSuffix, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}

	j := readJournal(file, fmt.Sprintln("download", key, want), f, true)
	sum, err := d.downloadToFile(ctx, key, want.Bytes, j, progress)
	if err == nil && want.SHA256 != "" && sum != want.SHA256 {
		err = newDamagedError("%s is damaged: its SHA-256 is not that of the file that was uploaded", key)
	}

	if err = cmp.Or(err, f.Close(), ctx.Err()); err == nil {
		return os.Rename(f.Name(), file)
	}

	// The parts stay after a cancellation or an outage. A bad object makes them useless, and a full
	// volume needs their space.
	failure, ofStore := errors.AsType[*store.Error](err)
	if len(j.parts) == 0 ||
		(ctx.Err() == nil &&
			(!ofStore || failure.Reason == store.ReasonDamaged || failure.Reason == store.ReasonNotFound)) {
		_, _ = os.Remove(j.path), os.Remove(f.Name()) // the next download replaces them
	}

	return err
}

// downloadToFile fills the file of a journal, in ranges or else as one stream, and returns its SHA-256.
func (d Direct) downloadToFile(
	ctx context.Context,
	key string,
	size int64,
	j *journal,
	progress store.Progress,
) (string, error) {
	if r, ok := d.Store.(store.Resumer); ok && size > store.PartBytes {
		if err := r.ResumeDownload(ctx, key, j.data, size, j, progress); err == nil {
			return j.hashUpTo(ctx, size)
		} else if !errors.Is(err, store.ErrNoRanges) {
			return "", err
		}
	}

	if _, err := os.Stat(j.path); err == nil {
		if err := j.Begin(""); err != nil {
			return "", err
		}
	}

	w := &spoolWriter{file: j.data, sum: sha256.New(), maxBytes: size}
	switch _, err := d.Store.Download(ctx, key, w, progress); {
	case errors.Is(err, errTooLong):
		return "", newDamagedError("%s is damaged: it has more than the %d bytes that were uploaded", key, size)
	case err != nil:
		return "", err
	case w.written < size:
		return "", newDamagedError("%s is cut short: it has %d of %d bytes", key, w.written, size)
	}

	return hex.EncodeToString(w.sum.Sum(nil)), errors.Join(j.data.Truncate(size), w.syncAndDropCache())
}

func newDamagedError(format string, args ...any) error {
	return &store.Error{
		Reason:  store.ReasonDamaged,
		Message: fmt.Sprintf(format, args...),
		Remedy: "recover the object from a version or a copy of the bucket, or restore to a time that " +
			"does not need it",
	}
}

var errTooLong = errors.New("more bytes than expected")

// spoolWriter writes at most the expected size, and keeps few dirty pages.
type spoolWriter struct {
	file                       *os.File
	sum                        hash.Hash
	maxBytes, written, flushed int64
}

func (w *spoolWriter) Write(p []byte) (int, error) {
	if w.written+int64(len(p)) > w.maxBytes {
		return 0, errTooLong
	}

	n, err := w.file.Write(p)
	w.sum.Write(p[:n])

	w.written += int64(n)
	if err == nil && w.written-w.flushed >= cacheWindow {
		err = w.syncAndDropCache()
	}

	return n, err
}

func (w *spoolWriter) syncAndDropCache() error {
	err := w.file.Sync()
	w.flushed = w.written
	dropCache(w.file, w.written)

	return err
}
