//go:build linux

package simulation

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// cluster is one group with all that it runs on.
type cluster struct {
	world       *world
	topology    topology
	readings    engine.Readings
	timings     engine.Timings
	options     config.Options
	config      config.Config
	api         *apiServer
	nodes       []*node
	byName      map[string]*node
	controllers []*controller
	handovers   handoverLog
	clients     *proc
	writers     []*writer
	nextLink    engine.LinkID
	checker     checker
	faults      *injector
	backups     *backups
	upgrade     *upgrade // nil until spec.image changes
	scaling     scalingState
	omit        ag.Omit
	// generation counts how often the custom resource was deleted and created again.
	generation int
	// stopped is closed when the checker ends the run.
	stopped chan struct{}

	certificates certificateState
	idle         idleState
	restarts     restartLog
	moveWait     ag.MoveWait // of a rollout

	// hasLongerTiming is true once a fault has lengthened the timing in the spec.
	hasLongerTiming bool
	readsOldTiming  atomic.Bool
}

// newCluster builds the API server, the nodes, two controllers and the clients, and schedules their starts and the
// plan's faults. It takes mu.
func newCluster(w *world, p plan, options config.Options) *cluster {
	c := &cluster{
		world:    w,
		topology: p.topology,
		readings: p.readings,
		timings:  p.timings,
		options:  options,
		byName:   map[string]*node{},
		stopped:  make(chan struct{}),
	}
	c.checker.attachTo(c)
	c.omit = ag.OmitRules(p.omittedRules...)
	c.faults = &injector{cluster: c, plan: p}

	group := c.topology.newResource()
	p.applyToResource(group)
	c.config = config.ForGroup(group, 0)

	w.mu.Lock()
	defer w.mu.Unlock()

	c.backups = newBackups(c, p.backups)
	api := &apiServer{
		cluster: c,
		group:   group,
		version: 1,
		pods:    map[string]*corev1.Pod{},
		claims:  map[string]*corev1.PersistentVolumeClaim{},
		nodes:   map[string]*corev1.Node{},
	}
	api.proc = w.newProc("api", 1, w.newHost("api"))
	api.servesUncachedReads = p.settings.areDrawn
	c.api = api

	for i := range c.topology.modes {
		c.addNode(p, i)
	}

	for i := range 2 {
		c.addController(p, i)
	}

	c.startWriters()
	c.faults.schedulePlan()

	return c
}

// addNode adds replica i with its pod, PVC and node, and schedules the start of its container; mu is held.
func (c *cluster) addNode(p plan, i int) {
	n := &node{cluster: c, index: i, name: fmt.Sprintf("%s-%d", groupName, i), disk: engine.NewDisk(), bootCount: 1}
	n.host = c.world.newHost(n.name)
	n.firstStartDelay = p.firstStartDelay
	n.hasManager080 = slices.Contains(p.managers080, i)
	n.podUID = "pod-" + n.name
	n.pvcUID = "pvc-" + n.name + "-0"

	n.config = engine.Config{
		ServerName: n.name,
		Major:      p.majorVersion,
		Edition:    c.topology.editionOf(i),
		Seed:       hashNumbers(c.world.seed, uint64(i)),
		SAPassword: saPassword,
		HADR:       true,
		Readings:   c.readings,
		Timings:    c.timings,
		Observed:   p.observed,
	} //nolint:gosec // a seed
	if b := p.backups; b != nil {
		n.config.TimeZone = b.serverZone()
		n.config.BackupRatio = b.ratio
	}

	c.nodes = append(c.nodes, n)
	c.byName[n.name] = n
	c.api.pods[n.name] = n.podObject()
	c.api.claims["data-"+n.name] = n.claimObject()
	c.api.nodes[n.name] = nodeObject(n.name, n.bootID())
	c.world.runAfter(time.Duration(i)*137*time.Millisecond, n.startContainer)
}

// addController adds controller i, and schedules its start; mu is held.
func (c *cluster) addController(p plan, i int) {
	host := c.world.newHost(fmt.Sprintf("ctl-%d", i))
	if p.colocatesController && i == 0 {
		host = c.nodes[0].host
	}

	k := &controller{cluster: c, name: fmt.Sprintf("ctl-%d", i), host: host, station: stationControllers + i}
	c.controllers = append(c.controllers, k)
	c.world.runAfter(time.Duration(i)*time.Second+time.Second, k.startProcess)
}

// startWriters starts one writer for each replica and each database that has clients; mu is held.
func (c *cluster) startWriters() {
	c.clients = c.world.newProc("clients", 70, c.world.newHost("clients"))
	for _, name := range c.topology.databasesWithClients() {
		for _, n := range c.nodes {
			wr := &writer{cluster: c, index: len(c.writers), node: n, database: name, wakeUp: make(chan struct{}, 1)}
			c.writers = append(c.writers, wr)
			c.clients.spawnGoroutine(wr.writeLoop)
		}
	}
}

// nodeNamed returns the node of a replica, or nil. The name may be in upper case.
func (c *cluster) nodeNamed(name string) *node {
	if n := c.byName[name]; n != nil {
		return n
	}

	return c.byName[strings.ToLower(name)]
}

// killAllProcesses ends every process; mu is held.
func (c *cluster) killAllProcesses() {
	for _, k := range c.controllers {
		if k.proc != nil {
			k.proc.kill()
		}
	}

	for _, n := range c.nodes {
		if n.manager != nil {
			n.manager.kill()
		}

		if n.server != nil {
			n.server.proc.kill()
		}
	}

	c.faults.killDirectPlugin()
	c.clients.kill()
	c.api.proc.kill()
}

// onRoleChanged tells the checker, the writers and the aimed faults of a server's new role; mu is held.
func (c *cluster) onRoleChanged(s *server) {
	if s.role != "PRIMARY" && s.role != "RESOLVING" {
		s.node.isUnauthorized = false
		s.node.wasPromotedLate = false
	}

	if s.role == "PRIMARY" {
		c.checker.checkPromotion(s)

		for _, wr := range c.writers {
			if wr.node == s.node {
				wr.wakeAndHurry()
			}
		}
	}

	c.checker.outages.onRoleChanged()
	c.faults.triggerAimedFaults("role " + s.role)
}

// onRecordChanged traces a change of the record in the Lease, and tells the checker, the aimed faults and the writers
// of it; mu is held.
func (c *cluster) onRecordChanged(by *proc, before, after ag.Authority) {
	phase := func(a ag.Authority) string {
		if a.Operation == nil {
			return "-"
		}

		return string(a.Operation.Kind) + "/" + string(a.Operation.Phase)
	}

	c.checker.healing.record = after
	if c.checker.isWatching && after.CommitRule.RequiredSecondaries == 0 {
		c.checker.healing.hasRecordedZeroK = true
	}

	unfenced := make([]string, len(after.UnfencedGrants))
	for i, grant := range after.UnfencedGrants {
		unfenced[i] = fmt.Sprintf("%s@%d%s", grant.Run.Nonce, grant.Epoch,
			map[bool]string{true: "!", false: ""}[grant.ProofOfEnd != ""])
	}

	holder := c.nodeNamed(after.Holder.Replica)
	isHolderUnauthorized := holder != nil && holder.isUnauthorizedPrimary()
	confirmsHolder := before.Operation != nil && c.faults.plan.settings.areDrawn && isHolderUnauthorized
	isNewGrant := before.Epoch != after.Epoch || before.AGUID != after.AGUID

	if after.Operation == nil && (isNewGrant || confirmsHolder) {
		c.checker.recordNewHolder(after)
	}

	c.world.recordFact(
		"lease",
		"by %s: holder %s, epoch %d, %s, k %d of %v (rule %d), unfenced %v, stale %v, last %s, maybe %v",
		by.name,
		after.Holder.Nonce,
		after.Epoch,
		phase(after),
		after.CommitRule.RequiredSecondaries,
		after.CommitRule.Names(),
		after.CommitRule.Number,
		unfenced,
		after.StaleReplicas,
		after.LastPrimary,
		after.MaybePrimary,
	)

	switch {
	case before.Epoch != after.Epoch:
		c.faults.triggerAimedFaults("grant")
	case before.CommitRule.Number != after.CommitRule.Number:
		c.faults.triggerAimedFaults("rule")
	}

	if after.Operation != nil && (before.Operation == nil || before.Operation.ID != after.Operation.ID) {
		c.checker.recordOperation(after.Operation)
	}

	if phase(before) != phase(after) {
		c.faults.triggerAimedFaults("phase " + phase(after))
	}

	c.faults.triggerAimedFaults("record")

	for _, wr := range c.writers {
		wr.wakeAndHurry()
	}
}

// onLabelsChanged checks the pods that have the primary's label, of which there may be only one; mu is held.
func (c *cluster) onLabelsChanged() {
	var primaries []string
	for _, n := range c.nodes {
		if c.api.pods[n.name].Labels[v1alpha1.LabelRole] == v1alpha1.RolePrimary {
			primaries = append(primaries, n.name)
		}
	}

	c.world.recordFact("labels", "primary %v", primaries)
	c.checkLabelledPrimaries(primaries)
	c.checker.recordRouting()

	if len(primaries) > 1 {
		c.reportViolation("labels: %s carry the primary's label at once", strings.Join(primaries, " and "))
	}
}

// labelledPrimary returns the replica that the write Service routes to, or nil; mu is held.
func (c *cluster) labelledPrimary() *node {
	for _, n := range c.nodes {
		if pod := c.api.pods[n.name]; pod != nil && pod.Labels[v1alpha1.LabelRole] == v1alpha1.RolePrimary {
			return n
		}
	}

	return nil
}

func (c *cluster) reportViolation(format string, args ...any) {
	c.checker.reportViolation(format, args...)
}

// currentPrimary returns the most recently promoted of the replicas that run as PRIMARY, or nil; mu is held.
func (c *cluster) currentPrimary() *node {
	var newest *node
	for _, n := range c.nodes {
		if n.runsAs("PRIMARY") && (newest == nil || n.promotionNumber > newest.promotionNumber) {
			newest = n
		}
	}

	return newest
}
