package controller

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/group"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/metrics"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

const goodPassword = "Very-Str0ng-Passw0rd"

// versions lists everything in a namespace with its version: what a write changes.
func (a apiServer) versions(t *testing.T, ns string) map[string]string {
	t.Helper()

	out := map[string]string{}
	for _, list := range []client.ObjectList{
		&corev1.PodList{},
		&corev1.PersistentVolumeClaimList{},
		&corev1.SecretList{},
		&corev1.ConfigMapList{},
		&corev1.ServiceList{},
		&corev1.ServiceAccountList{},
		&rbacv1.RoleList{},
		&rbacv1.RoleBindingList{},
		&policyv1.PodDisruptionBudgetList{},
		&v1alpha1.SQLServerAvailabilityGroupList{}, &v1alpha1.SQLServerInstanceList{},
	} {
		if err := a.cli.List(t.Context(), list, client.InNamespace(ns)); err != nil {
			t.Fatal(err)
		}

		items, err := extract(list)
		if err != nil {
			t.Fatal(err)
		}

		for _, o := range items {
			if strings.HasPrefix(o.GetName(), "kube-root-ca") || o.GetName() == "default" {
				continue
			}

			out[fmt.Sprintf("%T %s", o, o.GetName())] = o.GetResourceVersion()
		}
	}

	return out
}

func names(versions map[string]string) []string {
	var out []string
	for n := range versions {
		out = append(out, n)
	}

	slices.Sort(out)

	return out
}

func pass(t *testing.T, r interface {
	Reconcile(context.Context, reconcileRequest) (reconcileResult, error)
}, ns, name string, times int,
) {
	t.Helper()

	for range times {
		if _, err := r.Reconcile(t.Context(), requestFor(ns, name)); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAGroupGetsItsObjectsAndAtRestNothingIsWritten(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	r, rec := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)
	a.runOnOwnNodes(t, ns)
	pass(t, r, ns, "shop", 3)

	want := []string{
		"*v1.ConfigMap shop-ca", "*v1.ConfigMap shop-config",
		"*v1.PersistentVolumeClaim data-shop-0", "*v1.PersistentVolumeClaim data-shop-1",
		"*v1.PersistentVolumeClaim data-shop-2",
		"*v1.Pod shop-0", "*v1.Pod shop-1", "*v1.Pod shop-2", "*v1.PodDisruptionBudget shop",
		"*v1.Role shop-mssql", "*v1.RoleBinding shop-mssql",
		"*v1.Secret sa", "*v1.Secret shop-0-tls", "*v1.Secret shop-1-tls", "*v1.Secret shop-2-tls",
		"*v1.Secret shop-ca", "*v1.Secret shop-operator",
		"*v1.Service shop", "*v1.Service shop-ro", "*v1.Service shop-rw", "*v1.ServiceAccount shop-mssql",
		"*v1alpha1.SQLServerAvailabilityGroup shop",
	}
	before := a.versions(t, ns)
	if diff := cmp.Diff(want, names(before)); diff != "" {
		t.Errorf("objects (-want +got):\n%s", diff)
	}

	told := len(rec.all())
	pass(t, r, ns, "shop", 5)

	if diff := cmp.Diff(before, a.versions(t, ns)); diff != "" {
		t.Errorf("written at rest (-before +after):\n%s", diff)
	}

	if now := rec.all(); len(now) != told {
		t.Errorf("told at rest: %q", now[told:])
	}

	g := a.group(t, ns, "shop")
	if g.Status.ReadyReplicas != "3/3" ||
		g.Status.Phase != v1alpha1.PhaseBootstrapping ||
		g.Status.ObservedGeneration != g.Generation {
		t.Errorf("%+v", g.Status)
	}
}

func TestWhatSomebodyElseChangesIsSetBackAndTheirOwnFieldsStay(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)

	svc := &corev1.Service{}
	key := types.NamespacedName{Namespace: ns, Name: "shop-rw"}
	if err := a.cli.Get(t.Context(), key, svc); err != nil {
		t.Fatal(err)
	}

	svc.Spec.Selector[v1alpha1.LabelRole] = v1alpha1.RoleSecondary
	svc.Annotations["cloud.example.com/id"] = "42"
	if err := a.cli.Update(t.Context(), svc); err != nil {
		t.Fatal(err)
	}

	pass(t, r, ns, "shop", 1)

	if err := a.cli.Get(t.Context(), key, svc); err != nil {
		t.Fatal(err)
	}

	if svc.Spec.Selector[v1alpha1.LabelRole] != v1alpha1.RolePrimary ||
		svc.Annotations["cloud.example.com/id"] != "42" {
		t.Errorf("%v %v", svc.Spec.Selector, svc.Annotations)
	}
}

func TestAnObjectOfSomebodyElseIsNotTakenOver(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	for name, foreign := range map[string]client.Object{
		"shop-rw": &corev1.Service{
			Spec: corev1.ServiceSpec{
				Ports:    []corev1.ServicePort{{Port: 80}},
				Selector: map[string]string{"app": "theirs"},
			},
		},
		"shop-config": &corev1.ConfigMap{Data: map[string]string{"color": "blue"}},
		"shop-1-tls":  &corev1.Secret{Data: map[string][]byte{"token": []byte("theirs")}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := a.namespace(t)
			foreign.SetNamespace(ns)
			foreign.SetName(name)

			if err := a.cli.Create(t.Context(), foreign); err != nil {
				t.Fatal(err)
			}

			a.createGroup(t, ns, "shop", goodPassword)
			cli := a.cached(t, ns)
			r, _ := groupReconciler(cli, a.cli, &fakeEngine{})
			eventually(t, "the name is reported as taken", func(context.Context) (bool, string) {
				pass(t, r, ns, "shop", 1)
				c := status.FindCondition(a.group(t, ns, "shop").Status.Conditions, v1alpha1.ConditionConfigured)

				return c.Reason == v1alpha1.ReasonNameTaken && strings.Contains(c.Message, name), fmt.Sprintf("%+v", c)
			})

			if pods := a.pods(t, ns); len(pods) > 0 {
				t.Errorf("%d pods were made without an object that they need", len(pods))
			}

			live, ok := foreign.DeepCopyObject().(client.Object)
			if !ok {
				t.Fatalf("%T", foreign)
			}

			if err := a.cli.Get(t.Context(), client.ObjectKeyFromObject(foreign), live); err != nil {
				t.Fatal(err)
			}

			if live.GetResourceVersion() != foreign.GetResourceVersion() {
				t.Errorf("the object was changed: %+v", live)
			}
		})
	}
}

func TestBadInputStartsNoPodAndSaysWhyOnce(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	for name, c := range map[string]struct {
		secret map[string]string
		reason string
	}{
		"no Secret":     {secret: nil, reason: v1alpha1.ReasonSecretMissing},
		"another key":   {secret: map[string]string{"password": goodPassword}, reason: v1alpha1.ReasonSecretKeyMissing},
		"weak password": {secret: map[string]string{"SA_PASSWORD": "simple"}, reason: v1alpha1.ReasonWeakPassword},
		"empty":         {secret: map[string]string{"SA_PASSWORD": ""}, reason: v1alpha1.ReasonWeakPassword},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := a.namespace(t)
			a.createGroup(t, ns, "shop", "")

			if c.secret != nil {
				a.createSecret(t, ns, "sa", c.secret)
			}

			r, rec := groupReconciler(a.cli, a.cli, &fakeEngine{})
			pass(t, r, ns, "shop", 3)

			g := a.group(t, ns, "shop")
			cond := status.FindCondition(g.Status.Conditions, v1alpha1.ConditionConfigured)
			if cond.Status != metav1.ConditionFalse ||
				cond.Reason != c.reason ||
				g.Status.Phase != v1alpha1.PhasePending {
				t.Errorf("%+v, phase %s", cond, g.Status.Phase)
			}

			if pods := a.pods(t, ns); len(pods) != 0 {
				t.Errorf("%d pods", len(pods))
			}

			warnings := slices.DeleteFunc(rec.all(), func(l string) bool {
				return !strings.HasPrefix(l, "Warning "+c.reason)
			})
			if len(warnings) != 1 {
				t.Errorf("told %d times: %q", len(warnings), rec.all())
			}

			// The way back.
			if c.secret == nil {
				a.createSecret(t, ns, "sa", map[string]string{"SA_PASSWORD": goodPassword})
			} else {
				s := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "sa"}}
				patch := client.RawPatch(types.MergePatchType,
					[]byte(`{"stringData":{"SA_PASSWORD":"`+goodPassword+`"}}`))
				if err := a.cli.Patch(t.Context(), s, patch); err != nil {
					t.Fatal(err)
				}
			}

			pass(t, r, ns, "shop", 1)

			if pods := a.pods(t, ns); len(pods) != 3 {
				t.Errorf("%d pods after the remedy", len(pods))
			}

			if cond := status.FindCondition(
				a.group(t, ns, "shop").Status.Conditions, v1alpha1.ConditionConfigured,
			); cond.Status != metav1.ConditionTrue {
				t.Errorf("%+v", cond)
			}
		})
	}
}

func TestALostSecretDoesNotTouchRunningPods(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	engine := &fakeEngine{}
	r, _ := groupReconciler(a.cli, a.cli, engine)
	pass(t, r, ns, "shop", 1)

	before := a.pods(t, ns)
	if err := a.cli.Delete(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "sa"},
	}); err != nil {
		t.Fatal(err)
	}

	steps := engine.count(ns, "shop")
	pass(t, r, ns, "shop", 2)

	after := a.pods(t, ns)
	if len(after) != 3 || after[0].UID != before[0].UID {
		t.Errorf("%d pods", len(after))
	}

	if engine.count(ns, "shop") != steps+2 {
		t.Error("the servers were not looked at while the Secret was missing")
	}
}

func TestAVanishedPodIsMadeAnewOnlyWhenItsEndIsProven(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	start := func(t *testing.T) (ns, node string, r *group.Reconciler, old types.UID) {
		t.Helper()
		ns = a.namespace(t)
		a.createGroup(t, ns, "shop", goodPassword)
		r, _ = groupReconciler(a.cli, a.cli, &fakeEngine{})
		pass(t, r, ns, "shop", 1)

		node = a.node(t, "boot-1", true)
		for i := range 3 {
			a.run(t, ns, fmt.Sprintf("shop-%d", i), node)
		}

		pass(t, r, ns, "shop", 2)

		return ns, node, r, a.pod(t, ns, "shop-1").UID
	}
	t.Run("removed by its kubelet", func(t *testing.T) {
		t.Parallel()
		ns, _, r, old := start(t)
		a.deletePod(t, ns, "shop-1", 30)
		pass(t, r, ns, "shop", 1)

		if p := a.pod(t, ns, "shop-1"); p == nil || p.UID != old {
			t.Fatal("a pod that is still ending was replaced")
		}

		a.end(t, ns, "shop-1")
		pass(t, r, ns, "shop", 1)
		a.deletePod(t, ns, "shop-1", 0)
		pass(t, r, ns, "shop", 1)

		p := a.pod(t, ns, "shop-1")
		if p == nil || p.UID == old {
			t.Fatal("not made anew")
		}

		if workload.PinnedTo(p) != "" {
			t.Errorf("pinned to %s", workload.PinnedTo(p))
		}
	})
	t.Run("deleted by force, its node alive", func(t *testing.T) {
		t.Parallel()
		ns, node, r, old := start(t)
		a.deletePod(t, ns, "shop-1", 0)
		pass(t, r, ns, "shop", 1)

		p := a.pod(t, ns, "shop-1")
		if p == nil || p.UID == old || workload.PinnedTo(p) != node {
			t.Errorf("%v", p)
		}
	})
	t.Run("deleted by force, its node silent, later started anew", func(t *testing.T) {
		t.Parallel()
		ns, node, r, old := start(t)
		a.nodeStatus(t, node, "boot-1", false)
		a.deletePod(t, ns, "shop-1", 0)
		pass(t, r, ns, "shop", 3)

		if p := a.pod(t, ns, "shop-1"); p != nil {
			t.Fatal("a second pod on a volume that may be in use")
		}

		c := status.FindCondition(a.group(t, ns, "shop").Status.Conditions, v1alpha1.ConditionConfigured)
		if c.Reason != v1alpha1.ReasonEndNotProven || !strings.Contains(c.Message, node) {
			t.Errorf("%+v", c)
		}

		a.nodeStatus(t, node, "boot-2", false)
		pass(t, r, ns, "shop", 1)

		if p := a.pod(t, ns, "shop-1"); p == nil || p.UID == old || workload.PinnedTo(p) != "" {
			t.Errorf("%v", p)
		}
	})
	t.Run("deleted by force, a person vouches for it", func(t *testing.T) {
		t.Parallel()
		ns, node, r, _ := start(t)
		a.nodeStatus(t, node, "boot-1", false)
		a.deletePod(t, ns, "shop-1", 0)
		pass(t, r, ns, "shop", 1)

		claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "data-shop-1"}}
		patch := client.RawPatch(types.MergePatchType,
			[]byte(`{"metadata":{"annotations":{"`+v1alpha1.AnnotationLastPod+`":null}}}`))
		if err := a.cli.Patch(t.Context(), claim, patch); err != nil {
			t.Fatal(err)
		}

		pass(t, r, ns, "shop", 1)

		if a.pod(t, ns, "shop-1") == nil {
			t.Error("not made anew")
		}
	})
	t.Run("a pod whose claim is being deleted waits", func(t *testing.T) {
		t.Parallel()
		ns, _, r, _ := start(t)

		claim := &corev1.PersistentVolumeClaim{}
		key := types.NamespacedName{Namespace: ns, Name: "data-shop-1"}
		if err := a.cli.Get(t.Context(), key, claim); err != nil {
			t.Fatal(err)
		}

		claim.Finalizers = []string{"example.com/slow"}
		if err := errors.Join(a.cli.Update(t.Context(), claim), a.cli.Delete(t.Context(), claim)); err != nil {
			t.Fatal(err)
		}

		a.deletePod(t, ns, "shop-1", 0)
		pass(t, r, ns, "shop", 2)

		if a.pod(t, ns, "shop-1") != nil {
			t.Error("a pod was made on a claim that goes away")
		}

		if err := a.cli.Get(t.Context(), key, claim); err != nil {
			t.Fatal(err)
		}

		claim.Finalizers = nil
		if err := a.cli.Update(t.Context(), claim); err != nil {
			t.Fatal(err)
		}

		pass(t, r, ns, "shop", 1)

		if a.pod(t, ns, "shop-1") == nil {
			t.Error("no pod on the new claim")
		}
	})
}

func TestAnOldViewOfANodeDoesNotProveTheEndOfAPod(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	olderBoot := func(n *corev1.Node) { n.Status.NodeInfo.BootID = "boot-0" }
	for name, c := range map[string]struct {
		old        func(*corev1.Node)
		whileAlive bool
	}{
		"the boot before, after the pod has vanished": {old: olderBoot, whileAlive: false},
		"the boot before, while the pod runs":         {old: olderBoot, whileAlive: true},
		"a taint that was taken away": {
			old: func(n *corev1.Node) {
				n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{
					Key:    corev1.TaintNodeOutOfService,
					Effect: corev1.TaintEffectNoExecute,
				})
			},
			whileAlive: false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := a.namespace(t)
			a.createGroup(t, ns, "shop", goodPassword)
			behind := false
			cached := interceptor.NewClient(a.cli, interceptor.Funcs{
				Get: func(
					ctx context.Context,
					cli client.WithWatch,
					key client.ObjectKey,
					obj client.Object,
					opts ...client.GetOption,
				) error {
					err := cli.Get(ctx, key, obj, opts...)
					if n, ok := obj.(*corev1.Node); ok && behind {
						c.old(n)
					}

					return err
				},
			})
			r, _ := groupReconciler(cached, a.cli, &fakeEngine{})
			pass(t, r, ns, "shop", 1)

			node := a.node(t, "boot-1", true)
			for i := range 3 {
				a.run(t, ns, fmt.Sprintf("shop-%d", i), node)
			}

			behind = c.whileAlive
			pass(t, r, ns, "shop", 2)
			behind = !c.whileAlive
			a.nodeStatus(t, node, "boot-1", false)
			a.deletePod(t, ns, "shop-1", 0)
			pass(t, r, ns, "shop", 2)

			if p := a.pod(t, ns, "shop-1"); p != nil {
				t.Error("a second pod was made while the first may still use the volume")
			}
		})
	}
}

func TestTheServiceOfARenamedListenerGoesWhenTheNewOneIsThere(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	g := a.createGroup(t, ns, "shop", goodPassword)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)
	service := func(name string, labels map[string]string) *corev1.Service {
		return &corev1.Service{
			ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name, Labels: labels},
			Spec:       corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}},
		}
	}

	ours := &corev1.Service{}
	if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: "shop-rw"}, ours); err != nil {
		t.Fatal(err)
	}

	// A user's own, copied from ours with its labels, and one that has the new name.
	taken := service("taken", nil)
	for _, s := range []*corev1.Service{service("copy", ours.Labels), taken} {
		if err := a.cli.Create(t.Context(), s); err != nil {
			t.Fatal(err)
		}
	}

	rename := func(name string, want ...string) {
		t.Helper()

		patch := fmt.Appendf(nil, `{"spec":{"listener":{"name":%q}}}`, name)
		if err := a.cli.Patch(t.Context(), g, client.RawPatch(types.MergePatchType, patch)); err != nil {
			t.Fatal(err)
		}

		pass(t, r, ns, "shop", 1)

		var list corev1.ServiceList
		if err := a.cli.List(t.Context(), &list, client.InNamespace(ns)); err != nil {
			t.Fatal(err)
		}

		var got []string
		for _, s := range list.Items {
			got = append(got, s.Name)
		}

		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("Services after the listener was named %s (-want +got):\n%s", name, diff)
		}
	}
	rename("taken", "copy", "shop", "shop-ro", "shop-rw", "taken")
	rename("sales", "copy", "sales", "shop", "shop-ro", "taken")
}

func TestReadersFollowAChangeOfReadableSecondary(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	var wanted, open bool // what the spec says, and what the primary has
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{answer: func(ag.Key) (agops.Report, error) {
		rep := agops.Report{Next: time.Second}
		for i := range 3 {
			name := fmt.Sprintf("shop-%d", i)
			rep.Snapshot.Replicas = append(rep.Snapshot.Replicas, ag.Replica{Name: name, Readable: wanted})
		}

		rep.Snapshot.Replicas[0].Local = ag.Local{
			Reach: ag.ReachOK,
			Role:  ag.RolePrimary,
			ConfiguredReplicas: []ag.ConfiguredReplica{
				{Server: "shop-0", Readable: open},
				{Server: "shop-1", Readable: open},
				{Server: "shop-2", Readable: open},
			},
		}

		return rep, nil
	}})
	pass(t, r, ns, "shop", 1)

	for i, role := range []string{v1alpha1.RolePrimary, v1alpha1.RoleSecondary, ""} {
		p := a.pod(t, ns, fmt.Sprintf("shop-%d", i))
		before := p.DeepCopy()
		if role != "" {
			p.Labels[v1alpha1.LabelRole] = role
		}

		if err := a.cli.Patch(t.Context(), p, client.MergeFrom(before)); err != nil {
			t.Fatal(err)
		}
	}

	for _, c := range []struct {
		name         string
		wanted, open bool
		label        string
	}{
		{name: "closed", wanted: false, open: false, label: ""},
		{name: "switched on, the server still refuses readers", wanted: true, open: false, label: ""},
		{name: "switched on, the server lets readers in", wanted: true, open: true, label: "true"},
		{name: "switched off, the server still lets readers in", wanted: false, open: true, label: ""},
	} {
		wanted, open = c.wanted, c.open
		pass(t, r, ns, "shop", 1)

		for i, want := range []string{"", c.label, ""} {
			if got := a.pod(t, ns, fmt.Sprintf("shop-%d", i)).Labels[v1alpha1.LabelReadable]; got != want {
				t.Errorf("%s: shop-%d has the label readable=%q, want %q", c.name, i, got, want)
			}
		}
	}
}

func TestASizeBelowTheVolumesIsReportedAndChangesNothing(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)

	class := a.storageClass(t, false)
	text := "kind: SQLServerInstance\nmetadata: {name: db}\nspec: {acceptEula: \"Y\", storage: {dataVolumeSize: " +
		"100Gi, storageClassName: " + class + "}}"
	if err := a.cli.Create(t.Context(), object(t, text, ns)); err != nil {
		t.Fatal(err)
	}

	r, _ := instanceReconciler(a.cli, a.cli)
	pass(t, r, ns, "db", 1)
	a.bind(t, ns, "data-db-0")

	i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "db"}}
	for _, c := range []struct{ size, reason, text string }{
		{size: "10Gi", reason: v1alpha1.ReasonResizeComplete, text: "PVC data-db-0 keeps its size of 100Gi"},
		{size: "100Gi", reason: v1alpha1.ReasonResizeComplete, text: "every volume"},
	} {
		patch := fmt.Appendf(nil, `{"spec":{"storage":{"dataVolumeSize":%q}}}`, c.size)
		if err := a.cli.Patch(t.Context(), i, client.RawPatch(types.MergePatchType, patch)); err != nil {
			t.Fatal(err)
		}

		pass(t, r, ns, "db", 1)

		if err := a.cli.Get(t.Context(), client.ObjectKeyFromObject(i), i); err != nil {
			t.Fatal(err)
		}

		cond := status.FindCondition(i.Status.Conditions, v1alpha1.ConditionStorageResizing)
		if cond.Status != metav1.ConditionFalse || cond.Reason != c.reason || !strings.Contains(cond.Message, c.text) {
			t.Errorf("%s: %+v", c.size, cond)
		}

		claim := &corev1.PersistentVolumeClaim{}
		if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: "data-db-0"}, claim); err != nil {
			t.Fatal(err)
		}

		if got := claim.Spec.Resources.Requests.Storage().String(); got != "100Gi" {
			t.Errorf("%s: the PVC requests %s", c.size, got)
		}
	}
}

func (a apiServer) pod(t *testing.T, ns, name string) *corev1.Pod {
	t.Helper()
	p := &corev1.Pod{}

	err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: name}, p)
	if apierrors.IsNotFound(err) {
		return nil
	}

	if err != nil {
		t.Fatal(err)
	}

	return p
}

// TestAPassThatIsCutShortAnywhereIsMadeUpByTheNext ends the process before each of
// its writes in turn, and after it, and lets a new one go on.
func TestAPassThatIsCutShortAnywhereIsMadeUpByTheNext(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	errDead := errors.New("the process has ended")
	// mortal lets n writes through and then fails everything.
	mortal := func(n int, writes *int) client.Client {
		die := func() error {
			if *writes >= n {
				return errDead
			}

			*writes++

			return nil
		}

		return interceptor.NewClient(a.cli, interceptor.Funcs{
			Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
				if err := die(); err != nil {
					return err
				}

				return c.Create(ctx, o, opts...)
			},
			Patch: func(
				ctx context.Context,
				c client.WithWatch,
				o client.Object,
				p client.Patch,
				opts ...client.PatchOption,
			) error {
				if err := die(); err != nil {
					return err
				}

				return c.Patch(ctx, o, p, opts...)
			},
			Apply: func(
				ctx context.Context,
				c client.WithWatch,
				o runtime.ApplyConfiguration,
				opts ...client.ApplyOption,
			) error {
				if err := die(); err != nil {
					return err
				}

				return c.Apply(ctx, o, opts...)
			},
			SubResourcePatch: func(
				ctx context.Context,
				c client.Client,
				sub string,
				o client.Object,
				p client.Patch,
				opts ...client.SubResourcePatchOption,
			) error {
				if err := die(); err != nil {
					return err
				}

				return c.SubResource(sub).Patch(ctx, o, p, opts...)
			},
		})
	}
	var want []string
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	all := 0
	r, _ := groupReconciler(mortal(1000, &all), a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)

	want = names(a.versions(t, ns))
	if all < 20 {
		t.Fatalf("only %d writes in a first pass", all)
	}

	// A usual run takes every third write, and not always the same ones.
	step := long.Pick(3, 1)
	for n := rand.IntN(step); n < all; n += step {
		ns := a.namespace(t)
		a.createGroup(t, ns, "shop", goodPassword)
		done := 0

		dying, _ := groupReconciler(mortal(n, &done), a.cli, &fakeEngine{})
		if _, err := dying.Reconcile(t.Context(), requestFor(ns, "shop")); err == nil {
			t.Errorf("write %d: the end of the process went unnoticed", n)
		}

		next, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
		pass(t, next, ns, "shop", 2)

		if diff := cmp.Diff(want, names(a.versions(t, ns))); diff != "" {
			t.Errorf("after an end before write %d (-want +got):\n%s", n, diff)
		}
	}
}

func TestAnInstanceComesUp(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	ns := a.namespace(t)
	if err := a.cli.Create(t.Context(), object(t,
		"kind: SQLServerInstance\nmetadata: {name: mssql-standalone}\nspec: {acceptEula: \"Y\"}", ns)); err != nil {
		t.Fatal(err)
	}

	r, rec := instanceReconciler(a.cli, a.cli)
	r.Version = func(context.Context, ag.Key, string, ag.Pod) (string, error) { return "16.0.4195.2", nil }
	registry := prometheus.NewRegistry()

	m, err := metrics.New(registry)
	if err != nil {
		t.Fatal(err)
	}

	r.Metrics = m
	measured := func(available float64) {
		t.Helper()

		families, err := registry.Gather()
		families = slices.DeleteFunc(families, ofAllGroups)
		if err != nil ||
			len(families) != 3 ||
			!strings.HasSuffix(families[0].GetName(), "_certificate_expiry_timestamp_seconds") ||
			!strings.HasSuffix(families[1].GetName(), "_hibernated") {
			t.Fatalf("%v, want the metrics of certificates, of hibernation and of conditions: %v", err, families)
		}

		for _, one := range families[2].GetMetric() {
			if one.GetLabel()[0].GetValue() == v1alpha1.ConditionAvailable && one.GetGauge().GetValue() == available {
				return
			}
		}

		t.Errorf("Available is not %v in %v", available, families)
	}
	pass(t, r, ns, "mssql-standalone", 2)
	measured(0)

	pod := a.pod(t, ns, "mssql-standalone-0")
	if pod == nil || len(pod.Spec.Hostname) > v1alpha1.MaxHostName {
		t.Fatalf("%v", pod)
	}

	i := &v1alpha1.SQLServerInstance{}
	key := types.NamespacedName{Namespace: ns, Name: "mssql-standalone"}
	if err := a.cli.Get(t.Context(), key, i); err != nil || i.Status.Phase != v1alpha1.PhaseStarting {
		t.Errorf("%s %v", i.Status.Phase, err)
	}

	a.run(t, ns, pod.Name, a.node(t, "boot-1", true))
	running := a.pod(t, ns, pod.Name)
	a.podStatus(t, running, func(s *corev1.PodStatus) {
		s.PodIP = "10.0.0.1"
		s.PodIPs = []corev1.PodIP{{IP: "10.0.0.1"}}
	})
	pass(t, r, ns, "mssql-standalone", 2)

	if err := a.cli.Get(t.Context(), key, i); err != nil {
		t.Fatal(err)
	}

	if i.Status.Phase != v1alpha1.PhaseRunning ||
		i.Status.Version != "16.0.4195.2" ||
		i.Status.Endpoint != "mssql-standalone-client."+ns+".svc:1433" {
		t.Errorf("%+v", i.Status)
	}

	if c := status.FindCondition(i.Status.Conditions, v1alpha1.ConditionAvailable); c.Status != metav1.ConditionTrue {
		t.Errorf("%+v", c)
	}

	measured(1)
	before := a.versions(t, ns)
	told := len(rec.all())
	pass(t, r, ns, "mssql-standalone", 3)

	if diff := cmp.Diff(before, a.versions(t, ns)); diff != "" || len(rec.all()) != told {
		t.Errorf("written at rest:\n%s\n%q", diff, rec.all()[told:])
	}
}

func TestAPausedResourceIsLookedAtAndNotChanged(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)

	g := a.createGroup(t, ns, "shop", goodPassword)
	g.Annotations = map[string]string{v1alpha1.AnnotationPaused: "true"}
	if err := a.cli.Update(t.Context(), g); err != nil {
		t.Fatal(err)
	}

	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 2)

	if n := names(a.versions(t, ns)); len(n) != 2 {
		t.Errorf("made while paused: %q", n)
	}

	if g := a.group(t, ns, "shop"); g.Status.Phase != v1alpha1.PhasePaused {
		t.Errorf("phase %s", g.Status.Phase)
	}
}

func TestVolumesGrowOnlyWhereTheirClassAllowsIt(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	for name, c := range map[string]struct {
		allow  bool
		status metav1.ConditionStatus
		reason string
		size   string
	}{
		"allowed": {
			allow:  true,
			status: metav1.ConditionTrue,
			reason: v1alpha1.ReasonResizeInProgress,
			size:   "20Gi",
		},
		"not allowed": {
			allow:  false,
			status: metav1.ConditionFalse,
			reason: v1alpha1.ReasonExpansionUnsupported,
			size:   "10Gi",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := a.namespace(t)

			class := a.storageClass(t, c.allow)
			text := "kind: SQLServerInstance\nmetadata: {name: db}\nspec: {acceptEula: \"Y\", storage: " +
				"{storageClassName: " + class + "}}"
			if err := a.cli.Create(t.Context(), object(t, text, ns)); err != nil {
				t.Fatal(err)
			}

			r, _ := instanceReconciler(a.cli, a.cli)
			pass(t, r, ns, "db", 1)
			a.bind(t, ns, "data-db-0")

			i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "db"}}
			if err := a.cli.Patch(t.Context(), i, client.RawPatch(types.MergePatchType,
				[]byte(`{"spec":{"storage":{"dataVolumeSize":"20Gi"}}}`))); err != nil {
				t.Fatal(err)
			}

			pass(t, r, ns, "db", 1)

			if err := a.cli.Get(t.Context(), client.ObjectKeyFromObject(i), i); err != nil {
				t.Fatal(err)
			}

			cond := status.FindCondition(i.Status.Conditions, v1alpha1.ConditionStorageResizing)
			if cond.Status != c.status || cond.Reason != c.reason {
				t.Errorf("%+v", cond)
			}

			claim := &corev1.PersistentVolumeClaim{}
			if err := a.cli.Get(t.Context(), types.NamespacedName{
				Namespace: ns,
				Name:      "data-db-0",
			}, claim); err != nil {
				t.Fatal(err)
			}

			if got := claim.Spec.Resources.Requests.Storage().String(); got != c.size {
				t.Errorf("the claim asks for %s", got)
			}

			volume := &corev1.PersistentVolume{}
			if err := a.cli.Get(t.Context(), types.NamespacedName{Name: claim.Spec.VolumeName}, volume); err != nil {
				t.Fatal(err)
			}

			if volume.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain {
				t.Errorf("reclaim policy %s", volume.Spec.PersistentVolumeReclaimPolicy)
			}

			if !c.allow {
				return
			}

			// 20Gi was a typo, and the storage will never have as much.
			if err := a.cli.Patch(t.Context(), i, client.RawPatch(types.MergePatchType,
				[]byte(`{"spec":{"storage":{"dataVolumeSize":"12Gi"}}}`))); err != nil {
				t.Fatal(err)
			}

			pass(t, r, ns, "db", 1)

			if err := a.cli.Get(t.Context(), types.NamespacedName{
				Namespace: ns,
				Name:      "data-db-0",
			}, claim); err != nil {
				t.Fatal(err)
			}

			if got := claim.Spec.Resources.Requests.Storage().String(); got != "12Gi" {
				t.Errorf("after the correction the claim asks for %s", got)
			}
		})
	}
}

func TestAPassThatWasOvertakenLeavesTheStatusAsItIs(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	report := *threeInStep().Report
	report.Decision.Readiness[1] = ag.Readiness{Replica: "shop-2", Rule: "R13", Message: "it does not respond"}
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{
		answer: func(ag.Key) (agops.Report, error) { return report, nil },
	})
	pass(t, r, ns, "shop", 2)

	before := a.group(t, ns, "shop").Status
	if got := before.ReplicaStatuses[2].FailoverRefusal; !strings.Contains(got, "it does not respond") {
		t.Fatalf("the refusal is %q", got)
	}

	report.Conflict = true
	report.Decision = ag.Decision{}
	pass(t, r, ns, "shop", 1)

	if diff := cmp.Diff(before, a.group(t, ns, "shop").Status); diff != "" {
		t.Error(diff)
	}
}

func TestAvailableIsWithdrawnDuringAPass(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)

	g := a.createGroup(t, ns, "shop", "")
	g.Status = statusOf(threeInStep())
	if err := a.cli.Status().Update(t.Context(), g); err != nil {
		t.Fatal(err)
	}

	doubt := ag.Writes{State: ag.WritesSlow, Why: "commits are waiting"}
	if err := group.WithdrawAvailable(
		t.Context(), a.cli, a.cli, ag.Key{Namespace: ns, Name: "shop"}, doubt, statustest.Now,
	); err != nil {
		t.Fatal(err)
	}

	s := a.group(t, ns, "shop").Status
	for _, kind := range []string{v1alpha1.ConditionAvailable, v1alpha1.ConditionReady} {
		if c := status.FindCondition(s.Conditions, kind); c.Status != metav1.ConditionUnknown ||
			c.Reason != v1alpha1.ReasonCommitsSlow ||
			s.Phase != v1alpha1.PhaseDegraded {
			t.Errorf("%s is %s, %s; phase %s", kind, c.Status, c.Reason, s.Phase)
		}
	}
}
