package phases

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

func TestAnErrorAndAHarmlessProblemKeepNoServerFromStarting(t *testing.T) {
	t.Parallel()

	sc := &scope.Scope{BlocksPodCreation: true}
	sc.AddProblem(scope.NewProblem(v1alpha1.ReasonInvalidSpec, "a setting has no effect"))

	if hasFaultThatEndsWaking(sc) || isKeptFromStarting(sc, "shop-0", true) {
		t.Error("the server counts as broken")
	}
}

func TestReferencesAreCheckedBeforeARebuild(t *testing.T) {
	t.Parallel()

	for reason, wantRefused := range map[string]bool{"reinit of volume uid": true, "repair": false} {
		group := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Name: "shop", Namespace: "sales"}}
		group.Annotations = map[string]string{
			v1alpha1.AnnotationFenced: `[{"replica":"shop-1","reason":"` + reason + `"}]`,
		}
		group.Spec.EnvFrom = []corev1.EnvFromSource{{
			ConfigMapRef: &corev1.ConfigMapEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: "gone"}},
		}}

		sc := scope.New(desired.For(group), group)
		runner := New(&kube.Client{Live: fake.NewClientBuilder().Build()}, Settings{})

		if err := runner.phaseReferences(t.Context(), sc); err != nil || sc.ArePodsRefused() != wantRefused {
			t.Errorf("with the fence %q: error %v, problems %+v", reason, err, sc.Problems)
		}
	}
}
