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
	if r := s.published.Load(); r != nil && r.primary {
		return r.seeds
	}

	return ag.Seeds{}
}

func (a *archiver) computeSeeds(s rules.Situation) (seeds ag.Seeds) {
	for _, db := range slices.SortedStableFunc(slices.Values(a.databases), func(arch, b *database) int {
		return cmp.Compare(b.DataBytes, arch.DataBytes)
	}) {
		if db.StopsSeeding(s) {
			seeds.Stopped = append(seeds.Stopped, db.Name)
		}

		stored := a.isManaged() && db.skipReason == "" && db.Grouped && !a.Config.Containment().System(db.Name)
		if stored && db.DataBytes > agops.JoinsAtOnce && len(seeds.Large) < maxLarge {
			seeds.Large = append(seeds.Large, ag.WantedCopy{Name: db.Name, Family: db.Family})
		}
	}

	return seeds
}
