package placement

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Rebuild is the progress of the secondaries that are being seeded, recover or catch up.
type Rebuild struct {
	Replicas []string
	// Position changes when one of them receives or redoes data.
	Position string
	// Busy is true if one of them does work that Position does not show.
	Busy bool
}

// Add includes a secondary in the rebuild if it is being seeded, recovers or catches up. The primary must report on
// the secondary, and behind holds its databases that have not caught up.
func (b *Rebuild) Add(replica *ag.Replica, behind []ag.Database) {
	backlog := replica.Manager.Backlog
	worksLocally := backlog.Advancing() || replica.Rebuilding()
	if !worksLocally && !isReceiving(replica.SeenByPrimary, behind) {
		return
	}

	b.Replicas = append(b.Replicas, replica.Name)

	position := fmt.Appendln(nil, replica.SeenByPrimary.SeededBytes)
	for _, db := range behind {
		position = fmt.Appendln(position, db.HardenedLSN, db.RedoQueueKB)
	}

	b.Position += string(position)
	// No data flows until the files have their full size, and an older instance manager does not measure a revert.
	createsFiles := replica.SeenByPrimary.SeedingSize > 0 && replica.SeenByPrimary.SeededBytes == 0
	revertsUnmeasured := backlog == nil && replica.Reverting()
	if worksLocally || createsFiles || revertsUnmeasured {
		b.Busy = true
	}
}

// isReceiving reports whether a secondary is connected, and is being seeded or has databases that must catch up.
func isReceiving(remote *ag.Remote, behind []ag.Database) bool {
	return remote.Connected && (remote.Seeding || len(behind) > 0)
}
