package archive

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// maxParallelRequests is how many small requests one call has under way.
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

// asProblemOfObject turns a failure that concerns one object into a [*Problem], and leaves those of the store.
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

// putOnce writes an object unless it exists. Repeating a write succeeds.
func (a *Archive) putOnce(ctx context.Context, key string, data []byte) error {
	old, err := a.store.Get(ctx, a.Key(key), int64(len(data)))
	switch {
	case errors.Is(err, store.ErrNotFound):
		if err = a.store.Put(ctx, a.Key(key), data); err != nil {
			if stored, unread := a.store.Get(ctx, a.Key(key), int64(len(data))); unread == nil &&
				bytes.Equal(stored, data) {
				err = nil // only the answer was lost
			}
		}
	case err == nil && !bytes.Equal(old, data), store.ReasonOf(err) == store.ReasonTooLarge:
		return fmt.Errorf("cannot write %s: %w", a.Key(key), ErrExists)
	}

	return err
}

func putJSON[T any](ctx context.Context, a *Archive, key string, limit int, document T) error {
	data, err := json.Marshal(document)
	if err == nil && len(data) >= limit {
		err = fmt.Errorf("it has more than %d bytes", limit)
	}

	if err != nil {
		return fmt.Errorf("cannot write %s: %w", a.Key(key), err)
	}

	return a.putOnce(ctx, key, append(data, '\n'))
}

func getJSON[T any](ctx context.Context, a *Archive, key string, limit int64) (document T, err error) {
	data, err := a.store.Get(ctx, a.Key(key), limit)
	if err != nil {
		return document, a.asProblemOfObject(key, err)
	}

	var head struct {
		FormatVersion int `json:"formatVersion"`
	}
	switch err = json.Unmarshal(data, &head); {
	case err != nil:
	case head.FormatVersion > FormatVersion:
		return document, a.newProblem(key, &NewerFormat{head.FormatVersion})
	case head.FormatVersion < 1:
		err = errors.New("formatVersion is missing")
	default:
		err = json.Unmarshal(data, &document)
	}

	if err != nil {
		return document, a.newProblem(key, fmt.Errorf("it is damaged: %.200s", err.Error()))
	}

	return document, nil
}

// CheckRights is [store.Check] for one caller, in a folder that is deleted with the archive.
func CheckRights(ctx context.Context, s store.Store, id, caller string) (versioned bool, err error) {
	return store.Check(ctx, s, id+"/"+dataFolder+"check-"+tagOf(caller)+".txt")
}
