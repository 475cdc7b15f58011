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

// ruleDrain switches over to a replica on a node that stays, when the node of the primary is being drained. This
// switchover is not urgent, so it waits until it disturbs nothing. If the pod is evicted first, ruleHandover acts.
func ruleDrain(v *view, d *draft) verdict {
	primary := v.confirmedPrimary()
	if primary == nil {
		return tryNextRule
	}

	// drain is carried from pass to pass. It says since when this drain is seen, and how many switchovers it has
	// caused.
	drain := &d.nextWatch.Drain
	if !primary.Pod.NodeDraining {
		*drain = ag.DrainSighting{}
		return tryNextRule
	}

	if drain.Replica != primary.Name {
		// The time starts again for another primary, but Attempts is kept: an aborted switchover may end on another
		// node that is being drained.
		drain.Replica = primary.Name
		drain.Since = v.input.Clock.Ended
	}

	if primary.Pod.Terminating || primary.Fenced {
		return tryNextRule // ruleHandover is responsible.
	}

	target, whyItStays := v.drainTarget(primary)
	if whyItStays == "" && drain.Attempts >= maxDrainAttempts {
		whyItStays = fmt.Sprintf("%d switchovers did not move it to a node that stays; the events say why",
			drain.Attempts)
	}

	if whyItStays != "" {
		if drain.Attempts == 0 && v.wholePoolIsDraining() {
			// Every node is cordoned, and tools uncordon them one after the other. Restart the time, so that the
			// primary does not leave just before its own node is uncordoned.
			*drain = ag.DrainSighting{}
		}

		d.result.PrimaryStays = whyItStays

		return tryNextRule
	}

	pause, whyItPauses := v.drainPause(primary, drain.Attempts)
	if remaining := pause - v.timeSince(drain.Since); remaining > 0 {
		d.result.PrimaryStays = whyItPauses
		d.checkAgainIn(min(remaining, drainSettleTime), "the switchover away from node %s", primary.Pod.Node)

		return tryNextRule
	}

	// A long redo queue or a large open transaction would prolong the outage, so the switchover waits for them.
	d.result.PrimaryStays = d.nextWatch.Move.WhyWait(v.authority.Epoch, primary, v.snapshot.Find(target), v.now)
	if d.result.PrimaryStays != "" {
		return tryNextRule
	}

	drain.Since = v.input.Clock.Ended
	drain.Attempts++

	return v.startSwitchover(d, ag.OperationSwitchover, target, drainCause(primary), v.policy.MaxSwitchoverDelay, nil)
}

// drainPause returns how long the primary waits before the next attempt to switch over. why explains any pause that is
// longer than drainSettleTime.
func (v *view) drainPause(primary *ag.Replica, attempts int) (pause time.Duration, why string) {
	if attempts > 0 {
		// The pause doubles with each attempt.
		return drainRetryPause << (attempts - 1),
			"the last switchover did not move it to a node that stays, and the operator will try again"
	}

	if name := v.returningTarget(primary); name != "" {
		return drainReplicaTimeout, "the operator waits up to a minute for " + name + " to catch up"
	}

	return drainSettleTime, ""
}

func drainCause(primary *ag.Replica) string { return "node " + primary.Pod.Node + " is being drained" }

// nodeStays reports whether the replica's node is not being drained.
func nodeStays(r *ag.Replica) bool { return !r.Pod.NodeDraining }

// wholePoolIsDraining reports whether every replica that could take over automatically is on a node that
// is being drained.
func (v *view) wholePoolIsDraining() bool {
	return !slices.ContainsFunc(v.snapshot.Replicas, func(r ag.Replica) bool {
		return r.Mode == ag.ModeSynchronous && r.AutoFailover && nodeStays(&r)
	})
}

// targetOnStayingNode returns the best target for a switchover, or "". The target's node must not be being drained. The
// target must not run a newer major version either, because its promotion would upgrade the databases for good.
func (v *view) targetOnStayingNode() string {
	primary := v.leaseHolder()
	isSuitable := func(r *ag.Replica) bool { return nodeStays(r) && !r.Upgrades(primary) }

	best := v.snapshot.Find(v.targetAmong(isSuitable))
	if best == nil {
		return ""
	}

	if nodeStays(primary) {
		return best.Name
	}

	// The primary's node is being drained. Unless the spec prefers the best target, look for one whose container
	// started later. When all nodes are drained in turn, the node of the youngest container has already had its turn.
	for !slices.Contains(v.policy.PreferredPrimaries, best.Name) {
		startedLater := func(r *ag.Replica) bool {
			isYounger := r.Pod.Container.StartedAt.After(best.Pod.Container.StartedAt)
			return isSuitable(r) && !r.RedoesLonger(best) && isYounger
		}

		younger := v.snapshot.Find(v.targetAmong(startedLater))
		if younger == nil {
			break
		}

		best = younger
	}

	return best.Name
}

// returningTarget returns a replica that is down or catching up, and could then take over on a node that stays, or "".
func (v *view) returningTarget(primary *ag.Replica) string {
	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Name == primary.Name {
			continue
		}

		mayTakeOver := replica.Mode == ag.ModeSynchronous && replica.AutoFailover && !replica.Fenced
		// The pod that replaces a terminating one is not scheduled to a node that is being drained.
		willBeOnStayingNode := nodeStays(replica) || replica.Pod.Terminating

		// A refusal is what is looked for here: there is no need to wait for a replica that can take over now.
		if mayTakeOver && willBeOnStayingNode && !v.canSwitchOverTo(replica) {
			return replica.Name
		}
	}

	return ""
}

// drainTarget returns the replica to which the primary can switch over now, or else why the primary stays.
func (v *view) drainTarget(primary *ag.Replica) (name, whyItStays string) {
	switch {
	case !v.policy.IsClusterTypeExternal:
		return "", "with clusterType NONE the primary moves only on request"
	case !v.policy.HandsOverOnStop && !v.policy.AutoFailover:
		return "", "preStopFailover and automaticFailover are off, so the primary moves only on request"
	}

	target := v.snapshot.Find(v.targetOnStayingNode())
	if target == nil {
		return "", v.whyNoDrainTarget(primary)
	}

	if why := v.whySwitchoverMustWait(primary, target); why != "" {
		return "", why
	}

	return target.Name, ""
}

// whyNoDrainTarget says for each other replica with data why the primary does not switch over to it.
func (v *view) whyNoDrainTarget(primary *ag.Replica) string {
	var reasons []string
	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Name == primary.Name || replica.Mode == ag.ModeConfigurationOnly {
			continue
		}

		why := v.whyNoSwitchoverTo(replica).why

		switch {
		case !nodeStays(replica):
			why = "its node " + replica.Pod.Node + " is being drained too"
		case why == "" && replica.Upgrades(primary):
			why = "it runs a newer major version, from which there is no way back"
		case why == "":
			why = v.whyCannotWinAutomatically(replica).why
		}

		reasons = append(reasons, replica.Name+": "+cmp.Or(why, advice.FailoverModeManual))
	}

	if len(reasons) == 0 {
		return "no other replica has the data, so writes stop when its pod is evicted"
	}

	return "no replica on another node can take over (" + strings.Join(reasons, "; ") + ")"
}

// whySwitchoverMustWait returns why a switchover that is not urgent should wait, or "". It waits for work that it would
// interrupt, and for anything that could abort it. The primary must report the target as synchronized.
func (v *view) whySwitchoverMustWait(primary, target *ag.Replica) string {
	switch {
	// Unfenced lists the earlier holders of the Lease that may still be able to write.
	case len(v.authority.UnfencedGrants) > 0:
		return "an earlier primary is not confirmed stopped yet"
	case !allDatabasesOnline(primary):
		return "its databases are not all online"
	case target.Local.Sequence != primary.Local.Sequence:
		return target.Name + " has not received the newest configuration yet"
	}

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		// Remote is what the primary reports about this replica.
		if replica.SeenByPrimary == nil {
			continue
		}

		switch {
		case replica.SeenByPrimary.Seeding:
			return replica.Name + " is being seeded, and a switchover would start that again"
		case replica.Reverting():
			return replica.Name + " is reverting a database, and a switchover would start that again"
		case replica.Pod.Terminating && replica.SeenByPrimary.Connected:
			return replica.Name + " is stopping"
		}
	}

	for _, db := range primary.Local.Databases {
		if findDatabase(target.SeenByPrimary.Databases, db.Name) == nil {
			return "database " + db.Name + " is joining the group"
		}
	}

	for _, step := range v.previousMemory.Setup {
		if step.UnderWay() {
			return "the step \"" + step.Step + "\" is in progress"
		}
	}

	for _, db := range primary.Local.UserDatabases {
		if db.State == ag.DatabaseRestoring {
			return "database " + db.Name + " is being restored"
		}
	}

	return ""
}

// ungroupedDatabasesText names the primary's databases outside the group, for the event of a switchover. It returns ""
// if there are none.
func ungroupedDatabasesText(primary *ag.Replica) string {
	var names []string
	for _, db := range primary.Local.UserDatabases {
		if !db.InGroup {
			names = append(names, db.Name)
		}
	}

	if len(names) == 0 {
		return ""
	}

	return ". These databases are not in the group and stay on " + primary.Name + ": " + strings.Join(names, ", ")
}
