package ag

import (
	"cmp"
	"slices"
	"strings"
)

// CompareReplicas estimates which of two replicas has more commits, for when the Lease does not say. The result is
// positive if a has more.
//
// The higher configuration sequence number wins. A tie is common, because even a replica with suspended copies gets
// each new configuration. Then the former primary wins, and after that the replica with more transaction log.
func CompareReplicas(a, b *Replica) int {
	return cmp.Or(
		cmp.Compare(a.Local.Sequence, b.Local.Sequence),
		compareBools(a.IsPrimaryInOwnConfiguration(), b.IsPrimaryInOwnConfiguration()),
		compareBools(b.IsBehind(a), a.IsBehind(b)),
	)
}

// FindAheadDespiteSequence returns the best of the others that have a lower sequence number than the replica, but log
// that it lacks, or nil. A promotion that no secondary has followed raises the number without adding commits.
func FindAheadDespiteSequence(replica *Replica, others []*Replica) *Replica {
	ahead := slices.DeleteFunc(slices.Clone(others), func(other *Replica) bool {
		return other.Local.Sequence >= replica.Local.Sequence || !replica.IsBehind(other)
	})
	if len(ahead) == 0 {
		return nil
	}

	return slices.MaxFunc(ahead, CompareReplicas)
}

// compareBools orders false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}

	return -1
}

// IsPrimaryInOwnConfiguration reports whether the replica's own copy of the configuration names it as the primary.
func (r *Replica) IsPrimaryInOwnConfiguration() bool {
	return strings.EqualFold(r.Local.PrimaryName, r.Name)
}

// IsBehind reports whether r lacks a database of the other replica, or has hardened less of its transaction log. Copies
// on different recovery forks cannot be compared, and do not count.
func (r *Replica) IsBehind(other *Replica) bool {
	return slices.ContainsFunc(other.Local.Databases, func(otherCopy Database) bool {
		if otherCopy.HardenedLSN == "" {
			return false
		}

		i := slices.IndexFunc(r.Local.Databases, func(db Database) bool { return db.Name == otherCopy.Name })
		if i < 0 {
			return true
		}

		ownCopy := &r.Local.Databases[i]

		return !AreOnDifferentForks(ownCopy, &otherCopy) && CompareLSN(ownCopy.HardenedLSN, otherCopy.HardenedLSN) < 0
	})
}

// AreOnDifferentForks reports whether two copies are known to be on different recovery forks, which means that a forced
// failover lies between them (FG 4.9). Either copy may be nil.
func AreOnDifferentForks(a, b *Database) bool {
	if a == nil || b == nil {
		return false
	}

	return a.RecoveryFork != "" && b.RecoveryFork != "" && a.RecoveryFork != b.RecoveryFork
}
