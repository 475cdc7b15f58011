package archive

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

const (
	clockPrefix = dataFolder + "clock-"
	clockText   = "kubectl-mssql writes this object to read the store's clock. It is safe to delete.\n"
)

// ReadStoreTime returns a time that the store's clock has reached. That is the date which the store gives to a new
// object.
func (a *Archive) ReadStoreTime(ctx context.Context) (time.Time, error) {
	// The key is new each time, because a store with locks refuses to replace an object.
	key := a.Key(clockPrefix + randomText(8) + ".txt")

	// A store that is full takes no object, and needs the retention all the more.
	if putErr := a.store.Put(ctx, key, []byte(clockText)); putErr != nil {
		newest, err := a.findNewestManifestDate(ctx)
		if newest.IsZero() {
			return newest, fmt.Errorf("cannot read the store's clock: %w", errors.Join(putErr, err))
		}

		return newest, nil
	}

	object, err := a.store.Stat(ctx, key)

	// The next call deletes what is left.
	_ = a.deleteBelow(ctx, clockPrefix, &Pruned{})

	if err != nil {
		return time.Time{}, fmt.Errorf("cannot read the store's clock: %w", err)
	}

	return object.Modified, nil
}

func (a *Archive) findNewestManifestDate(ctx context.Context) (newest time.Time, _ error) {
	for object, err := range a.listAsStored(ctx, store.Query{Prefix: setsFolder}) {
		if err != nil {
			return time.Time{}, err
		}

		newest = laterOf(newest, object.Modified)
	}

	return newest, nil
}
