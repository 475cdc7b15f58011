package manifests

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

func mustRender(t *testing.T, o Options) []*unstructured.Unstructured {
	t.Helper()

	objects, err := Render(o)
	if err != nil {
		t.Fatal(err)
	}

	return objects
}

func TestRender_DefaultsAreWhatDeployHolds(t *testing.T) {
	t.Parallel()

	got, err := YAML(mustRender(t, Default()))
	if err != nil {
		t.Fatal(err)
	}

	want, err := os.ReadFile("../../deploy/install.yaml")
	if err != nil {
		t.Fatal(err)
	}

	if !bytes.Equal(got, want) {
		t.Errorf("deploy/install.yaml is not what Render gives; run make generate\n%s",
			cmp.Diff(string(want), string(got)))
	}
}

func TestRender_WatchedNamespacesGetRolesAndTheClusterRoleGoes(t *testing.T) {
	t.Parallel()
	o := Default()

	o.WatchNamespaces = []string{"b", "a", "a"}
	var roles []string
	for _, u := range mustRender(t, o) {
		if u.GetKind() == "Role" && u.GetName() == Name {
			roles = append(roles, u.GetNamespace())
		}

		if u.GetKind() == "ClusterRole" && u.GetName() == Name {
			t.Error("a ClusterRole over Secrets and pods is left although only namespaces are watched")
		}
	}

	if diff := cmp.Diff([]string{"a", "b"}, roles); diff != "" {
		t.Error(diff)
	}
}

// A cluster can limit the system's priority classes to namespaces with a quota for them; GKE does.
func TestRender_APriorityClassThatAClusterLimitsHasItsQuota(t *testing.T) {
	t.Parallel()

	covered := false
	for _, u := range mustRender(t, Default()) {
		switch u.GetKind() {
		case "ResourceQuota":
			var q corev1.ResourceQuota
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &q); err != nil {
				t.Fatal(err)
			}

			room := q.Spec.Hard[corev1.ResourcePods]
			want := []corev1.ScopedResourceSelectorRequirement{{
				ScopeName: corev1.ResourceQuotaScopePriorityClass,
				Operator:  corev1.ScopeSelectorOpIn,
				Values:    []string{"system-cluster-critical"},
			}}
			if q.Namespace == DefaultNamespace &&
				q.Spec.ScopeSelector != nil &&
				room.Value() > int64(Default().Replicas) {
				covered = cmp.Equal(want, q.Spec.ScopeSelector.MatchExpressions)
			}
		case "Deployment":
			class, _, _ := unstructured.NestedString(u.Object, "spec", "template", "spec", "priorityClassName")
			if class != "system-cluster-critical" || !covered {
				t.Errorf("priority class %q, a quota for it before the Deployment: %t", class, covered)
			}

			return
		}
	}

	t.Error("there is no Deployment")
}

func TestRender_RolesForPeopleAndForServiceBinding(t *testing.T) {
	t.Parallel()
	want := map[string]struct {
		label     string
		resources []string
	}{
		"kubectl-mssql-databases": {
			label:     "rbac.authorization.k8s.io/aggregate-to-edit",
			resources: []string{"sqlserverdatabases", "sqlserverlogins"},
		},
		"kubectl-mssql-service-binding": {
			label:     "servicebinding.io/controller",
			resources: []string{"sqlserverlogins"},
		},
	}

	o := Default()
	o.WatchNamespaces = []string{"a"}
	for _, u := range mustRender(t, o) {
		x, ok := want[u.GetName()]
		if !ok {
			continue
		}

		delete(want, u.GetName())

		var role rbacv1.ClusterRole
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &role); err != nil {
			t.Fatal(err)
		}

		if role.Labels[x.label] != "true" || len(role.Rules) != 1 || !cmp.Equal(role.Rules[0].Resources, x.resources) {
			t.Errorf("%s has the labels %v and the rules %+v", role.Name, role.Labels, role.Rules)
		}
	}

	if len(want) > 0 {
		t.Errorf("missing: %v", want)
	}
}

func TestRender_RefusesWhatCannotRun(t *testing.T) {
	t.Parallel()

	for name, change := range map[string]func(*Options){
		"no namespace":  func(o *Options) { o.Namespace = "" },
		"no image":      func(o *Options) { o.Image = "" },
		"zero replicas": func(o *Options) { o.Replicas = 0 },
	} {
		o := Default()
		change(&o)

		if _, err := Render(o); err == nil {
			t.Errorf("%s was accepted", name)
		}
	}
}

func TestRender_NeverAsksForExecOrVolumeDeletion(t *testing.T) {
	t.Parallel()

	for _, r := range append(namespacedRules(), clusterRules()...) {
		for _, res := range r.resources {
			if res == "pods/exec" {
				t.Error("pods/exec is asked for")
			}

			if strings.HasPrefix(res, "persistentvolume") {
				for _, v := range r.verbs {
					if v == "delete" || v == "deletecollection" {
						t.Errorf("%s on %s is asked for: no automatic step deletes data", v, res)
					}
				}
			}
		}

		if r.why == "" {
			t.Errorf("a rule over %v has no reason", r.resources)
		}
	}
}
