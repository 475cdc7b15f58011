package decide

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// portClosedGracePeriod is how long a primary may stay isolated, after SQL Server's session timeout, when no other
	// replica can connect to its endpoint's port.
	portClosedGracePeriod = 4 * second
	// portOpenGracePeriod is the same when that port accepts connections, as it does behind a proxy. The replicas may
	// also just have restarted, and the repair steps get time to reconnect them.
	portOpenGracePeriod = 30 * second
	// isolationPause is the least time between two moves for this reason, so that a network that fails in
	// changing ways does not pass the role around.
	isolationPause = 10 * time.Minute
)

// ruleIsolated replaces a primary that holds the Lease but cannot commit, because it is cut off from a
// majority of the replicas, while those can reach each other. This is an ordinary failover: the primary is
// taken offline, or fenced by the full wait if it does not answer here either, and it is no candidate.
func ruleIsolated(v *view, d *draft) bool {
	p := v.leaseHolder()
	if p == nil || !v.policy.External || !v.policy.AutoFailover || !v.holderIsIsolated(p) {
		return false
	}

	b := v.holdElection(electionOptions{assumeLost: []string{p.Name}})

	patience, together := v.successorsReachMajority(p, b.counted)
	if !together {
		return false
	}

	d.result.Watch.Isolated = cmp.Or(v.watch.Isolated, v.input.Clock.Ended)
	if left := patience - v.timeSince(d.result.Watch.Isolated); left > 0 {
		d.checkAgainIn(left, "a failover away from %s, which is cut off from its secondaries", p.Name)
		return false
	}

	if last := v.input.Memory.IsolatedAt; !last.IsZero() && timeBetween(last, v.now) < isolationPause {
		return v.explainNoFailover(d, p,
			"before "+humanize.RFC3339(last.Add(isolationPause))+
				", ten minutes after the last failover for this reason")
	}

	cause := fmt.Sprintf("%s is cut off from its secondaries (port %s) and cannot commit",
		p.Name, v.policy.EndpointPort())
	if b.winner != "" {
		d.result.Memory.IsolatedAt = v.now
		return v.nominateWinner(d, b, ag.OperationFailover, cause, nil, false)
	}

	// The record says that commits may have waited for no secondary. Only a comparison with the primary
	// itself (R20) can prove another replica complete, and a switchover repeats it after OFFLINE.
	for _, t := range v.countedSecondaries(p) {
		if isPrimary(p) &&
			v.whyCannotWin(t, false).isZero() &&
			v.whyPrimaryIsDisputed().isZero() &&
			unmarkedDatabase(t) == "" &&
			v.whyTargetIsIncomplete(t, p) == "" {
			d.result.Memory.IsolatedAt = v.now
			return v.startSwitchover(d, ag.OperationHandover, t.Name, cause, v.policy.SwitchoverMax, nil)
		}
	}

	return v.explainNoFailover(d, p, "because no other replica is proven to have every commit")
}

// explainNoFailover tells people why the failover that they expect does not happen.
func (v *view) explainNoFailover(d *draft, p *ag.Replica, why string) bool {
	d.addBlock(ag.ReasonCommitsWait, "", p.Name,
		commitsBlockedPrefix+"it is cut off from its secondaries, and %s %s. %s",
		advice.NotReplaced, why, checkNetworkAdvice(v.policy))

	return false
}

// holderIsIsolated tells whether the holder is cut off from a majority of the voters. A primary that
// answers says so itself, and that it waits for a quorum. For one that only renews its Lease, the
// instance managers of the others say so.
func (v *view) holderIsIsolated(p *ag.Replica) bool {
	voters := v.votingReplicas()

	disconnected := 0
	cutOff := 0
	for _, r := range voters {
		if r.Name != p.Name && r.Remote != nil && !r.Remote.Connected {
			disconnected++
		}

		if r.Manager.CutOffFrom == p.Name {
			cutOff++
		}
	}

	if v.holderState() == holderUnreachable {
		return v.watch.Reads.Counted == 1 &&
			!v.authority.NoWriteLease &&
			v.authority.Rule.K > 0 &&
			cutOff > len(voters)/2
	}

	return v.confirmedPrimary() != nil && p.Local.CommitPendingFor > 0 && len(voters)-disconnected <= len(voters)/2
}

// successorsReachMajority tells whether each of the possible successors can reach a majority of the voters without the
// primary, by what its instance manager reports, and how long the primary is given to reconnect.
func (v *view) successorsReachMajority(p *ag.Replica, successors []string) (patience time.Duration, together bool) {
	voters := v.votingReplicas()
	patience = portClosedGracePeriod
	for _, name := range successors {
		m := v.snapshot.Find(name).Manager
		votes := 1
		for _, r := range voters {
			if r.Name != p.Name && hasOtherRole(r) && slices.Contains(m.Reaches, r.Name) {
				votes++
			}
		}

		if votes <= len(voters)/2 {
			return 0, false
		}

		if m.CutOffFrom != p.Name {
			patience = portOpenGracePeriod
		}
	}

	return patience, len(successors) > 0
}

// votingReplicas are the replicas that vote on changes of the group's configuration: the synchronous ones
// and the witness.
func (v *view) votingReplicas() []*ag.Replica {
	var out []*ag.Replica
	for i := range v.snapshot.Replicas {
		if r := &v.snapshot.Replicas[i]; r.Mode != ag.ModeAsynchronous {
			out = append(out, r)
		}
	}

	return out
}
