package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
)

// ErrCannotDelete matches a failure of [Check] in which only the delete failed. Backups work in such a store, and
// retention does not.
var ErrCannotDelete = errors.New("old backups cannot be deleted")

const probeText = "kubectl-mssql writes, reads and deletes this object to check its rights. It is safe to delete.\n"

// Check tests the rights in a store: it lists, writes, reads and deletes one small object, and returns the first
// failure. versioned is true if the store keeps deleted objects as old versions. Each caller must have its own key and
// reuse it, so that objects do not pile up in a store that refuses deletes.
func Check(ctx context.Context, s Store, key string) (versioned bool, err error) {
	probeExists := false
	for object, err := range s.List(ctx, Query{Prefix: key}) {
		if err != nil {
			return false, err
		}

		probeExists = probeExists || object.Key == key
	}

	// A store that has kept the object of the previous check can refuse to replace it.
	if !probeExists {
		if err := s.Put(ctx, key, []byte(probeText)); err != nil && ReasonOf(err) != ReasonLocked {
			return false, err
		}
	}

	data, err := s.Get(ctx, key, 1<<10)
	if err == nil && !bytes.Equal(data, []byte(probeText)) {
		err = &Error{
			Reason:  ReasonDamaged,
			Message: "the store returns other content for " + key + " than was written",
			Remedy:  "check the store and any proxy before it",
		}
	}

	var object Object
	if err == nil {
		object, err = s.Stat(ctx, key)
	}

	// The object is deleted also if reading it has failed.
	if deleteErr := s.Delete(ctx, key); err == nil && deleteErr != nil {
		err = fmt.Errorf("%w: %w", ErrCannotDelete, deleteErr)
	}

	return object.Versioned, err
}
