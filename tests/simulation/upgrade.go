//go:build linux

package simulation

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/images"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// This file upgrades a group to the next major version. The choices are the product's; this file stands in for the
// reconciler, which reads the facts, deletes pods and writes status.version. An image is named after its major version.
// mu is held everywhere.

// upgrade is the state of a group whose spec.image has changed.
type upgrade struct {
	cluster            *cluster
	oldMajor, newMajor int
	// scriptsTake is how long a server takes no logins after a change of its version.
	scriptsTake time.Duration
	// volumeMajor is the newest major version that has opened each volume.
	volumeMajor map[*engine.Disk]int
	// podMajor is the major version of each pod's image.
	podMajor map[*node]int
}

// drawUpgrade draws an upgrade to the next major version. The fault's length is that of the upgrade scripts.
func drawUpgrade(d dice) []fault {
	return []fault{{
		kind:     "upgrade",
		argument: d.oneOf("online", "suspends", ""),
		length:   drawDuration(d.Rand, time.Second, 20*time.Second),
	}}
}

// injectUpgradeFault injects the faults of this file, and reports whether f is one. A run changes its image at most
// once.
func (i *injector) injectUpgradeFault(f fault, n *node) bool {
	c := i.cluster
	switch {
	case f.kind == "upgrade" && c.upgrade == nil && c.api.group.Status.InitializationComplete:
		old := cmp.Or(i.plan.majorVersion, 16)
		c.upgrade = &upgrade{
			cluster:     c,
			oldMajor:    old,
			newMajor:    old + 1,
			scriptsTake: f.length,
			volumeMajor: map[*engine.Disk]int{},
			podMajor:    map[*node]int{},
		}
		for _, n := range c.nodes {
			n.config.Major = old
			c.upgrade.volumeMajor[n.disk] = old
			c.upgrade.podMajor[n] = old
			n.config.Readings.NewerCopyOnline = f.argument == "online"
			n.config.Readings.OlderCopySuspends = f.argument == "suspends"
		}

		c.upgrade.writeStatusVersion(versionOf(old))
	case f.kind == "rollout" && c.upgrade == nil: // no pod has the new image, which is of the same version
		same := cmp.Or(i.plan.majorVersion, 16)
		c.upgrade = &upgrade{
			cluster:     c,
			oldMajor:    same,
			newMajor:    same,
			volumeMajor: map[*engine.Disk]int{},
			podMajor:    map[*node]int{},
		}
		for _, n := range c.nodes {
			n.config.Major = same
		}

		c.upgrade.writeStatusVersion(versionOf(same))
	case f.kind == "old-tag" && c.upgrade != nil: // the node has an older build under the same tag, for a while
		n.killContainer("its image is replaced", 137)
		i.applyFor(
			f.length,
			func() { n.config.Major = c.upgrade.oldMajor },
			func() { n.config.Major = c.upgrade.podMajor[n] },
		)
	}

	return f.kind == "upgrade" || f.kind == "rollout" || f.kind == "old-tag"
}

func versionOf(major int) string { return engine.Config{Major: major}.ProductVersion() }

// writeStatusVersion sets status.version, unless the API server is away.
func (u *upgrade) writeStatusVersion(version string) {
	if api := u.cluster.api; api.group.Status.Version != version && api.outageCount == 0 {
		group := api.group.DeepCopy()
		group.Status.Version = version
		group.ResourceVersion = api.nextVersion()
		api.group = group
	}
}

// onNewPod gives a pod the image of the spec.
func (u *upgrade) onNewPod(n *node) {
	if u != nil {
		n.config.Major = u.newMajor
		u.podMajor[n] = u.newMajor
	}
}

// admitStart runs the instance manager's check of the version. It returns how long upgrade scripts delay the start, and
// whether the server may start at all.
func (u *upgrade) admitStart(n *node, m *manager) (time.Duration, bool) {
	if u == nil {
		return 0, true
	}

	err := m.loops.CheckVersion(versionOf(n.config.Major))
	if err != nil && !u.cluster.omit.Has(ag.RuleCheckVersionBeforeStart) {
		u.cluster.world.recordFact(n.name, "%v", err)
		return 0, false
	}

	if u.volumeMajor[n.disk] < n.config.Major {
		return u.scriptsTake, true
	}

	return 0, true
}

// checkVolumeVersion fails the run if a server opens a volume that a newer major version has upgraded, and records the
// volume's version.
func (u *upgrade) checkVolumeVersion(n *node) {
	if u == nil {
		return
	}

	if was := u.volumeMajor[n.disk]; was > n.config.Major {
		u.cluster.reportViolation(
			"versions: %s opens with major version %d a volume of %d",
			n.name,
			n.config.Major,
			was,
		)
	}

	u.volumeMajor[n.disk] = max(u.volumeMajor[n.disk], n.config.Major)
}

// whyIncomplete says what is missing for the upgrade to be complete, or "".
func (u *upgrade) whyIncomplete() string {
	if u == nil || slices.ContainsFunc(u.cluster.nodes, func(n *node) bool { return n.isGone }) {
		return "" // a rollout waits for every replica
	}

	if outdated := u.outdatedReplicas(); len(outdated) > 0 {
		return outdated[0] + " is not upgraded"
	}

	return ""
}

func (u *upgrade) outdatedReplicas() (names []string) {
	for _, n := range u.cluster.nodes {
		if u.podMajor[n] != u.newMajor {
			names = append(names, n.name)
		}
	}

	return names
}

// advanceRollout records the primary's version and replaces the next outdated pod, as the reconciler does after a pass.
func (u *upgrade) advanceRollout(report agops.Report) {
	if u == nil || u.cluster.api.outageCount > 0 || report.IsOutdated() {
		return
	}

	holder := report.Pass().Holder()
	if primary := report.Snapshot.Find(holder); report.Writes().PrimaryUp() && primary.Local.Version != "" {
		u.writeStatusVersion(primary.Local.Version)
	}

	// No simulated person confirms the switchover to the newer version.
	group := *u.cluster.api.group
	group.Spec.Rollout = &v1alpha1.RolloutSpec{MajorVersion: v1alpha1.MajorVersionAutomatic}

	versions := images.Upgrade{
		Group:               &group,
		Image:               v1alpha1.ImageStatus{Accepted: strconv.Itoa(u.newMajor), Version: versionOf(u.newMajor)},
		Images:              map[string]string{},
		Snapshot:            report.Snapshot,
		OperationInProgress: report.Authority.Operation != nil,
	}
	for _, n := range u.cluster.nodes {
		versions.Images[n.name] = strconv.Itoa(u.podMajor[n])
	}

	u.cluster.replaceNextPod(
		report,
		versions.Apply(u.cluster.rolloutFacts(report, u.outdatedReplicas()), u.outdatedReplicas()),
	)
}

// rolloutFacts collects what the product needs to choose the next pod of a rollout, as the reconciler does.
func (c *cluster) rolloutFacts(report agops.Report, outdated []string) workload.RolloutFacts {
	group := c.api.group

	holder := report.Pass().Holder()
	facts := workload.RolloutFacts{
		Replicas:                 group.ReplicaNames(),
		Outdated:                 outdated,
		Holder:                   holder,
		Successor:                report.Decision.Successor,
		Recovering:               len(report.Memory.Recoveries) > 0,
		PrimaryIsOnlyDataReplica: len(c.nodes) == 1,
	}
	if report.Authority.Operation != nil || len(report.Outcomes) > 0 {
		facts.WhyBusy = "the group is changing"
	}

	for _, n := range c.nodes {
		seen := report.Snapshot.Find(n.name)
		if n.isPodTerminating || seen == nil || seen.Pod.UID != n.podUID {
			facts.WhyBusy = n.name + " is being replaced"
			continue
		}

		if !seen.Pod.Ready {
			facts.Broken = append(facts.Broken, n.name)
		}

		if report.Writes().State != ag.WritesOK || (n.name != holder && !isCaughtUp(seen)) {
			facts.WhyUnhealthy = n.name + " is not synchronized"
		}
	}

	// The reconciler always waits for this. The other classes do not, which is harder on the handover.
	ready := slices.ContainsFunc(report.Decision.Readiness, func(x ag.Readiness) bool { return x.CanBePromoted })
	if c.faults.plan.size != nil && len(report.Authority.CommitRule.Members) > 1 && !ready {
		facts.WhyUnhealthy = "no replica can take over"
	}

	return facts
}

// replaceNextPod deletes the pod that the rollout chooses. Like the reconciler, it waits while that server recovers or
// rolls back, or while the primary cannot be switched over yet.
func (c *cluster) replaceNextPod(report agops.Report, facts workload.RolloutFacts) {
	if next, _ := workload.NextRollout(facts); next != "" && !report.Snapshot.Find(next).RecoversOrRollsBack() {
		successor := report.Snapshot.Find(facts.Successor)

		movesPrimary := next == facts.Holder && successor != nil
		if movesPrimary &&
			c.moveWait.WhyWait(
				report.Policy,
				report.Authority,
				report.Snapshot.Find(next),
				successor,
				report.Now,
			) != "" {
			return
		}

		switchesOver := next == facts.Holder && facts.Successor != ""
		if switchesOver && len(report.Policy.DatabasesBlockingSwitchover(report.Snapshot.Find(next))) > 0 {
			return
		}

		c.nodeNamed(next).deletePod()
		p := &c.faults.plan
		p.deadline = max(p.deadline, c.world.now()+healWithin) // the stop of a pod is a disturbance too
	}
}

// isCaughtUp reports whether a replica is a connected secondary whose copies are as far as its mode allows:
// SYNCHRONIZED, or SYNCHRONIZING if it is asynchronous.
func isCaughtUp(r *ag.Replica) bool {
	isConnected := r.SeenByPrimary != nil && r.SeenByPrimary.Connected
	isBehind := func(d ag.Database) bool {
		if r.Mode == ag.ModeConfigurationOnly || d.Sync == ag.SyncSynchronized {
			return false
		}

		return r.Mode == ag.ModeSynchronous || d.Sync != ag.SyncSynchronizing
	}

	return r.Local.Role == ag.RoleSecondary && isConnected && !slices.ContainsFunc(r.SeenByPrimary.Databases, isBehind)
}
