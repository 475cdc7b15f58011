//go:build linux

package simulation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// blocks are what the resource's status names, and what the acting controller has said in its newest
// pass: a PRIMARY that may not acknowledge anything is told of by a condition only.
func (k *checker) blocks() []ag.Block {
	var all []ag.Block
	if m := k.c.api.group.Status.Memory; m != nil {
		for _, b := range m.Blocks {
			all = append(all, ag.Block{Reason: b.Reason, Rule: ag.Rule(b.Rule), Replica: b.Replica, Message: b.Message})
		}
	}
	if l := k.c.faults.leader(); l != nil && l.known {
		for _, b := range append(slices.Clone(l.report.Decision.Blocks), l.report.Setup.Blocks...) {
			if !slices.Contains(all, b) {
				all = append(all, b)
			}
		}
	}
	return all
}

// leftBehind: the primary waits for as many secondaries as the user wants, and the block names one
// whose copy cannot go on from the primary's log, which a person must have seeded anew.
func (k *checker) leftBehind(n *node, b ag.Block) bool {
	p := k.c.primary()
	return p != nil && p != n && b.Reason == ag.ReasonAttemptsUsedUp && b.Replica == n.name && strings.Contains(b.Message, "automaticReseed") &&
		(k.c.topology.k != nil || k.c.topology.require) && !p.disk.LogReaches(database, n.disk)
}

// setupWaitsForTheGone: a resource that was made anew adopts no group before every replica has told what
// it holds; the status names those that it waits for.
func (k *checker) setupWaitsForTheGone() bool {
	l := k.c.faults.leader()
	if k.c.generation == 0 || l == nil || !l.known || l.report.Memory.Initialized {
		return false
	}
	for _, n := range k.c.nodes {
		for _, waited := range l.report.Setup.Waiting {
			if n.gone && strings.Contains(waited, n.name) {
				return true
			}
		}
	}
	return false
}

// stuck says why a group that cannot be written is a dead end; "" when it is blocked for a true reason.
func (k *checker) stuck() string {
	if k.working() {
		return ""
	}
	c := k.c
	blocks, waits := "", false
	for _, b := range k.blocks() {
		blocks += fmt.Sprintf("; %s %s %s: %s", b.Rule, b.Reason, b.Replica, b.Message)
		if k.byHand && (b.Reason == ag.ReasonCopySuspended || b.Reason == ag.ReasonForcedByHand || b.Reason == ag.ReasonTwoPrimaries ||
			b.Reason == ag.ReasonAttemptsUsedUp && strings.Contains(b.Message, "was forced to primary")) {
			return "" // after FORCE only a person can tell which copies are still needed
		}
		if b.Reason == ag.ReasonTwoPrimaries && c.faults.handed {
			return "" // a person's FAILOVER, of which the numbers do not prove what it has left behind
		}
		if b.Reason == ag.ReasonCommitsWait {
			waits = true
			continue // true, but it does not tell why they do not follow
		}
		for _, n := range c.nodes {
			if (n.gone || n.lost) && (b.Replica == n.name || strings.Contains(b.Message, n.name)) || k.leftBehind(n, b) {
				return ""
			}
		}
	}
	if k.setupWaitsForTheGone() {
		return ""
	}
	roles := ""
	gone := 0
	for _, n := range c.nodes {
		role := "down"
		if n.server != nil && !n.server.dead {
			role = n.server.role
		}
		if n.gone {
			gone++
		}
		roles += " " + n.name + "=" + role
	}
	if p := c.primary(); p != nil && gone > 0 && waits && (c.topology.k != nil || c.topology.require) {
		return "" // it waits for secondaries, as the user wants, and says so
	}
	return fmt.Sprintf("not writable %s after all faults ended;%s%s", (c.w.now() - c.faults.plan.heal).Round(time.Second), roles, blocks)
}
