package archive

import (
	"context"
	"errors"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// SavedCertificates says which certificates the server sets of an archive have, as far as that shows without the
// recovery key. It is never changed. The zero value knows nothing.
type SavedCertificates struct {
	// sets has the oldest first.
	sets []savedSet
	// hasAllSets is false if the archive can have further sets.
	hasAllSets bool
}

// savedSet is what one server set says about its certificates.
type savedSet struct {
	key         string
	recipient   string
	thumbprints []string
	// mayHaveUnlisted is true if the set may have certificates that it does not name: it is from release 0.4.0 or
	// before, or it cannot be read for now.
	mayHaveUnlisted bool
	// problem is why the set cannot be used, or nil.
	problem *Problem
}

func (s savedSet) listsCertificate(thumbprint string) bool {
	return slices.Contains(s.thumbprints, strings.ToLower(thumbprint))
}

// SavedCertificates finds out which certificates the archive has. They are in the server sets, the saved copies of a
// server's logins, jobs and certificates. The sets in earlierResult are not read again. After an error, the result has
// what was known before.
func (a *Archive) SavedCertificates(ctx context.Context, earlierResult SavedCertificates) (SavedCertificates, error) {
	objects, err := a.ServerObjects(ctx)
	if err != nil {
		return SavedCertificates{sets: earlierResult.sets}, err
	}

	known := map[string]savedSet{}
	for _, set := range earlierResult.sets {
		known[set.key] = set
	}

	sets := make([]savedSet, len(objects))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxParallelRequests)

	for i, object := range objects {
		if set := known[object.Key]; set.recipient != "" { // Only a set that was read successfully has a recipient.
			sets[i] = set
			continue
		}

		group.Go(func() (err error) {
			sets[i], err = a.readSavedSet(ctx, object)
			return err
		})
	}

	if err := group.Wait(); err != nil {
		return SavedCertificates{sets: earlierResult.sets}, err
	}

	return SavedCertificates{sets: sets, hasAllSets: true}, nil
}

// readSavedSet reads which certificates one saved copy of the server's objects has. A copy that is damaged or gone
// counts as having none. A copy that cannot be read for now is marked as perhaps having some.
func (a *Archive) readSavedSet(ctx context.Context, object ServerObject) (savedSet, error) {
	saved := savedSet{key: object.Key}

	data, err := a.GetServer(ctx, object)
	saved.problem, _ = errors.AsType[*Problem](err)

	switch reason := store.ReasonOf(err); {
	case reason == store.ReasonArchived, reason == store.ReasonDenied:
		saved.mayHaveUnlisted = true
		return saved, nil
	case isDamage(err):
		return saved, nil
	case err != nil:
		return saved, err
	}

	set, err := serverset.Decode(data)
	saved.recipient = set.Recipient
	saved.thumbprints = set.Thumbprints
	saved.mayHaveUnlisted = errors.Is(err, serverset.ErrNewerFormat) || set.Certificates > len(set.Thumbprints)

	return saved, nil
}

// MayHaveAny reports whether the archive has any saved certificate, or may have one.
func (s SavedCertificates) MayHaveAny() bool {
	return slices.ContainsFunc(s.sets, func(set savedSet) bool {
		return set.mayHaveUnlisted || len(set.thumbprints) > 0
	})
}

// Recipient returns the public half of the recovery key that opens the newest copy of a certificate, or "" if no set
// names it.
func (s SavedCertificates) Recipient(thumbprint string) string {
	return s.newestSetWith(thumbprint).recipient
}

// newestSetWith returns the newest server set that names a certificate. The result is zero if there is none.
func (s SavedCertificates) newestSetWith(thumbprint string) savedSet {
	for _, set := range slices.Backward(s.sets) {
		if set.listsCertificate(thumbprint) {
			return set
		}
	}

	return savedSet{}
}

// Lacks reports whether it is proven that no server set has the certificate with a thumbprint.
func (s SavedCertificates) Lacks(thumbprint string) bool {
	mayHave := func(set savedSet) bool { return set.mayHaveUnlisted || set.listsCertificate(thumbprint) }

	return s.hasAllSets && !slices.ContainsFunc(s.sets, mayHave)
}

// Remedy returns advice for a user whose server lacks a certificate: where to get it, and how to install it.
func (s SavedCertificates) Remedy(thumbprint string) string {
	const howToUse = "with the recovery key, a recovery on a new server takes it from there, " +
		"and RESTORE.txt in the archive says how to create it on this one"

	if set := s.newestSetWith(thumbprint); set.key != "" {
		return set.key + " in the archive has it: " + howToUse
	}

	if s.Lacks(thumbprint) {
		return "the archive does not have it either: if you have a copy, create it in master with its private key"
	}

	return "a file in the folder server/ of the archive may have it: " + howToUse
}
