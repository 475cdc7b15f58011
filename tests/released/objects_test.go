package released

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
)

// parse reads manifests.
func parse(t *testing.T, text []byte) []*unstructured.Unstructured {
	t.Helper()

	objects, err := manifests.Parse(text)
	if err != nil || len(objects) == 0 {
		t.Fatalf("%d objects: %v", len(objects), err)
	}

	return objects
}

// fluid labels change with the version or while the group runs.
var fluid = []string{
	"app.kubernetes.io/version", "helm.sh/chart", v1alpha1.LabelRole, v1alpha1.LabelReadable, v1alpha1.LabelServesReads,
}

// names are what others refer to in an object: its name and labels, selectors, ports,
// containers and volumes, the keys of its data, its alerts, and the rights it gives.
func names(u *unstructured.Unstructured) Facts {
	f := Facts{}

	me := manifests.Describe(u)
	f[me] = "object"
	for k, v := range u.GetLabels() {
		if !slices.Contains(fluid, k) {
			f[me+" label "+k] = v
		}
	}

	for _, field := range []string{"data", "stringData", "binaryData"} {
		for k := range object(u.Object[field]) {
			f[me+" key "+k] = "yes"
		}
	}

	spec := object(u.Object["spec"])
	selector := object(spec["selector"])
	if m := object(selector["matchLabels"]); m != nil {
		selector = m
	}

	for k, v := range selector {
		f[me+" selects "+k] = fmt.Sprint(v)
	}

	for _, p := range list(spec["ports"]) {
		f[fmt.Sprintf("%s port %v", me, object(p)["name"])] = fmt.Sprint(object(p)["port"])
	}

	pod := spec
	if template := object(spec["template"]); template != nil {
		pod = object(template["spec"])
	}

	for _, field := range []string{"initContainers", "containers", "volumes"} {
		for _, c := range list(pod[field]) {
			part := fmt.Sprintf("%s %s %v", me, strings.TrimSuffix(field, "s"), object(c)["name"])
			f[part] = "yes"
			for _, p := range list(object(c)["ports"]) {
				f[fmt.Sprintf("%s port %v", part, object(p)["name"])] = fmt.Sprint(object(p)["containerPort"])
			}

			for _, m := range list(object(c)["volumeMounts"]) {
				f[fmt.Sprintf("%s path %v", part, object(m)["mountPath"])] = fmt.Sprint(object(m)["name"])
			}
		}
	}

	for _, g := range list(spec["groups"]) {
		for _, a := range list(object(g)["rules"]) {
			f[fmt.Sprintf("%s alert %v", me, object(a)["alert"])] = "yes"
		}
	}

	for _, rule := range list(u.Object["rules"]) {
		addRights(f, me, object(rule))
	}

	return f
}

func addRights(f Facts, me string, rule map[string]any) {
	only := list(rule["resourceNames"])
	if len(only) == 0 {
		only = []any{""}
	}

	for _, g := range list(rule["apiGroups"]) {
		for _, res := range list(rule["resources"]) {
			for _, verb := range list(rule["verbs"]) {
				for _, name := range only {
					f[strings.TrimSpace(fmt.Sprintf("%s may %v %v.%v %v", me, verb, res, g, name))] = "yes"
				}
			}
		}
	}
}

func namesOf(objects []*unstructured.Unstructured, keep func(fact string) bool) Facts {
	f := Facts{}
	for _, u := range objects {
		for k, v := range names(u) {
			if keep == nil || keep(k) {
				f[k] = v
			}
		}
	}

	return f
}

// children are the objects that today's operator makes for a resource.
func children(t *testing.T, u *unstructured.Unstructured) []*unstructured.Unstructured {
	t.Helper()

	var s desired.Server
	switch r := typed(t, u).(type) {
	case *v1alpha1.SQLServerAvailabilityGroup:
		s = desired.For(r)
	case *v1alpha1.SQLServerInstance:
		s = desired.For(r)
	}

	if s.Spec.ActiveDirectory != nil {
		s.Directory = &directory.Domain{} // the reconciler sets it once the keytab is usable
	}

	authority := s.CASecret([]byte("x"), []byte("x"))
	authority.Data[v1alpha1.TrustedKey] = []byte("x") // the reconciler adds it for further authorities

	objects := []runtime.Object{
		s.ServiceAccount(), s.Role(), s.RoleBinding(), s.ConfigMap("instance.json", "{}"),
		s.SASecret("x"), s.OperatorSecret("x"), authority, s.CAConfigMap([]byte("x"), []byte("x")),
		s.BackupSecret([]byte("x")), s.RecoverySecret("x", "x"), s.MachineKeySecret([]byte("x"), "x"),
		s.DirectorySecret(&directory.Domain{}, []byte("x")),
	}
	if budget := s.PodDisruptionBudget(); budget != nil {
		objects = append(objects, budget)
	}

	for _, service := range s.Services() {
		objects = append(objects, service)
	}

	for _, replica := range s.Replicas {
		objects = append(
			objects,
			s.Pod(replica, desired.PodOptions{ConfigKey: "instance.json"}),
			s.DataClaim(replica),
			s.ReplicaTLSSecret(replica, desired.ReplicaTLS{}),
		)
		for _, v := range s.Volumes(replica) {
			objects = append(objects, s.Claim(replica, v))
		}
	}

	var out []*unstructured.Unstructured
	for _, o := range objects {
		m, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
		if err != nil {
			t.Fatal(err)
		}

		out = append(out, &unstructured.Unstructured{Object: m})
	}

	return out
}

// typed gives a custom resource as the operator reads it.
func typed(t *testing.T, u *unstructured.Unstructured) runtime.Object {
	t.Helper()

	var into runtime.Object = &v1alpha1.SQLServerAvailabilityGroup{}
	switch u.GetKind() {
	case desired.KindInstance:
		into = &v1alpha1.SQLServerInstance{}
	case "SQLServerDatabase":
		into = &v1alpha1.SQLServerDatabase{}
	case "SQLServerLogin":
		into = &v1alpha1.SQLServerLogin{}
	}

	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, into); err != nil {
		t.Fatalf("%s: %v", manifests.Describe(u), err)
	}

	return into
}

func merge(all ...Facts) Facts {
	f := Facts{}
	for _, a := range all {
		maps.Copy(f, a)
	}

	return f
}
