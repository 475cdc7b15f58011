package ag

import (
	"cmp"
	"maps"
	"slices"
)

// FindForkedDatabase finds a database whose copies have diverged after a forced failover, which begins a new recovery
// fork (FG 4.9). It returns the database, or "", and the names of the replicas on each fork (a side).
//
// The smaller side comes first: it is probably that of the forced primary. Within a side, the replica with the most
// commits comes first.
func (s Snapshot) FindForkedDatabase() (database string, sides [][]string) {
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
