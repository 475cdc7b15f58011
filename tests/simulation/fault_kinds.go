//go:build linux

package simulation

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// faultHandlers returns a function for each family of faults. It injects a fault of its family on the target n, which
// can be nil, and reports false for any other fault.
func (i *injector) faultHandlers() []func(f fault, n *node) bool {
	return []func(fault, *node) bool{
		i.injectProcessFault,
		i.injectNetworkFault,
		i.injectAPIServerFault,
		i.injectRefusal,
		i.injectSQLFault,
		i.injectFailover,
		i.injectResourceFault,
		i.cluster.backups.injectFault,
		i.injectCertificateFault,
		i.injectVolumeFault,
		i.injectScalingFault,
		i.injectTimingFault,
		i.injectHibernation,
		i.injectControllerCut,
		i.injectRuleFault,
		i.injectServerFault,
		i.injectUpgradeFault,
		i.injectIdleFault,
	}
}

// injectProcessFault kills or freezes processes and machines, and reports whether f is such a fault.
func (i *injector) injectProcessFault(f fault, n *node) bool {
	w := i.cluster.world

	switch f.kind {
	case "kill", "untold-kill": // untold-kill does not excuse interrupted work, and so tests progressCheck
		n.killContainer("killed", 137)
	case "poweroff":
		n.powerOff()
		w.runAfter(f.length, n.powerOn)
	case "never": // the machine is powered off, and never returns
		n.powerOff()
		n.isGone = true
	case "freeze": // the machine's processes are paused, while its clocks run on
		i.freezeProcesses(f.length, n.machineProcesses())
	case "stand": // the machine is paused together with its clocks
		h := n.host
		if !i.doCommitsNeedSecondary() {
			h = nil // With k = 0 only time prevents a second writer, and stopped clocks are known to defeat that.
		}

		i.freezeWithClocks(f.length, n.machineProcesses(), h)
	case "freeze-sql":
		if n.server != nil {
			i.freezeProcesses(f.length, []*proc{n.server.proc})
		}
	case "freeze-manager":
		if n.manager != nil {
			i.freezeProcesses(f.length, []*proc{n.manager.proc})
		}
	case "freeze-controller":
		if operator := i.actingController(); operator != nil {
			i.freezeProcesses(f.length, []*proc{operator.proc})
		}
	case "kill-controller":
		if operator := i.actingController(); operator != nil {
			operator.exitAndRestart("killed")
		}
	default:
		return false
	}

	return true
}

// injectNetworkFault cuts network paths or resets connections, and reports whether f is such a fault.
func (i *injector) injectNetworkFault(f fault, n *node) bool {
	c := i.cluster
	w := i.cluster.world

	switch f.kind {
	case "isolate":
		i.cutBothWays(f.length, n.host, w.hosts)
	case "cut-control": // the machine is cut off from the API server and the controllers
		others := []*host{c.api.host}
		for _, operator := range c.controllers {
			others = append(others, operator.host)
		}

		i.cutBothWays(f.length, n.host, others)
	case "cut-controller":
		if operator := i.actingController(); operator != nil {
			i.cutBothWays(f.length, operator.host, w.hosts)
		}

	case "cut-endpoint": // replication is cut between this replica and the one in f.argument
		if other := i.findNode(f.argument); other != nil && other != n {
			i.cutBothWays(f.length, n.host, []*host{other.host}, kindEndpoint)
		}

	case "only-api": // nothing but the traffic with the API server gets through
		i.cutBothWays(f.length, n.host, w.hosts, kindEndpoint, kindSQL, kindManager)
	case "only-endpoints": // nothing but the sessions between the servers gets through
		i.cutBothWays(f.length, n.host, w.hosts, kindAPI, kindSQL, kindManager)
	case "cut-endpoints": // replication is cut between this replica and all others
		i.cutBothWays(f.length, n.host, w.hosts, kindEndpoint)
	case "cut-all-endpoints": // replication is cut between all replicas
		i.cutReplicas(f.length, kindEndpoint)
	case "cut-all-replicas": // neither the servers nor the managers reach each other
		i.cutReplicas(f.length, kindEndpoint, kindManager)
	case "sever": // the replication link between the two is reset at once, and stays cut
		if other := i.findNode(f.argument); other != nil && other != n {
			for _, l := range c.allLinks() {
				if l.hasEndOn(n) && l.hasEndOn(other) {
					l.resetBothEnds()
				}
			}

			i.cutBothWays(f.length, n.host, []*host{other.host}, kindEndpoint)
		}

	case "one-way": // only the direction to the replica in f.argument is cut
		if other := i.findNode(f.argument); other != nil && other != n {
			i.applyFor(
				f.length,
				func() { w.changeCuts(n.host, other.host, 1) },
				func() { w.changeCuts(n.host, other.host, -1); i.resendHeldMessages() },
			)
		}

	case "reset": // its replication links are reset, and can reconnect at once
		for _, l := range c.allLinks() {
			if l.hasEndOn(n) {
				l.resetBothEnds()
			}
		}

	case "island": // this replica and the one in f.argument reach only each other and the clients
		i.cutOffIsland(f.length, n, i.findNode(f.argument))
	default:
		return false
	}

	return true
}

// injectAPIServerFault disturbs the API server or the stored Lease, and reports whether f is such a fault.
func (i *injector) injectAPIServerFault(f fault, _ *node) bool {
	c := i.cluster

	switch f.kind {
	case "api-away":
		i.applyFor(f.length, func() { c.api.outageCount++ }, func() { c.api.outageCount-- })
	case "api-chaos": // some requests and answers are late, and some answers are lost
		i.applyFor(f.length, func() {
			c.api.lateRequestRate = 60
			c.api.lateAnswerRate = 40
			c.api.lostAnswerRate = 60
		}, func() {
			c.api.lateRequestRate = 0
			c.api.lateAnswerRate = 0
			c.api.lostAnswerRate = 0
		})
	case "stale-reads":
		i.applyFor(f.length, func() { c.api.lagFaultCount++ }, func() { c.api.lagFaultCount-- })
	case "lease-delete":
		c.api.lease = nil
		c.checker.recordLost = true
		c.idle.notifyWatches()
	case "lease-restore": // an earlier Lease returns, as after a restore of etcd
		if i.savedLease != nil {
			saved, _ := kubestore.Decode(i.savedLease, "")
			i.restoredChangeCount = saved.ChangeCount
			i.cluster.api.lease = i.savedLease.DeepCopy()
			i.cluster.api.lease.ResourceVersion = i.cluster.api.nextVersion()
		}
	case "later-release":
		i.writeLeaseAsLaterRelease()
	default:
		return false
	}

	return true
}

// injectSQLFault injects the faults that are a batch of T-SQL, and reports whether f is such a fault.
func (i *injector) injectSQLFault(f fault, n *node) bool {
	switch f.kind {
	case "crash-at": // the server crashes when it next reaches the named point
		i.runSQLAsPerson(n, "EXEC mssqlsim.fault @kind = N'crash', @at = N'"+f.argument+"'")
	case "hand-offline": // in each fault "hand-…", a person runs T-SQL without the product
		i.runSQLAsPerson(n, "ALTER AVAILABILITY GROUP [ag1] OFFLINE")
	case "hand-k": // commits no longer need a secondary
		i.runSQLAsPerson(n, "ALTER AVAILABILITY GROUP [ag1] SET (REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT = 0)")
	case "hand-suspend":
		i.runSQLAsPerson(n, "ALTER DATABASE ["+database+"] SET HADR SUSPEND")
	case "log-backup":
		i.runSQLAsPerson(n, "BACKUP LOG ["+database+"] TO DISK = N'NUL'")
	case "take-out": // a person wants to read that copy
		i.runSQLAsPerson(n, "EXEC mssqlsim.fault @kind = N'logtaken'; ALTER DATABASE ["+database+"] SET HADR OFF")
	case "open-copy": // a person saves the commits that a forced failover has lost
		i.runSQLAsPerson(n, "ALTER DATABASE ["+database+"] SET HADR OFF; RESTORE DATABASE ["+database+"] WITH RECOVERY")
	case "drop-copy":
		i.runSQLAsPerson(n, "EXEC mssqlsim.fault @kind = N'logtaken', @on = N'0'; DROP DATABASE ["+database+"]")
	case "seeding-stalls":
		i.applyFor(f.length, func() { i.runSQLAsPerson(n, "EXEC mssqlsim.fault @kind = N'seedstall'") },
			func() { i.runSQLAsPerson(n, "EXEC mssqlsim.fault @kind = N'seedstall', @on = N'0'") })
	case "clock-jump": // the wall clock jumps by f.length, which can be negative
		n.host.wallOffsetNanos.Add(int64(f.length))
		i.runSQLAsPerson(
			n,
			fmt.Sprintf(
				"EXEC mssqlsim.fault @kind = N'clock', @offset = N'%s'",
				time.Duration(n.host.wallOffsetNanos.Load()),
			),
		)
	default:
		return false
	}

	return true
}

// injectFailover lets a person move the primary, by a request or in T-SQL, and reports whether f is such a fault.
func (i *injector) injectFailover(f fault, n *node) bool {
	c := i.cluster

	switch f.kind {
	case "move": // a person requests a switchover to this replica
		i.requestCount++
		c.api.annotateGroup(v1alpha1.AnnotationRequest, v1alpha1.Request{
			ID:     fmt.Sprintf("move-%d", i.requestCount),
			Kind:   v1alpha1.RequestFailover,
			Target: n.name,
			By:     "somebody",
		}.String())
	case "direct": // the plugin switches over with --direct, and its laptop sleeps for f.length
		i.switchOverDirectly(n, f.length)
	case "hand-failover":
		// The product's rules do not cover a manual promotion. A slow one could end beside the product's own, so it is
		// sent only where promotions are fast.
		if i.isHealthySecondary(n) && c.timings.PromotionMax < 3*time.Second && !c.omit.Has(ag.RuleFullFailoverWait) {
			i.hasManualFailover = true
			n.manualFailoverAt = c.world.now()
			i.runSQLAsPerson(n,
				"EXEC sp_set_session_context @key = N'external_cluster', @value = N'yes'; "+
					"ALTER AVAILABILITY GROUP [ag1] FAILOVER")
		}

	case "hand-force": // a person forces a failover in T-SQL, and confirms it later with a request
		if n == nil || !n.hasSwappedVolume { // With swapped volumes, the loss would be counted for the wrong replica.
			i.recordForced(n)
			i.forceAndConfirm(n)
		}

	case "order-force": // a person asks the product for a forced failover
		if c.topology.isClusterTypeNone &&
			!slices.ContainsFunc(c.nodes, func(other *node) bool { return other.isGone }) {
			return true // With clusterType NONE, an old primary that restarts is PRIMARY again, even after a FORCE.
		}

		i.recordForced(n)
		i.requestForcedFailover(n)
	default:
		return false
	}

	return true
}

// injectResourceFault acts on pods, nodes, volumes or the custom resource, and reports whether f is such a fault.
func (i *injector) injectResourceFault(f fault, n *node) bool {
	c := i.cluster
	w := i.cluster.world

	switch f.kind {
	case "blank": // a secondary restarts on an empty volume
		n.restartOnBlankVolume()
	case "delete-pod":
		n.deletePod()
	case "evict": // the next pod waits for a node or for its volume
		n.deletePod()
		n.nextPodAt = w.now() + f.length
	case "cordon":
		i.cordonNode(n, f)
	case "drain":
		i.drainNode(n, f)
	case "swap-volumes":
		other := i.findNode(f.argument)

		areTwoReplicas := n != nil && other != nil && other != n
		if areTwoReplicas && !n.hasSwappedVolume && !other.hasSwappedVolume {
			i.applyFor(f.length, func() { n.swapVolumes(other) }, func() { n.swapVolumes(other) })
		}

	case "restore-volume": // the volume goes back to an earlier snapshot
		if !n.hasSwappedVolume {
			n.restoreVolume(i.snapshots[n.name])
		}

	case "prune": // the resource is deleted with its Lease, its pods stop in order, and all return after f.length
		i.pruneAndRevert(f.length)
	case "recreate":
		c.recreateResource()
	default:
		return false
	}

	return true
}
