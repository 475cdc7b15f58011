package group

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// dryRunWorld is a healthy group whose Lease can be refused. It stands for the instance managers too.
type dryRunWorld struct {
	*Reconciler
	facts    status.GroupFacts
	clock    *clocktesting.FakeClock
	leaseErr error
	// leaseDelay is how long the API server would take for the write.
	leaseDelay time.Duration
	tries      int
	tried      *coordinationv1.Lease
	told       atomic.Pointer[ag.DryRun]
}

func newDryRunWorld(t *testing.T) *dryRunWorld {
	t.Helper()

	w := &dryRunWorld{facts: threeInStep()}
	w.clock = clocktesting.NewFakeClock(w.facts.Now)
	w.facts.Report.Key = ag.Key{Namespace: "sales", Name: "shop"}
	w.facts.Report.Policy.Timing = ag.Timing{CallTimeout: 1500 * time.Millisecond, StatementTimeout: 2 * time.Second}
	w.facts.Report.Snapshot.Replicas[1].Manager.Reach = ag.ReachOK

	update := func(ctx context.Context, _ client.WithWatch, lease client.Object, options ...client.UpdateOption) error {
		if len((&client.UpdateOptions{}).ApplyOptions(options).DryRun) == 0 {
			t.Error("the Lease is really written")
		}

		w.tries++
		w.tried, _ = lease.(*coordinationv1.Lease)

		if deadline, _ := ctx.Deadline(); time.Until(deadline) < w.leaseDelay {
			return context.DeadlineExceeded
		}

		return w.leaseErr
	}
	lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: "sales", Name: "shop-primary"}}
	api := fake.NewClientBuilder().WithObjects(lease).WithInterceptorFuncs(interceptor.Funcs{Update: update}).Build()
	w.Reconciler = &Reconciler{Client: &kube.Client{Client: api, Live: api, Clock: w.clock}, Tasks: w}

	return w
}

func (w *dryRunWorld) Task(_ context.Context, _ ag.Key, _ string, _ ag.Pod, task ag.Task) (ag.TaskAnswer, error) {
	w.told.Store(task.DryRun)
	return ag.TaskAnswer{}, nil
}

// passFor runs a pass every two seconds, and returns the number of replicas that can take over afterward.
func (w *dryRunWorld) passFor(ctx context.Context, duration time.Duration) int {
	for range duration / (2 * time.Second) {
		w.dryRunIfDue(ctx, w.facts.Scope, w.facts.Group, w.facts.Report)
		w.clock.Step(2 * time.Second)
	}

	return status.GroupFacts{
		Report: withoutRefusedTargets(w.facts.Report, w.refusedDryRuns(w.facts.Group)),
	}.SafeTargets()
}

func TestDryRun_IsSeldomAtRest(t *testing.T) {
	t.Parallel()

	w := newDryRunWorld(t)
	if w.passFor(t.Context(), time.Hour); w.tries != 12 {
		t.Errorf("%d dry runs in an hour, want 12", w.tries)
	}
}

// A policy can judge the holder and the annotations, so the dry run must change what a failover changes.
func TestDryRun_GrantsTheLeaseToAnotherReplica(t *testing.T) {
	t.Parallel()

	w := newDryRunWorld(t)
	report := w.facts.Report
	report.Authority.AGUID = "uid"

	successor := &report.Snapshot.Replicas[1]
	successor.Pod.UID, successor.Manager.PodUID, successor.Manager.Nonce = "pod", "pod", "run"
	w.passFor(t.Context(), dryRunRetry)

	grant, _ := kubestore.Decode(w.tried, "uid")
	if grant.Holder.Replica != successor.Name || grant.Epoch != report.Authority.Epoch+1 {
		t.Errorf("the dry run writes %+v", w.tried)
	}
}

func TestDryRun_ARefusalWithdrawsTheTargetsWhileItLasts(t *testing.T) {
	t.Parallel()

	w := newDryRunWorld(t)
	w.leaseErr = apierrors.NewInternalError(errors.New("the webhook is down"))

	if targets := w.passFor(t.Context(), dryRunRetry); targets != 2 || w.told.Load() != nil {
		t.Errorf("after one failure: %d targets, and the managers got %+v", targets, w.told.Load())
	}

	if targets := w.passFor(t.Context(), dryRunRetry); targets != 0 || len(w.told.Load().Refused) != 1 {
		t.Errorf("after two failures: %d targets, and the managers got %+v", targets, w.told.Load())
	}

	w.leaseErr = nil
	if targets := w.passFor(t.Context(), dryRunRetry); targets != 2 || len(w.told.Load().Refused) != 0 {
		t.Errorf("after the refusal: %d targets, and the managers got %+v", targets, w.told.Load())
	}
}

func TestDryRun_ARefusalEndsWithItsObject(t *testing.T) {
	t.Parallel()

	w := newDryRunWorld(t)
	w.leaseErr = apierrors.NewInternalError(errors.New("the webhook is down"))

	if targets := w.passFor(t.Context(), 2*dryRunRetry); targets != 0 {
		t.Fatalf("while the Lease is refused: %d targets", targets)
	}

	if err := w.Delete(t.Context(), w.tried); err != nil {
		t.Fatal(err)
	}

	if w.passFor(t.Context(), dryRunRetry); len(w.refusedDryRuns(w.facts.Group)) > 0 {
		t.Errorf("still refused: %+v", w.refusedDryRuns(w.facts.Group))
	}
}

func TestDryRun_ANewControllerStartsFromTheStoredRefusal(t *testing.T) {
	t.Parallel()

	w := newDryRunWorld(t)
	w.facts.Group.Status.RefusedRequests = []v1alpha1.RefusedRequest{{Verb: "patch", Resource: "pods", DryRun: true}}

	if targets := w.passFor(t.Context(), 0); targets != 0 {
		t.Errorf("%d targets before the first dry run", targets)
	}
}

func TestDryRun_AMissingPodIsNoSuccess(t *testing.T) {
	t.Parallel()

	w := newDryRunWorld(t)
	w.facts.Report.Snapshot.Replicas[2].Pod.Exists = true

	if w.passFor(t.Context(), time.Minute); w.told.Load() != nil {
		t.Errorf("the managers got %+v", w.told.Load())
	}
}

func TestDryRun_AWebhookWithoutDryRunsLeavesTheResultUnknown(t *testing.T) {
	t.Parallel()

	w := newDryRunWorld(t)
	w.leaseErr = apierrors.NewBadRequest(`admission webhook "old.example.com" does not support dry run`)

	if targets := w.passFor(t.Context(), time.Minute); targets != 2 || w.tries != 1 || w.told.Load() != nil {
		t.Errorf("%d targets after %d tries, and the managers got %+v", targets, w.tries, w.told.Load())
	}
}

func TestDryRun_ARefusedRenewalBringsItForward(t *testing.T) {
	t.Parallel()

	w := newDryRunWorld(t)
	w.passFor(t.Context(), time.Minute)

	w.leaseErr = context.DeadlineExceeded
	w.facts.Report.Snapshot.Replicas[0].Manager.RefusedRequests = []ag.RefusedRequest{{Resource: "leases"}}

	if targets := w.passFor(t.Context(), dryRunRetry); targets != 0 {
		t.Errorf("%d targets", targets)
	}
}

func TestDryRun_ALabelThatAdmissionUndoesIsRefused(t *testing.T) {
	t.Parallel()

	w := newDryRunWorld(t)
	w.facts.Report.Snapshot.Replicas[2].Pod.Exists = true

	pod := w.facts.Scope.Pods["shop-2"]
	pod.Namespace = "sales"

	if err := w.Create(t.Context(), pod); err != nil {
		t.Fatal(err)
	}

	undo := func(_ context.Context, _ client.WithWatch, pod client.Object, _ client.Patch, _ ...client.PatchOption) error {
		pod.SetLabels(nil)
		return nil
	}
	api, _ := w.Client.Client.(client.WithWatch)
	w.Client.Client = interceptor.NewClient(api, interceptor.Funcs{Patch: undo})

	if targets := w.passFor(t.Context(), time.Minute); targets != 0 {
		t.Errorf("%d targets", targets)
	}
}

// A webhook with failurePolicy Ignore that does not answer lets each write succeed after its timeout.
func TestDryRun_AWriteThatIsTooSlowForAFailoverIsRefused(t *testing.T) {
	for delay, wantTargets := range map[time.Duration]int{0: 2, 1700 * time.Millisecond: 0, 3 * time.Second: 0} {
		w := newDryRunWorld(t)
		w.leaseDelay = delay

		targets := w.passFor(t.Context(), 2*dryRunRetry)
		if told := w.told.Load(); targets != wantTargets || (len(told.Refused) == 0) != (wantTargets > 0) {
			t.Errorf("after a write of %s, %d replicas count as ready, and check is told %+v", delay, targets, told)
		}
	}
}
