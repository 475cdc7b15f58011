//go:build linux

package simulation

import (
	"cmp"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// outage is a time in which a database took no commit through the write Service.
type outage struct {
	database string
	from, to time.Duration
	// serverWork is the part in which the server that ended it was promoted or recovered this database.
	// Abandoned attempts do not count.
	serverWork time.Duration
	endedBy    *node
}

// outageLog measures the outages of a run, if the plan asks for that. Everything here runs with mu held.
type outageLog struct {
	checker *checker
	since   map[string]time.Duration
	ended   []outage
}

// beginOutage notes the start of an outage, unless one is in progress or outages are not measured.
func (o *outageLog) beginOutage(database string, at time.Duration) {
	schedule := o.checker.cluster.faults.plan

	isMeasured := schedule.class == classOneFault || (schedule.size != nil && schedule.size.measuresOutages)
	if isMeasured && o.checker.isWatching && o.since[database] == 0 {
		o.since[database] = at
	}
}

// onRoleChanged begins an outage of every database when no primary is left.
func (o *outageLog) onRoleChanged() {
	if c := o.checker.cluster; c.currentPrimary() == nil {
		for _, name := range c.topology.databasesWithClients() {
			o.beginOutage(name, c.world.now())
		}
	}
}

// recordWrite records the outcome of a write. A failed or slow write begins an outage. A commit through the write
// Service ends one, if it was sent during the outage.
func (o *outageLog) recordWrite(client *writer, sent time.Duration, committed bool) {
	c := o.checker.cluster
	served := committed && client.node == c.labelledPrimary()
	if !served || c.world.now()-sent > time.Second {
		o.beginOutage(client.database, sent)
	}

	if from := o.since[client.database]; served && from > 0 && sent >= from {
		o.ended = append(
			o.ended,
			outage{database: client.database, from: from, to: c.world.now(), endedBy: client.node},
		)
		delete(o.since, client.database)
	}
}

// listEnded returns the outages that have ended, each with the time that the server's own work took. A recovery during
// a promotion counts once.
func (o *outageLog) listEnded() []outage {
	work := slices.SortedFunc(slices.Values(o.checker.work.finished), func(a, b workAttempt) int {
		return cmp.Compare(a.from, b.from)
	})
	for i := range o.ended {
		current := &o.ended[i]
		counted := current.from
		for _, task := range work {
			recoversDatabase := task.Kind == engine.WorkRecovery && task.Database == current.database
			if task.node == current.endedBy && (task.Kind == engine.WorkPromotion || recoversDatabase) {
				current.serverWork += max(0, min(task.to, current.to)-max(task.from, counted))
				counted = max(counted, task.to)
			}
		}
	}

	return o.ended
}
