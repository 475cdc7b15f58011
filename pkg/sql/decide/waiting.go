package decide

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// commitWaitGracePeriod is how long commits may wait for a secondary that comes back by itself, as
	// after a restart, before people are told.
	commitWaitGracePeriod = 15 * second
	// loweringTimeout is what a durability that is lowered may take besides, before the same: longer
	// than that means that lowering hangs.
	loweringTimeout = 60 * second
	// commitsBlockedPrefix begins the message of such a block.
	commitsBlockedPrefix = "commits are blocked: "
)

// ruleCommitsWait says that the primary acknowledges nothing where fewer secondaries are
// SYNCHRONIZED than commits wait for: the user's durability at work, but a person must not have to
// guess it. It changes nothing: what brings the secondaries back is the ladder's.
func ruleCommitsWait(v *view, d *draft) bool {
	w := &d.result.Watch

	p := v.confirmedPrimary()
	why := ""
	if p != nil && v.authority.Operation == nil {
		why = cmp.Or(v.whyDatabaseNeverOpens(p), v.whyCommitsWait(p))
	}

	switch op := v.authority.Operation; {
	case op != nil && op.Target == v.authority.LastPrimary:
		return false // the last primary is promoted again: commits have waited since before
	case why == "":
		w.CommitsWait = 0
		return false
	case w.CommitsWait == 0:
		w.CommitsWait = v.input.Clock.Ended
	}

	if left := v.allowedCommitWait() - v.timeSince(w.CommitsWait); left > 0 {
		d.checkAgainIn(left, "the secondaries that commits wait for")
		return false
	}

	if !d.hasBlock(ag.ReasonCommitPending) && !d.hasBlock(ag.ReasonCommitsWait) && !v.configurationCommitIsStuck(p) {
		d.addBlock(ag.ReasonCommitsWait, "", p.Name, "%s", why)
	}

	return false
}

func (v *view) allowedCommitWait() time.Duration {
	if v.durabilityIsFixed() {
		return commitWaitGracePeriod
	}

	return max(v.policy.RelaxAfter, commitWaitGracePeriod) + loweringTimeout
}

// durabilityIsFixed: the number is the user's, and stays.
func (v *view) durabilityIsFixed() bool { return v.policy.Required || v.policy.K >= 0 }

// whyDatabaseNeverOpens is why a database never opens on this primary, or nothing: a person has forced a replica whose
// copy had not joined the group. No secondary is helped under such a primary.
func (v *view) whyDatabaseNeverOpens(p *ag.Replica) string {
	for _, db := range p.Local.Databases {
		if db.State != ag.DatabaseRestoring || isInGroup(p, db.Name) {
			continue
		}

		way := "bring back a replica that has it, and force a failover to that one"
		if r := v.mostCompleteReplica(); r != nil {
			way = "force a failover to a replica that has it" + v.forceAdvice(r.Name)
		}

		return fmt.Sprintf(commitsBlockedPrefix+"database %s is RESTORING outside the group on the primary; %s",
			db.Name, way)
	}

	return ""
}

// whyCommitsWait is why commits wait on this primary, or nothing.
func (v *view) whyCommitsWait(p *ag.Replica) string {
	k := int(p.Local.RequiredToCommit)
	have := 0

	if k < 1 || len(p.Local.Databases) == 0 {
		return ""
	}

	var missing []string
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Name == p.Name || r.Mode != ag.ModeSynchronous {
			continue
		}

		switch x := v.whyNotSynchronized(withServedDatabasesOnly(r, p)); {
		case x.isZero():
			have++
		case !isReachable(r):
			missing = append(missing, r.Name+": "+unreachableText(r))
		default:
			missing = append(missing, r.Name+": "+x.why)
		}
	}

	if have >= k {
		return ""
	}

	way := "the durability can be lowered in the spec"
	switch {
	case !v.policy.External: // removing the field leaves the number as it is
		way = fmt.Sprintf("with clusterType NONE, only spec.requiredSynchronizedSecondariesToCommit changes that "+
			"number: set it to %d", have)
	case !v.durabilityIsFixed():
		way = "the instance manager has not lowered that number yet, for which a majority of the replicas " +
			"must be connected"
	}

	return fmt.Sprintf(commitsBlockedPrefix+"%d synchronized secondaries required, %d available; %s; %s%s",
		k, have, strings.Join(missing, "; "), way, disconnectedText(v.policy, v.snapshot, p))
}
