package group

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

func TestRollout_WaitsForTheRestartWindow(t *testing.T) {
	t.Parallel()

	all := []string{"shop-0", "shop-1", "shop-2"}
	ready := corev1.PodStatus{
		Phase:      corev1.PodRunning,
		Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
	}

	for name, c := range map[string]struct {
		hour                      int
		requested, oldTokens, due []string
	}{
		"closed":       {hour: 12},
		"open":         {hour: 3, due: all},
		"a request":    {hour: 12, requested: all[:1], due: all[:1]},
		"an old token": {hour: 12, oldTokens: all[1:], due: all[1:]},
	} {
		group := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "shop"}}
		group.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, len(all))
		group.Spec.RestartWindow = &v1alpha1.RestartWindowSpec{Schedule: "0 3 * * *", DurationSeconds: 3600}
		now := time.Date(2026, time.May, 6, c.hour, 30, 0, 0, time.UTC)

		sc := scope.New(desired.For(group), group)
		sc.PendingRestarts, sc.OldTokens = c.requested, c.oldTokens
		sc.NoteWindow(now)

		for _, replica := range all {
			sc.Pods[replica] = &corev1.Pod{Status: ready}
		}

		facts := status.GroupFacts{Group: group, Scope: sc, Report: &agops.Report{}, Now: now}
		due := applyRestartWindow(workload.RolloutFacts{Replicas: all, Outdated: all, Holder: "shop-0"}, facts).Outdated

		if isScheduled := sc.Window.Scheduled != ""; !slices.Equal(due, c.due) || isScheduled != (c.due == nil) {
			t.Errorf("%s: %v are due, want %v; the status says %q", name, due, c.due, sc.Window.Scheduled)
		}
	}
}
