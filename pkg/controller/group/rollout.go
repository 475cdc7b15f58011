package group

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/images"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/expiry"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// whyPrimaryNeedsRestartRequest returns why the primary's pod is not replaced without a person's request, with the
// commands to run. It is empty if the pod can be replaced automatically.
func whyPrimaryNeedsRestartRequest(group *v1alpha1.SQLServerAvailabilityGroup, primary string) advice.Explanation {
	why := group.RestartsInPlace(primary)
	if why == "" || primary == "" {
		return advice.Explanation{}
	}

	commands := advice.For(group.Namespace, group.Name)

	steps := []advice.Step{
		advice.Do("To restart it", commands.RestartReplica(primary)).
			Interrupting("stops writes until SQL Server is back"),
	}
	if target := group.SynchronousReplica(primary); target != "" {
		steps = append(steps, advice.Do("To move the primary first", commands.FailoverTo(target)))
	}

	return advice.Explanation{
		Sentence: fmt.Sprintf("no replica takes over from primary %s automatically: %s", primary, why),
		Steps:    steps,
	}
}

// advanceRollout replaces at most one outdated pod of the group. It skips pods whose replacement would lose database
// files, and does nothing while the group is paused or no new pod could be created.
func (r *Reconciler) advanceRollout(
	ctx context.Context,
	sc *scope.Scope,
	group *v1alpha1.SQLServerAvailabilityGroup,
	report *agops.Report,
) error {
	managerStatusOf := func(name string) ag.ManagerStatus {
		if report == nil || report.Snapshot.Find(name) == nil {
			return ag.ManagerStatus{}
		}

		return report.Snapshot.Find(name).Manager
	}
	sc.RefuseRestartThatLosesFiles(managerStatusOf)

	outdated := sc.ReplaceableWithoutFileLoss(sc.Replaceable(), managerStatusOf)
	if len(sc.Outdated) == 0 || !sc.MayRestartPods() {
		return nil
	}

	facts := status.GroupFacts{Group: group, Scope: sc, Report: report, Now: r.Clock.Now()}
	if !facts.Initialized() {
		return r.replaceFirstUnready(ctx, sc, outdated, report)
	}

	if pod := podToRepairOutOfTurn(sc, outdated, facts.Now); pod != nil {
		sc.Replacing = pod.Name
		return r.Phases.ReplacePod(ctx, sc, pod)
	}

	if pod := cmp.Or(podToEndFailovers(facts, outdated), podWithRejectedCertificate(facts, outdated)); pod != nil {
		sc.Replacing, sc.Trial.IsHeld = pod.Name, true
		return r.Phases.ReplacePod(ctx, sc, pod)
	}

	if pod := podToEndOutage(facts, outdated); pod != nil {
		if mustWait, err := r.Phases.MustWaitForWork(ctx, sc, pod, report.Snapshot.Find(pod.Name)); mustWait {
			return err
		}

		sc.Replacing = pod.Name

		return r.Phases.ReplacePod(ctx, sc, pod)
	}

	if facts.HasDatabasesOutside() {
		var err error
		if facts.Databases, err = r.Phases.ListDatabases(ctx, sc); err != nil {
			return err
		}
	}

	rollout := rolloutFacts(facts, outdated)
	upgrade := upgradeFacts(facts)

	return r.replaceNext(ctx, sc, applyRestartWindow(upgrade.Apply(rollout, sc.Outdated), facts), facts)
}

// applyRestartWindow returns the rollout without the pods that wait for spec.restartWindow. If nothing else is left to
// do, it records that wait for the status.
func applyRestartWindow(rollout workload.RolloutFacts, facts status.GroupFacts) workload.RolloutFacts {
	sc := facts.Scope
	certificates := expiry.Facts{Scope: sc, Report: facts.Report, Now: facts.Now}
	repairs := slices.Concat(sc.OldTokens, sc.Expiries.Rejected, sc.Releasing)

	closedFor := slices.DeleteFunc(slices.Clone(rollout.Outdated), func(name string) bool {
		expires := certificates.SupersededCertificateExpiry(name)
		return slices.Contains(repairs, name) || !sc.IsWindowClosedFor(name, expires, facts.Now)
	})
	remaining, postponed := workload.PostponeToWindow(rollout, closedFor)

	step := facts.Group.Status.Rollout
	isReplicaRestarting := step != nil && step.DeletedAt != nil

	if len(postponed) > 0 && len(remaining.Outdated) == 0 && !isReplicaRestarting {
		sc.ScheduleRestarts(postponed, facts.Now)
	}

	return remaining
}

// podToRepairOutOfTurn returns an outdated pod that does not start, or nil. It may be the primary's, for which the
// rollout would otherwise wait forever. An upgrade to a newer major version keeps its order.
func podToRepairOutOfTurn(sc *scope.Scope, outdated []string, now time.Time) *corev1.Pod {
	awaitsTrialPod := sc.Trial.Replica != "" && !slices.Contains(sc.Trial.Updated, sc.Trial.Replica)
	if awaitsTrialPod || sc.Image.Image.Previous != "" {
		return nil
	}

	for _, name := range outdated {
		if sc.Trial.RepairsOutOfTurn(sc.Pods[name], now) {
			return sc.Pods[name]
		}
	}

	return nil
}

// So many failovers in this period show that primaries with an old token cannot keep their role.
const (
	failoverLoopCount  = 2
	failoverLoopPeriod = 3 * time.Minute
)

// newServerPatience is how long such a group waits for the server of a new pod, before it continues without it.
const newServerPatience = time.Minute

// podToEndFailovers returns the next pod to replace in a group that keeps failing over because of old tokens, or nil.
// Such a primary cannot read its grant, and loses its write lease within seconds. The group may never be healthy for
// long enough, so this waits only for the server of each new pod. Deleting a pod is as safe as a crash.
func podToEndFailovers(facts status.GroupFacts, outdated []string) *corev1.Pod {
	sc, primary := facts.Scope, facts.Holder()

	keepsFailingOver := slices.Contains(sc.OldTokens, primary) &&
		len(facts.RecentFailovers(failoverLoopPeriod)) >= failoverLoopCount
	// A newer major version needs the order and the checks of a rollout.
	isUpgrading := sc.Image.Image.Previous != ""

	if !keepsFailingOver || isUpgrading || facts.Operation() != nil {
		return nil
	}

	next, silentNewPods := primary, 0
	for _, name := range sc.Server.Replicas {
		pod := sc.Pods[name]
		if pod == nil || pod.DeletionTimestamp != nil {
			return nil
		}

		observed := facts.Report.Snapshot.Find(name)
		responds := observed != nil && observed.Pod.UID == string(pod.UID) && observed.Local.Reach == ag.ReachOK

		switch hasOldToken := slices.Contains(sc.OldTokens, name); {
		case !hasOldToken && !responds:
			silentNewPods++
			if silentNewPods > 1 || facts.Now.Sub(pod.CreationTimestamp.Time) < newServerPatience {
				return nil
			}
		case hasOldToken && responds && name != primary:
			next = name
		}
	}

	if !slices.Contains(outdated, next) {
		return nil
	}

	return sc.Pods[next]
}

// replaceFirstUnready is the rollout of a group that is not initialized yet. It replaces the first outdated pod that is
// not ready, so that a corrected spec can repair it. A server that is starting for the first time is left alone. Once
// the bootstrap has given up, a ready pod is of no use either.
func (r *Reconciler) replaceFirstUnready(
	ctx context.Context,
	sc *scope.Scope,
	outdated []string,
	report *agops.Report,
) error {
	hasGivenUp := slices.ContainsFunc(report.Setup.Blocks, func(block ag.Block) bool {
		return block.Reason == v1alpha1.ReasonBootstrapAttemptsUsedUp
	})

	for _, name := range outdated {
		pod := sc.Pods[name]
		if pod == nil || pod.DeletionTimestamp != nil {
			continue
		}

		if (workload.Ready(pod) && !hasGivenUp) || r.Phases.MustWaitForFirstStart(sc, pod) {
			continue
		}

		if mustWait, err := r.Phases.MustWaitForWork(ctx, sc, pod, report.Snapshot.Find(name)); mustWait {
			return err
		}

		return r.Phases.ReplacePod(ctx, sc, pod)
	}

	return nil
}

// rolloutFacts returns what package workload needs to choose the next pod among the outdated ones.
func rolloutFacts(facts status.GroupFacts, outdated []string) workload.RolloutFacts {
	sc := facts.Scope

	rollout := workload.RolloutFacts{
		Replicas:                 sc.Server.Replicas,
		Outdated:                 outdated,
		WhyBusy:                  whyRolloutMustWait(facts),
		Recovering:               len(facts.Report.Memory.Recoveries) > 0,
		Holder:                   facts.Holder(),
		Successor:                facts.Report.Decision.Successor,
		PrimaryIsOnlyDataReplica: countDataReplicas(facts.Report.Snapshot) == 1,
		WhyNoSwitchover:          whyPrimaryNeedsRestartRequest(facts.Group, facts.Holder()),
		PrimaryRestartRequested:  slices.Contains(sc.PendingRestarts, facts.Holder()),
		WhyUnhealthy:             cmp.Or(facts.WhyUnhealthy(), sc.WhySidecarsHoldRollout()),
		TrialFailure:             sc.Trial.Failure,
	}
	if sc.Restart != nil && slices.Contains(sc.PendingRestarts, sc.Restart.Target) {
		rollout.RestartTarget = sc.Restart.Target
	}

	if primary := facts.Report.Snapshot.Find(facts.Holder()); primary != nil {
		rollout.PrimaryHasUnusableDatabase = slices.ContainsFunc(primary.Manager.NotOnline, ag.NotOnline.Failed)
	}

	for _, name := range sc.Server.Replicas {
		pod := sc.Pods[name]
		needsRepair := pod != nil && !workload.Ready(pod) && !isBetterLeftRunning(sc, pod, facts.Now)

		if needsRepair || (facts.ReachesNoOtherReplica(name) && sc.Trial.Failure == "") {
			rollout.Broken = append(rollout.Broken, name)
		}
	}

	return rollout
}

// isBetterLeftRunning reports whether a pod that is not ready must keep its place in the rollout, because an updated
// pod has failed and its successor would probably fail too. That applies to a pod without a fault of its own, such as
// a fenced or a starting one, unless it must stop for a request or for a volume.
func isBetterLeftRunning(sc *scope.Scope, pod *corev1.Pod, now time.Time) bool {
	switch {
	case slices.Contains(slices.Concat(sc.PendingRestarts, sc.Remount, sc.Releasing), pod.Name):
		return false
	case !sc.Trial.MayRepair(pod, now):
		return true
	case workload.Diagnose(pod) != nil:
		return false
	}

	return slices.ContainsFunc(sc.Server.Replicas, func(name string) bool {
		return !slices.Contains(sc.Outdated, name) && fitsNoNode(sc.Pods[name])
	})
}

// fitsNoNode reports whether the scheduler has found no node for a pod. pod may be nil.
func fitsNoNode(pod *corev1.Pod) bool {
	if pod == nil {
		return false
	}

	trouble := workload.Diagnose(pod)

	return trouble != nil && trouble.Reason == v1alpha1.ReasonUnschedulable
}

// upgradeFacts returns what package images needs to adapt the rollout to a change of the image.
func upgradeFacts(facts status.GroupFacts) images.Upgrade {
	upgrade := images.Upgrade{
		Group:               facts.Group,
		Image:               facts.Scope.Image.Image,
		Images:              map[string]string{},
		Snapshot:            facts.Report.Snapshot,
		OperationInProgress: facts.Operation() != nil,
	}
	for name, pod := range facts.Scope.Pods {
		upgrade.Images[name] = images.OfPod(pod)
		if workload.Diagnose(pod) != nil {
			upgrade.Failing = append(upgrade.Failing, name)
		}
	}

	return upgrade
}

// replaceNext replaces the pod that is next in the rollout, unless that would interrupt work such as a backup. If the
// pod that does such work is not ready, another pod may go first, so that one stuck pod does not block
// the repair of others.
func (r *Reconciler) replaceNext(
	ctx context.Context,
	sc *scope.Scope,
	rollout workload.RolloutFacts,
	facts status.GroupFacts,
) error {
	next, whyNone := workload.NextRollout(rollout)
	if whyNone.Sentence != "" {
		sc.WhyRolloutWaits = whyNone
	}

	for sc.Pods[next] != nil {
		// This replica cannot follow the primary until its pod is replaced. Replace it even if it is busy,
		// because commits may be waiting for it.
		if slices.Contains(rollout.TooOldForPrimary, next) {
			break
		}

		if !slices.Contains(rollout.Broken, next) && sc.AwaitsClientTrust(next, facts.Now) {
			return nil
		}

		mustWait, err := r.Phases.MustWaitForWork(ctx, sc, sc.Pods[next], facts.Report.Snapshot.Find(next))
		if !mustWait {
			break
		}

		i := slices.Index(rollout.Broken, next)
		if i < 0 || err != nil { // the busy pod is ready, so the whole rollout waits for it
			return err
		}

		// Choose again, as if this pod were ready.
		rollout.Broken = slices.Delete(rollout.Broken, i, i+1)
		next, _ = workload.NextRollout(rollout)
	}

	if why := r.whyPrimaryWaits(facts, next, rollout.RestartTarget); why.Sentence != "" {
		next = ""
		sc.WhyRolloutWaits = why
	}

	sc.Replacing = next
	if sc.Pods[next] == nil {
		return nil
	}

	return r.Phases.ReplacePod(ctx, sc, sc.Pods[next])
}

// whyRolloutMustWait returns why no pod can be replaced now, or "": an operation is in progress, a pod is missing,
// stopping or unchecked, or the engine has just executed an action.
func whyRolloutMustWait(facts status.GroupFacts) string {
	if op := facts.Operation(); op != nil {
		return fmt.Sprintf("a %s to %s is in progress", op.Kind.DisplayName(), cmp.Or(op.Target, "unknown"))
	}

	report := facts.Report

	for _, name := range facts.Scope.Server.Replicas {
		pod := facts.Scope.Pods[name]
		if pod == nil {
			return name + " has no pod"
		}

		if pod.DeletionTimestamp != nil {
			return name + " is stopping"
		}

		observed := report.Snapshot.Find(name)
		if observed != nil && observed.Pod.Exists && observed.Pod.UID != string(pod.UID) {
			return "the new pod of " + name + " was not checked yet"
		}
	}

	if trial := report.Memory.Rotation.Trial; trial.Running(report.Authority.Epoch, report.Now) {
		return "the new endpoint certificate of " + trial.Replica + " is being tested"
	}

	// The engine moves a healthy primary off a draining node, unless it has a reason not to (PrimaryStays).
	if facts.Scope.IsOnDrainingNode(facts.Holder()) &&
		report.Decision.PrimaryStays == "" &&
		facts.WhyUnhealthy() == "" {
		return "the primary is about to leave a node that is being drained"
	}

	if len(report.Outcomes) > 0 { // the engine has executed actions in its last step
		return "the last change has not taken effect yet"
	}

	return whyRemovalDelaysRollout(report)
}

func countDataReplicas(snapshot ag.Snapshot) int {
	count := 0
	for _, replica := range snapshot.Replicas {
		if replica.Mode != ag.ModeConfigurationOnly {
			count++
		}
	}

	return count
}
