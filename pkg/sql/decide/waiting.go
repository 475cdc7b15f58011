package decide

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// commitsPatience is how long commits may wait for a secondary that comes back by itself, as
	// after a restart, before people are told.
	commitsPatience = 15 * second
	// loweringTakes is what a durability that is lowered may take besides, before the same: longer
	// than that means that lowering hangs.
	loweringTakes = 60 * second
	// commitsAreBlocked begins the message of such a block.
	commitsAreBlocked = "commits are blocked: "
)

// ruleCommitsWait says that the primary acknowledges nothing where fewer secondaries are
// SYNCHRONIZED than commits wait for: the user's durability at work, but a person must not have to
// guess it. It changes nothing: what brings the secondaries back is the ladder's.
func ruleCommitsWait(v *view, d *draft) bool {
	w := &d.d.Watch

	p := v.primary()
	why := ""
	if p != nil && v.auth.Operation == nil {
		why = cmp.Or(v.withoutCopy(p), v.tooFew(p))
	}

	switch op := v.auth.Operation; {
	case op != nil && op.Target == v.auth.LastPrimary:
		return false // the last primary is promoted again: commits have waited since before
	case why == "":
		w.CommitsWait = 0
		return false
	case w.CommitsWait == 0:
		w.CommitsWait = v.in.Clock.Ended
	}

	if left := v.commitsPatience() - v.since(w.CommitsWait); left > 0 {
		d.wait(left, "the secondaries that commits wait for")
		return false
	}

	if !d.blocked(ag.ReasonCommitPending) && !d.blocked(ag.ReasonCommitsWait) && !v.commitStuck(p) {
		d.block(ag.ReasonCommitsWait, "", p.Name, "%s", why)
	}

	return false
}

func (v *view) commitsPatience() time.Duration {
	if v.neverLowered() {
		return commitsPatience
	}

	return max(v.pol.RelaxAfter, commitsPatience) + loweringTakes
}

// neverLowered: the number is the user's, and stays.
func (v *view) neverLowered() bool { return v.pol.Required || v.pol.K >= 0 }

// withoutCopy is why a database never opens on this primary, or nothing: a person has forced a replica whose copy
// had not joined the group. No secondary is helped under such a primary.
func (v *view) withoutCopy(p *ag.Replica) string {
	for _, db := range p.Local.Databases {
		if db.State != ag.DatabaseRestoring || grouped(p, db.Name) {
			continue
		}

		way := "bring back a replica that has it, and force a failover to that one"
		if r := v.fullest(); r != nil {
			way = "force a failover to a replica that has it" + v.force(r.Name)
		}

		return fmt.Sprintf(commitsAreBlocked+"database %s is RESTORING outside the group on the primary; %s",
			db.Name, way)
	}

	return ""
}

// tooFew is why commits wait on this primary, or nothing.
func (v *view) tooFew(p *ag.Replica) string {
	k := int(p.Local.RequiredToCommit)
	have := 0

	if k < 1 || len(p.Local.Databases) == 0 {
		return ""
	}

	var missing []string
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if r.Name == p.Name || r.Mode != ag.ModeSynchronous {
			continue
		}

		switch x := v.notSynchronized(inServedDatabases(r, p)); {
		case x.none():
			have++
		case !reached(r):
			missing = append(missing, r.Name+": "+reachText(r))
		default:
			missing = append(missing, r.Name+": "+x.why)
		}
	}

	if have >= k {
		return ""
	}

	way := "the durability can be lowered in the spec"
	switch {
	case !v.pol.External: // removing the field leaves the number as it is
		way = fmt.Sprintf("with clusterType NONE, only spec.requiredSynchronizedSecondariesToCommit changes that "+
			"number: set it to %d", have)
	case !v.neverLowered():
		way = "the instance manager has not lowered that number yet, for which a majority of the replicas " +
			"must be connected"
	}

	return fmt.Sprintf(commitsAreBlocked+"%d synchronized secondaries required, %d available; %s; %s%s",
		k, have, strings.Join(missing, "; "), way, disconnected(v.pol, v.snap, p))
}
