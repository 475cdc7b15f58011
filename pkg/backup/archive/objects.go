package archive

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// maxParallelRequests is how many small requests one call has in flight.
const maxParallelRequests = 8

// ErrExists is the failure to write an object that exists with other content.
var ErrExists = errors.New("the object exists with other content, and objects are never overwritten")

// Problem is an object that cannot be used.
type Problem struct {
	// Key is relative to the store's prefix.
	Key string
	Err error
}

func (p *Problem) Error() string { return fmt.Sprintf("cannot use %s: %v", p.Key, p.Err) }
func (p *Problem) Unwrap() error { return p.Err }

// DescribeProblems returns the text of each problem. The result is never nil.
func DescribeProblems(problems []*Problem) []string {
	texts := []string{}
	for _, problem := range problems {
		texts = append(texts, problem.Error())
	}

	return texts
}

// NewerFormat is the failure to read what a later release wrote.
type NewerFormat struct{ Version int }

func (e *NewerFormat) Error() string {
	return fmt.Sprintf("it has formatVersion %d, and this release reads version %d; upgrade kubectl-mssql",
		e.Version, FormatVersion)
}

// Key returns the store's key for one that is relative to the archive, such as that of a set's file.
func (a *Archive) Key(relative string) string { return a.info.ID + "/" + relative }

func (a *Archive) newProblem(key string, err error) *Problem {
	return &Problem{Key: a.Key(key), Err: err}
}

func (a *Archive) newDamage(key string, cause error) *Problem {
	return a.newProblem(key, fmt.Errorf("it is damaged: %.200s", cause.Error()))
}

// asProblemOfObject turns an error that concerns only one object into a [*Problem]. It returns a failure of the store,
// and nil, unchanged.
func (a *Archive) asProblemOfObject(key string, err error) error {
	switch store.ReasonOf(err) {
	case store.ReasonNotFound:
		return a.newProblem(key, store.ErrNotFound)
	case store.ReasonTooLarge, store.ReasonArchived, store.ReasonDamaged, store.ReasonInvalid:
		return a.newProblem(key, err)
	default:
		return err
	}
}

// putOnce writes an object unless it exists. It succeeds if the object exists with the same content, and fails with
// [ErrExists] if the content differs.
func (a *Archive) putOnce(ctx context.Context, key string, data []byte) error {
	size := int64(len(data))

	existing, err := a.store.Get(ctx, a.Key(key), size)
	if !errors.Is(err, store.ErrNotFound) {
		differs := err == nil && !bytes.Equal(existing, data)
		if differs || store.ReasonOf(err) == store.ReasonTooLarge {
			return fmt.Errorf("cannot write %s: %w", a.Key(key), ErrExists)
		}

		return err
	}

	putErr := a.store.Put(ctx, a.Key(key), data)
	if putErr == nil {
		return nil
	}

	// The write can have succeeded, with only its response lost.
	stored, err := a.store.Get(ctx, a.Key(key), size)
	if err == nil && bytes.Equal(stored, data) {
		return nil
	}

	return putErr
}

// isStored reports whether the result of putOnce proves that the key has an object, with whatever content.
func isStored(putErr error) bool {
	return putErr == nil || errors.Is(putErr, ErrExists) || store.ReasonOf(putErr) == store.ReasonArchived
}

// putJSON writes a document of at most maxBytes as JSON. It never overwrites an object: if one exists with other
// content, the error is [ErrExists].
func putJSON[T any](ctx context.Context, archive *Archive, key string, maxBytes int, document T) error {
	content, withoutChecksum, err := encodeJSON(document)
	if err == nil && len(content) > maxBytes {
		err = fmt.Errorf("it has more than %d bytes", maxBytes)
	}

	if err != nil {
		return fmt.Errorf("cannot write %s: %w", archive.Key(key), err)
	}

	err = archive.putOnce(ctx, key, content)
	if errors.Is(err, ErrExists) { // An earlier release can have written the same document.
		return archive.putOnce(ctx, key, withoutChecksum)
	}

	return err
}

// getJSON reads a document of at most limit bytes. If the object is missing, damaged or of a newer
// format, the error is a [*Problem].
func getJSON[T any](ctx context.Context, archive *Archive, key string, limit int64) (document T, err error) {
	data, err := archive.store.Get(ctx, archive.Key(key), limit)
	if err != nil {
		return document, archive.asProblemOfObject(key, err)
	}

	return decodeJSON[T](archive, key, data)
}

// decodeJSON decodes the content of a document. If that is damaged or of a newer format, the error is a [*Problem].
func decodeJSON[T any](archive *Archive, key string, data []byte) (document T, err error) {
	if hasWrongChecksum(data) {
		return document, archive.newDamage(key, errWrongChecksum)
	}

	// The version is read before the rest, because a newer format need not fit T.
	var header struct {
		FormatVersion int `json:"formatVersion"`
	}
	if err := json.Unmarshal(data, &header); err != nil {
		return document, archive.newDamage(key, err)
	}

	if header.FormatVersion > FormatVersion {
		return document, archive.newProblem(key, &NewerFormat{Version: header.FormatVersion})
	}

	if header.FormatVersion < 1 {
		return document, archive.newDamage(key, errors.New("formatVersion is missing"))
	}

	if err := json.Unmarshal(data, &document); err != nil {
		return document, archive.newDamage(key, err)
	}

	return document, nil
}

// CheckRights tests whether the credentials may list, write, read and delete, and reports whether the store keeps
// deleted objects. Each caller has a test object of its own, in a folder that is deleted with the archive.
func CheckRights(ctx context.Context, objectStore store.Store, archiveID, caller string) (versioned bool, err error) {
	return store.Check(ctx, objectStore, archiveID+"/"+dataFolder+"check-"+hashTagOf(caller)+".txt")
}
