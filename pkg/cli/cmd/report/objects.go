package report

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/check"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// addObjects writes objects as one YAML stream.
func (g *gatherer) addObjects(path, about string, objects []*unstructured.Unstructured) {
	if len(objects) == 0 {
		return
	}

	var b bytes.Buffer
	for _, u := range objects {
		clean := u.DeepCopy()
		g.archive.redactor.Object(clean)

		text, err := yaml.Marshal(clean.Object)
		if err != nil {
			g.archive.Fail(manifests.Describe(u), err)
			continue
		}

		b.WriteString("---\n")
		b.Write(text)
	}

	g.archive.Add(path, about, b.Bytes())
}

func (g *gatherer) addJSON(path, about string, v any) {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		g.archive.Fail(path, err)
		return
	}

	g.archive.Add(path, about, append(text, '\n'))
}

// addResources of the group or instance in its namespace.
func (g *gatherer) addResources(ctx context.Context) {
	for _, o := range []struct {
		object client.Object
		kind   string
	}{
		{object: g.facts.group, kind: "SQLServerAvailabilityGroup"},
		{object: g.facts.instance, kind: "SQLServerInstance"},
	} {
		if (g.facts.group == nil && o.kind == "SQLServerAvailabilityGroup") ||
			(g.facts.instance == nil && o.kind == "SQLServerInstance") {
			continue
		}

		m, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o.object)
		if err != nil {
			g.archive.Fail(o.kind, err)
			continue
		}

		u := &unstructured.Unstructured{Object: m}
		u.SetAPIVersion(v1alpha1.GroupVersion.String())
		u.SetKind(o.kind)
		g.addObjects("resources/resource.yaml", "the resource with its spec and status",
			[]*unstructured.Unstructured{u})
	}

	lease := &unstructured.Unstructured{}
	lease.SetAPIVersion("coordination.k8s.io/v1")
	lease.SetKind("Lease")

	if g.facts.group != nil {
		if err := g.client.Get(ctx, client.ObjectKey{
			Namespace: g.namespace,
			Name:      v1alpha1.LeaseName(g.options.Name),
		}, lease); err != nil {
			g.archive.Fail("Lease "+v1alpha1.LeaseName(g.options.Name), err)
		} else {
			g.addObjects("resources/lease.yaml", "which replica accepts writes: holder, epoch, operation, commit rule",
				[]*unstructured.Unstructured{lease})
		}
	}

	for _, k := range []struct{ apiVersion, kind, file, about string }{
		{apiVersion: "v1", kind: "Pod", file: "pods", about: "the pods"},
		{
			apiVersion: "v1",
			kind:       "PersistentVolumeClaim",
			file:       "persistentvolumeclaims",
			about:      "the PVCs of the volumes",
		},
		{apiVersion: "v1", kind: "Service", file: "services", about: "the Services"},
		{
			apiVersion: "discovery.k8s.io/v1",
			kind:       "EndpointSlice",
			file:       "endpointslices",
			about:      "the endpoints of the Services",
		},
		{
			apiVersion: "v1",
			kind:       "ConfigMap",
			file:       "configmaps",
			about:      "mssql.conf and the instance managers' settings",
		},
		{apiVersion: "v1", kind: "ServiceAccount", file: "serviceaccounts", about: "the ServiceAccount of the pods"},
		{apiVersion: "rbac.authorization.k8s.io/v1", kind: "Role", file: "roles", about: "the permissions of the pods"},
		{apiVersion: "rbac.authorization.k8s.io/v1", kind: "RoleBinding", file: "rolebindings", about: ""},
		{
			apiVersion: "policy/v1",
			kind:       "PodDisruptionBudget",
			file:       "poddisruptionbudgets",
			about:      "the disruption budget",
		},
		{apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", file: "networkpolicies", about: ""},
	} {
		opts := []client.ListOption{client.InNamespace(g.namespace), g.ownedLabels()}
		if k.kind == "NetworkPolicy" { // those of other people cut connections, too
			opts = opts[:1]
		}

		list, err := g.listObjects(ctx, k.apiVersion, k.kind, opts...)
		if err != nil {
			g.archive.Fail(k.file, err)
			continue
		}

		g.addObjects("resources/"+k.file+".yaml", k.about, list)

		if k.kind == "PersistentVolumeClaim" {
			g.addVolumes(ctx, list)
		}
	}
}

// addDeclaredObjects are the databases and logins that objects of their own declare for the group or instance.
func (g *gatherer) addDeclaredObjects(ctx context.Context) {
	for kind, about := range map[string]string{
		"SQLServerDatabase": "the declared databases",
		"SQLServerLogin":    "the declared logins",
	} {
		list, err := g.listObjects(ctx, v1alpha1.GroupVersion.String(), kind, client.InNamespace(g.namespace))
		if err != nil {
			if !manifests.NoSuchKind(err) { // an older installation has none
				g.archive.Fail(about, err)
			}

			continue
		}

		list = slices.DeleteFunc(list, func(u *unstructured.Unstructured) bool {
			server, _, _ := unstructured.NestedString(u.Object, "spec", "serverRef", "name")
			return server != g.options.Name
		})
		for _, u := range list {
			g.facts.declared = append(g.facts.declared, kind+"/"+u.GetName())
		}

		g.addObjects("resources/"+strings.ToLower(kind)+"s.yaml", about, list)
	}
}

func (g *gatherer) addVolumes(ctx context.Context, claims []*unstructured.Unstructured) {
	var volumes []*unstructured.Unstructured
	for _, c := range claims {
		name, _, _ := unstructured.NestedString(c.Object, "spec", "volumeName")
		if name == "" {
			continue
		}

		u := &unstructured.Unstructured{}
		u.SetAPIVersion("v1")
		u.SetKind("PersistentVolume")

		if err := g.client.Get(ctx, client.ObjectKey{Name: name}, u); err != nil {
			g.archive.Fail("PersistentVolume "+name, err)
			continue
		}

		volumes = append(volumes, u)
	}

	g.addObjects("resources/persistentvolumes.yaml", "the volumes", volumes)
}

// addClusterInfo: nodes in short, and storage classes.
func (g *gatherer) addClusterInfo(ctx context.Context) {
	if list, err := g.listObjects(ctx, "storage.k8s.io/v1", "StorageClass"); err != nil {
		g.archive.Fail("storage classes", err)
	} else {
		g.addObjects("cluster/storageclasses.yaml", "the storage classes", list)
	}

	var nodes corev1.NodeList
	if err := g.client.List(ctx, &nodes); err != nil {
		g.archive.Fail("nodes", err)
		return
	}

	var b strings.Builder
	for _, n := range nodes.Items {
		i := n.Status.NodeInfo
		fmt.Fprintf(&b, "%s\n  %s, kubelet %s, kernel %s, %s, boot %s\n",
			n.Name, i.Architecture, i.KubeletVersion, i.KernelVersion, i.ContainerRuntimeVersion, i.BootID)
		fmt.Fprintf(&b, "  allocatable cpu %s, memory %s; zone %s; unschedulable %v\n",
			n.Status.Allocatable.Cpu(), n.Status.Allocatable.Memory(), n.Labels[corev1.LabelTopologyZone],
			n.Spec.Unschedulable)

		for _, t := range n.Spec.Taints {
			fmt.Fprintf(&b, "  taint %s\n", t.ToString())
		}

		for _, c := range n.Status.Conditions {
			fmt.Fprintf(&b, "  %s=%s since %s %s %s\n",
				c.Type, c.Status, humanize.RFC3339(c.LastTransitionTime.Time), c.Reason, c.Message)
		}
	}

	g.archive.Add("cluster/nodes.txt", "a summary of the nodes", []byte(b.String()))
}

// addResourceEvents of the namespace that are about the resource or its objects, oldest first.
func (g *gatherer) addResourceEvents(ctx context.Context) {
	g.addEvents(ctx, g.namespace, "events.txt", "events about the resource and its objects, oldest first",
		func(o corev1.ObjectReference) bool {
			name := o.Name

			return slices.Contains(g.facts.declared, o.Kind+"/"+name) ||
				name == g.options.Name ||
				strings.HasPrefix(name, g.options.Name+"-") ||
				slices.ContainsFunc(v1alpha1.VolumeKinds(), func(kind v1alpha1.VolumeKind) bool {
					return strings.HasPrefix(name, kind.ClaimName(g.options.Name+"-"))
				})
		})
}

func (g *gatherer) addEvents(
	ctx context.Context,
	namespace, path, about string,
	match func(corev1.ObjectReference) bool,
) {
	var list corev1.EventList
	if err := g.client.List(ctx, &list, client.InNamespace(namespace)); err != nil {
		g.archive.Fail("events of namespace "+namespace, err)
		return
	}

	events := slices.DeleteFunc(list.Items, func(e corev1.Event) bool { return !match(e.InvolvedObject) })
	slices.SortStableFunc(events, func(a, b corev1.Event) int { return eventTime(&a).Compare(eventTime(&b)) })

	var b strings.Builder
	for i := range events {
		e := &events[i]
		times := ""
		if e.Count > 1 {
			times = fmt.Sprintf(" (%d times since %s)", e.Count, humanize.RFC3339(e.FirstTimestamp.Time))
		}

		from := e.Source.Component
		if from == "" {
			from = e.ReportingController
		}

		fmt.Fprintf(&b, "%s %-7s %-24s %s/%s: %s [%s]%s\n", humanize.RFC3339(eventTime(e)), e.Type, e.Reason,
			e.InvolvedObject.Kind, e.InvolvedObject.Name, strings.Join(strings.Fields(e.Message), " "), from, times)
	}

	g.archive.Add(path, about, []byte(b.String()))
}

func eventTime(e *corev1.Event) time.Time {
	switch {
	case e.Series != nil && !e.Series.LastObservedTime.IsZero():
		return e.Series.LastObservedTime.Time
	case !e.LastTimestamp.IsZero():
		return e.LastTimestamp.Time
	case !e.EventTime.IsZero():
		return e.EventTime.Time
	}

	return e.CreationTimestamp.Time
}

// addStatusAndChecks: status, versions and checks, as the verbs of those names show them.
func (g *gatherer) addStatusAndChecks(ctx context.Context) {
	self := g.options.Factory.Program()

	self.Cluster = "" // files and contexts of this machine mean nothing where the archive is read
	c, err := status.NewCollector(g.options.Factory)
	if err == nil {
		c.Self = self
		var seen status.Seen
		if seen, err = c.Look(ctx, g.options.Name); err == nil {
			var doc any = seen.Group
			if seen.Instance != nil {
				doc = seen.Instance
			}

			g.addJSON("status.json", "the output of status", doc)
			g.addDashboardPage(ctx, seen, self)
		}
	}

	if err != nil {
		g.archive.Fail("status", err)
	}

	ask := check.AskServer(g.config, g.options.Factory.Clock())
	if managers, err := cluster.NewManagers(g.config); err != nil {
		g.archive.Fail("versions", err)
	} else {
		v := check.NewVersions()
		v.Read(ctx, g.client, ask, managers, g.namespace)
		g.addJSON("versions.json", "all versions", v)
	}

	render := manifests.Default()
	checker := check.Checker{Client: g.client, Server: ask, Namespace: g.namespace, Self: self, Render: render}
	g.addJSON("checks.json", "the output of check", checker.Installed(ctx, g.namespace, g.options.Name))
}
