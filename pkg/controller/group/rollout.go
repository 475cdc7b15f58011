package group

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/images"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// whyPrimaryNeedsRestartRequest returns why the primary's pod is not replaced without a person's request, with the commands to run. It
// returns "" if the pod can be replaced automatically.
func whyPrimaryNeedsRestartRequest(g *v1alpha1.SQLServerAvailabilityGroup, primary string) string {
	why := g.RestartsInPlace(primary)
	if why == "" || primary == "" {
		return ""
	}

	text := fmt.Sprintf("no replica takes over from primary %s automatically: %s. "+
		"To restart it, which stops writes until SQL Server is back: %s",
		primary, why, advice.For(g.Namespace, g.Name).RestartReplica(primary))
	if to := g.SynchronousReplica(primary); to != "" {
		text += ". To move the primary first: " + advice.For(g.Namespace, g.Name).FailoverTo(to)
	}

	return text
}

// advanceRollout replaces at most one outdated pod.
func (r *Reconciler) advanceRollout(
	ctx context.Context,
	sc *scope.Scope,
	group *v1alpha1.SQLServerAvailabilityGroup,
	report *agops.Report,
) error {
	manager := func(name string) ag.ManagerStatus {
		if report == nil || report.Snapshot.Find(name) == nil {
			return ag.ManagerStatus{}
		}

		return report.Snapshot.Find(name).Manager
	}
	sc.RefuseRestartThatLosesFiles(manager)

	outdated := sc.SparingFiles(sc.Replaceable(), manager)
	if len(sc.Outdated) == 0 || sc.PauseAsked || sc.Fatal {
		return nil
	}

	f := status.GroupFacts{Group: group, Scope: sc, Report: report}
	if !f.Initialized() {
		// Until the group is initialized, an outdated pod that is not ready is replaced without the usual order.
		for _, name := range outdated {
			if pod := sc.Pods[name]; pod != nil &&
				pod.DeletionTimestamp == nil &&
				!workload.Ready(pod) &&
				!r.Phases.FirstStart(sc, pod) {
				if held, err := r.Phases.Holds(ctx, sc, pod, report.Snapshot.Find(name)); held {
					return err
				}

				return r.Phases.Replace(ctx, sc, pod)
			}
		}

		return nil
	}

	facts := workload.RolloutFacts{
		Replicas:   sc.Server.Replicas,
		Outdated:   outdated,
		Busy:       whyRolloutMustWait(f),
		Recovering: len(report.Memory.Recoveries) > 0,
		Holder:     f.Holder(),
		Successor:  report.Decision.Successor,
		Alone:      countDataReplicas(report.Snapshot) == 1,
		InPlace:    whyPrimaryNeedsRestartRequest(group, f.Holder()),
		Allowed:    slices.Contains(sc.Restarts, f.Holder()),
	}
	facts.Unhealthy = withStartFailure(f.Unhealthy(), sc)
	if sc.Restart != nil {
		facts.Ordered = sc.Restart.Target
	}

	for _, name := range sc.Server.Replicas {
		if pod := sc.Pods[name]; pod != nil && !workload.Ready(pod) {
			facts.Broken = append(facts.Broken, name)
		}
	}

	upgrade := images.Upgrade{
		Group:     group,
		Image:     sc.Image.Image,
		Images:    map[string]string{},
		Snapshot:  report.Snapshot,
		Operation: f.Operation() != nil,
	}
	for name, pod := range sc.Pods {
		upgrade.Images[name] = images.Of(pod)
		if workload.Diagnose(pod) != nil {
			upgrade.Failing = append(upgrade.Failing, name)
		}
	}

	return r.replaceNext(ctx, sc, upgrade.Apply(facts, sc.Outdated), f)
}

// replaceNext replaces the pod whose turn it is, unless running work keeps it. One that is kept while it is not ready
// does not hold up others that are not ready, or that a person has named.
func (r *Reconciler) replaceNext(
	ctx context.Context,
	sc *scope.Scope,
	facts workload.RolloutFacts,
	f status.GroupFacts,
) error {
	next, waits := workload.NextRollout(facts)
	sc.Waits = cmp.Or(waits, sc.Waits)
	for sc.Pods[next] != nil && !slices.Contains(facts.Stranded, next) { // commits may be waiting for a stranded one
		held, err := r.Phases.Holds(ctx, sc, sc.Pods[next], f.Report.Snapshot.Find(next))
		if !held {
			break
		}

		i := slices.Index(facts.Broken, next)
		if i < 0 || err != nil {
			return err
		}

		facts.Broken = slices.Delete(facts.Broken, i, i+1)
		next, _ = workload.NextRollout(facts)
	}

	if why := r.switchoverWaits.whyPrimaryWaits(f, next, facts.Ordered); why != "" {
		next = ""
		sc.Waits = why
	}

	sc.Next = next
	if sc.Pods[next] == nil {
		return nil
	}

	return r.Phases.Replace(ctx, sc, sc.Pods[next])
}

// withStartFailure adds to the reason for which the group is unhealthy why a server does not start, if one does not.
func withStartFailure(unhealthy string, sc *scope.Scope) string {
	for _, p := range sc.Problems {
		if unhealthy != "" && p.Reason == v1alpha1.ReasonServerDoesNotStart {
			return unhealthy + ". " + p.Replica + ": " + p.Message
		}
	}

	return unhealthy
}

// whyRolloutMustWait returns why no pod can be replaced now, or "": an operation is in progress, a pod is missing, stopping or
// unchecked, or the engine has just executed an action.
func whyRolloutMustWait(f status.GroupFacts) string {
	if op := f.Operation(); op != nil {
		return fmt.Sprintf("a %s to %s is in progress", status.OperationName(op.Kind), cmp.Or(op.Target, "unknown"))
	}

	for _, name := range f.Scope.Server.Replicas {
		switch p := f.Scope.Pods[name]; {
		case p == nil:
			return name + " has no pod"
		case p.DeletionTimestamp != nil:
			return name + " is stopping"
		}

		if r := f.Report.Snapshot.Find(name); r != nil && r.Pod.Exists && r.Pod.UID != string(f.Scope.Pods[name].UID) {
			return "the new pod of " + name + " was not checked yet"
		}
	}

	if t := f.Report.Memory.Rotation.Trial; t.Running(f.Report.Authority.Epoch, f.Report.Now) {
		return "the new endpoint certificate of " + t.Replica + " is being tested"
	}

	if f.Scope.Drained(f.Holder()) && f.Report.Decision.PrimaryStays == "" && f.Unhealthy() == "" {
		return "the primary is about to leave a node that is being drained"
	}

	if len(f.Report.Outcomes) > 0 {
		return "the last change has not taken effect yet"
	}

	return cmp.Or(whyRemovalDelaysRollout(f.Report), whyOldManagerDelaysRollout(f))
}

// commitExclusionPeriod is how long an instance manager of release 0.2.0 leaves a secondary out of the commit rule
// after its stop.
const commitExclusionPeriod = time.Minute

// whyOldManagerDelaysRollout returns why the next secondary must not stop yet under such a primary, or "": commits would
// wait for neither.
func whyOldManagerDelaysRollout(f status.GroupFacts) string {
	p := f.Report.Snapshot.Find(f.Holder())
	if p == nil || p.Manager.Level < ag.LevelTasks || p.Manager.Level >= ag.LevelDayTwo {
		return ""
	}

	for _, name := range f.Scope.Server.Replicas {
		more := slices.ContainsFunc(f.Scope.Outdated, func(other string) bool {
			return other != p.Name && other != name
		})
		if more && name != p.Name && f.Report.Now.Sub(f.Scope.Pods[name].CreationTimestamp.Time) < commitExclusionPeriod {
			return "the older instance manager of " + p.Name + " counts " + name +
				" for commits only a minute after its restart"
		}
	}

	return ""
}

func countDataReplicas(s ag.Snapshot) int {
	n := 0
	for _, r := range s.Replicas {
		if r.Mode != ag.ModeConfigurationOnly {
			n++
		}
	}

	return n
}
