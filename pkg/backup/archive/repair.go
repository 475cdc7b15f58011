package archive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// Originals is what a server knows of the small objects of its archive, besides archive.json.
type Originals struct {
	// Origin is empty, and Term is zero, if the archive has no such document from this server.
	Origin backup.Origin
	Term   chain.Term
}

// Repairs is the result of [Archive.Repair].
type Repairs struct {
	// Written has the keys of the objects that were written again.
	Written []string
	// Failed has, by key, why a damaged object stays as it is.
	Failed map[string]error
}

// repairer is the state of one call of [Archive.Repair].
type repairer struct {
	*Archive
	earlier, result Repairs
}

// Repair writes the small objects of the archive again that are missing, damaged or in an archive tier. It never
// writes a backup or a manifest. A write that has failed in the earlier call is not repeated while the object exists,
// so a lock causes one write only. The error is a failure of the store, after which the result is still valid.
func (a *Archive) Repair(ctx context.Context, originals Originals, earlier Repairs) (Repairs, error) {
	r := &repairer{Archive: a, earlier: earlier, result: Repairs{Failed: map[string]error{}}}
	maps.Copy(r.result.Failed, earlier.Failed)

	errs := []error{r.repairInfo(ctx), r.repairObject(ctx, guideKey, guide, isDamagedGuide), r.repairNameIndex(ctx)}

	if originals.Origin != "" {
		document := originDocument{FormatVersion: FormatVersion, Origin: originals.Origin}
		errs = append(errs, repairDocument(ctx, r, originKey, document))
	}

	if originals.Term.Epoch != 0 {
		key, document := storedFormOf(originals.Term)
		errs = append(errs, repairDocument(ctx, r, key, document))
	}

	return r.result, errors.Join(errs...)
}

// repairInfo repairs archive.json. If the server has never been able to read it, only the cold object knows when the
// archive was created, and so it stays.
func (r *repairer) repairInfo(ctx context.Context) error {
	if r.info.FormatVersion != 0 {
		return repairDocument(ctx, r, infoKey, r.info)
	}

	_, err := r.store.Get(ctx, r.Key(infoKey), maxInfoBytes)
	if isDamage(r.asProblemOfObject(infoKey, err)) {
		r.result.Failed[infoKey] = r.asProblemOfObject(infoKey, err)
		return nil
	}

	if err == nil {
		delete(r.result.Failed, infoKey)
	}

	return err
}

// repairDocument repairs a JSON document. It leaves one of a newer format, and a valid one with other content, which
// another writer can have meant. Without a checksum, a difference of a single bit is damage.
func repairDocument[T any](ctx context.Context, r *repairer, key string, document T) error {
	original, withoutChecksum, err := encodeJSON(document)
	if err != nil {
		return err
	}

	return r.repairObject(ctx, key, original, func(stored, _ []byte) bool {
		if _, err := decodeJSON[T](r.Archive, key, stored); err != nil {
			return isDamage(err)
		}

		return DifferInOneBit(string(stored), string(withoutChecksum))
	})
}

// isDamagedGuide reports whether RESTORE.txt is cut short or altered. A text of another length is another release's.
func isDamagedGuide(stored, original []byte) bool {
	return !bytes.Equal(stored, original) && (len(stored) == len(original) || bytes.HasPrefix(original, stored))
}

// repairObject writes an object again if it is missing or cold, or if isDamaged says so of its content.
func (r *repairer) repairObject(
	ctx context.Context,
	key string,
	original []byte,
	isDamaged func(stored, original []byte) bool,
) error {
	check := func() error {
		stored, err := r.store.Get(ctx, r.Key(key), maxTermBytes)
		if err == nil && isDamaged(stored, original) {
			return r.newProblem(key, errors.New("it is damaged"))
		}

		return r.asProblemOfObject(key, err)
	}

	return r.repair(key, check, func() error { return r.store.Put(ctx, r.Key(key), original) })
}

// repair calls write if check returns a [*Problem], and then checks again. It records the outcome under key.
func (r *repairer) repair(key string, check, write func() error) error {
	err := check()
	if err == nil {
		delete(r.result.Failed, key)
	}

	if !isDamage(err) {
		return err
	}

	if r.earlier.Failed[key] != nil && !errors.Is(err, store.ErrNotFound) {
		return nil
	}

	if writeErr := write(); isRefusedForGood(writeErr) {
		r.result.Failed[key] = fmt.Errorf("%w, and the store refuses to replace it: %w", err, writeErr)
		return nil
	} else if writeErr != nil {
		return writeErr
	}

	if err = check(); isDamage(err) {
		r.result.Failed[key] = err
		return nil
	}

	delete(r.result.Failed, key)
	r.result.Written = append(r.result.Written, r.Key(key))

	return err
}

// isRefusedForGood reports whether the store would refuse the same write or delete again. Azure does not overwrite
// a blob in the archive tier.
func isRefusedForGood(err error) bool {
	reason := store.ReasonOf(err)
	return reason == store.ReasonLocked || reason == store.ReasonDenied || reason == store.ReasonArchived
}

// repairNameIndex writes a new index of the named backups if the newest one cannot be read, or lacks a name.
func (r *repairer) repairNameIndex(ctx context.Context) error {
	var names []string

	check := func() error {
		var newest int
		names = nil

		for object, err := range r.listAsStored(ctx, store.Query{Prefix: namedFolder}) {
			if err != nil {
				return err
			}

			file := object.Key[len(namedFolder):]
			if name, ok := strings.CutSuffix(file, ".json"); ok && backup.CheckName(name) == nil {
				names = append(names, name)
			} else if number, err := strconv.Atoi(strings.TrimSuffix(file, indexExtension)); err == nil {
				newest = max(newest, number)
			}
		}

		if len(names) == 0 {
			return nil
		}

		key := indexKey(max(newest, 1))

		index, err := getJSON[nameIndex](ctx, r.Archive, key, maxNamedBytes)
		if err == nil &&
			slices.ContainsFunc(names, func(name string) bool { return !slices.Contains(index.Names, name) }) {
			return r.newProblem(key, errors.New("it lacks the name of a backup"))
		}

		return err
	}

	return r.repair(namedFolder, check, func() error {
		index, err := r.readNameIndex(ctx)
		if err != nil {
			return err
		}

		return r.updateNameIndex(ctx, index, slices.Concat(index.Names, names))
	})
}

// estimateCreation returns the date of the oldest object that shows when the archive began, or else now. RESTORE.txt
// is written with archive.json, term documents never expire, and the names of server sets survive a copy of the bucket.
func (a *Archive) estimateCreation(ctx context.Context, now time.Time) (time.Time, error) {
	dates := []time.Time{now}

	for _, prefix := range []string{guideKey, termsFolder} {
		for object, err := range a.listAsStored(ctx, store.Query{Prefix: prefix}) {
			if err != nil {
				return time.Time{}, err
			}

			if !object.Modified.IsZero() {
				dates = append(dates, object.Modified)
			}
		}
	}

	serverSets, err := a.ServerObjects(ctx)
	if len(serverSets) > 0 {
		dates = append(dates, serverSets[0].Time)
	}

	return slices.MinFunc(dates, time.Time.Compare).UTC(), err
}
