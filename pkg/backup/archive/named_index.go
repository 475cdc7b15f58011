package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// indexExtension is not .json, so earlier releases do not take an index for a named backup.
const indexExtension = ".index"

func indexKey(number int) string { return namedFolder + strconv.Itoa(number) + indexExtension }

// nameIndex has the names of backups, so that the retention notices a listing which omits one. No object is ever
// changed, so each change is a new index with the next number. All of them stay, because a reader must be able to find
// the newest by counting.
type nameIndex struct {
	FormatVersion int      `json:"formatVersion"`
	Names         []string `json:"names"`

	// lastNumber is the highest number that is taken.
	lastNumber int
}

// readNameIndex returns the newest index. A missing or damaged one counts as empty, and the retention replaces it.
func (a *Archive) readNameIndex(ctx context.Context) (nameIndex, error) {
	var newest nameIndex

	// The listing only saves requests.
	for object, err := range a.listAsStored(ctx, store.Query{Prefix: namedFolder}) {
		if err != nil {
			return nameIndex{}, err
		}

		digits, isIndex := strings.CutSuffix(object.Key[len(namedFolder):], indexExtension)
		if number, err := strconv.Atoi(digits); isIndex && err == nil {
			newest.lastNumber = max(newest.lastNumber, number-1)
		}
	}

	for {
		next, err := getJSON[nameIndex](ctx, a, indexKey(newest.lastNumber+1), maxNamedBytes)

		switch {
		case errors.Is(err, store.ErrNotFound):
			return newest, nil
		case err != nil && !isDamage(err):
			return nameIndex{}, err
		case store.ReasonOf(err) == store.ReasonInvalid: // The store would say that of every further number too.
			return nameIndex{}, err
		}

		newest.Names = slices.DeleteFunc(next.Names, func(name string) bool { return backup.CheckName(name) != nil })
		newest.lastNumber++
	}
}

// RemembersName reports whether the index has the name of a backup. A name whose document is lost stays there until the
// next retention.
func (a *Archive) RemembersName(ctx context.Context, name string) (bool, error) {
	index, err := a.readNameIndex(ctx)
	return slices.Contains(index.Names, name), err
}

// updateNameIndex writes the index that follows another, unless it would have the same names.
func (a *Archive) updateNameIndex(ctx context.Context, previous nameIndex, names []string) error {
	next := nameIndex{FormatVersion: FormatVersion, Names: slices.Compact(slices.Sorted(slices.Values(names)))}
	if slices.Equal(next.Names, previous.Names) {
		return nil
	}

	return putJSON(ctx, a, indexKey(previous.lastNumber+1), maxNamedBytes, next)
}

// addToNameIndex records a name that is about to be given.
func (a *Archive) addToNameIndex(ctx context.Context, name string) error {
	index, err := a.readNameIndex(ctx)
	if err != nil {
		return err
	}

	// If another writer was faster, the next retention adds the name.
	err = a.updateNameIndex(ctx, index, slices.Concat(index.Names, []string{name}))
	if errors.Is(err, ErrExists) {
		return nil
	}

	return err
}

// removeFromNameIndex records that a name was released, so that its document does not seem lost.
func (a *Archive) removeFromNameIndex(ctx context.Context, name string) error {
	index, err := a.readNameIndex(ctx)
	if err != nil {
		return err
	}

	isReleased := func(other string) bool { return other == name }

	return a.updateNameIndex(ctx, index, slices.DeleteFunc(slices.Clone(index.Names), isReleased))
}

// findUnlistedNames returns the names of the index that a listing omits, although their documents exist.
func (a *Archive) findUnlistedNames(ctx context.Context, index nameIndex, listedNames []string) ([]string, error) {
	var unlisted []string

	for _, name := range index.Names {
		if slices.Contains(listedNames, name) {
			continue
		}

		_, err := a.readNamed(ctx, name)
		if err == nil {
			unlisted = append(unlisted, name)
		} else if !errors.Is(err, store.ErrNotFound) {
			return nil, fmt.Errorf("all backups stay until backup %s can be read or is released: %w", name, err)
		}
	}

	return unlisted, nil
}
