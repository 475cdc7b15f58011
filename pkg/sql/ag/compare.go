package ag

import (
	"cmp"
	"slices"
	"strings"
)

// Newer compares two replicas by what is left where no record tells which one has more: the configuration, then
// who was primary in it, then the log. A copy that is suspended has the newest configuration, too.
func Newer(a, b *Replica) int {
	return cmp.Or(
		cmp.Compare(a.Local.Sequence, b.Local.Sequence),
		compareBools(a.NamesItself(), b.NamesItself()),
		compareBools(b.Behind(a), a.Behind(b)),
	)
}

func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}

	return -1
}

// NamesItself tells whether the replica was the primary, by its own configuration.
func (r *Replica) NamesItself() bool { return strings.EqualFold(r.Local.PrimaryName, r.Name) }

// Behind tells whether r has hardened less than o in some database of the same recovery fork, or lacks it.
func (r *Replica) Behind(o *Replica) bool {
	return slices.ContainsFunc(o.Local.Databases, func(theirs Database) bool {
		if theirs.HardenedLSN == "" {
			return false
		}

		i := slices.IndexFunc(r.Local.Databases, func(db Database) bool { return db.Name == theirs.Name })

		return i < 0 ||
			(!OtherFork(&r.Local.Databases[i], &theirs) &&
				CompareLSN(r.Local.Databases[i].HardenedLSN, theirs.HardenedLSN) < 0)
	})
}

// OtherFork tells whether both copies exist and show their recovery fork, and a FORCE lies between them (FG 4.9).
func OtherFork(a, b *Database) bool {
	return a != nil && b != nil && a.RecoveryFork != "" && b.RecoveryFork != "" && a.RecoveryFork != b.RecoveryFork
}
