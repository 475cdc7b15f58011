//go:build linux

package simulation

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// injector carries out the plan's faults; everything here runs with mu held.
type injector struct {
	cluster     *cluster
	plan        plan
	aimedFaults []*aimedFault
	// requestCount numbers the failover requests.
	requestCount    int
	haveFaultsEnded bool
	// undoFuncs end the faults that are still in force when all faults end.
	undoFuncs  []func()
	savedLease *coordinationv1.Lease
	// laptop is the process of the plugin with --direct, or nil.
	laptop *proc
	// hasManualFailover is true once a person has sent FAILOVER in T-SQL.
	hasManualFailover bool
	island            *island
	// restoredChangeCount is the count of changes in the Lease that was restored last, or 0.
	restoredChangeCount int64
	// lastForced is the replica that a person has forced last.
	lastForced         *node
	laterReleaseWrites int
	// loadedPromotion is the number of the newest promotion whose server has the steady load.
	loadedPromotion int
	tenantsAdded    bool
	// groupCutCount counts the faults in force that cut all controllers off from the group.
	groupCutCount int
	// snapshots has a copy of each replica's volume, if the schedule restores one.
	snapshots    map[string]volumeSnapshot
	keptStatuses keptStatuses
}

// aimedFault is a fault that waits for its trigger.
type aimedFault struct {
	fault
	eventsSeen int
	hasFired   bool
}

// schedulePlan starts the plan's script, or schedules its faults. A large group gets them only after its setup.
func (i *injector) schedulePlan() {
	if i.plan.script != nil {
		i.plan.script(i.cluster)
		return
	}

	if i.plan.size != nil {
		i.scheduleAfterSetup()
		return
	}

	i.scheduleFaultsAndChecks(faultsBeginAt)
}

// scheduleFaultsAndChecks schedules the plan's faults and their end. The checks and the snapshots begin at start.
func (i *injector) scheduleFaultsAndChecks(start time.Duration) {
	for _, f := range i.plan.faults {
		if f.trigger == "" {
			i.cluster.world.runAt(f.at, func() { i.injectFault(f) })
			continue
		}

		a := &aimedFault{fault: f}
		i.aimedFaults = append(i.aimedFaults, a)
	}

	i.cluster.world.runAt(i.plan.faultsEnd, i.endAllFaults)
	i.cluster.world.runAt(start, func() { i.cluster.checker.isWatching = true })
	i.cluster.world.runAt(start, i.cluster.checker.checkCopies)

	if i.plan.strictHealing {
		i.cluster.world.runAt(start, i.cluster.checker.healing.checkLoop)
	}

	for at := start; at < i.plan.faultsEnd; at += 90 * time.Second { // what a backup of etcd may hold
		i.cluster.world.runAt(at, i.takeSnapshots)
	}
}

// takeSnapshots saves the Lease for a later restore, and the volumes too if the schedule restores one.
func (i *injector) takeSnapshots() {
	i.savedLease = i.cluster.api.lease
	if !slices.ContainsFunc(i.plan.faults, func(f fault) bool { return f.kind == "restore-volume" }) {
		return
	}

	previous := i.snapshots
	i.snapshots = map[string]volumeSnapshot{}
	for _, n := range i.cluster.nodes {
		if n.hasSwappedVolume { // It has another replica's volume, so its earlier snapshot stays.
			i.snapshots[n.name] = previous[n.name]
			continue
		}

		i.snapshots[n.name] = volumeSnapshot{disk: n.disk.Clone(), managerFiles: n.copyManagerFiles()}
	}
}

// triggerAimedFaults counts an event for each fault that waits for it, and schedules those whose count is reached.
func (i *injector) triggerAimedFaults(event string) {
	if i == nil || i.haveFaultsEnded {
		return
	}

	now := i.cluster.world.now()
	for _, waiting := range i.aimedFaults {
		if waiting.hasFired || now < waiting.at || !strings.HasPrefix(event, waiting.trigger) {
			continue
		}

		waiting.eventsSeen++
		if waiting.eventsSeen < waiting.nth {
			continue
		}

		waiting.hasFired = true
		i.cluster.world.runAfter(waiting.delay, func() { i.injectFault(waiting.fault) })
	}
}

// findNode returns the replica that a fault's target or argument means at this moment, or nil. "holder" is the holder
// of the Lease, "target" that of the operation in progress, and "secondary:N" counts all replicas but the primary.
func (i *injector) findNode(selector string) *node {
	c := i.cluster

	kind, number, _ := strings.Cut(selector, ":")
	index, _ := strconv.Atoi(number)
	switch kind {
	case "node":
		return c.nodes[index%len(c.nodes)]
	case "primary":
		return c.currentPrimary()
	case "holder":
		if l := c.api.lease; l != nil && l.Spec.HolderIdentity != nil {
			name, _, _ := strings.Cut(*l.Spec.HolderIdentity, "/")
			return c.nodeNamed(name)
		}
	case "target":
		if c.api.lease != nil {
			if record, _ := kubestore.Decode(c.api.lease, ""); record.Operation != nil {
				return c.nodeNamed(record.Operation.Target)
			}
		}
	case "outside":
		return i.findReplicaOutsideIsland()
	case "forced":
		return i.lastForced
	case "secondary":
		p := c.currentPrimary()
		var others []*node
		for _, n := range c.nodes {
			if n != p {
				others = append(others, n)
			}
		}

		if len(others) > 0 {
			return others[index%len(others)]
		}
	}

	return nil
}

// actingController returns the running controller that holds the lock and has renewed it in time, or nil.
func (i *injector) actingController() *controller {
	for _, k := range i.cluster.controllers {
		if k.isLeader && !k.dead && !k.isLockOverdue() {
			return k
		}
	}

	return nil
}

// applyFor calls apply now. It calls undo once, after that length or when all faults end, whichever is first.
func (i *injector) applyFor(length time.Duration, apply, undo func()) {
	apply()
	done := false
	once := func() {
		if !done {
			done = true
			undo()
		}
	}
	i.undoFuncs = append(i.undoFuncs, once)
	i.cluster.world.runAfter(length, once)
}

// injectFault carries out a fault now, and tells the checks of it. It skips a fault whose target does not exist at this
// moment.
func (i *injector) injectFault(f fault) {
	if i.haveFaultsEnded {
		return
	}

	c := i.cluster
	w := i.cluster.world

	n := i.findNode(f.target)
	label := f.kind
	if n != nil {
		label += " " + n.name
	}

	if f.length > 0 {
		label += " for " + f.length.Round(10*time.Millisecond).String()
	}

	w.recordFact("FAULT", "%s", label)

	lacksTarget := n == nil && f.target != "" && f.target != "leader"
	if lacksTarget || i.injectLoad(f, n) {
		return
	}

	c.checker.recordImpairment(f, n)
	c.checker.healing.recordFault(f)
	c.checker.work.recordFault(f)
	c.backups.recordFault()

	for _, inject := range i.faultHandlers() {
		if inject(f, n) {
			return
		}
	}

	c.reportViolation("the schedule has an unknown fault %q", f.kind)
}

// cutBothWays cuts a machine off from the others for that long. Without any kinds, it cuts all traffic.
func (i *injector) cutBothWays(length time.Duration, machine *host, others []*host, trafficKinds ...trafficKind) {
	w := i.cluster.world
	changeBy := func(delta int) {
		for _, other := range others {
			if other != machine {
				w.changeCuts(machine, other, delta, trafficKinds...)
				w.changeCuts(other, machine, delta, trafficKinds...)
			}
		}
	}
	i.applyFor(length, func() { changeBy(1) }, func() { changeBy(-1); i.resendHeldMessages() })
}

// cutReplicas cuts that traffic between every two replicas.
func (i *injector) cutReplicas(length time.Duration, trafficKinds ...trafficKind) {
	var earlier []*host
	for _, n := range i.cluster.nodes {
		i.cutBothWays(length, n.host, slices.Clone(earlier), trafficKinds...)
		earlier = append(earlier, n.host)
	}
}

// resendHeldMessages sends the replication messages that were held back, wherever the cut has ended.
func (i *injector) resendHeldMessages() {
	for _, l := range i.cluster.allLinks() {
		l.resendHeldMessages()
	}
}

// machineProcesses returns the server, the instance manager and any controller that shares their machine.
func (n *node) machineProcesses() []*proc {
	var all []*proc
	if n.server != nil {
		all = append(all, n.server.proc)
	}

	if n.manager != nil {
		all = append(all, n.manager.proc)
	}

	for _, k := range n.cluster.controllers {
		if k.host == n.host && k.proc != nil {
			all = append(all, k.proc)
		}
	}

	return all
}

// freezeProcesses stops the processes for that long, while their clocks run on.
func (i *injector) freezeProcesses(length time.Duration, procs []*proc) {
	i.freezeWithClocks(length, procs, nil)
}

// freezeWithClocks stops the processes for that long. If machine is not nil, its clocks stand still meanwhile.
func (i *injector) freezeWithClocks(length time.Duration, procs []*proc, machine *host) {
	began := i.cluster.world.now()
	i.applyFor(length, func() {
		for _, p := range procs {
			p.freeze()
		}
	}, func() {
		// A machine that has restarted or thawed a process was running, and no process may see its clock go back.
		hasRun := slices.ContainsFunc(procs, func(p *proc) bool { return p.dead || p.thawedAt > began })
		if machine != nil && !hasRun {
			machine.pausedNanos.Add(int64(i.cluster.world.now() - began))
		}

		for _, p := range procs {
			p.thaw()
		}
	})
}

// endAllFaults undoes the faults in force, and powers on each machine that can return.
func (i *injector) endAllFaults() {
	w := i.cluster.world
	i.haveFaultsEnded = true
	w.recordFact("FAULT", "all faults end")
	i.killDirectPlugin() // The plugin with --direct beside the controllers counts as a fault too.
	i.undoAllFaults()
	i.cluster.checker.onFaultsEnded()
}

// undoAllFaults ends the faults that are still in force, and starts each machine that can return.
func (i *injector) undoAllFaults() {
	for _, undo := range i.undoFuncs {
		undo()
	}

	for _, n := range i.cluster.nodes {
		n.powerOn()
	}
}

func (i *injector) killDirectPlugin() {
	if i.laptop != nil {
		i.laptop.kill()
	}
}

// doCommitsNeedSecondary reports whether the recorded commit rule makes every commit wait for another replica.
func (i *injector) doCommitsNeedSecondary() bool {
	if i.cluster.api.lease == nil {
		return false
	}

	record, _ := kubestore.Decode(i.cluster.api.lease, "")

	return record.Exists && record.CommitRule.RequiredSecondaries > 0
}

// isHealthySecondary reports whether the replica is a running SECONDARY that no cut affects, and has every acknowledged
// commit.
func (i *injector) isHealthySecondary(n *node) bool {
	if !n.runsAs("SECONDARY") || n.server.frozen {
		return false
	}

	for p, cuts := range i.cluster.world.cuts {
		if cuts > 0 && (p.from == n.host.id || p.to == n.host.id) {
			return false
		}
	}

	held := hardenedValues(n.disk)
	for v := range i.cluster.checker.acked {
		if !held[v] {
			return false
		}
	}

	return true
}

// manualStatementTimeout is how long a person waits for the answer of a server.
const manualStatementTimeout = 10 * time.Second

// runSQLAsPerson runs the batches as sa in the background. It traces their errors, and notes a refused FAILOVER on the
// node.
func (i *injector) runSQLAsPerson(n *node, batches ...string) {
	i.cluster.clients.spawnGoroutine(func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, manualStatementTimeout)
		defer cancel()

		c, err := n.openSession(ctx, i.cluster.clients, "sa", saPassword)
		if err != nil {
			return
		}

		for _, batch := range batches {
			err = c.Exec(ctx, batch)
			if e := mssql.AsError(err); e.Has(ag.MsgNotSynchronized) || e.Has(47122) {
				n.hasRefusedFailover.Store(true)
			}

			i.cluster.world.traceLine("person", "%s: %s: %v", n.name, batch, err)
		}

		_ = c.Close()
	})
}

// switchOverDirectly requests a switchover, and runs the plugin with --direct beside the controllers. Within 8 s its
// laptop goes to sleep for that long. A run has at most one such plugin.
func (i *injector) switchOverDirectly(target *node, sleepsFor time.Duration) {
	c := i.cluster
	if i.laptop != nil {
		return
	}

	i.requestCount++
	c.api.annotateGroup(v1alpha1.AnnotationRequest, v1alpha1.Request{
		ID:     fmt.Sprintf("move-%d", i.requestCount),
		Kind:   v1alpha1.RequestFailover,
		Target: target.name,
		By:     "somebody",
	}.String())
	p := c.world.newProc("laptop", 60, c.world.newHost("laptop"))
	i.laptop = p
	p.spawnGoroutine(func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
		defer cancel()

		e := c.newEngine(c.newReplicaClient(p), "direct/somebody@laptop", nil)
		for ctx.Err() == nil {
			report, err := e.Step(ctx, groupKey)
			if err != nil {
				c.world.traceLine(p.name, "pass: %v", err)
			}

			if !p.sleep(max(report.Next, time.Second)) {
				return
			}
		}
	})
	// The moment at which the laptop goes to sleep is derived from the seed.
	c.world.runAfter(
		durationWithin(hashNumbers(c.world.seed, uint64(sleepsFor)), 100*time.Millisecond, 8*time.Second),
		func() {
			if sleepsFor == forGood {
				c.world.recordFact(p.name, "is closed for good")
				p.kill()

				return
			}

			i.freezeProcesses(sleepsFor, []*proc{p})
		},
	)
}
