package archive

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

const (
	maxManifestBytes = 64 << 10
	// SQL Server writes at most 64 files for a set.
	maxFiles    = 64
	maxSetBytes = 1 << 50
)

// PutSet writes the manifest of a set whose files have been uploaded. Only from then on does the set count as a backup
// (B1). The call can be repeated.
func (a *Archive) PutSet(ctx context.Context, set chain.Set) error {
	set = normalizeSet(set)
	if err := checkSet(&set); err != nil {
		return fmt.Errorf("cannot record backup %s of %s: %w", set.ID, set.Database, err)
	}

	// A file that has just been uploaded has no damage note.
	if err := a.withNotes(damageNotes{}).newReader().verifyFiles(ctx, set.Files); err != nil {
		return err
	}

	key := listedSetOf(&set).key

	err := putJSON(ctx, a, key, maxManifestBytes, set)
	if !errors.Is(err, ErrExists) {
		return err
	}

	// An earlier attempt can have used another key for the MAC, or none. Its manifest stays, because objects are never
	// overwritten. The second putJSON only compares, and succeeds if the stored manifest differs only in its MAC.
	stored, readErr := getJSON[chain.Set](ctx, a, key, maxManifestBytes)
	if readErr != nil {
		return err
	}

	set.MAC = stored.MAC

	return putJSON(ctx, a, key, maxManifestBytes, set)
}

// checkSet returns an error if a manifest lacks something that a restore needs, or names a file of another set.
func checkSet(set *chain.Set) error {
	lacksFork := set.FirstFork == "" || set.LastFork == ""
	fullLacksGUID := set.Kind == chain.Full && set.SetGUID == ""
	differentialLacksBase := set.Kind == chain.Differential && set.BaseGUID == ""

	switch {
	case !setIDPattern.MatchString(set.ID):
		return errors.New("its id must be 1 to 32 of a-z and 0-9")
	case set.Kind != chain.Full && set.Kind != chain.Differential && set.Kind != chain.Log:
		return errors.New("its kind must be Full, Differential or Log")
	case set.Database == "" || set.Family == "" || lacksFork:
		return errors.New("its database, family or recovery fork is missing")
	case fullLacksGUID || differentialLacksBase:
		return errors.New("the GUID of the full backup is missing")
	case set.LastLSN.IsZero() || set.LastLSN.Less(set.FirstLSN):
		return errors.New("its last LSN is missing or below the first")
	case set.End.IsZero() || set.Finish.Before(set.End) || set.Epoch < 0:
		return errors.New("its end, finish or epoch is not possible")
	case len(set.Files) == 0 || len(set.Files) > maxFiles:
		return fmt.Errorf("it must have 1 to %d files", maxFiles)
	}

	prefix := dataPrefix(DatabaseOf(*set).Folder(), stemOf(set)) + "."
	for _, file := range set.Files {
		extension, hasPrefix := strings.CutPrefix(file.Key, prefix)
		if !hasPrefix || strings.Contains(extension, "/") || store.CheckKey(file.Key) != nil {
			return fmt.Errorf("its file %.200q is not in the place of this set", file.Key)
		}

		if file.Bytes <= 0 || file.Bytes > maxSetBytes/maxFiles {
			return fmt.Errorf("its file cannot have %d bytes", file.Bytes)
		}
	}

	return nil
}

// readSet reads a manifest and checks that its content matches its name.
func (a *Archive) readSet(ctx context.Context, listed *listedSet) (*chain.Set, error) {
	data, err := a.store.Get(ctx, a.Key(listed.key), maxManifestBytes)
	if err != nil {
		return nil, a.asProblemOfObject(listed.key, err)
	}

	return a.decodeSet(listed, data)
}

// decodeSet decodes a manifest. The error is a [*Problem].
func (a *Archive) decodeSet(listed *listedSet, data []byte) (*chain.Set, error) {
	set, err := decodeJSON[chain.Set](a, listed.key, data)
	if err != nil {
		return nil, err
	}

	if err := checkSet(&set); err != nil {
		return nil, a.newProblem(listed.key, err)
	}

	// Two differences are allowed, because the rules of time zones change, and a later release can know more flags.
	expected := listedSetOf(&set)
	expected.utcOffset = listed.utcOffset
	if strings.HasPrefix(listed.flags, expected.flags) {
		expected.flags = listed.flags
	}

	if expected.nameFacts != listed.nameFacts || expected.folder != listed.folder {
		return nil, a.newProblem(listed.key, errors.New("its content does not match its name"))
	}

	return &set, nil
}

// verifyFiles checks files in turn, and returns the first error.
func (r *reader) verifyFiles(ctx context.Context, files []chain.File) error {
	for _, file := range files {
		if err := r.verifyFile(ctx, file); err != nil {
			return err
		}
	}

	return nil
}

// verifyFile returns a [*Problem] if a file is not in the store with its size, or is noted as damaged.
func (r *reader) verifyFile(ctx context.Context, file chain.File) error {
	object, err := r.store.Stat(ctx, r.Key(file.Key))
	if err != nil {
		return r.asProblemOfObject(file.Key, err)
	}

	if object.Size != file.Bytes {
		return r.newProblem(file.Key, newWrongSizeError(object.Size, file.Bytes))
	}

	return r.checkNotNoted(ctx, file, object)
}

func newWrongSizeError(got, want int64) error {
	return fmt.Errorf("it has %d bytes instead of %d", got, want)
}

// Verify checks that each file of the steps is in the store with its size, and returns all that are not.
func (a *Archive) Verify(ctx context.Context, steps []chain.Step) ([]*Problem, error) {
	var files []chain.File
	for i := range steps {
		files = append(files, steps[i].Set.Files...)
	}

	r := a.newReader()
	err := forEachInParallel(ctx, files, func(ctx context.Context, _ int, file chain.File) error {
		return r.reportIfProblem(r.verifyFile(ctx, file))
	})

	return r.sortedProblems(), err
}

// forEachInParallel calls do for all items, several at a time, until one fails.
func forEachInParallel[T any](ctx context.Context, items []T, do func(ctx context.Context, i int, item T) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxParallelRequests)

	for i, item := range items {
		group.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}

			return do(ctx, i, item)
		})
	}

	return group.Wait()
}
