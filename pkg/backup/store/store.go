package store

import (
	"context"
	"fmt"
	"io"
	"iter"
	"strings"
	"time"
)

// Store is one place in an object store. Keys are relative to the prefix of its location and use "/" between folders.
//
// Implementations are safe for concurrent use and set their own deadlines. A failure is an [*Error], or the error of a
// context that ended, or the error of the caller's reader or writer.
type Store interface {
	// Put writes a small object. Readers see all of it or nothing.
	Put(ctx context.Context, key string, data []byte) error
	// Get reads a small object. One of more than limit bytes fails with [ReasonTooLarge].
	Get(ctx context.Context, key string, limit int64) ([]byte, error)
	// Upload writes the first size bytes of from as one object. Readers see all of it or nothing. Parts are read
	// concurrently, and again after a failure, so memory does not grow with the size.
	Upload(ctx context.Context, key string, from io.ReaderAt, size int64, progress Progress) error
	// Download writes an object to a stream and returns the number of bytes written.
	Download(ctx context.Context, key string, to io.Writer, progress Progress) (int64, error)
	// Stat describes one object. One that must first be fetched from an archive tier fails with [ReasonArchived].
	Stat(ctx context.Context, key string) (Object, error)
	// List yields objects in the byte order of their keys and fetches them page by page. An error is the last element.
	// Some stores keep real folders. They sort "a/b" before "a-b", and can list a folder that has become empty.
	List(ctx context.Context, query Query) iter.Seq2[Object, error]
	// Delete removes one object. An object that does not exist is no failure.
	Delete(ctx context.Context, key string) error
	// AbortUploads discards the unfinished uploads below a prefix that have got no part since a time. It returns how
	// many uploads it discarded. A store that does this itself, or cannot do it, returns 0.
	AbortUploads(ctx context.Context, prefix string, before time.Time) (int, error)
}

// Object describes an object, or a folder.
type Object struct {
	// Key is the whole key. That of a folder ends with "/".
	Key  string
	Size int64
	// Modified is by the store's clock, and can be rounded to seconds. It is zero for a folder.
	Modified time.Time
	// Cold is set by List for an object in an archive tier. Stat tells whether it can be read all the same.
	Cold bool
	// Versioned is set by Stat if the store keeps the object as an old version after a delete.
	Versioned bool
}

// Query selects what [Store.List] yields.
type Query struct {
	// Prefix is the text that keys begin with. It can end in the middle of a name.
	Prefix string
	// StartAfter is a whole key, which need not exist. Only greater keys are yielded.
	StartAfter string
	// Folders yields, instead of objects, each distinct key up to and including the first "/" after Prefix.
	Folders bool
}

// Progress receives the number of bytes transferred so far. It can be nil. Calls do not overlap, and the
// number never falls.
type Progress func(done int64)

// Report calls p unless it is nil.
func (p Progress) Report(done int64) {
	if p != nil {
		p(done)
	}
}

// CleanPrefix normalizes the prefix of a store's location: "/a//b" becomes "a/b/", and "" stays "" for the whole
// bucket. It refuses the folder names "." and "..".
func CleanPrefix(prefix string) (string, error) {
	var clean strings.Builder
	for name := range strings.SplitSeq(prefix, "/") {
		switch name {
		case "": // An empty folder name is dropped.
		case ".", "..":
			return "", &Error{
				Reason:  ReasonInvalid,
				Message: fmt.Sprintf("the prefix %q has a folder named %q", prefix, name),
				Remedy:  "write the prefix of the store as plain folder names, such as prod/sql",
			}
		default:
			clean.WriteString(name + "/")
		}
	}

	return clean.String(), nil
}

// CheckKey refuses a key that can lead out of the prefix, or that stores treat differently. Keys can come from
// manifests, which are untrusted input.
func CheckKey(key string) error {
	isForbidden := func(r rune) bool { return r < ' ' || r == '\\' }

	for name := range strings.SplitSeq(key, "/") {
		isNoName := name == "" || name == "." || name == ".."
		if isNoName || strings.ContainsFunc(name, isForbidden) {
			return &Error{Reason: ReasonInvalid, Message: fmt.Sprintf("%q is not a valid name for an object", key)}
		}
	}

	return nil
}
