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
	// own is the part in which the server that ended it was promoted or recovered this database.
	// Abandoned attempts do not count.
	own time.Duration
	by  *node
}

// outages measures the outages of a run, if the plan asks for that. Everything here runs with mu held.
type outages struct {
	k     *checker
	since map[string]time.Duration
	ended []outage
}

func (o *outages) beginOutage(database string, at time.Duration) {
	size := o.k.c.faults.plan.size
	isMeasured := size != nil && size.measured
	if isMeasured && o.k.watched && o.since[database] == 0 {
		o.since[database] = at
	}
}

// roleChanged begins an outage of every database when no primary is left.
func (o *outages) roleChanged() {
	if c := o.k.c; c.primary() == nil {
		for _, name := range c.topology.written() {
			o.beginOutage(name, c.w.now())
		}
	}
}

// recordWrite records the outcome of a write. A failed or slow write begins an outage. A commit through the write
// Service ends one, if it was sent during the outage.
func (o *outages) recordWrite(client *writer, sent time.Duration, committed bool) {
	c := o.k.c
	served := committed && client.node == c.labelledPrimary()
	if !served || c.w.now()-sent > time.Second {
		o.beginOutage(client.database, sent)
	}

	if from := o.since[client.database]; served && from > 0 && sent >= from {
		o.ended = append(o.ended, outage{database: client.database, from: from, to: c.w.now(), by: client.node})
		delete(o.since, client.database)
	}
}

// listEnded returns the outages that have ended, each with the time that the server's own work took. A recovery during
// a promotion counts once.
func (o *outages) listEnded() []outage {
	work := slices.SortedFunc(slices.Values(o.k.work.finished), func(a, b piece) int {
		return cmp.Compare(a.from, b.from)
	})
	for i := range o.ended {
		current := &o.ended[i]
		counted := current.from
		for _, task := range work {
			recoversDatabase := task.Kind == engine.WorkRecovery && task.Database == current.database
			if task.node == current.by && (task.Kind == engine.WorkPromotion || recoversDatabase) {
				current.own += max(0, min(task.to, current.to)-max(task.from, counted))
				counted = max(counted, task.to)
			}
		}
	}

	return o.ended
}
