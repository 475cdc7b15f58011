package group

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	clientevents "k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/scheduler"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// deferringWorld is a reconciler whose API server has one group with a healthy status.
type deferringWorld struct {
	*Reconciler
	group    *v1alpha1.SQLServerAvailabilityGroup
	recorder *clientevents.FakeRecorder
}

func newDeferringWorld(t *testing.T) deferringWorld {
	t.Helper()

	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}

	facts := threeInStep()
	group := withStatus(facts.Group, statusOf(facts))
	api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(group).WithStatusSubresource(group).Build()
	recorder := clientevents.NewFakeRecorder(100)
	reconciler := &Reconciler{
		Client: &kube.Client{Client: api, Live: api, Clock: clock.RealClock{}, Recorder: recorder},
	}

	return deferringWorld{Reconciler: reconciler, group: group, recorder: recorder}
}

// factsAfter returns the facts of a later pass that has found the primary in this role.
func (w deferringWorld) factsAfter(d time.Duration, role ag.Role) status.GroupFacts {
	facts := threeInStep()
	facts.Group = w.group
	facts.Now = facts.Now.Add(d)
	facts.Report.Now = facts.Now
	facts.Report.Snapshot.Replicas[0].Local.Role = role

	return facts
}

func (w deferringWorld) storedStatus(t *testing.T) v1alpha1.SQLServerAvailabilityGroupStatus {
	t.Helper()

	var stored v1alpha1.SQLServerAvailabilityGroup
	if err := w.Get(t.Context(), client.ObjectKeyFromObject(w.group), &stored); err != nil {
		t.Fatal(err)
	}

	return stored.Status
}

func TestDeferStatus_WritesOKIsWithdrawnIfTheNextPassIsLate(t *testing.T) {
	t.Parallel()

	for _, writesReturn := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			w := newDeferringWorld(t)
			w.deferStatus(t.Context(), w.factsAfter(0, ag.RoleResolving), time.Second)

			if writesReturn {
				w.deferStatus(t.Context(), w.factsAfter(time.Second, ag.RolePrimary), 0)
			}

			<-time.After(time.Second + withdrawalDelay)
			synctest.Wait()

			isAvailable := meta.IsStatusConditionTrue(w.storedStatus(t).Conditions, v1alpha1.ConditionAvailable)
			if isAvailable != writesReturn {
				t.Errorf("writes have returned: %t, but Available is %t", writesReturn, isAvailable)
			}
		})
	}
}

func TestWithdrawDeferred_AKnownSwitchoverIsNoFault(t *testing.T) {
	t.Parallel()

	for kind, want := range map[ag.OperationKind]v1alpha1.Phase{
		ag.OperationHandover: v1alpha1.PhaseSwitchingOver,
		ag.OperationFailover: v1alpha1.PhaseDegraded,
	} {
		w := newDeferringWorld(t)
		facts := w.factsAfter(0, ag.RoleResolving)
		facts.Report.Authority.Operation = &ag.Operation{Kind: kind, From: "shop-0", Target: "shop-1"}

		w.withdrawDeferred(t.Context(), facts)

		if got := w.storedStatus(t).Phase; got != want {
			t.Errorf("in a %s, the phase is %s, want %s", kind, got, want)
		}
	}
}

func TestReportStatus_AnOutageWithoutAStatusOfItsOwnKeepsItsTimes(t *testing.T) {
	t.Parallel()

	w := newDeferringWorld(t)
	down, up := w.factsAfter(time.Second, ag.RoleResolving), w.factsAfter(4*time.Second, ag.RolePrimary)

	w.deferStatus(t.Context(), down, time.Hour)
	w.deferStatus(t.Context(), up, 0)

	for _, after := range []time.Duration{9 * time.Second, 11 * time.Second} {
		if _, err := w.reportStatus(t.Context(), w.factsAfter(after, ag.RolePrimary)); err != nil {
			t.Fatal(err)
		}
	}

	outages := w.storedStatus(t).Outages
	if len(outages) != 1 || outages[0].EndedAt == nil {
		t.Fatalf("outages %+v, want one that has ended", outages)
	}

	if !outages[0].StartedAt.Time.Equal(down.Now) || !outages[0].EndedAt.Time.Equal(up.Now) {
		t.Errorf("the outage is %+v, want one from %s to %s", outages[0], down.Now, up.Now)
	}
}

func TestRecordQueuedEvents_EventsWaitInOrderAndAreRecordedOnce(t *testing.T) {
	t.Parallel()

	w := newDeferringWorld(t)
	w.queueEvents(w.group.UID, events.Event{Reason: ag.EventGranted})

	if _, err := w.reportStatus(t.Context(), w.factsAfter(0, ag.RoleResolving)); err != nil {
		t.Fatal(err)
	}

	w.recordQueuedEvents(w.group, scheduler.Deferral{OtherWork: true})

	if early := len(w.recorder.Events); early > 0 {
		t.Fatalf("%d events were recorded during the outage", early)
	}

	w.recordQueuedEvents(w.group, scheduler.Deferral{})
	recorded := len(w.recorder.Events)
	w.recordQueuedEvents(w.group, scheduler.Deferral{})

	if recorded < 2 || len(w.recorder.Events) != recorded {
		t.Fatalf("%d events were recorded, and %d after the next pass", recorded, len(w.recorder.Events))
	}

	if first := <-w.recorder.Events; !strings.Contains(first, ag.EventGranted) {
		t.Errorf("the first event is %q, want the engine's", first)
	}
}
