package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/integration/gitops"
)

const judged = "judged"

// TestOptionsConditions compares kubectl wait, Flux and Argo CD with the verb status.
func TestOptionsConditions(t *testing.T) {
	e := suite(t, "options")
	manifest := e.plugin(t, time.Minute, "create", "ag", judged, "-n", namespace, "--replicas", "2", "--database",
		"orders", "--accept-eula", "--image", e.image,
		"--image-pull-policy", "IfNotPresent", "--storage", "1Gi", "--cpu", "10m", "--dry-run=client", "-o",
		"yaml").must(t, 0).stdout
	group := e.createUnseen(t, manifest)
	t.Cleanup(func() {
		e.dropWithVolumes(t, &v1alpha1.SQLServerAvailabilityGroup{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: judged},
		})
	})
	database := e.createUnseen(
		t,
		`{apiVersion: kubectl-mssql.io/v1alpha1, kind: SQLServerDatabase, metadata: {name: judged}, spec: {serverRef: {name: judged}}}`,
	)
	t.Cleanup(func() { e.dropDeclared(database) })
	fence := func(t *testing.T, list string) {
		e.kubectl(
			t, "annotate", "sqlag", judged, "-n", namespace, "--overwrite", v1alpha1.AnnotationFenced+"="+list,
		).must(t, 0)
	}

	t.Run("starting", func(t *testing.T) {
		e.agree(t, group, "Progressing | InProgress | Progressing", v1alpha1.PhasePending, v1alpha1.PhaseStarting)
	})
	t.Run("no tool finishes early or fails on the way", func(t *testing.T) { e.followToCurrent(t, group, database) })
	t.Run("healthy", func(t *testing.T) { e.agree(t, group, "Ready | Current | Healthy", v1alpha1.PhaseHealthy) })
	primary := e.group(t, judged).Status.PrimaryReplica
	secondary := map[string]string{judged + "-0": judged + "-1", judged + "-1": judged + "-0"}[primary]
	t.Run("paused", func(t *testing.T) {
		e.plugin(t, time.Minute, "pause", judged, "-n", namespace).must(t, 0)
		defer e.plugin(t, time.Minute, "resume", judged, "-n", namespace)
		e.agree(t, group, "Ready | Current | Suspended", v1alpha1.PhasePaused)
	})
	t.Run("degraded", func(t *testing.T) {
		fence(t, fmt.Sprintf(`[{"replica":%q}]`, secondary))
		e.agree(t, group, "Ready Degraded | InProgress | Degraded", v1alpha1.PhaseDegraded)
	})
	t.Run("blocked", func(t *testing.T) {
		fence(t, fmt.Sprintf(`[{"replica":%q},{"replica":%q}]`, secondary, primary))
		e.agree(t, group, "Degraded | Failed | Degraded", v1alpha1.PhaseBlocked)
	})
	t.Run("healthy again", func(t *testing.T) {
		fence(t, "[]")
		e.agree(t, group, "Ready | Current | Healthy", v1alpha1.PhaseHealthy)
	})
}

// createUnseen creates a resource, and checks that both tools wait for it as the API server has stored it.
func (e *env) createUnseen(t *testing.T, manifest string) *unstructured.Unstructured {
	t.Helper()

	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(manifest), u); err != nil {
		t.Fatal(err)
	}

	u.SetNamespace(namespace)

	if err := e.client.Create(t.Context(), u); err != nil {
		t.Fatal(err)
	}

	if got := toolsOn(t, u); got != "InProgress | Progressing" {
		t.Errorf("a new %s is %s: %v", u.GetKind(), got, u.Object["status"])
	}

	return u
}

func (e *env) dropDeclared(o client.Object) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	_ = e.client.Delete(ctx, o)
}

// toolsOn returns the status for Flux and the health for Argo CD.
func toolsOn(t *testing.T, u *unstructured.Unstructured) string {
	t.Helper()

	flux, err := gitops.Flux(u)
	argo, _, argoErr := gitops.Argo(t, u)
	if err != nil || argoErr != nil {
		t.Fatal(err, argoErr)
	}

	return flux + " | " + argo
}

func (e *env) reread(t *testing.T, u *unstructured.Unstructured) (phase v1alpha1.Phase) {
	t.Helper()

	if err := e.client.Get(t.Context(), client.ObjectKeyFromObject(u), u); err != nil {
		t.Fatal(err)
	}

	text, _, _ := unstructured.NestedString(u.Object, "status", "phase")

	return v1alpha1.Phase(text)
}

// followToCurrent checks that both tools wait for each resource until it is complete.
func (e *env) followToCurrent(t *testing.T, waiting ...*unstructured.Unstructured) {
	t.Helper()
	told := map[string]bool{}
	eventually(t, "current", 100*time.Millisecond, 5*time.Minute, func() bool {
		waiting = slices.DeleteFunc(waiting, func(u *unstructured.Unstructured) bool {
			phase := e.reread(t, u)

			tools := toolsOn(t, u)
			done := tools == "Current | Healthy" && (phase == "" || phase == v1alpha1.PhaseHealthy)
			if _, message, _ := gitops.Argo(t, u); !told[tools+message] {
				told[tools+message] = true
				t.Logf("%s %s: %s: %s", u.GetKind(), phase, tools, message)

				if !done && tools != "InProgress | Progressing" {
					t.Errorf("%s is %s on its way: %v", u.GetKind(), tools, u.Object["status"])
				}
			}

			return done
		})

		return len(waiting) == 0
	})
}

// agree waits until status shows one of the phases, and the tools say what is wanted: the conditions for which
// kubectl wait succeeds, the status for Flux, and the health for Argo CD.
func (e *env) agree(t *testing.T, group *unstructured.Unstructured, want string, phases ...v1alpha1.Phase) {
	t.Helper()
	var got string
	var shown struct{ Phase v1alpha1.Phase }
	inPhase := func() bool {
		out := e.plugin(t, time.Minute, "status", judged, "-n", namespace, "-o", "json").stdout
		return json.Unmarshal([]byte(out), &shown) == nil && slices.Contains(phases, shown.Phase)
	}

	err := wait.PollUntilContextTimeout(t.Context(), time.Second, 2*time.Minute, true,
		func(context.Context) (bool, error) {
			if !slices.Contains(phases, e.reread(t, group)) || !inPhase() {
				return false, nil
			}

			met := slices.DeleteFunc([]string{
				v1alpha1.ConditionReady, v1alpha1.ConditionProgressing, v1alpha1.ConditionDegraded,
			}, func(condition string) bool {
				return e.kubectl(
					t, "wait", "sqlag", judged, "-n", namespace, "--for=condition="+condition, "--timeout=0",
				).code != 0
			})
			got = strings.Join(met, " ") + " | " + toolsOn(t, group)
			t.Logf("%s: %s", shown.Phase, got)

			return got == want, nil
		})
	if err != nil {
		t.Errorf("status says %s and the tools %q, want %v and %q: %v",
			shown.Phase, got, phases, want, group.Object["status"])
	}
}
