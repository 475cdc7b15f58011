package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

const maxTermBytes = 16 << 20

// PutTerm writes the document of a term, which records where a new primary began. The call can be repeated, and several
// documents of one term add up. An earlier primary can have ended without writing its document, so PutTerm first writes
// those of term.Earlier that are missing.
func (a *Archive) PutTerm(ctx context.Context, term chain.Term) error {
	if term.Epoch <= 0 || term.Since.IsZero() || term.PreviousEpoch >= term.Epoch {
		return fmt.Errorf("cannot record epoch %d after epoch %d: it must be higher and have a start time",
			term.Epoch, term.PreviousEpoch)
	}

	r := a.newReader()
	for _, earlier := range term.Earlier {
		names, err := r.listTermNames(ctx)
		if err != nil {
			return err
		}

		// A term from before the archive's first one connects no backups, so it needs no document.
		isAfterFirstTerm := len(names) > 0 && names[0].epoch < earlier.Epoch
		hasDocument := slices.ContainsFunc(names, func(name termName) bool { return name.epoch == earlier.Epoch })
		if !isAfterFirstTerm || hasDocument {
			continue
		}

		if err := a.PutTerm(ctx, earlier); err != nil {
			return err
		}
	}

	key, document := storedFormOf(term)

	return putJSON(ctx, a, key, maxTermBytes, document)
}

// storedFormOf returns the key and the content of a term's document.
func storedFormOf(term chain.Term) (string, chain.Term) {
	term.FormatVersion = FormatVersion
	term.Since = term.Since.UTC().Truncate(time.Millisecond)
	term.Earlier = nil
	term.Claim = nil

	contentHash := shortHash(fmt.Sprint(term), 8)
	key := fmt.Sprintf("%s%012d_%s_%s_%s.json",
		termsFolder, term.Epoch, formatTime(term.Since), hashTagOf(term.Run), contentHash)

	return key, term
}

// termName is what the name of a term document says.
type termName struct {
	key   string
	epoch int64
	since time.Time
	run   string
}

// parseTermName reads a key whose name has the form EPOCH_SINCE_RUN_HASH.json, and reports whether it has that form.
func parseTermName(key string) (termName, bool) {
	fields := strings.Split(strings.TrimPrefix(key, termsFolder), "_")
	if len(fields) < 4 {
		return termName{}, false
	}

	epoch, epochErr := strconv.ParseInt(fields[0], 10, 64)
	since, timeErr := time.Parse(timeLayout, fields[1])
	valid := epochErr == nil && timeErr == nil && epoch > 0

	return termName{key: key, epoch: epoch, since: since, run: fields[2]}, valid
}

// listTermNames lists the term documents in the order of their epochs, without reading them. The result is cached.
func (r *reader) listTermNames(ctx context.Context) ([]termName, error) {
	r.termsLock <- struct{}{}
	defer func() { <-r.termsLock }()

	if r.cachedTermNames != nil {
		return r.cachedTermNames, nil
	}

	names := []termName{}
	for object, err := range r.listSorted(ctx, store.Query{Prefix: termsFolder}) {
		if err != nil {
			return nil, err
		}

		if name, ok := parseTermName(object.Key); ok {
			names = append(names, name)
		} else {
			r.reportProblem(r.newProblem(object.Key, errUnknownNameForm))
		}
	}

	r.cachedTermNames = names

	return names, nil
}

// readTerm returns the document of a term, from the cache if it was read before. If the document is missing or damaged,
// it records the problem, and returns the epoch and the start time from the document's name.
func (r *reader) readTerm(ctx context.Context, name termName) (chain.Term, error) {
	r.termsLock <- struct{}{}
	defer func() { <-r.termsLock }()

	if term, ok := r.cachedTerms[name.key]; ok {
		return term, nil
	}

	term, err := getJSON[chain.Term](ctx, r.Archive, name.key, maxTermBytes)
	if err == nil && (term.Epoch != name.epoch || !term.Since.Equal(name.since)) {
		err = r.newProblem(name.key, errors.New("its content does not match its name"))
	}

	if err != nil {
		term = chain.Term{Epoch: name.epoch, Since: name.since}
		if r.reportIfProblem(err) != nil {
			return term, err
		}
	}

	r.cachedTerms[name.key] = term

	return term, nil
}

// Terms returns the term documents from an epoch on, in the order of their epochs. Of a damaged one, only
// Epoch and Since are set.
func (a *Archive) Terms(ctx context.Context, firstEpoch int64) (terms []chain.Term, err error) {
	r := a.newReader()

	names, err := r.listTermNames(ctx)
	if err != nil {
		return nil, err
	}

	for _, name := range names {
		if name.epoch >= firstEpoch {
			term, err := r.readTerm(ctx, name)
			if err != nil {
				return nil, err
			}

			terms = append(terms, term)
		}
	}

	return terms, nil
}

// LastTerm returns the document with the highest epoch. Its epoch is zero if there is none.
func (a *Archive) LastTerm(ctx context.Context) (chain.Term, error) {
	r := a.newReader()

	names, err := r.listTermNames(ctx)
	if len(names) == 0 {
		return chain.Term{}, err
	}

	return r.readTerm(ctx, names[len(names)-1])
}

// mayHaveForcedFailoverAfter reports whether a term that began after a moment was forced, or names no previous term. A
// lost Lease can hide a forced failover before such a term.
func (r *reader) mayHaveForcedFailoverAfter(ctx context.Context, at time.Time) (bool, error) {
	names, err := r.listTermNames(ctx)
	if err != nil {
		return false, err
	}

	for _, name := range names {
		if !name.since.After(at) {
			continue
		}

		if term, err := r.readTerm(ctx, name); err != nil || term.Forced || term.PreviousEpoch == 0 {
			return err == nil, err
		}
	}

	return false, nil
}

// readTermsOfFamily returns the terms after the lowest of setEpochs, as a plan for one database needs them. Each has
// only the databases of that family, with the GUIDs of recovery forks hashed as in the names of manifests. Of the terms
// before chainsBegin, it returns only those that follow a set, so that a backup of years ago costs no request for each
// failover since.
func (r *reader) readTermsOfFamily(
	ctx context.Context,
	family string,
	setEpochs []int64,
	chainsBegin time.Time,
) ([]chain.Term, error) {
	names, err := r.listTermNames(ctx)
	if err != nil {
		return nil, err
	}

	setEpochs = slices.Compact(slices.Sorted(slices.Values(setEpochs)))
	oldestEpoch := setEpochs[0]
	newestEpoch := setEpochs[len(setEpochs)-1]

	// The first term after a set shows whether a forced failover has abandoned it.
	followsSet := map[int64]bool{}
	for _, epoch := range setEpochs {
		if next := slices.IndexFunc(names, func(name termName) bool { return name.epoch > epoch }); next >= 0 {
			followsSet[names[next].epoch] = true
		}
	}

	var terms []chain.Term
	for _, name := range names {
		concernsNoSet := name.since.Before(chainsBegin) && !followsSet[name.epoch]
		if name.epoch <= oldestEpoch || concernsNoSet {
			continue
		}

		// Read the documents up to the first term after newestEpoch. Of later terms only the start matters, which their
		// names show.
		term := chain.Term{Epoch: name.epoch, Since: name.since}
		if name.epoch <= newestEpoch || followsSet[name.epoch] {
			if term, err = r.readTerm(ctx, name); err != nil {
				return nil, err
			}
		}

		var ofFamily []chain.TermDatabase
		for _, database := range term.Databases {
			if strings.EqualFold(database.Family, family) {
				database.Fork = hashTagOf(database.Fork)
				database.ParentFork = hashTagOf(database.ParentFork)
				ofFamily = append(ofFamily, database)
			}
		}

		term.Databases = ofFamily
		terms = append(terms, term)
	}

	return terms, nil
}
