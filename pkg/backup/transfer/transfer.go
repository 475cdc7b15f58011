package transfer

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// Mover moves files to and from one store. It is safe for concurrent use, and the end of the context
// cancels a transfer.
// The same call resumes the transfer of a large file, also in another process.
//
// A failure of the store is a [*store.Error]. A missing file matches [io/fs.ErrNotExist], and a full volume
// [syscall.ENOSPC].
type Mover interface {
	// Upload copies a file to a key and checks the size that the store reports. It leaves the file in place.
	// A write that fails is no failure if the key has the content of the file.
	Upload(ctx context.Context, file, key string, progress store.Progress) (Content, error)
	// Download copies an object to a file, which appears only when it is complete and is what want describes. A missing
	// object has [store.ReasonNotFound]; one that is cut short or damaged has [store.ReasonDamaged].
	Download(ctx context.Context, key, file string, want Content, progress store.Progress) error
	// Seal encrypts a file for a public recovery key into a second file, and describes the first.
	Seal(ctx context.Context, file, sealedFile, recipient string) (Content, error)
}

// Content identifies the bytes of a file.
type Content struct {
	Bytes int64 `json:"bytes"`
	// SHA256 is in lower-case hex. If it is empty, a download checks only the size.
	SHA256 string `json:"sha256,omitempty"`
}

// Opener returns the store at a location.
type Opener func(backup.Location, backup.Credentials) (store.Store, error)
