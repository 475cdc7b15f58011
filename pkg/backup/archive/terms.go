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

// PutTerm writes the document of a term. It can be repeated. A term can have several documents, which add up.
// It first writes those of t.Earlier whose epochs have none.
func (a *Archive) PutTerm(ctx context.Context, t chain.Term) error {
	if t.Epoch <= 0 || t.Since.IsZero() || t.PreviousEpoch >= t.Epoch {
		return fmt.Errorf("cannot record epoch %d after epoch %d: it must be higher and have a start time",
			t.Epoch, t.PreviousEpoch)
	}

	r := a.newReader()
	for _, earlier := range t.Earlier {
		names, err := r.listTermNames(ctx)
		// A term before the archive's first one connects nothing.
		if len(names) > 0 &&
			names[0].epoch < earlier.Epoch &&
			!slices.ContainsFunc(names, func(n termName) bool { return n.epoch == earlier.Epoch }) {
			err = a.PutTerm(ctx, earlier)
		}

		if err != nil {
			return err
		}
	}

	t.FormatVersion = FormatVersion
	t.Since = t.Since.UTC().Truncate(time.Millisecond)
	t.Earlier = nil
	name := fmt.Sprintf(
		"%s%012d_%s_%s_%s.json", termsFolder, t.Epoch, formatTime(t.Since), tagOf(t.Run), shortHash(fmt.Sprint(t), 8),
	)

	return putJSON(ctx, a, name, maxTermBytes, t)
}

// termName is what the name of a term document says.
type termName struct {
	key   string
	epoch int64
	since time.Time
	run   string
}

func parseTermName(key string) (termName, bool) {
	p := strings.Split(strings.TrimPrefix(key, termsFolder), "_")
	if len(p) < 4 {
		return termName{}, false
	}

	epoch, err := strconv.ParseInt(p[0], 10, 64)
	since, timeErr := time.Parse(timeLayout, p[1])

	return termName{key: key, epoch: epoch, since: since, run: p[2]}, err == nil && timeErr == nil && epoch > 0
}

// listTermNames lists the term documents once, in the order of their epochs.
func (r *reader) listTermNames(ctx context.Context) ([]termName, error) {
	r.termsLock <- struct{}{}
	defer func() { <-r.termsLock }()

	if r.cachedTermNames != nil {
		return r.cachedTermNames, nil
	}

	names := []termName{}
	for o, err := range r.listSorted(ctx, store.Query{Prefix: termsFolder}) {
		if err != nil {
			return nil, err
		}

		if name, ok := parseTermName(o.Key); ok {
			names = append(names, name)
		} else {
			r.reportProblem(r.newProblem(o.Key, errUnknownNameForm))
		}
	}

	r.cachedTermNames = names

	return names, nil
}

// readTerm reads a document once. One that cannot be used says only what its name does.
func (r *reader) readTerm(ctx context.Context, name termName) (chain.Term, error) {
	r.termsLock <- struct{}{}
	defer func() { <-r.termsLock }()

	if t, ok := r.cachedTerms[name.key]; ok {
		return t, nil
	}

	t, err := getJSON[chain.Term](ctx, r.Archive, name.key, maxTermBytes)
	if err == nil && (t.Epoch != name.epoch || !t.Since.Equal(name.since)) {
		err = r.newProblem(name.key, errors.New("its content does not match its name"))
	}

	if err != nil {
		t = (chain.Term{Epoch: name.epoch, Since: name.since})
		if r.reportIfProblem(err) != nil {
			return t, err
		}
	}

	r.cachedTerms[name.key] = t

	return t, nil
}

// Terms returns the term documents from an epoch on, in the order of their epochs. Of a damaged one, only
// Epoch and Since are set.
func (a *Archive) Terms(ctx context.Context, from int64) (terms []chain.Term, err error) {
	r := a.newReader()

	names, err := r.listTermNames(ctx)
	if err != nil {
		return nil, err
	}

	for _, name := range names {
		if name.epoch >= from {
			t, err := r.readTerm(ctx, name)
			if err != nil {
				return nil, err
			}

			terms = append(terms, t)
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

// hasForcedFailoverAfter reports whether a term has begun with a forced failover after a moment.
func (r *reader) hasForcedFailoverAfter(ctx context.Context, at time.Time) (bool, error) {
	names, err := r.listTermNames(ctx)
	for _, name := range names {
		if !name.since.After(at) {
			continue
		}

		if t, err := r.readTerm(ctx, name); err != nil || t.Forced {
			return t.Forced, err
		}
	}

	return false, err
}

// readTermsOfFamily returns the terms after an epoch with one family's databases, and tags for forks. Documents are read up to
// the first term after newest. Later ones matter only by their start.
func (r *reader) readTermsOfFamily(ctx context.Context, family string, oldest, newest int64) (terms []chain.Term, err error) {
	names, err := r.listTermNames(ctx)
	if err != nil {
		return nil, err
	}

	var next int64
	for _, name := range names {
		if name.epoch <= oldest {
			continue
		}

		if name.epoch > newest && next == 0 {
			next = name.epoch
		}

		t := chain.Term{Epoch: name.epoch, Since: name.since}
		if name.epoch <= newest || name.epoch == next {
			if t, err = r.readTerm(ctx, name); err != nil {
				return nil, err
			}
		}

		all := t.Databases
		t.Databases = nil
		for _, d := range all {
			if strings.EqualFold(d.Family, family) {
				d.Fork, d.ParentFork = tagOf(d.Fork), tagOf(d.ParentFork)
				t.Databases = append(t.Databases, d)
			}
		}

		terms = append(terms, t)
	}

	return terms, nil
}
