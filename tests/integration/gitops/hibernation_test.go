package gitops_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/tests/integration/gitops"
)

func TestToolsSeeNoDriftInTheObjectsOfAHibernatedServer(t *testing.T) {
	t.Parallel()

	group := &v1alpha1.SQLServerAvailabilityGroup{}
	group.Status.Hibernation = &v1alpha1.HibernationStatus{Step: v1alpha1.HibernationAsleep}
	asleep := declared.Server{View: server.Of(group), WhyUnavailable: "demo is hibernated"}

	for _, o := range []declared.Object{&v1alpha1.SQLServerDatabase{}, &v1alpha1.SQLServerLogin{}} {
		o.SetGeneration(1)
		declared.FillStatus(o, declared.Ready("it exists"), nil, statustest.Now)

		declared.FillStatus(o, asleep.ReadyWhileUnavailable(o), nil, statustest.Now)

		if got, want := toolsSay(t, o.Declaration().Kind, o), "Ready | Current | Healthy"; got != want {
			t.Errorf("unchanged: %s, want %s", got, want)
		}

		o.SetGeneration(2)
		declared.FillStatus(o, asleep.ReadyWhileUnavailable(o), nil, statustest.Now)

		got := toolsSay(t, o.Declaration().Kind, o)
		if want := "Progressing:Hibernated | InProgress | Suspended"; got != want {
			t.Errorf("changed: %s, want %s", got, want)
		}
	}
}

func TestArgoCallsAHibernatedServerSuspendedUnlessItHasAFault(t *testing.T) {
	t.Parallel()

	for _, kind := range []string{"SQLServerAvailabilityGroup", "SQLServerInstance"} {
		for degraded, want := range map[metav1.ConditionStatus]string{"False": "Suspended", "True": "Degraded"} {
			u := &unstructured.Unstructured{Object: map[string]any{"status": map[string]any{
				"observedGeneration": int64(1),
				"phase":              string(v1alpha1.PhaseHibernated),
				"reason":             "no server runs",
				"conditions": []any{
					map[string]any{"type": "Degraded", "status": string(degraded), "reason": "Why", "message": "why"},
				},
			}}}
			u.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
			u.SetGeneration(1)

			got, _, err := gitops.Argo(t, u)
			must(t, err)

			if got != want {
				t.Errorf("%s with Degraded %s: %s, want %s", kind, degraded, got, want)
			}
		}
	}
}
