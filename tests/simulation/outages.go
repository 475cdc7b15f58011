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
	if s := o.k.c.faults.plan.size; s != nil && s.measured && o.k.watched && o.since[database] == 0 {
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
func (o *outages) recordWrite(wr *writer, sent time.Duration, committed bool) {
	c := o.k.c
	served := committed && wr.node == c.labelledPrimary()
	if !served || c.w.now()-sent > time.Second {
		o.beginOutage(wr.database, sent)
	}

	if from := o.since[wr.database]; served && from > 0 && sent >= from {
		o.ended = append(o.ended, outage{database: wr.database, from: from, to: c.w.now(), by: wr.node})
		delete(o.since, wr.database)
	}
}

// listEnded returns the outages that have ended, each with the time that the server's own work took. A recovery during
// a promotion counts once.
func (o *outages) listEnded() []outage {
	work := slices.SortedFunc(slices.Values(o.k.work.finished), func(a, b piece) int {
		return cmp.Compare(a.from, b.from)
	})
	for i := range o.ended {
		x := &o.ended[i]
		counted := x.from
		for _, p := range work {
			if p.node == x.by &&
				(p.Kind == engine.WorkPromotion || (p.Kind == engine.WorkRecovery && p.Database == x.database)) {
				x.own += max(0, min(p.to, x.to)-max(p.from, counted))
				counted = max(counted, p.to)
			}
		}
	}

	return o.ended
}
