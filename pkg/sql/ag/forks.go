package ag

import (
	"cmp"
	"maps"
	"slices"
)

// Forked returns the first database whose copies are on several recovery forks, and the replicas on each fork. It
// returns "" if there is none. A forced failover begins a new fork (FG 4.9), and each side then has commits that the
// other lacks.
//
// The side with fewer replicas comes first, because no replica has followed the forced primary for long. Within a side,
// the [CompareReplicas] replica comes first.
func (s Snapshot) Forked() (database string, sides [][]string) {
	forks := s.groupReplicasByFork()

	for _, name := range slices.Sorted(maps.Keys(forks)) {
		if len(forks[name]) < 2 {
			continue
		}

		for _, side := range forks[name] {
			slices.SortStableFunc(side, func(a, b string) int { return CompareReplicas(s.Find(b), s.Find(a)) })
			sides = append(sides, side)
		}

		slices.SortFunc(sides, func(a, b []string) int {
			return cmp.Or(cmp.Compare(len(a), len(b)), slices.Compare(a, b))
		})

		return name, sides
	}

	return "", nil
}

// groupReplicasByFork returns the names of the responding replicas, by database and then by recovery fork.
func (s Snapshot) groupReplicasByFork() map[string]map[string][]string {
	forks := map[string]map[string][]string{}
	for _, replica := range s.Replicas {
		for _, db := range replica.Local.Databases {
			if replica.Local.Reach != ReachOK || db.RecoveryFork == "" {
				continue
			}

			if forks[db.Name] == nil {
				forks[db.Name] = map[string][]string{}
			}

			forks[db.Name][db.RecoveryFork] = append(forks[db.Name][db.RecoveryFork], replica.Name)
		}
	}

	return forks
}
