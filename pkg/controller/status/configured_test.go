package status

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

func TestASettingThatLocksTheOperatorOutIsLeftOutAndSaid(t *testing.T) {
	t.Parallel()
	i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Name: "db", Namespace: "sales", UID: "u"}}
	i.Spec.AcceptEula = "Y"
	i.Spec.Edition = "Developer"
	i.Spec.TerminationGracePeriodSeconds = 60

	i.Spec.MSSQLConf = map[string]string{"network.tlsciphers": "AES256-GCM-SHA384", "sqlagent.enabled": "true"}
	sc := scope.New(desired.For(i), i)
	if err := scope.LoadInstanceConfig(i, sc); err != nil {
		t.Fatal(err)
	}

	v := judgeConfigured(sc, nil)
	if sc.BlocksPodCreation ||
		v.reason != v1alpha1.ReasonInvalidSpec ||
		!strings.Contains(v.message, "network.tlsciphers") {
		t.Errorf("fatal %v, %+v", sc.BlocksPodCreation, v)
	}

	if strings.Contains(sc.Config, "tlsciphers") || !strings.Contains(sc.Config, "sqlagent.enabled") {
		t.Errorf("the servers get %s", sc.Config)
	}
}

func TestRebuildBlockedNamesOnlyWhatBlocksPodsAndEndsWithIt(t *testing.T) {
	t.Parallel()

	f := healthyGroupFacts()
	f.Scope.AddProblem(scope.NewProblem(v1alpha1.ReasonServerHindered, "no IPv6"))
	f.Scope.Refuse(v1alpha1.ReasonObjectMissing, "ConfigMap x is gone")
	f.Group.Status = statusOf(f)

	if c := FindCondition(
		f.Group.Status.Conditions, v1alpha1.ConditionRebuildBlocked,
	); c.Message != "ConfigMap x is gone" {
		t.Errorf("%+v", c)
	}

	f.Scope.Problems = f.Scope.Problems[:1]
	if c := FindCondition(statusOf(f).Conditions, v1alpha1.ConditionRebuildBlocked); c.Reason != "" {
		t.Errorf("the condition stays: %+v", c)
	}
}

func TestVariablesWithoutEffectAreNamed(t *testing.T) {
	t.Parallel()

	for variable, want := range map[string]string{
		"MSSQL_DB": "MSSQL_DB have no effect",
		"POD_NAME": "additionalEnvVars cannot set POD_NAME: the operator sets",
	} {
		i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Name: "db", Namespace: "sales", UID: "u"}}
		i.Spec.AcceptEula = "Y"
		i.Spec.Edition = "Developer"
		i.Spec.TerminationGracePeriodSeconds = 60

		i.Spec.AdditionalEnvVars = []corev1.EnvVar{{Name: "TZ", Value: "UTC"}, {Name: variable, Value: "shop"}}
		sc := scope.New(desired.For(i), i)
		if err := scope.LoadInstanceConfig(i, sc); err != nil {
			t.Fatal(err)
		}

		if v := judgeConfigured(sc, nil); sc.BlocksPodCreation ||
			v.reason != v1alpha1.ReasonInvalidSpec ||
			!strings.Contains(v.message, want) {
			t.Errorf("%s: fatal %v, %+v", variable, sc.BlocksPodCreation, v)
		}
	}
}

func TestWhatAnInstanceManagerSaysOfItsNodeIsACondition(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()
	f.Report.Snapshot.Replicas[1].Manager.Problems = []string{"the node's kernel has no IPv6"}
	f.Scope.NoteManagers(f.Report.Snapshot)

	c := FindCondition(statusOf(f).Conditions, v1alpha1.ConditionConfigured)
	if c.Reason != v1alpha1.ReasonServerHindered || c.Message != "shop-1: the node's kernel has no IPv6" {
		t.Errorf("%+v", c)
	}

	if p := statusOf(f).Phase; p != v1alpha1.PhaseHealthy {
		t.Errorf("phase %s", p)
	}
}
