//go:build linux

package backups

import (
	"cmp"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// maxLarge bounds the databases that a replica restores from the store.
const maxLarge = 50

// Seeds says how other replicas are to get the databases of the group. It is empty on a secondary.
func (s *Scheduler) Seeds() ag.Seeds {
	if published := s.published.Load(); published != nil && published.primary {
		return published.seeds
	}

	return ag.Seeds{}
}

// computeSeeds lists the databases whose seeding must stop, and the largest databases of the group, which secondaries
// restore from the store.
func (a *archiver) computeSeeds(situation rules.Situation) ag.Seeds {
	largestFirst := slices.SortedStableFunc(slices.Values(a.databases), func(x, y *database) int {
		return cmp.Compare(y.DataBytes, x.DataBytes)
	})

	var seeds ag.Seeds

	for _, db := range largestFirst {
		if db.StopsSeeding(situation) {
			seeds.Stopped = append(seeds.Stopped, db.Name)
		}

		isBackedUp := a.isManaged() && db.skipReason == ""
		isCandidate := isBackedUp && db.Grouped && !a.Config.Containment().System(db.Name)
		if isCandidate && db.DataBytes > agops.MaxSizeWithoutConsent && len(seeds.FromStore) < maxLarge {
			seeds.FromStore = append(seeds.FromStore, ag.WantedCopy{Name: db.Name, Family: db.Family})
		}
	}

	return seeds
}
