package decide

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// drainSettleTime is how long a drain is seen before the primary leaves. Tools cordon the nodes of a pool one after
	// the other, and the primary must not move to the node that is cordoned next.
	drainSettleTime = 5 * time.Second
	// drainReplicaTimeout is how long the primary waits for a replica that is on its way back, usually from the
	// previous node of the same upgrade. Evictions are blocked meanwhile. It is half of the notice that
	// AWS gives before it stops a spot machine.
	drainReplicaTimeout = time.Minute
	// maxDrainAttempts is how many switchovers one drain may cause. Each one interrupts writes, also if it is aborted.
	maxDrainAttempts = 3
	// drainRetryPause is the pause after the first attempt. It doubles with each further one.
	drainRetryPause = time.Minute
)

// ruleDrain switches over to a replica on a node that stays, when the node of the primary is being drained. Nothing
// forces this switchover, so it waits for a calm moment. If the pod is evicted first, ruleHandover takes over.
func ruleDrain(v *view, d *draft) bool {
	p := v.confirmedPrimary()
	seen := &d.result.Watch.Drain
	switch {
	case p == nil:
		return false
	case !p.Pod.NodeDraining:
		*seen = ag.DrainSighting{}
		return false
	case seen.Replica != p.Name:
		// The attempts still count: an aborted switchover may end on another node that is being drained.
		seen.Replica = p.Name
		seen.Since = v.input.Clock.Ended
	}

	if p.Pod.Terminating || p.Fenced {
		return false
	}

	target, stays := v.drainTarget(p)
	if stays == "" && seen.Attempts >= maxDrainAttempts {
		stays = fmt.Sprintf("%d switchovers did not move it to a node that stays; the events say why", seen.Attempts)
	}

	if stays != "" {
		if seen.Attempts == 0 && v.wholePoolIsDraining() {
			// Tools also uncordon a pool one node after the other, so the time starts again when the first node stays.
			*seen = ag.DrainSighting{}
		}

		d.result.PrimaryStays = stays

		return false
	}

	if pause, why := v.drainPause(p, seen.Attempts); v.timeSince(seen.Since) < pause {
		d.result.PrimaryStays = why
		d.checkAgainIn(min(pause-v.timeSince(seen.Since), drainSettleTime), "the switchover away from node %s",
			p.Pod.Node)

		return false
	}

	d.result.PrimaryStays = d.result.Watch.Move.Holds(v.authority.Epoch, p, v.snapshot.Find(target), v.now)
	if d.result.PrimaryStays != "" {
		return false
	}

	seen.Since = v.input.Clock.Ended
	seen.Attempts = seen.Attempts + 1

	return v.startSwitchover(d, ag.OperationSwitchover, target, drainCause(p), v.policy.SwitchoverMax, nil)
}

// drainPause returns how long the primary waits before the next attempt, and why if that is more than a moment.
func (v *view) drainPause(p *ag.Replica, attempts int) (time.Duration, string) {
	if attempts > 0 {
		return drainRetryPause << (attempts - 1),
			"the last switchover did not move it to a node that stays, and the operator will try again"
	}

	if name := v.returningTarget(p); name != "" {
		return drainReplicaTimeout, "the operator waits up to a minute for " + name + " to catch up"
	}

	return drainSettleTime, ""
}

func drainCause(p *ag.Replica) string { return "node " + p.Pod.Node + " is being drained" }

// nodeStays reports whether the replica's node is not being drained.
func nodeStays(r *ag.Replica) bool { return !r.Pod.NodeDraining }

// wholePoolIsDraining reports whether every replica that could take over automatically is on a node that
// is being drained.
func (v *view) wholePoolIsDraining() bool {
	return !slices.ContainsFunc(v.snapshot.Replicas, func(r ag.Replica) bool {
		return r.Mode == ag.ModeSynchronous && r.Auto && nodeStays(&r)
	})
}

// targetOnStayingNode is the best target of a switchover that is on a node that stays and upgrades no
// database, or nothing.
// During a drain that is a preferred primary, or else the replica that started last: when all nodes are drained in
// turn, its node has had its turn.
func (v *view) targetOnStayingNode() string {
	p := v.leaseHolder()
	lasts := func(r *ag.Replica) bool { return nodeStays(r) && !r.Upgrades(p) }

	best := v.snapshot.Find(v.targetAmong(lasts))
	if best == nil {
		return ""
	}

	for !nodeStays(p) && !slices.Contains(v.policy.Preferred, best.Name) {
		later := v.snapshot.Find(v.targetAmong(func(r *ag.Replica) bool {
			return lasts(r) && !r.RedoesLonger(best) && r.Pod.Container.StartedAt.After(best.Pod.Container.StartedAt)
		}))
		if later == nil {
			break
		}

		best = later
	}

	return best.Name
}

// returningTarget names a replica that is down or catching up, and can become a lasting target. It is ""
// if there is none.
func (v *view) returningTarget(p *ag.Replica) string {
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Name != p.Name &&
			r.Mode == ag.ModeSynchronous &&
			r.Auto &&
			!r.Fenced &&
			(nodeStays(r) || r.Pod.Terminating) &&
			!v.whyNoSwitchoverTo(r).isZero() {
			return r.Name
		}
	}

	return ""
}

// drainTarget returns the replica to which the primary can move now, or else why it stays.
func (v *view) drainTarget(p *ag.Replica) (target, stays string) {
	switch {
	case !v.policy.External:
		return "", "with clusterType NONE the primary moves only on request"
	case !v.policy.Handover && !v.policy.AutoFailover:
		return "", "preStopFailover and automaticFailover are off, so the primary moves only on request"
	}

	t := v.snapshot.Find(v.targetOnStayingNode())
	if t == nil {
		return "", v.whyNoDrainTarget(p)
	}

	if why := v.whySwitchoverMustWait(p, t); why != "" {
		return "", why
	}

	return t.Name, ""
}

// whyNoDrainTarget says of each other replica with data why the primary does not move there.
func (v *view) whyNoDrainTarget(p *ag.Replica) string {
	var parts []string
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Name == p.Name || r.Mode == ag.ModeConfigurationOnly {
			continue
		}

		why := v.whyNoSwitchoverTo(r).why
		switch {
		case !nodeStays(r):
			why = "its node " + r.Pod.Node + " is being drained too"
		case why == "" && r.Upgrades(p):
			why = "it runs a newer major version, from which there is no way back"
		case why == "":
			why = v.whyCannotWin(r, false).why
		}

		parts = append(parts, r.Name+": "+cmp.Or(why, advice.FailoverModeManual))
	}

	if len(parts) == 0 {
		return "no other replica has the data, so writes stop when its pod is evicted"
	}

	return "no replica on another node can take over (" + strings.Join(parts, "; ") + ")"
}

// whySwitchoverMustWait returns what a switchover from p to t would cancel or be aborted by, or "".
func (v *view) whySwitchoverMustWait(p, t *ag.Replica) string {
	switch {
	case len(v.authority.Unfenced) > 0:
		return "an earlier primary is not confirmed stopped yet"
	case !allDatabasesOnline(p):
		return "its databases are not all online"
	case t.Local.Sequence != p.Local.Sequence:
		return t.Name + " has not received the newest configuration yet"
	}

	for i := range v.snapshot.Replicas {
		switch r := &v.snapshot.Replicas[i]; {
		case r.Remote == nil:
		case r.Remote.Seeding:
			return r.Name + " is being seeded, and a switchover would start that again"
		case r.Reverting():
			return r.Name + " is reverting a database, and a switchover would start that again"
		case r.Pod.Terminating && r.Remote.Connected:
			return r.Name + " is stopping"
		}
	}

	for _, db := range p.Local.Databases {
		if findDatabase(t.Remote.Databases, db.Name) == nil {
			return "database " + db.Name + " is joining the group"
		}
	}

	if i := slices.IndexFunc(v.input.Memory.Setup, ag.SetupStep.UnderWay); i >= 0 {
		return "the step \"" + v.input.Memory.Setup[i].Step + "\" is in progress"
	}

	if i := slices.IndexFunc(p.Local.UserDatabases, func(db ag.UserDatabase) bool {
		return db.State == ag.DatabaseRestoring
	}); i >= 0 {
		return "database " + p.Local.UserDatabases[i].Name + " is being restored"
	}

	return ""
}

// ungroupedDatabasesText names the primary's databases outside the group, for the event of a switchover. It is ""
// if there are none.
func ungroupedDatabasesText(p *ag.Replica) string {
	var names []string
	for _, db := range p.Local.UserDatabases {
		if !db.Grouped {
			names = append(names, db.Name)
		}
	}

	if len(names) == 0 {
		return ""
	}

	return ". These databases are not in the group and stay on " + p.Name + ": " + strings.Join(names, ", ")
}
