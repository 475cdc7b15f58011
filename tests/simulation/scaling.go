//go:build linux

package simulation

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// A person scales the group down, and up again over the old volumes. Everything here runs with mu held.

// drawScaling removes one or two replicas. They are added again at any moment of the removal, or after it.
func drawScaling(d dice) []fault {
	replicas := len(d.topology.modes)
	if replicas == 1 {
		return nil
	}

	return []fault{{
		kind:     "scale",
		argument: strconv.Itoa(replicas - 1 - d.IntN(min(2, replicas-1))),
		length:   drawDuration(d.Rand, 2*time.Second, 70*time.Second),
	}}
}

// scalingState is what a run remembers of the faults of this file.
type scalingState struct {
	// hasBegun is true once the spec's list of replicas has changed. From then on, reconcilePodsLoop runs.
	hasBegun bool
	// crashesAfterStatements is true once the fault crash-after-statements has been injected.
	crashesAfterStatements bool
	// crashedAfter has the statements after which a controller has been killed.
	crashedAfter map[string]bool
}

// injectScalingFault injects the faults of scaling, and reports whether f is one. f.argument is the new number of
// replicas.
func (i *injector) injectScalingFault(f fault, _ *node) bool {
	c := i.cluster
	size, _ := strconv.Atoi(f.argument)
	switch {
	case f.kind == "scale" && f.length > 0: // after f.length, the spec gets all replicas back
		i.applyFor(
			f.length,
			func() { c.scaleTo(size, withConsent) },
			func() { c.scaleTo(len(c.nodes), withoutConsent) },
		)
	case f.kind == "scale": // the new size stays
		c.scaleTo(size, withConsent)
	case f.kind == "old-manifest": // a person applies a manifest with another size, without the plugin
		c.scaleTo(size, withoutConsent)
	case f.kind == "empty-removed": // the volumes of the removed replicas are wiped
		for _, n := range c.nodes {
			if n.isRemoved {
				n.wipeVolume()
			}
		}

	case f.kind == "crash-after-statements": // the controller is killed after each new change to a server
		c.scaling.crashesAfterStatements = true
		c.scaling.crashedAfter = map[string]bool{}
	default:
		return false
	}

	return true
}

// These are the values for the parameter confirmed of scaleTo.
const (
	withConsent    = true
	withoutConsent = false
)

// scaleTo gives the spec the first size replicas of the topology. If confirmed is true, it adds the consent to scale
// down, as the plugin does.
func (c *cluster) scaleTo(size int, confirmed bool) {
	group := c.api.group.DeepCopy()
	whole := c.topology.newResource()
	c.faults.plan.applyToResource(whole)

	group.Spec.Replicas = whole.Spec.Replicas[:size]
	group.Generation++
	if confirmed {
		text, _ := json.Marshal(v1alpha1.ScaleDownConsent{Replicas: size, UID: group.UID, Generation: group.Generation})
		metav1.SetMetaDataAnnotation(&group.ObjectMeta, v1alpha1.AnnotationScaleDown, string(text))
	}

	group.ResourceVersion = c.api.nextVersion()
	c.api.group = group
	c.world.recordFact("person", "spec has %d replicas, confirmed %t", size, confirmed)

	if !c.scaling.hasBegun {
		c.scaling.hasBegun = true
		c.reconcilePodsLoop()
	}
}

// reconcilePodsLoop stands for the operator's upkeep: it deletes the pods of replicas that the acting controller has
// proven gone, and creates those of replicas that are back.
func (c *cluster) reconcilePodsLoop() {
	c.world.runAfter(time.Second, c.reconcilePodsLoop)

	acting := c.faults.actingController()
	if acting == nil || !acting.hasReport || c.api.outageCount > 0 {
		return
	}

	c.config.Replicas = config.ForGroup(c.api.group, 0).Replicas
	for _, n := range c.nodes {
		switch member := c.hasMember(n); {
		case !member && !n.isRemoved && acting.report.Scaling().IsRemoved(n.name):
			c.world.recordFact(n.name, "is removed")
			n.isRemoved = true
			n.deletePod()
		case member && n.isRemoved:
			n.isRemoved = false
			n.startContainer()
		}
	}
}

// hasMember reports whether the group's resource still counts this replica.
func (c *cluster) hasMember(n *node) bool { return n.index < len(c.api.group.Replicas()) }

// crashControllerAfter kills the acting controller after its statement has changed a server, before it gets the answer.
// That happens once for each statement and server, and only after the fault crash-after-statements.
func (c *cluster) crashControllerAfter(from *proc, on *node, sql string) {
	if !c.scaling.crashesAfterStatements {
		return
	}

	for line := range strings.Lines(sql) {
		line = strings.TrimSpace(line)

		key := on.name + " " + line
		changesServer := strings.HasPrefix(line, "ALTER ") ||
			strings.HasPrefix(line, "DROP ") ||
			strings.HasPrefix(line, "CREATE ")
		acting := c.faults.actingController()
		isFromLeader := acting != nil && acting.proc == from

		if changesServer && isFromLeader && !c.scaling.crashedAfter[key] {
			c.scaling.crashedAfter[key] = true
			c.checker.healing.recordFault(fault{length: 2 * lockExpires})
			acting.exitAndRestart(fmt.Sprintf("killed after %.70s", key))
		}
	}
}

// whyNotScaled returns which removal or addition of a replica is incomplete, or "". A machine that never returns
// excuses a removal that it blocks.
func (h *healingCheck) whyNotScaled(view groupView) string {
	c := h.checker.cluster
	group := h.checker.cluster.api.group

	if !c.scaling.hasBegun {
		return ""
	}

	for _, n := range c.nodes {
		_, connected := view.connected[n.name]
		isStillPresent := connected || h.record.CommitRule.Has(n.name) || !n.isRemoved
		stays := c.hasMember(n) && !group.Leaves(n.index) && !n.isGone
		blocksRemoval := func(other *node) bool {
			return other.isGone && (other != n || slices.Contains(c.topology.modes, witness))
		}

		switch {
		case !c.hasMember(n) && isStillPresent:
			return n.name + " is not in the status, but still in the group, or has a pod"
		case group.Leaves(n.index) && !slices.ContainsFunc(c.nodes, blocksRemoval):
			return n.name + " has not been removed"
		// a forced primary that is alone cannot change its own mode
		case n == c.currentPrimary() && view.isAsynchronousAndAlone():
		case stays && c.topology.modes[n.index] == synchronous && !h.record.CommitRule.Has(n.name):
			return n.name + " is not in the recorded set"
		}
	}

	return ""
}
