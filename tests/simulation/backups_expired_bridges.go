//go:build linux

package simulation

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// extendForkHoles follows a retention that has deleted the data backup after a forced failover, and has left older
// backups. If the server refuses a log across a fork, that hole now lasts until the next data backup that is left.
// It never reaches oldest, the first moment that the retention must keep.
func (e *exam) extendForkHoles(oldest time.Time) {
	id := e.archive.Info().ID
	terms := readDocuments[chain.Term](e.backups, id+"/terms/")

	for _, database := range e.c.topology.databases() {
		kept := e.listSets(id, database)

		for i := range e.excused[database] {
			x := &e.excused[database][i]
			endedBeforeRetention := !x.Until.IsZero() && x.Until.Before(oldest)
			if x.cause != refusedFork || !endedBeforeRetention {
				continue
			}

			bridge := slices.IndexFunc(kept, func(s chain.Set) bool {
				return s.Kind != chain.Log &&
					!s.Finish.Before(x.Until) &&
					!e.needsDeleted(s) &&
					!endsOnAbandonedBranch(s, terms)
			})
			if bridge >= 0 && kept[bridge].Finish.Before(oldest) {
				x.Until = kept[bridge].Finish
			} else if bridge >= 0 {
				x.Until = oldest.Add(-time.Millisecond)
			}
		}
	}
}
