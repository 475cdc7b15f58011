//go:build linux

package simulation

import (
	"fmt"
	"time"
)

// knownLimit is the one loss that is no fault of the product: commits that a person has put at risk, by a FORCE or
// FAILOVER in T-SQL or by putting a volume back from a snapshot. One writer, no discarded copy and a way out are owed
// all the same, so the run goes on and is checked as any other. Everything here runs with mu held.
type knownLimit struct {
	// atRisk are the commits that a restore has taken off a volume, and those that a replica has acknowledged
	// which a person had promoted and the Lease did not name.
	atRisk map[int64]bool
	// manuallyPromoted are the replicas whose newest promotion was a person's T-SQL.
	manuallyPromoted map[*node]bool
	// met describes each loss of this kind.
	met []string
}

// manualFailoverWindow is how long after a person's FAILOVER a promotion of that replica counts as its effect.
const manualFailoverWindow = 30 * time.Second

// recordPromotion hears of a server that has become PRIMARY.
func (l *knownLimit) recordPromotion(n *node) {
	l.manuallyPromoted[n] = n.forced || (n.failedOver > 0 && n.c.w.now()-n.failedOver < manualFailoverWindow)
}

// recordCommit hears of a commit, and of who holds the Lease.
func (l *knownLimit) recordCommit(n *node, v int64, holder string) {
	if l.manuallyPromoted[n] && holder != n.name {
		l.atRisk[v] = true
	}
}

// recordRestore hears of a volume that is about to hold no more than left.
func (l *knownLimit) recordRestore(n *node, left map[int64]bool) {
	for v := range hardenedValues(n.disk) {
		if !left[v] {
			l.atRisk[v] = true
		}
	}
}

// explainsLoss tells whether a person is behind every commit that a new primary lacks: each was at risk, or the
// replica's log goes on from a FORCE by hand that was never confirmed.
func (l *knownLimit) explainsLoss(n *node, missing []int64) bool {
	if n.forcedRun != "" && n.disk.Forced(database) {
		return true
	}

	for _, v := range missing {
		if !l.atRisk[v] {
			return false
		}
	}

	return true
}

// recordLoss counts the loss apart.
func (l *knownLimit) recordLoss(w *world, loss string) {
	text := fmt.Sprintf("known limit, a loss after T-SQL by hand or a restored volume: %s", loss)
	w.fact("CHECK", "%s", text)
	l.met = append(l.met, text)
}
