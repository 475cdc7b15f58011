package metrics

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// sample reads one value of a registry; false when it is not there.
func sample(t *testing.T, r *prometheus.Registry, name string, labels map[string]string) (float64, bool) {
	t.Helper()

	families, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}

	for _, f := range families {
		if f.GetName() != name {
			continue
		}

	metrics:
		for _, m := range f.GetMetric() {
			for _, l := range m.GetLabel() {
				if want, ok := labels[l.GetName()]; ok && want != l.GetValue() {
					continue metrics
				}
			}

			if c := m.GetCounter(); c != nil {
				return c.GetValue(), true
			}

			return m.GetGauge().GetValue(), true
		}
	}

	return 0, false
}

func TestMetricsFollowTheGroupAndGoWithIt(t *testing.T) {
	t.Parallel()
	registry := prometheus.NewRegistry()

	m, err := New(registry)
	if err != nil {
		t.Fatal(err)
	}

	const prefix = "kubectl_mssql_controller_"
	now := time.Date(2026, 4, 5, 6, 7, 8, 0, time.UTC)
	p := Pass{
		Group:       types.NamespacedName{Namespace: "sales", Name: "shop"},
		Ready:       3,
		SafeTargets: 2,
		Took:        time.Second,
		Report:      &agops.Report{},
		Status:      &v1alpha1.SQLServerAvailabilityGroupStatus{Phase: v1alpha1.PhaseHealthy, PrimaryReplica: "shop-0"},
	}
	p.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonAsExpected},
		{Type: v1alpha1.ConditionLogsBackedUp, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonLogBackupMissing},
		{
			Type:   v1alpha1.ConditionServerObjectsInSync,
			Status: metav1.ConditionUnknown,
			Reason: v1alpha1.ReasonManagerOutdated,
		},
	}
	p.Report.Memory.History = []ag.RoleChange{{Kind: "bootstrap", Result: "done", CompletedAt: now}}
	m.Observe(p)

	for name, labels := range map[string]map[string]string{
		"group_phase":   {"phase": "Healthy"},
		"group_primary": {"replica": "shop-0"},
	} {
		if v, ok := sample(t, registry, prefix+name, labels); !ok || v != 1 {
			t.Errorf("%s%v: %v %v", name, labels, v, ok)
		}
	}

	if v, _ := sample(t, registry, prefix+"group_safe_targets", nil); v != 2 {
		t.Errorf("safe targets %v", v)
	}

	if v, ok := sample(t, registry, prefix+"role_changes_total", map[string]string{"kind": "bootstrap"}); ok {
		t.Errorf("a role change of before this process was counted: %v", v)
	}

	if v, ok := sample(t, registry, prefix+"role_changes_total", map[string]string{"kind": "automatic"}); !ok ||
		v != 0 {
		t.Errorf("the counter of failovers does not start at 0: %v %v", v, ok)
	}

	if v, _ := sample(
		t, registry, prefix+"role_change_timestamp_seconds", map[string]string{"kind": "bootstrap"},
	); v != float64(now.Unix()) {
		t.Errorf("a role change of before this process has the time %v", v)
	}

	for condition, want := range map[string]float64{v1alpha1.ConditionAvailable: 1, v1alpha1.ConditionLogsBackedUp: 0} {
		if v, ok := sample(t, registry, prefix+"group_condition", map[string]string{"condition": condition}); !ok ||
			v != want {
			t.Errorf("condition %s: %v %v", condition, v, ok)
		}
	}

	if _, ok := sample(t, registry, prefix+"group_condition", map[string]string{
		"condition": v1alpha1.ConditionServerObjectsInSync,
	}); ok {
		t.Error("a condition that is unknown has a value")
	}

	p.Status.Conditions[1].Reason, p.Status.Conditions[1].Status = v1alpha1.ReasonAsExpected, metav1.ConditionTrue
	p.Report.Memory.History = append([]ag.RoleChange{{
		Kind:        "automatic",
		Result:      "done",
		CompletedAt: now.Add(time.Hour),
	}}, p.Report.Memory.History...)
	p.Status.Phase = v1alpha1.PhaseFailingOver
	m.Observe(p)
	m.Observe(p)

	if v, _ := sample(t, registry, prefix+"role_changes_total", map[string]string{"kind": "automatic"}); v != 1 {
		t.Errorf("the role change was counted %v times", v)
	}

	p.Report.Memory.History = append([]ag.RoleChange{{
		Kind:        "automatic",
		Result:      "done",
		CompletedAt: now.Add(2 * time.Hour),
	}}, p.Report.Memory.History...)
	m.Observe(p)

	if v, _ := sample(
		t, registry, prefix+"role_change_timestamp_seconds", map[string]string{"kind": "automatic"},
	); v != float64(now.Add(2*time.Hour).Unix()) {
		t.Errorf("the newest failover has the time %v", v)
	}

	if _, ok := sample(t, registry, prefix+"group_phase", map[string]string{"phase": "Healthy"}); ok {
		t.Error("the old phase is still told")
	}

	if _, ok := sample(t, registry, prefix+"group_condition", map[string]string{
		"reason": v1alpha1.ReasonLogBackupMissing,
	}); ok {
		t.Error("the old reason of a condition is still told")
	}

	m.Forget(p.Group)

	for _, name := range []string{
		"group_phase", "group_condition", "role_changes_total", "role_change_timestamp_seconds",
	} {
		if _, ok := sample(t, registry, prefix+name, nil); ok {
			t.Errorf("%s still tells of a group that is gone", name)
		}
	}
}

func TestMetricsOfAnInstanceWhosePodIsGoneStay(t *testing.T) {
	t.Parallel()
	registry := prometheus.NewRegistry()

	m, err := New(registry)
	if err != nil {
		t.Fatal(err)
	}

	const name = "kubectl_mssql_controller_instance_condition"
	key := types.NamespacedName{Namespace: "sales", Name: "single"}
	available := map[string]string{"namespace": "sales", "name": "single", "condition": v1alpha1.ConditionAvailable}
	m.ObserveInstance(key, []metav1.Condition{{
		Type:   v1alpha1.ConditionAvailable,
		Status: metav1.ConditionTrue,
		Reason: v1alpha1.ReasonAsExpected,
	}})
	m.ObserveInstance(key, []metav1.Condition{{
		Type:   v1alpha1.ConditionAvailable,
		Status: metav1.ConditionFalse,
		Reason: v1alpha1.ReasonUnschedulable,
	}})

	if v, ok := sample(t, registry, name, available); !ok || v != 0 {
		t.Errorf("an instance without a node: %v %v", v, ok)
	}

	m.ObserveInstance(key, nil)

	if _, ok := sample(t, registry, name, available); ok {
		t.Error("an instance that is gone is still told of")
	}
}

func TestIntegrity_ThatIsUnknownIsNoAllClear(t *testing.T) {
	t.Parallel()
	registry := prometheus.NewRegistry()

	m, err := New(registry)
	if err != nil {
		t.Fatal(err)
	}

	for _, unknown := range []bool{true, false} {
		m.ObserveIntegrity(types.NamespacedName{Namespace: "prod", Name: "sales"}, &v1alpha1.IntegrityStatus{
			Unknown: unknown,
		})

		if v, _ := sample(
			t, registry, "kubectl_mssql_controller_database_unchecked", map[string]string{"database": ""},
		); (v == 1) != unknown {
			t.Errorf("unknown %t: %v", unknown, v)
		}
	}
}
