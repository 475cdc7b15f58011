package store

import (
	"context"
	"errors"
	"io"
)

// PartBytes is the size of a range of a download, and the least size of a part of an upload.
const PartBytes = 16 << 20

// ErrNoRanges means that an object can only be read from its start.
var ErrNoRanges = errors.New("the store cannot continue a download")

// Resumer is a [Store] whose transfers skip the parts that a journal has.
type Resumer interface {
	// ResumeUpload is [Store.Upload], but after a failure that can pass the parts stay in the store.
	ResumeUpload(ctx context.Context, key string, from io.ReaderAt, size int64, j Journal, progress Progress) error
	// ResumeDownload reads ranges of one version of an object concurrently. It returns [ErrNoRanges], and writes
	// nothing, if the store has no ranges or no ETags, or the object has another size.
	ResumeDownload(ctx context.Context, key string, to io.WriterAt, size int64, j Journal, progress Progress) error
}

// Journal records the parts of one transfer. Its session is the ID of an upload, or the version that a download reads.
type Journal interface {
	// Recorded returns the session, or "", and a copy of its parts by their offsets.
	Recorded() (session string, parts map[int64]Part)
	// Begin replaces the session, and forgets all parts.
	Begin(session string) error
	// Add records a part that has arrived. It is called concurrently.
	Add(context.Context, Part) error
	// Refused records that the store has refused the session, and returns how often it has since the last part.
	Refused() int
}

// Part is a piece of an object. Tag is the store's receipt for its upload.
type Part struct {
	Offset int64  `json:"offset"`
	Bytes  int64  `json:"bytes"`
	Tag    string `json:"tag,omitempty"`
}
