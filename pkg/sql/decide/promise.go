package decide

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
)

// hasPromised: the replica has stopped following whatever primary it had, and does not follow
// again by itself. It has answered OFFLINE in this fencing (docs/adr/0012-promise.md), and is
// RESOLVING, which it stays over a restart (FG 0.3 no. 2). RESOLVING alone is no promise: a
// secondary may get there by itself when its primary is lost, and back when that returns
// (FG 11 no. 9, docs/adr/0023-promises-are-answers.md).
func (v *view) hasPromised(r *ag.Replica) bool {
	if !isReachable(r) || r.Local.Role != ag.RoleResolving {
		return false
	}

	return v.hasConfirmedOffline(r) || v.omits("R11 answer")
}

// hasConfirmedOffline: it has answered OFFLINE in this fencing.
func (v *view) hasConfirmedOffline(r *ag.Replica) bool {
	op := v.authority.Operation
	return op != nil && op.Promises.Has(r.Name, v.authority.Epoch)
}

// promiseStatus is R11 for this candidate: whether enough synchronous secondaries have stopped
// following an old primary whose death is not proven.
type promiseStatus struct {
	// toAsk are those that are to stop following now.
	toAsk []string
	// kept tells whether enough have, the candidate among them, and none has broken it.
	kept bool
	// oldPrimary is whom they followed.
	oldPrimary string
	why        string
	// waitingFor is what is waited for, as what follows "waiting for".
	waitingFor string
}

func (v *view) checkPromises(to *ag.Replica, fences []fence) promiseStatus {
	old := ""
	for _, f := range fences {
		if f.proof != ag.ProofDeath &&
			f.proof != ag.ProofRefused &&
			f.grant.Run.Replica != to.Name &&
			v.mayHaveBeenPrimary(f.grant) {
			old = cmp.Or(f.grant.Run.Replica, "the old primary")
		}
	}

	if old == "" || v.omits("R11") {
		return promiseStatus{kept: true}
	}

	p := promiseStatus{oldPrimary: old}
	have := 0

	broken := false
	var resolving []string
	for _, r := range v.possibleFollowers() {
		switch {
		case v.hasPromised(r):
			if r.Mode == ag.ModeSynchronous {
				have++
			}

			continue
		case !mayFollow(r):
			continue
		case r.Local.Role == ag.RoleResolving:
			resolving = append(resolving, r.Name)
		}

		p.toAsk = append(p.toAsk, r.Name)
		broken = broken || v.hasConfirmedOffline(r)
	}

	need := v.promisesNeeded()
	p.kept = v.hasPromised(to) && have >= need && !v.witnessMayStillFollow() && !broken

	p.why = fmt.Sprintf("%d of %d needed synchronous secondaries have stopped following %s", have, need, old)
	p.waitingFor = fmt.Sprintf("synchronous secondaries to stop following %s: %d of %d needed have", old, have, need)
	if v.authority.Operation.Promises.Epoch != v.authority.Epoch && v.wouldPromisesSuffice(to, resolving) {
		p.toAsk = resolving // the first round: readers elsewhere keep their connections
	}

	return p
}

// promisesNeeded is R11's number: Ns - k, at least one and never all.
func (v *view) promisesNeeded() int {
	ns := len(v.authority.Rule.Set)
	return max(min(ns-int(v.authority.Rule.K), ns-1), 1)
}

// wouldPromisesSuffice: with the promises of these, who are RESOLVING, no other replica is needed.
func (v *view) wouldPromisesSuffice(to *ag.Replica, resolving []string) bool {
	have := 0
	for _, r := range v.possibleFollowers() {
		given := v.hasPromised(r) || contains(resolving, r.Name)
		switch {
		case given && r.Mode == ag.ModeSynchronous:
			have++
		case !given &&
			mayFollow(r) &&
			(r.Name == to.Name || r.Mode == ag.ModeConfigurationOnly || v.hasConfirmedOffline(r)):
			return false
		}
	}

	return have >= v.promisesNeeded()
}

// possibleFollowers are those that may follow an old primary and harden for it or vote for it: the
// witness stops too.
func (v *view) possibleFollowers() []*ag.Replica {
	var out []*ag.Replica
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if (r.Mode == ag.ModeSynchronous && v.authority.Rule.Has(r.Name)) || r.Mode == ag.ModeConfigurationOnly {
			out = append(out, r)
		}
	}

	return out
}

// mayFollow: it is reached, and follows a primary or may do so again.
func mayFollow(r *ag.Replica) bool {
	return isReachable(r) && (r.Local.Role == ag.RoleSecondary || r.Local.Role == ag.RoleResolving)
}

// requestPromises takes everybody who is reached and may follow the old primary offline at once,
// and records who has answered. It continues during the wait for the write lease to end.
func (v *view) requestPromises(d *draft, op *ag.Operation, p promiseStatus) {
	next := v.authority.Clone()

	next.Operation = v.withStep(op, op.Phase, "%s told to stop following %s", strings.Join(p.toAsk, ", "), p.oldPrimary)
	given := ag.Promises{Epoch: v.authority.Epoch}
	for i := range v.snapshot.Replicas {
		if r := &v.snapshot.Replicas[i]; contains(p.toAsk, r.Name) || v.hasConfirmedOffline(r) {
			given.Replicas = append(given.Replicas, r.Name)
		}
	}

	next.Operation.Promises = given
	d.addAction(ag.Promise{Replicas: p.toAsk})
	d.addAction(ag.Swap{Next: next, Why: "stopped following " + p.oldPrimary})

	if v.timeInPhase() > offlineTimeout {
		d.addBlock(ag.ReasonPromiseMissing, "R11", "", "%s", p.why)
	}

	d.checkAgainSoon("%s", p.waitingFor)
}

func (v *view) witnessMayStillFollow() bool {
	w := v.witnessReplica()
	return mayFollow(w) && !v.hasPromised(w)
}

// rivalPrimary is a replica that may still be PRIMARY and that r might follow if its promise ended now, or
// nothing. SET (ROLE = SECONDARY) names no primary, and r cannot hear of the new one. The wait has
// not ended the old one's write lease if its machine was paused together with its clocks.
func (v *view) rivalPrimary(r, primary *ag.Replica) string {
	if r.Local.Role != ag.RoleResolving || !repair.CutOff(r, primary) || v.omits("R11 reach") {
		return ""
	}

	for _, name := range v.authority.Stale {
		if old := v.snapshot.Find(name); old != nil && name != primary.Name && !hasOtherRole(old) {
			return name
		}
	}

	return ""
}
