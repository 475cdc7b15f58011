package group

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/apirefusal"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
)

const (
	// dryRunInterval is the time between two dry runs of a group in which nothing changes.
	dryRunInterval = 5 * time.Minute
	// dryRunRetry is the shortest time between two dry runs.
	dryRunRetry = 10 * time.Second
	// dryRunTimeout is the time that a failover allows for a label.
	dryRunTimeout = 5 * time.Second
)

// dryRun is a try of the writes that a failover needs, so that a refusal is known before the primary fails.
type dryRun struct {
	at time.Time
	// input identifies the spec, the annotations and the instance managers at that time.
	input     string
	hasFailed bool
	// refused is empty after a single failure, which may be a passing one.
	refused []ag.RefusedRequest
}

// refusedDryRuns returns the writes that a failover needs and does not get. A new process starts from the status.
func (r *Reconciler) refusedDryRuns(group *v1alpha1.SQLServerAvailabilityGroup) (refused []ag.RefusedRequest) {
	if last := r.memory.stateOf(group.UID).dryRun; !last.at.IsZero() {
		return last.refused
	}

	for _, stored := range group.Status.RefusedRequests {
		if stored.DryRun {
			refused = append(refused, ag.RefusedRequest(stored))
		}
	}

	return refused
}

// dryRunIfDue repeats the dry run after its interval, after a change, and while such writes fail. report may be nil.
func (r *Reconciler) dryRunIfDue(
	ctx context.Context,
	sc *scope.Scope,
	group *v1alpha1.SQLServerAvailabilityGroup,
	report *agops.Report,
) {
	if r.Tasks == nil || report == nil || !report.Memory.Initialized {
		return
	}

	last := r.memory.stateOf(group.UID).dryRun
	next := dryRun{at: r.Clock.Now(), input: dryRunInput(group, report.Snapshot)}
	age := next.at.Sub(last.at)

	hasFailed := last.hasFailed || len(r.refusedDryRuns(group)) > 0 || r.hasRealWriteFailed(report)
	isOutdated := next.input != last.input || age >= dryRunInterval
	isCalm := report.Authority.Operation == nil && sc.Lifecycle.ExpectsServers()

	switch {
	case !hasFailed && (!isOutdated || !isCalm):
		return
	case age < dryRunRetry:
		sc.Requeue(dryRunRetry - age)
		return
	}

	refused, isConclusive := r.tryFailoverWrites(ctx, report)
	if ctx.Err() != nil {
		return
	}

	next.hasFailed = len(refused) > 0
	if next.hasFailed {
		sc.Requeue(dryRunRetry)
	}

	if hasFailed {
		next.refused = refused
	}

	r.memory.updateState(group.UID, func(state *groupState) { state.dryRun = next })

	if len(next.refused) > 0 || (isConclusive && !next.hasFailed) {
		r.tellManagers(ctx, report, ag.DryRun{Refused: next.refused})
	}
}

func dryRunInput(group *v1alpha1.SQLServerAvailabilityGroup, snapshot ag.Snapshot) string {
	var runs []string
	for i := range snapshot.Replicas {
		runs = append(runs, snapshot.Replicas[i].Manager.Nonce)
	}

	return fmt.Sprint(group.Generation, group.Annotations, runs)
}

// hasRealWriteFailed reports whether the Lease or a pod is refused to the operator or to an instance manager.
func (r *Reconciler) hasRealWriteFailed(report *agops.Report) bool {
	failing := slices.Concat(r.Refusals.Failing(report.Key), refusalsOfManagers(report.Snapshot))

	mayBeOfFailover := func(request ag.RefusedRequest) bool {
		return request.Resource == "leases" || (request.Resource == "pods" && request.Verb == "patch")
	}
	hasFailedAtAPI := func(outcome ag.Outcome) bool { return outcome.Err != nil && outcome.Err.Kind == ag.ErrAPI }

	return slices.ContainsFunc(failing, mayBeOfFailover) || slices.ContainsFunc(report.Outcomes, hasFailedAtAPI)
}

// tryFailoverWrites tries to update the Lease, and to change the role label of each pod with data. isConclusive is
// false if one of them was missing, kept changing, or cannot be tried.
func (r *Reconciler) tryFailoverWrites(
	ctx context.Context,
	report *agops.Report,
) (refused []ag.RefusedRequest, isConclusive bool) {
	ctx, cancel := context.WithTimeout(ctx, dryRunTimeout)
	defer cancel()

	writes := []apirefusal.Request{{Verb: "update", Resource: "leases", Name: v1alpha1.LeaseName(report.Key.Name)}}
	for i := range report.Snapshot.Replicas {
		if replica := &report.Snapshot.Replicas[i]; replica.Pod.Exists && replica.Mode != ag.ModeConfigurationOnly {
			writes = append(writes, apirefusal.Request{Verb: "patch", Resource: "pods", Name: replica.Name})
		}
	}

	errs := make([]error, len(writes))

	var wg sync.WaitGroup
	for i, write := range writes {
		try := func() error {
			if write.Resource == "leases" {
				return r.tryLease(ctx, report)
			}

			return r.tryLabel(ctx, report.Key, report.Snapshot.Find(write.Name))
		}
		wg.Go(func() { errs[i] = retry.RetryOnConflict(retry.DefaultRetry, try) })
	}

	wg.Wait()

	isConclusive = true

	for i, err := range errs {
		if apirefusal.IsRefusal(err) && !isDryRunUnsupported(err) && !errors.Is(err, kubestore.ErrPodGone) {
			refusal := apirefusal.Describe(writes[i], err)
			refusal.DryRun = true
			refused = append(refused, refusal)
		} else if err != nil {
			isConclusive = false
		}
	}

	return refused, isConclusive
}

// isDryRunUnsupported reports whether an old admission webhook with side effects prevents all dry runs.
func isDryRunUnsupported(err error) bool {
	return apierrors.IsBadRequest(err) && strings.Contains(err.Error(), "does not support dry run")
}

// tryLease grants the Lease to a successor in a dry run, since a policy may allow renewals only.
func (r *Reconciler) tryLease(ctx context.Context, report *agops.Report) error {
	var lease coordinationv1.Lease

	key := client.ObjectKey{Namespace: report.Key.Namespace, Name: v1alpha1.LeaseName(report.Key.Name)}
	if err := r.Live.Get(ctx, key, &lease); err != nil {
		return err
	}

	grant := report.Authority.Clone()
	grant.Epoch++

	for i := range report.Snapshot.Replicas {
		replica := &report.Snapshot.Replicas[i]
		isOther := replica.Name != report.Authority.Holder.Replica && replica.Mode != ag.ModeConfigurationOnly

		if run := decide.RunOf(replica); isOther && !run.IsEmpty() {
			grant.Holder = run
		}
	}

	if err := kubestore.Encode(&lease, grant, report.Policy.Timing.WriteLease); err != nil {
		return err
	}

	// A promotion is given up if its write takes longer than a statement may, and a renewal if it takes longer than a
	// call. A webhook that is merely slow therefore prevents a failover too.
	timing := report.Policy.Timing

	ctx, cancel := context.WithTimeout(ctx, min(timing.StatementTimeout, timing.CallTimeout))
	defer cancel()

	return r.Update(ctx, &lease, client.DryRunAll)
}

// tryLabel takes the primary's label from a pod, or gives it, in a dry run.
func (r *Reconciler) tryLabel(ctx context.Context, group ag.Key, replica *ag.Replica) error {
	const isReadable = false

	role := ag.RolePrimary
	if replica.Pod.RoleLabel == ag.RolePrimary {
		role = ag.RoleUnknown
	}

	labels := kubestore.Kube{Client: client.NewDryRunClient(r.Client.Client), Reader: r.Live}

	return labels.SetRole(ctx, group, replica.Name, replica.Pod.UID, role, isReadable)
}

// tellManagers sends the result to the instance managers, where the plugin reads it. If none gets it, the plugin shows
// an older result with its age, or none.
func (r *Reconciler) tellManagers(ctx context.Context, report *agops.Report, result ag.DryRun) {
	task := ag.Task{ID: string(ag.TaskDryRun), Kind: ag.TaskDryRun, AGUID: report.Policy.UID, DryRun: &result}

	var wg sync.WaitGroup
	for i := range report.Snapshot.Replicas {
		if replica := &report.Snapshot.Replicas[i]; replica.Manager.Reach == ag.ReachOK {
			target := tasks.Target{Key: report.Key, Replica: replica.Name, Pod: replica.Pod}
			wg.Go(func() { _, _ = tasks.Send(ctx, r.Tasks, target, task) })
		}
	}

	wg.Wait()
}
