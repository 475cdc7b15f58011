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

// Add counts a secondary that the primary reports. behind are its copies that have not caught up.
func (b *Rebuild) Add(r *ag.Replica, behind []ag.Database) {
	backlog := r.Manager.Backlog
	works := backlog.Advancing() || r.Rebuilding()
	if !works && (!r.Remote.Connected || (!r.Remote.Seeding && len(behind) == 0)) {
		return
	}

	b.Replicas = append(b.Replicas, r.Name)

	position := fmt.Appendln(nil, r.Remote.SeededBytes)
	for _, d := range behind {
		position = fmt.Appendln(position, d.HardenedLSN, d.RedoQueueKB)
	}

	b.Position += string(position)
	// No data flows until the files have their full size, and an older instance manager does not measure a revert.
	createsFiles := r.Remote.SeedingSize > 0 && r.Remote.SeededBytes == 0
	b.Busy = b.Busy || works || createsFiles || (backlog == nil && r.Reverting())
}
