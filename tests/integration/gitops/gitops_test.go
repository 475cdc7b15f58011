package gitops_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/integration/gitops"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/printed"
)

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

// toolsSay returns the conditions for which kubectl wait succeeds, the status for Flux, and the health for Argo CD.
func toolsSay(t *testing.T, kind string, o metav1.Object) string {
	t.Helper()
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
	must(t, err)
	u := &unstructured.Unstructured{Object: fields}
	u.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
	var stored struct {
		Status struct {
			Conditions []metav1.Condition `json:"conditions"`
		} `json:"status"`
	}
	must(t, runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &stored))
	must(t, metavalidation.ValidateConditions(stored.Status.Conditions, nil).ToAggregate())

	// Flux would wait for a Ready that is False, and True would be untrue. So a hibernated server has none.
	isHibernated := meta.IsStatusConditionTrue(stored.Status.Conditions, v1alpha1.ConditionHibernated)

	var met []string
	for _, name := range []string{v1alpha1.ConditionReady, v1alpha1.ConditionProgressing, v1alpha1.ConditionDegraded} {
		switch c := meta.FindStatusCondition(stored.Status.Conditions, name); {
		case name == v1alpha1.ConditionReady && isHibernated:
			if c != nil {
				t.Errorf("a hibernated server has %+v", c)
			}
		case c == nil && len(stored.Status.Conditions) > 0:
			t.Errorf("%s is missing, so kubectl wait cannot wait for False", name)
		case c == nil, c.Status != metav1.ConditionTrue, c.ObservedGeneration < o.GetGeneration():
		case name == v1alpha1.ConditionReady:
			met = append(met, name)
		default:
			met = append(met, name+":"+c.Reason)
		}
	}

	flux, err := gitops.Flux(u)
	must(t, err)
	argo, message, err := gitops.Argo(t, u)
	must(t, err)

	if message == "" {
		t.Errorf("Argo CD shows %s without a message", argo)
	}

	return strings.Join(met, " ") + " | " + flux + " | " + argo
}

func TestToolsWaitForAResourceThatTheOperatorHasNotSeen(t *testing.T) {
	t.Parallel()

	files, _ := filepath.Glob("../../../pkg/manifests/crd/*.yaml")
	if len(files) != 4 {
		t.Fatalf("CRDs: %v", files)
	}

	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		var crd apiextensionsv1.CustomResourceDefinition
		must(t, yaml.Unmarshal(text, &crd))
		u := &unstructured.Unstructured{}
		u.SetGeneration(1)

		if given := crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["status"].Default; given != nil {
			var status map[string]any
			must(t, utiljson.Unmarshal(given.Raw, &status))
			u.Object["status"] = status
		}

		if got, want := toolsSay(t, crd.Spec.Names.Kind, u), " | InProgress | Progressing"; got != want {
			t.Errorf("%s: %s, want %s", crd.Spec.Names.Kind, got, want)
		}
	}
}

// The steps share one status.
func TestToolsFollowDatabasesAndLogins(t *testing.T) {
	t.Parallel()

	for _, o := range []declared.Object{&v1alpha1.SQLServerDatabase{}, &v1alpha1.SQLServerLogin{}} {
		o.SetGeneration(1)

		for _, step := range []struct {
			ready metav1.Condition
			want  string
		}{
			{
				ready: declared.NotReady(v1alpha1.ReasonServerUnavailable, "no group"),
				want:  "Progressing:ServerUnavailable | InProgress | Progressing",
			},
			{
				ready: declared.ReadyUnknown(v1alpha1.ReasonServerUnavailable, "no primary"),
				want:  "Progressing:ServerUnavailable | InProgress | Progressing",
			},
			{
				ready: declared.NotReady(v1alpha1.ReasonWaitingForDatabase, "no database"),
				want:  "Progressing:WaitingForDatabase | InProgress | Progressing",
			},
			{
				ready: declared.NotReady(v1alpha1.ReasonInitializing, "scripts run"),
				want:  "Progressing:Initializing | InProgress | Progressing",
			},
			{
				ready: declared.NotReady(v1alpha1.ReasonFollowing, "until a cutover"),
				want:  "Progressing:Following | InProgress | Progressing",
			},
			{
				ready: declared.NotReady(v1alpha1.ReasonImportGap, "a backup is missing"),
				want:  "Degraded:ImportGap | InProgress | Degraded",
			},
			{
				ready: declared.NotReady(v1alpha1.ReasonImportFailed, "damaged"),
				want:  "Degraded:ImportFailed | Failed | Degraded",
			},
			{
				ready: declared.NotReady(v1alpha1.ReasonInitFailed, "a script failed"),
				want:  "Degraded:InitFailed | Failed | Degraded",
			},
			{
				ready: declared.NotReady(v1alpha1.ReasonLoginRefused, "too many rights"),
				want:  "Degraded:LoginRefused | Failed | Degraded",
			},
			{ready: declared.Ready("it is there"), want: "Ready | Current | Healthy"},
		} {
			declared.FillStatus(o, step.ready, nil, statustest.Now)

			if got := toolsSay(t, o.Declaration().Kind, o); got != step.want {
				t.Errorf("%s: %s, want %s", o.Declaration().Kind, got, step.want)
			}
		}
	}
}

// Most installations of Argo CD are kustomizations, and the patch has YAML aliases.
func TestThePatchWorksWithKustomize(t *testing.T) {
	t.Parallel()

	fs := filesys.MakeFsInMemory()
	for name, text := range map[string]string{
		"health.yaml":        printed.Read(t, gitops.Patch),
		"argo.yaml":          "{apiVersion: v1, kind: ConfigMap, metadata: {name: argocd-cm}, data: {url: mine}}",
		"kustomization.yaml": "{namespace: argocd, resources: [argo.yaml], patches: [{path: health.yaml}]}",
	} {
		must(t, fs.WriteFile("/"+name, []byte(text)))
	}

	built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(fs, "/")
	must(t, err)

	data := built.Resources()[0].GetDataMap()
	scripts := 0
	for _, value := range data {
		if strings.Contains(value, "obj.status") {
			scripts++
		}
	}

	if scripts != 4 || data["url"] != "mine" {
		t.Errorf("%d scripts in %v", scripts, data)
	}
}

func TestArgoCDReportsAFaultDuringPlannedWork(t *testing.T) {
	t.Parallel()

	isTrue := func(conditionType string) map[string]any {
		return map[string]any{"type": conditionType, "status": "True", "reason": "Any", "message": "any"}
	}

	for name, c := range map[string]struct {
		work map[string]any
		want string
	}{
		"a fault": {work: map[string]any{"steps": []any{}}, want: "Degraded"},
		"an operator that does not tell work from faults": {want: "Progressing"},
		"a full volume beside work that goes as planned": {
			work: map[string]any{"asPlanned": true},
			want: "Progressing",
		},
	} {
		status := map[string]any{
			"conditions": []any{isTrue(v1alpha1.ConditionProgressing), isTrue(v1alpha1.ConditionDegraded)},
		}
		if c.work != nil {
			status["plannedWork"] = c.work
		}

		group := &unstructured.Unstructured{Object: map[string]any{"metadata": map[string]any{}, "status": status}}
		group.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("SQLServerAvailabilityGroup"))

		if health, _, err := gitops.Argo(t, group); err != nil || health != c.want {
			t.Errorf("%s: %s (%v), want %s", name, health, err, c.want)
		}
	}
}
