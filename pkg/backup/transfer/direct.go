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

// Upload copies a file to the store, and returns its size and SHA-256. It resumes an interrupted upload if the store
// can. It fails if the file changes meanwhile, or if the stored object has another size.
func (d Direct) Upload(ctx context.Context, file, key string, progress store.Progress) (Content, error) {
	source, err := os.Open(file)
	if err != nil {
		return Content{}, err
	}

	defer func() { _ = source.Close() }()

	before, err := source.Stat()
	if err != nil {
		return Content{}, err
	}

	size := before.Size()
	defer dropCache(source, size)

	const isDownload = false

	journal := readJournal(file, fmt.Sprintln("upload", key, size, before.ModTime().UnixNano()), source, isDownload)
	if resumer, ok := d.Store.(store.Resumer); ok {
		err = resumer.ResumeUpload(ctx, key, source, size, journal, progress)
	} else {
		err = d.Store.Upload(ctx, key, source, size, progress)
	}

	// The object can be in the store despite an error: a response can get lost, now or in an earlier attempt, and an
	// immutable store refuses the second write. The upload counts if the stored object has the file's checksum.
	storeErr, mayHaveArrived := errors.AsType[*store.Error](err)
	var storedSum string
	if mayHaveArrived {
		storedSum, err = d.checksumInStore(ctx, key, size, err)
	}

	if err != nil {
		return Content{}, err
	}

	sum, err := journal.hashUpTo(ctx, size)
	if err != nil {
		return Content{}, err
	}

	if mayHaveArrived && sum != storedSum {
		return Content{}, storeErr
	}

	after, err := source.Stat()
	if err != nil {
		return Content{}, err
	}

	if after.Size() != size || !after.ModTime().Equal(before.ModTime()) {
		return Content{}, fmt.Errorf("%s changed during its upload", file)
	}

	stored, err := d.Store.Stat(ctx, key)
	if err != nil {
		return Content{}, err
	}

	_ = os.Remove(journal.path) // If this fails, the journal is deleted with the file.

	if stored.Size != size {
		return Content{}, &store.Error{
			Reason:  store.ReasonDamaged,
			Message: fmt.Sprintf("the store has %d bytes of %s after an upload of %d", stored.Size, key, size),
			Remedy:  "check the store and any proxy before it",
		}
	}

	return Content{Bytes: size, SHA256: sum}, nil
}

// checksumInStore returns the SHA-256 of an object whose upload has reported uploadErr, but may have arrived all the
// same. If the store has no object of the right size, the upload did fail, and it returns uploadErr.
func (d Direct) checksumInStore(ctx context.Context, key string, size int64, uploadErr error) (string, error) {
	if o, err := d.Store.Stat(ctx, key); err != nil || o.Size != size {
		return "", uploadErr
	}

	sum := sha256.New()
	_, err := d.Store.Download(ctx, key, sum, nil)

	return hex.EncodeToString(sum.Sum(nil)), err
}

// Download copies an object to a file, which gets its name only when its size and checksum are right. After a failure,
// the partial file stays if a later call can resume it.
func (d Direct) Download(ctx context.Context, key, file string, want Content, progress store.Progress) error {
	// A file of the right size is treated as a partial download. Its journal decides how much of it is kept.
	if info, err := os.Stat(file); err == nil && info.Size() == want.Bytes {
		_ = os.Rename(file, file+PartialSuffix)
	}

	partial, err := os.OpenFile(file+PartialSuffix, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}

	const isDownload = true
	journal := readJournal(file, fmt.Sprintln("download", key, want), partial, isDownload)

	sum, err := d.downloadToFile(ctx, key, want.Bytes, journal, progress)
	if err == nil && want.SHA256 != "" && sum != want.SHA256 {
		err = newDamagedError("%s is damaged: its SHA-256 is not that of the file that was uploaded", key)
	}

	closeErr := partial.Close()

	err = cmp.Or(err, closeErr, ctx.Err())
	if err == nil {
		return os.Rename(partial.Name(), file)
	}

	if len(journal.parts) == 0 || !isWorthResuming(ctx, err) {
		// If a removal fails, the next download replaces the file.
		_ = os.Remove(journal.path)
		_ = os.Remove(partial.Name())
	}

	return err
}

// isWorthResuming reports whether to keep the parts of a download that has failed with err. They stay after a
// cancellation or an outage of the store. A bad object makes them useless, and a full volume needs their space.
func isWorthResuming(ctx context.Context, err error) bool {
	if ctx.Err() != nil {
		return true
	}

	storeErr, isFromStore := errors.AsType[*store.Error](err)

	return isFromStore && storeErr.Reason != store.ReasonDamaged && storeErr.Reason != store.ReasonNotFound
}

// downloadToFile downloads an object into journal.data, and returns its SHA-256. A large object comes in resumable
// ranges if the store supports that. Any other comes as one stream.
func (d Direct) downloadToFile(
	ctx context.Context,
	key string,
	size int64,
	journal *journal,
	progress store.Progress,
) (string, error) {
	if resumer, ok := d.Store.(store.Resumer); ok && size > store.PartBytes {
		if err := resumer.ResumeDownload(ctx, key, journal.data, size, journal, progress); err == nil {
			return journal.hashUpTo(ctx, size)
		} else if !errors.Is(err, store.ErrNoRanges) {
			return "", err
		}
	}

	// The stream overwrites the file, so the parts of an earlier attempt must be forgotten.
	if _, err := os.Stat(journal.path); err == nil {
		if err := journal.Begin(""); err != nil {
			return "", err
		}
	}

	writer := &spoolWriter{file: journal.data, sum: sha256.New(), maxBytes: size}
	switch _, err := d.Store.Download(ctx, key, writer, progress); {
	case errors.Is(err, errTooLong):
		return "", newDamagedError("%s is damaged: it has more than the %d bytes that were uploaded", key, size)
	case err != nil:
		return "", err
	case writer.written < size:
		return "", newDamagedError("%s is cut short: it has %d of %d bytes", key, writer.written, size)
	}

	return hex.EncodeToString(writer.sum.Sum(nil)), errors.Join(journal.data.Truncate(size), writer.syncAndDropCache())
}

func newDamagedError(format string, args ...any) error {
	return &store.Error{
		Reason:  store.ReasonDamaged,
		Message: fmt.Sprintf(format, args...),
		Remedy: "recover the object from an earlier object version or a copy of the bucket, or restore to a time that " +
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

// Write writes to the file and updates its checksum. It refuses more than the expected size, and regularly drops the
// written pages from the cache, which counts against the pod's memory limit.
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
