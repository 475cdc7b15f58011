package ag

import (
	"cmp"
	"maps"
	"slices"
)

// Forked finds a database whose copies are of two recovery forks, and who has which: FORCE begins a new one
// (FG 4.9), and each side has commits that the other lacks. The side with fewer replicas comes first, as
// no replica has followed the forced one for long; in each the replica that is [Newer] than the others.
func (s Snapshot) Forked() (database string, sides [][]string) {
	forks := map[string]map[string][]string{}
	for _, r := range s.Replicas {
		for _, db := range r.Local.Databases {
			if r.Local.Reach != ReachOK || db.RecoveryFork == "" {
				continue
			}

			if forks[db.Name] == nil {
				forks[db.Name] = map[string][]string{}
			}

			forks[db.Name][db.RecoveryFork] = append(forks[db.Name][db.RecoveryFork], r.Name)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(forks)) {
		if len(forks[name]) < 2 {
			continue
		}

		for _, side := range forks[name] {
			slices.SortStableFunc(side, func(a, b string) int { return Newer(s.Find(b), s.Find(a)) })
			sides = append(sides, side)
		}

		slices.SortFunc(sides, func(a, b []string) int {
			return cmp.Or(cmp.Compare(len(a), len(b)), slices.Compare(a, b))
		})

		return name, sides
	}

	return "", nil
}
