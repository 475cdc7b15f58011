package controller

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/metrics"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/restoretest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// provingManagers are instance managers whose one database passes every step of a restore test.
type provingManagers struct{}

func (provingManagers) Task(context.Context, ag.Key, string, ag.Pod, ag.Task) (ag.TaskAnswer, error) {
	return ag.TaskAnswer{
		State:    ag.TaskDone,
		Testable: []backup.Testable{{Name: "orders", Bytes: 1 << 20}},
		Proofs:   []backup.Proof{{Name: "orders", Marked: true}},
	}, nil
}

// restoreTester returns the reconciler of restore tests with the rights and the PriorityClass of an installation.
func (l *groupWithBackups) restoreTester() *restoretest.Reconciler {
	t, o := l.t, manifests.Default()
	o.Namespace = l.namespace(t)
	o.WatchNamespaces = []string{l.ns}

	objects, err := manifests.Render(o)
	if err != nil {
		t.Fatal(err)
	}

	if err := l.cli.Create(t.Context(), objects[slices.IndexFunc(objects, func(u *unstructured.Unstructured) bool {
		return u.GetKind() == "PriorityClass"
	})]); err != nil {
		t.Fatal(err)
	}

	all, err := client.New(l.userWith(t, o), client.Options{Scheme: l.cli.Scheme()})
	if err != nil {
		t.Fatal(err)
	}

	cli := client.NewNamespacedClient(all, l.ns)

	return &restoretest.Reconciler{
		Client:        &kube.Client{Client: cli, Live: cli, Clock: l.clock, Recorder: l.events},
		Tasks:         provingManagers{},
		PriorityClass: manifests.RestoreTestClass(o.Namespace),
	}
}

func TestARestoreTestGetsAPodThatNeverPreemptsAndAVolumeThatGoesWithIt(t *testing.T) {
	t.Parallel()
	l := newGroupWithBackups(t)
	l.change(withStore)
	l.change(`{"metadata":{"annotations":{"kubectl-mssql.io/restore-test":"now"}}}`)

	for _, x := range []struct {
		o     client.Object
		patch string
	}{
		{
			o:     l.group(t, l.ns, "shop"),
			patch: `{"status":{"phase":"Healthy","backup":{"lastFullTime":"2026-01-01T00:00:00Z"}}}`,
		},
		{o: l.pod(t, l.ns, "shop-0"), patch: `{"status":{"podIP":"10.0.0.1","podIPs":[{"ip":"10.0.0.1"}]}}`},
	} {
		if err := l.cli.Status().Patch(t.Context(), x.o,
			client.RawPatch(types.MergePatchType, []byte(x.patch))); err != nil {
			t.Fatal(err)
		}
	}

	r := l.restoreTester()
	i := &v1alpha1.SQLServerInstance{}
	until := func(what string, holds func() bool) {
		eventually(t, what, func(ctx context.Context) (bool, string) {
			g := &v1alpha1.SQLServerAvailabilityGroup{}

			_, err := r.Pass(ctx, client.ObjectKey{Namespace: l.ns, Name: "shop"}, g)
			var all v1alpha1.SQLServerInstanceList
			if l.cli.List(ctx, &all, client.InNamespace(l.ns)) == nil && len(all.Items) == 1 {
				i = &all.Items[0]
			}

			return holds(), fmt.Sprint(err, g.Status.RestoreTest)
		})
	}
	until("the instance exists", func() bool { return i.IsRestoreTest() })
	registry := prometheus.NewRegistry()
	instances, _ := instanceReconciler(l.cli, l.cli)
	instances.Metrics, _ = metrics.New(registry)
	pass(t, instances, l.ns, i.Name, 2)

	if pod := l.pod(t, l.ns, i.ReplicaName()); pod == nil ||
		*pod.Spec.PreemptionPolicy != corev1.PreemptNever ||
		pod.Labels[v1alpha1.LabelRestoreTestOf] != "shop" {
		t.Fatalf("the pod is %v", pod)
	}

	claim := &corev1.PersistentVolumeClaim{}
	if err := l.cli.Get(
		t.Context(), client.ObjectKey{Namespace: l.ns, Name: "data-" + i.ReplicaName()}, claim,
	); err != nil || !metav1.IsControlledBy(claim, i) {
		t.Errorf("the PVC is owned by %v: %v", claim.OwnerReferences, err)
	}

	var secrets corev1.SecretList
	if err := l.cli.List(t.Context(), &secrets, client.InNamespace(l.ns), client.MatchingLabels{
		v1alpha1.LabelInstance: i.Name,
	}); err != nil || len(secrets.Items) == 0 ||
		slices.ContainsFunc(secrets.Items, func(s corev1.Secret) bool { return !metav1.IsControlledBy(&s, i) }) {
		t.Errorf("a Secret would outlive the instance: %v", err)
	}

	if series, _ := registry.Gather(); len(slices.DeleteFunc(series, ofAllGroups)) > 0 {
		t.Errorf("the instance can raise alerts: %v", series)
	}

	l.clock.Step(time.Hour)
	until("the instance is deleted", func() bool { return i.DeletionTimestamp != nil })
	l.settle()

	if last := l.group(t, l.ns, "shop").Status.RestoreTest.Last; last.Result != v1alpha1.RestoreTestSkipped {
		t.Errorf("without a node: %+v", last)
	}
}
