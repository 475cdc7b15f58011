//go:build linux

package simulation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// This file checks I3, that there is no dead end, for a group that does not heal by itself. When the faults have ended,
// a person reads status (screen.go), chooses among its commands (remedies.go) and runs them (effects.go). No block
// excuses a group that stays unhealthy.

// adviceInterval is how long after the faults the person first looks, and how often from then on: one step may
// lead to the next block.
const (
	adviceInterval = 60 * time.Second
	maxRemedies    = 6
	// remedyTimeout is how long a step may take to make the group writable.
	remedyTimeout = 3 * time.Minute
)

// allBlocks returns the blocks in the resource's status and those of the acting controller's newest pass. Both are
// needed, because a PRIMARY that may not acknowledge commits is reported only by a condition.
func (k *checker) allBlocks() []ag.Block {
	var all []ag.Block
	if m := k.cluster.api.group.Status.Memory; m != nil {
		for _, b := range m.Blocks {
			all = append(all, ag.Block{Reason: b.Reason, Rule: ag.Rule(b.Rule), Replica: b.Replica, Message: b.Message})
		}
	}

	for _, b := range k.currentBlocks() {
		isSame := func(stored ag.Block) bool {
			return stored.Reason == b.Reason && stored.Replica == b.Replica && stored.Message == b.Message
		}
		if !slices.ContainsFunc(all, isSame) {
			all = append(all, b)
		}
	}

	return all
}

// currentBlocks returns the blocks that the conditions show. The status keeps older ones until the group is writable.
func (k *checker) currentBlocks() []ag.Block {
	l := k.cluster.faults.actingController()
	if l == nil || !l.hasReport {
		return nil
	}

	return slices.Concat(l.report.Decision.Blocks, l.report.Setup.Blocks)
}

// needsPerson reports whether this block may ask for a person at all. If no person has interfered and the block
// names nothing that is really missing, the group has to heal by itself.
func (k *checker) needsPerson(block ag.Block) bool {
	faults := k.cluster.faults

	hasInterfered := k.remediesApplied > 0 || k.manuallyForced || faults.hasManualFailover
	mayInterfere := faults.plan.settings.areDrawn && !faults.plan.strictHealing
	// With clusterType NONE the operator changes no role by itself, so only a person promotes a blocked primary again.
	needsPromotion := k.cluster.topology.isClusterTypeNone && block.Reason == ag.ReasonCommitPending

	if hasInterfered || k.recordLost || mayInterfere || needsPromotion {
		return true
	}

	return slices.ContainsFunc(k.cluster.nodes, func(n *node) bool {
		isDestroyed := n.isGone || n.hasLostData
		isBeyondRepair := isDestroyed || k.isRequiredButBehindLog(n) || k.wasSecondPrimary(n)

		return isBeyondRepair && mentionsReplica(block, n)
	})
}

// wasSecondPrimary reports whether SQL Server has made this replica PRIMARY again at its start, beside
// the real primary, and has given it the newer configuration. That happens only with clusterType NONE,
// and only a person can give up its data.
func (k *checker) wasSecondPrimary(n *node) bool {
	sequences := map[string]int64{}
	for _, s := range k.healing.record.Sequences {
		sequences[s.Replica] = s.Sequence
	}

	// The upper 32 bits of a sequence number rise with each promotion.
	return k.cluster.topology.isClusterTypeNone && n.wasPromotedLate &&
		sequences[n.name]>>32 > sequences[k.healing.record.Holder.Replica]>>32
}

// isRequiredButBehindLog reports whether the user requires commits to wait for secondaries, and this secondary's copy
// cannot catch up from the primary's log. Under strict healing every copy counts as required.
func (k *checker) isRequiredButBehindLog(replica *node) bool {
	primary := k.cluster.currentPrimary()
	layout := k.cluster.topology

	if k.isBehindPrimaryLog(replica) {
		return true
	}

	if primary == nil || primary == replica {
		return false
	}

	isRequired := layout.modes[replica.index] == synchronous &&
		(layout.requiredSecondaries != nil || layout.requiresDurability)

	return isRequired && !primary.disk.LogReaches(database, replica.disk)
}

// isBehindPrimaryLog reports, where every replica must follow, whether it has a copy that ends before the primary's log
// begins, as when the primary was seeded later. Only a new copy helps, and by default a person decides on that.
func (k *checker) isBehindPrimaryLog(replica *node) bool {
	primary := k.cluster.currentPrimary()
	isLivingSecondary := primary != nil && primary != replica && !replica.isGone
	mustFollow := k.cluster.faults.plan.strictHealing || k.cluster.faults.plan.needsWholeGroup

	if !mustFollow || !isLivingSecondary || !k.cluster.hasMember(replica) {
		return false
	}

	return slices.ContainsFunc(replica.disk.Databases, func(d *engine.DiskDatabase) bool {
		return slices.Contains(k.cluster.topology.databaseNames(), d.State.Name) &&
			d.Image != nil &&
			!primary.disk.LogReaches(d.State.Name, replica.disk)
	})
}

// needsManualHealing reports whether strict healing needs the person even if the group accepts writes.
func (k *checker) needsManualHealing() bool {
	return k.remediesApplied > 0 || slices.ContainsFunc(k.cluster.nodes, k.isBehindPrimaryLog)
}

func mentionsReplica(b ag.Block, n *node) bool {
	return b.Replica == n.name || strings.Contains(b.Message, n.name)
}

// requestID returns the ID for the request of the person's newest step.
func (k *checker) requestID() string { return fmt.Sprintf("obey-%d", k.remediesApplied) }

// followAdviceLoop plays the person who looks at the group periodically and applies a remedy; mu is held.
func (k *checker) followAdviceLoop() {
	if !k.finished {
		k.cluster.world.runAfter(adviceInterval, k.followAdviceLoop)
		k.applyRemedy()
	}
}

// awaitsPerson reports, when the time for healing is over, whether a remedy may still take effect. If none is recent,
// it first applies one, because a block may have appeared since the person last looked; mu is held.
func (k *checker) awaitsPerson() bool {
	recent := func() bool { return k.remediesApplied > 0 && k.cluster.world.now()-k.lastRemedyAt < remedyTimeout }
	if !recent() {
		k.applyRemedy()
	}

	return recent()
}

// applyRemedy lets the person take one step, if the group needs it. The end of the run shows whether it has helped;
// mu is held.
func (k *checker) applyRemedy() {
	needsHelp := !k.isHealthy() || (k.cluster.faults.plan.strictHealing && k.needsManualHealing())
	if !needsHelp || k.remediesApplied >= maxRemedies {
		return
	}

	k.checkStatus()

	blocks := slices.DeleteFunc(k.currentBlocks(), func(b ag.Block) bool { return !k.needsPerson(b) })

	step := k.chooseStep(blocks)
	if len(step) == 0 {
		return
	}

	k.remediesApplied++
	k.lastRemedyAt = k.cluster.world.now()
	k.runStep(step)
}

// giveUpCopies lets the person resume or rebuild the copies that a forced failover has suspended; mu is held.
func (k *checker) giveUpCopies() {
	blocks := slices.DeleteFunc(k.currentBlocks(), func(b ag.Block) bool { return b.Reason != ag.ReasonCopySuspended })

	k.runStep(k.chooseStep(blocks))
}

// followsPrefix begins the line of the trace that tells whose advice the person follows.
const followsPrefix = "follows "

// seedsBeforeWholeGroup is the last seed of the class mixed in which a group is healthy as soon as it accepts writes.
const seedsBeforeWholeGroup = 12_080_000

// isHealthy reports whether the group has healed as far as the schedule demands.
func (k *checker) isHealthy() bool { return k.whyUnhealthy() == "" }

// whyUnhealthy returns what the group still lacks, or "".
func (k *checker) whyUnhealthy() string {
	if !k.acceptsWrites() {
		return "not writable"
	}

	if !k.cluster.faults.plan.needsWholeGroup {
		return ""
	}

	lacks, _ := k.healing.whyNotSynchronized()

	return lacks
}

// describeDeadEnd describes a group that is not healthy. It returns "" if the group is healthy, or if
// only a new group could help.
func (k *checker) describeDeadEnd() string {
	c := k.cluster
	if k.isHealthy() || k.hasNoCopyLeft() || k.isLastCopyOpened() {
		return ""
	}

	text := fmt.Sprintf("%s %s after all faults ended and %d steps of a person;",
		k.whyUnhealthy(), (c.world.now() - c.faults.plan.faultsEnd).Round(time.Second), k.remediesApplied)
	for _, n := range c.nodes {
		role := "down"
		if n.hasRunningServer() {
			role = n.server.role
		}

		text += " " + n.name + "=" + role
	}

	for _, b := range k.allBlocks() {
		text += fmt.Sprintf("; %s %s %s: %s", b.Rule, b.Reason, b.Replica, b.Message)
	}

	if leader := c.faults.actingController(); leader != nil && leader.hasReport {
		shown, _ := k.statusScreen() // the dead end is reported in any case
		text += "; status has no command that helps:\n" + shown.text
	}

	return text
}

// hasNoCopyLeft reports whether faults have destroyed every copy in the group, and the product says that it is
// blocked or waiting.
func (k *checker) hasNoCopyLeft() bool {
	leader := k.cluster.faults.actingController()
	isSetupWaiting := leader != nil && leader.hasReport && len(leader.report.Setup.Waiting) > 0
	isReported := len(k.allBlocks()) > 0 || isSetupWaiting
	hasCopy := slices.ContainsFunc(k.cluster.nodes, func(n *node) bool {
		return !n.isGone && len(n.disk.Groups) > 0 && len(hardenedValues(n.disk)) > 0
	})

	return isReported && k.hasDestroyedReplica() && !hasCopy
}

// hasDestroyedReplica reports whether a replica's machine or data is lost for good.
func (k *checker) hasDestroyedReplica() bool {
	return slices.ContainsFunc(k.cluster.nodes, func(n *node) bool { return n.isGone || n.hasLostData })
}

// hasNoCandidateLeft reports whether faults have destroyed a replica, and each remaining one has no data, or has a
// database outside the group.
func (k *checker) hasNoCandidateLeft() bool {
	return k.hasDestroyedReplica() && !slices.ContainsFunc(k.cluster.nodes, k.isCandidate)
}

// isCandidate reports whether a replica has a machine, data, and all databases in the group.
func (k *checker) isCandidate(n *node) bool {
	isOutsideGroup := func(name string) bool { return !n.disk.InGroup(name) }

	return !n.isGone &&
		len(hardenedValues(n.disk)) > 0 &&
		!slices.ContainsFunc(k.cluster.topology.databaseNames(), isOutsideGroup)
}

// isLastCopyOpened reports whether the person has opened the last copy, which a new group can import.
func (k *checker) isLastCopyOpened() bool {
	if k.openedReplica == nil {
		return false
	}

	return slices.ContainsFunc(k.openedReplica.disk.Databases, func(d *engine.DiskDatabase) bool {
		name := d.State.Name
		isRecovered := d.Image != nil && !d.State.Restoring

		return slices.Contains(k.cluster.topology.databaseNames(), name) && isRecovered &&
			!k.openedReplica.disk.InGroup(name)
	})
}

// injectBlockFault injects the faults that only the schedules of single blocks use. It reports whether f
// is one of them; mu is held.
func (i *injector) injectBlockFault(f fault, replica *node) bool {
	c := i.cluster
	switch f.kind {
	case "pause":
		c.api.annotateGroup(v1alpha1.AnnotationPaused, "true")
	case "fence":
		c.api.annotateGroup(v1alpha1.AnnotationFenced, fmt.Sprintf(`[{"replica":%q,"by":"somebody"}]`, replica.name))
	case "max-lag":
		c.changeSpec(func(s *v1alpha1.SQLServerAvailabilityGroupSpec) {
			s.AutomaticFailover.MaxReplicationLagSeconds = new(int32(1))
		})
	case "no-write-lease": // the record of an adopted group that was created without one
		authority, _ := kubestore.Decode(c.api.lease, "")

		authority.NoWriteLease = true
		lease := c.api.lease.DeepCopy()
		if err := kubestore.Encode(lease, authority,
			time.Duration(*lease.Spec.LeaseDurationSeconds)*time.Second); err != nil {
			c.reportViolation("the record cannot be written: %v", err)
		}

		lease.ResourceVersion = c.api.nextVersion()
		c.api.lease = lease
	case "cut-manager": // the controllers reach its server, and not its instance manager
		i.cutBothWays(f.length, replica.host, i.controlPlaneHosts()[1:], kindManager)
	case "statement": // a person runs the T-SQL in f.argument
		i.runSQLAsPerson(replica, f.argument)
	case "recovery-pending": // f.argument names the database
		const statement = "EXEC mssqlsim.fault @kind = N'pending', @database = N'%s', @on = N'%d'"
		i.applyFor(f.length, func() { i.runSQLAsPerson(replica, fmt.Sprintf(statement, f.argument, 1)) }, func() {
			i.runSQLAsPerson(replica, fmt.Sprintf(statement, f.argument, 0))
		})
	case "refuse": // each batch that contains f.argument fails
		const statement = "EXEC mssqlsim.fault @kind = N'refuse', @text = N'%s', @on = N'%d'"
		i.applyFor(f.length, func() { i.runSQLAsPerson(replica, fmt.Sprintf(statement, f.argument, 1)) }, func() {
			i.runSQLAsPerson(replica, fmt.Sprintf(statement, f.argument, 0))
		})
	case "crash-loop":
		i.crashAtEachStart(replica, f.length)
	case "unconfirmed-force": // a person forces a failover in T-SQL, and sends no request to confirm it
		i.sendForce(replica)
	case "tell-blocks": // nothing is disturbed; the current blocks are written to the trace
		for _, b := range c.checker.currentBlocks() {
			c.world.traceLine("PERSON", "%s%s: %s", repairsPrefix, b.Reason, b.Message)
		}
	default:
		return false
	}

	return true
}

// repairsPrefix begins the line of the trace that tells of a block whose cause the end of the faults removes.
const repairsPrefix = "repairs the cause of "

// changeSpec edits the custom resource. Instance managers read it when they start. mu is held.
func (c *cluster) changeSpec(change func(*v1alpha1.SQLServerAvailabilityGroupSpec)) {
	g := c.api.group.DeepCopy()
	change(&g.Spec)
	g.ResourceVersion = c.api.nextVersion()
	c.config = config.ForGroup(g, 0)
	c.api.group = g
}
