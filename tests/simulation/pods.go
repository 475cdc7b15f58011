//go:build linux

package simulation

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// This file has the deletion of pods, and what a person does to volumes and to the custom resource.

// terminationGracePeriod is terminationGracePeriodSeconds of the pods.
const terminationGracePeriod = 60 * time.Second

// stopPoll is how often a stopping manager asks whether its server may stop now. The odd nanoseconds keep every poll
// off the instant of a deadline that the first one has started: Go runs timers of the same instant in random order.
const stopPoll = 200*time.Millisecond + 7*time.Nanosecond

// deletePod deletes the pod gracefully, unless the API server is away. The kubelet learns of that a moment later, and
// stops the container; mu is held.
func (n *node) deletePod() {
	a := n.cluster.api
	if n.isPodTerminating || a.outageCount > 0 {
		return
	}

	n.isPodTerminating = true
	a.changePod(n.name, func(p *corev1.Pod) { now := metav1.NewTime(time.Now()); p.DeletionTimestamp = &now })
	uid := n.podUID
	w := n.cluster.world
	w.runAfter(
		w.drawDelay(n.sqlStation(), n.managerStation(), 20*time.Millisecond, 800*time.Millisecond),
		func() { n.stopGracefully(uid) },
	)
}

// stopGracefully plays the kubelet once it can learn that the pod with this UID is deleted. After SIGTERM, the product
// decides when the server stops. SIGKILL follows when the grace period ends; mu is held.
func (n *node) stopGracefully(uid string) {
	w := n.cluster.world
	if !n.isPodTerminating || n.podUID != uid || n.host.isOff { // at boot the pod is not started again
		return
	}

	if n.cluster.api.outageCount > 0 || !w.canReach(n.host, n.cluster.api.host, kindAPI) {
		w.runAfter(2*time.Second, func() { n.stopGracefully(uid) })
		return
	}

	if !n.isContainerRunning() {
		return // the next container is that of the next pod
	}

	m := n.manager
	w.recordFact(n.name, "SIGTERM")
	nextStopStep := m.loops.Stop()
	m.spawnGoroutine(func(ctx context.Context) {
		lastReason := ""
		for ctx.Err() == nil {
			step, why := nextStopStep()
			if why != lastReason {
				w.traceLine(m.name, "stop: %s: %s", step, why)
				lastReason = why
			}

			if step != lease.StopWait {
				break
			}

			if !m.sleep(stopPoll) {
				return
			}
		}

		shutdownTakes := durationWithin(
			hashNumbers(w.seed, uint64(n.containerCount)),
			500*time.Millisecond,
			3*time.Second,
		)
		if !m.sleep(shutdownTakes) {
			return
		}

		w.mu.Lock()
		defer w.mu.Unlock()
		m.runWhenThawed(func() {
			if !m.dead {
				w.recordFact(n.name, "container ends: stopped")

				if n.server != nil {
					n.server.endAfterCleanStop()
				}

				n.onContainerEnded("Completed", 0)
			}
		})
	})
	w.runAfter(terminationGracePeriod, func() {
		if n.manager == m {
			n.killContainer("the grace period is over", 137)
		}
	})
}

// createNextPod replaces the pod that has ended with one that has a new UID; mu is held.
func (n *node) createNextPod() {
	api := n.cluster.api
	n.isPodTerminating = false
	n.podReplacements++
	n.podCreatedAt = n.cluster.world.now()
	n.cluster.upgrade.onNewPod(n)
	n.podUID = fmt.Sprintf("pod-%s-%d", n.name, n.podReplacements)
	n.lastTermination = nil
	pod := n.podObject()
	pod.ResourceVersion = api.nextVersion()
	api.pods[n.name] = pod
	api.objectsVersion = api.version
	n.hasPrimaryLabel = false
	n.cluster.world.recordFact(n.name, "has a new pod")
}

// restoreVolume puts a snapshot back on a secondary's volume, but only if the Lease lets the product detect that; mu is
// held.
func (n *node) restoreVolume(saved volumeSnapshot) {
	if !n.isContainerRunning() || n == n.cluster.currentPrimary() || saved.disk == nil {
		return
	}

	if len(saved.disk.Groups) == 0 ||
		len(n.disk.Groups) == 0 ||
		saved.disk.Groups[0].Config.Sequence == n.disk.Groups[0].Config.Sequence {
		// A snapshot of the same configuration is not restored. The product could not detect that, and the volume may
		// have had the only other copy.
		return
	}

	// that of a deleted resource tells nothing
	record, _ := kubestore.Decode(n.cluster.api.lease, string(n.cluster.api.group.UID))
	known := slices.IndexFunc(record.Sequences, func(q ag.ReplicaSequence) bool { return q.Replica == n.name })
	if known < 0 || record.Sequences[known].Sequence <= saved.disk.Groups[0].Config.Sequence {
		return // The Lease does not show yet that the replica had a later configuration.
	}

	n.killContainer("its volume is restored", 137)
	left := hardenedValues(saved.disk)
	n.cluster.checker.recordVolumeLoss(n, left)
	n.cluster.checker.knownLimit.recordRestore(n, left)
	n.disk = saved.disk.Clone()
	n.replaceManagerFiles(saved.managerFiles)
	n.volumeChanges++
	n.hasLostData = true
}

// swapVolumes gives each of two pods the other's volume under its own claim, as when a person mixes up restored
// volumes. A second call undoes it; mu is held.
func (n *node) swapVolumes(other *node) {
	n.hasSwappedVolume, other.hasSwappedVolume = !n.hasSwappedVolume, !other.hasSwappedVolume
	n.killContainer("its volume is swapped", 137)
	other.killContainer("its volume is swapped", 137)
	n.disk, other.disk = other.disk, n.disk
	n.hasLostData, other.hasLostData = other.hasLostData, n.hasLostData
	// The seeds move too. Otherwise a volume that is still empty would get the same keys as the other.
	n.config.Seed, other.config.Seed = other.config.Seed, n.config.Seed
	mine := n.copyManagerFiles()
	n.replaceManagerFiles(other.copyManagerFiles())
	other.replaceManagerFiles(mine)
}

// volumeSnapshot is what a volume held at an earlier time.
type volumeSnapshot struct {
	disk         *engine.Disk
	managerFiles map[string][]byte
}

// pruneAndRevert deletes the Lease, the status and the pods, and creates the resource again after that time. The
// controllers are frozen meanwhile, because they do nothing for a resource that is gone; mu is held.
func (i *injector) pruneAndRevert(away time.Duration) {
	c := i.cluster
	c.api.lease = nil
	c.checker.recordLost = true
	i.injectRuleFault(fault{kind: "status-delete"}, nil)
	c.idle.notifyWatches()

	for _, n := range c.nodes {
		n.deletePod()
		n.nextPodAt = c.world.now() + away
	}

	for _, operator := range c.controllers {
		i.freezeProcesses(away, []*proc{operator.proc})
	}

	c.world.runAfter(away-time.Millisecond, c.recreateResource)
}

// recreateResource deletes the custom resource with its pods, and creates it again with the same name and volumes; mu
// is held.
func (c *cluster) recreateResource() {
	api := c.api
	if api.outageCount > 0 {
		return
	}

	c.generation++
	c.checker.recordLost = true
	group := c.topology.newResource()
	c.faults.plan.applyToResource(group)
	group.UID = types.UID(fmt.Sprintf("%s-%d", groupUID, c.generation))
	group.ResourceVersion = api.nextVersion()
	api.group = group

	c.config = config.ForGroup(group, 0)
	for _, n := range c.nodes {
		n.isPodTerminating = true
		n.killContainer("its pod is deleted", 137)
	}

	c.backups.countRecreation()
	c.world.recordFact("person", "%s is deleted and made anew", config.KindAvailabilityGroup)
}
