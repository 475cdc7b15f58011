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

// PutSet writes the manifest of a set whose file is in the store, at [Archive.Key] of [DataKey]. From then on the set
// counts (B1). It can be repeated.
func (a *Archive) PutSet(ctx context.Context, s chain.Set) error {
	s = normalizeSet(s)
	if err := checkSet(&s); err != nil {
		return fmt.Errorf("cannot record backup %s of %s: %w", s.ID, s.Database, err)
	}

	for _, f := range s.Files {
		if err := a.verifyFile(ctx, f); err != nil {
			return err
		}
	}

	key := entryOf(&s).key

	err := putJSON(ctx, a, key, maxManifestBytes, s)
	if !errors.Is(err, ErrExists) {
		return err
	}

	// An earlier attempt can have had another key, or none. Its manifest stays, because objects are never overwritten.
	stored, readErr := getJSON[chain.Set](ctx, a, key, maxManifestBytes)
	if readErr != nil {
		return err
	}

	s.MAC = stored.MAC

	return putJSON(ctx, a, key, maxManifestBytes, s)
}

func checkSet(s *chain.Set) error {
	switch {
	case !setID.MatchString(s.ID):
		return errors.New("its id must be 1 to 32 of a-z and 0-9")
	case s.Kind != chain.Full && s.Kind != chain.Differential && s.Kind != chain.Log:
		return errors.New("its kind must be Full, Differential or Log")
	case s.Database == "" || s.Family == "" || s.FirstFork == "" || s.LastFork == "":
		return errors.New("its database, family or recovery fork is missing")
	case (s.Kind == chain.Full && s.SetGUID == "") || (s.Kind == chain.Differential && s.BaseGUID == ""):
		return errors.New("the GUID of the full backup is missing")
	case s.LastLSN.IsZero() || s.LastLSN.Less(s.FirstLSN):
		return errors.New("its last LSN is missing or below the first")
	case s.End.IsZero() || s.Finish.Before(s.End) || s.Epoch < 0:
		return errors.New("its end, finish or epoch is not possible")
	case len(s.Files) == 0 || len(s.Files) > maxFiles:
		return fmt.Errorf("it must have 1 to %d files", maxFiles)
	}

	prefix := dataPrefix(DatabaseOf(*s).Folder(), stemOf(s)) + "."
	for _, f := range s.Files {
		if rest, ok := strings.CutPrefix(f.Key, prefix); !ok ||
			strings.Contains(rest, "/") ||
			store.CheckKey(f.Key) != nil {
			return fmt.Errorf("its file %.200q is not in the place of this set", f.Key)
		}

		if f.Bytes <= 0 || f.Bytes > maxSetBytes/maxFiles {
			return fmt.Errorf("its file cannot have %d bytes", f.Bytes)
		}
	}

	return nil
}

// readSet reads a manifest and checks that it is the one that its name promises.
func (a *Archive) readSet(ctx context.Context, e *entry) (*chain.Set, error) {
	s, err := getJSON[chain.Set](ctx, a, e.key, maxManifestBytes)
	if err != nil {
		return nil, err
	}

	if err := checkSet(&s); err != nil {
		return nil, a.newProblem(e.key, err)
	}

	own := entryOf(&s)
	// Rules of time zones change, and a later release can know more flags.
	own.utcOffset = e.utcOffset
	if strings.HasPrefix(e.flags, own.flags) {
		own.flags = e.flags
	}

	if own.nameFacts != e.nameFacts || own.folder != e.folder {
		return nil, a.newProblem(e.key, errors.New("its content does not match its name"))
	}

	return &s, nil
}

func (a *Archive) verifyFile(ctx context.Context, f chain.File) error {
	o, err := a.store.Stat(ctx, a.Key(f.Key))
	if err != nil {
		return a.asProblemOfObject(f.Key, err)
	}

	if o.Size != f.Bytes {
		return a.newProblem(f.Key, wrongSize(o.Size, f.Bytes))
	}

	return nil
}

func wrongSize(got, want int64) error { return fmt.Errorf("it has %d bytes instead of %d", got, want) }

// Verify checks that each file of the steps is in the store with its size, and returns all that are not.
func (a *Archive) Verify(ctx context.Context, steps []chain.Step) ([]*Problem, error) {
	var files []chain.File
	for i := range steps {
		files = append(files, steps[i].Set.Files...)
	}

	r := a.newReader()
	err := forEachInParallel(ctx, files, func(ctx context.Context, _ int, f chain.File) error {
		return r.reportIfProblem(a.verifyFile(ctx, f))
	})

	return r.sortedProblems(), err
}

// forEachInParallel calls do for all items, several at a time, until one fails.
func forEachInParallel[T any](ctx context.Context, items []T, do func(ctx context.Context, i int, item T) error) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(maxParallelRequests)

	for i, item := range items {
		g.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}

			return do(ctx, i, item)
		})
	}

	return g.Wait()
}
