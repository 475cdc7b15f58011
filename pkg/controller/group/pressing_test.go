package group

import (
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestPressing_IsTrueIfAPersonOrAClientWaits(t *testing.T) {
	t.Parallel()

	type objects struct {
		group   *v1alpha1.SQLServerAvailabilityGroup
		record  *ag.Authority
		primary *corev1.Pod
	}
	request := func(o objects) {
		o.group.Annotations = map[string]string{v1alpha1.AnnotationRequest: `{"id":"r1","kind":"failover"}`}
	}
	for name, c := range map[string]struct {
		change func(objects)
		want   bool
	}{
		"healthy":    {change: func(objects) {}, want: false},
		"degraded":   {change: func(o objects) { o.group.Status.Phase = v1alpha1.PhaseDegraded }, want: false},
		"a new spec": {change: func(o objects) { o.group.Generation++ }, want: true},
		"a request":  {change: request, want: true},
		"an answered request": {
			change: func(o objects) {
				request(o)
				o.group.Status.LastRequest = &v1alpha1.LastRequestStatus{ID: "r1"}
			},
			want: false,
		},
		"a role change": {change: func(o objects) { o.record.Operation = &ag.Operation{} }, want: true},
		"a standby": {
			change: func(o objects) {
				o.group.Status.InitializationComplete = false
				o.record.Holder = ag.Run{}
			},
			want: false,
		},
		"no holder":                {change: func(o objects) { o.record.Holder = ag.Run{} }, want: true},
		"the primary is not ready": {change: func(o objects) { o.primary.Status.Conditions = nil }, want: true},
		"its pod is gone":          {change: func(o objects) { o.primary.Name = "other" }, want: true},
		"its pod is another":       {change: func(o objects) { o.primary.UID = "p1" }, want: true},
	} {
		g, _, report := statustest.HealthyGroup()
		g.Status.ObservedGeneration = g.Generation
		report.Authority.AGUID = string(g.UID)
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: g.Namespace, Name: "shop-0", UID: "p0"}}
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		c.change(objects{group: g, record: &report.Authority, primary: pod})

		lease := &coordinationv1.Lease{
			ObjectMeta: metav1.ObjectMeta{Namespace: g.Namespace, Name: v1alpha1.LeaseName(g.Name)},
		}
		if err := kubestore.Encode(lease, report.Authority, time.Second); err != nil {
			t.Fatal(err)
		}

		r := &Reconciler{Client: &kube.Client{Client: fake.NewClientBuilder().WithObjects(lease, pod).Build()}}
		if got := r.isUrgent(t.Context(), g); got != c.want {
			t.Errorf("%s: pressing is %v", name, got)
		}
	}
}
