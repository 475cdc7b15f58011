package restoretest

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// limits say which databases one test can take.
type limits struct {
	maxBytes int64
	// hasKey is true if the cluster has the private recovery key, without which certificates cannot be restored.
	hasKey bool
	// seed orders databases that are equally urgent. It differs for each test, so that those beyond the limit of the
	// status get their turn too.
	seed string
	now  metav1.Time
}

// candidate is a database that a test could take, with its entry for the status.
type candidate struct {
	backup.Testable
	entry      v1alpha1.ProvenDatabase
	tieBreaker string
}

// chooseTestDatabases picks the databases for the next restore test. It takes those that need a test most, as far as
// they fit into the size limit. It also returns the updated list for status.restoreTest.databases.
func chooseTestDatabases(
	sourceDatabases []backup.Testable,
	storedProofs []v1alpha1.ProvenDatabase,
	limit limits,
) ([]v1alpha1.TestedDatabase, []v1alpha1.ProvenDatabase) {
	candidates := rankCandidates(sourceDatabases, storedProofs, limit)

	var chosen []v1alpha1.TestedDatabase

	var proofs []v1alpha1.ProvenDatabase
	bytesLeft := limit.maxBytes
	for _, c := range candidates {
		proofs = append(proofs, c.entry)
		if c.entry.Omitted == "" && c.Bytes <= bytesLeft && len(chosen) < v1alpha1.MostTestedDatabases {
			chosen = append(chosen, v1alpha1.TestedDatabase{Name: c.Name, Bytes: c.Bytes, Encrypted: c.Encrypted})
			bytesLeft -= c.Bytes
		}
	}

	slices.SortFunc(chosen, func(a, b v1alpha1.TestedDatabase) int { return strings.Compare(a.Name, b.Name) })

	return chosen, trimProofs(proofs)
}

// rankCandidates returns the source's databases in the order in which they need a test: those that have failed first,
// and then those whose last successful test is oldest. Each gets an updated entry for the status.
func rankCandidates(
	sourceDatabases []backup.Testable,
	storedProofs []v1alpha1.ProvenDatabase,
	limit limits,
) []candidate {
	entries := byName(storedProofs)
	candidates := make([]candidate, len(sourceDatabases))
	for i, database := range sourceDatabases {
		tieBreaker := sha256.Sum256([]byte(limit.seed + database.Name))
		candidates[i] = candidate{Testable: database, entry: entries[database.Name], tieBreaker: string(tieBreaker[:])}

		entry := &candidates[i].entry
		entry.Name = database.Name
		entry.Bytes = database.Bytes
		entry.Omitted = limit.whyOmitted(database)

		if entry.ProvenAt == nil {
			entry.FoundAt = cmp.Or(entry.FoundAt, &limit.now)
		}
	}

	slices.SortFunc(candidates, func(a, b candidate) int {
		return cmp.Or(
			compareNonEmptyFirst(a.entry.Failure, b.entry.Failure),
			provenAt(a.entry).Compare(provenAt(b.entry)),
			strings.Compare(a.tieBreaker, b.tieBreaker),
		)
	})

	return candidates
}

// whyOmitted says why no test can take a database, or returns "".
func (l limits) whyOmitted(d backup.Testable) string {
	switch {
	case d.Bytes > l.maxBytes:
		return humanize.Size(d.Bytes) + " is above restoreTest.maxSize"
	case d.Encrypted && !l.hasKey:
		return "its backups need a certificate, and the private recovery key is not in the cluster"
	}

	return ""
}

// trimProofs cuts the list to the length that the status allows. It keeps the entries with problems first, and then the
// newest proofs.
func trimProofs(entries []v1alpha1.ProvenDatabase) []v1alpha1.ProvenDatabase {
	slices.SortFunc(entries, func(a, b v1alpha1.ProvenDatabase) int {
		return cmp.Or(
			compareNonEmptyFirst(a.Failure, b.Failure),
			compareNonEmptyFirst(a.Omitted, b.Omitted),
			provenAt(b).Compare(provenAt(a)),
			strings.Compare(a.Name, b.Name),
		)
	})

	return entries[:min(len(entries), v1alpha1.MostProvenDatabases)]
}

func byName(entries []v1alpha1.ProvenDatabase) map[string]v1alpha1.ProvenDatabase {
	m := make(map[string]v1alpha1.ProvenDatabase, len(entries))
	for _, e := range entries {
		m[e.Name] = e
	}

	return m
}

// compareNonEmptyFirst is a comparison function that sorts a non-empty text before an empty one.
func compareNonEmptyFirst(a, b string) int { return min(len(b), 1) - min(len(a), 1) }

func provenAt(d v1alpha1.ProvenDatabase) time.Time {
	if d.ProvenAt == nil {
		return time.Time{}
	}

	return d.ProvenAt.Time
}
