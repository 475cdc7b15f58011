//go:build unix

package transfer

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// zeroStore has one object of zeros, and counts the bytes that it sends.
type zeroStore struct {
	store.Store
	store.Resumer

	sentBytes int64
}

func (s *zeroStore) ResumeDownload(
	ctx context.Context, _ string, to io.WriterAt, size int64, j store.Journal, _ store.Progress,
) error {
	_, recorded := j.Recorded()
	for offset := int64(0); offset < size; offset += store.PartBytes {
		if recorded[offset].Bytes > 0 {
			continue
		}

		part := store.Part{Offset: offset, Bytes: min(store.PartBytes, size-offset)}
		s.sentBytes += part.Bytes
		if _, err := to.WriteAt(make([]byte, part.Bytes), offset); err != nil {
			return err
		}

		if err := j.Add(ctx, part); err != nil {
			return err
		}
	}

	return nil
}

// The captured journal is of a download of zeros that was interrupted after two of its three parts.
func TestReleased_AnInterruptedDownloadContinues(t *testing.T) {
	t.Parallel()
	const doneBytes, missingBytes = 2 * store.PartBytes, 100

	zeros := make([]byte, doneBytes+missingBytes)
	want := Content{Bytes: int64(len(zeros)), SHA256: fmt.Sprintf("%x", sha256.Sum256(zeros))}

	released.CheckSince(t, "0.4.0", "journals", func(t *testing.T, r *released.Release) {
		r.Keep("keys/journal.txt", released.Keys("journal", journalRecord{}))

		file := filepath.Join(t.TempDir(), "zeros.bak")
		must(t, os.WriteFile(file+".partial", zeros[:doneBytes], 0o600))
		must(t, os.WriteFile(file+".journal", r.Read("transfer/download.journal"), 0o600))

		source := &zeroStore{}
		if err := (Direct{Store: source}).Download(t.Context(), "zeros.bak", file, want, nil); err != nil {
			r.Broken("a download", "it fails: "+err.Error())
		} else if source.sentBytes != missingBytes {
			r.Broken("a download", "it starts again")
		}
	})
}
