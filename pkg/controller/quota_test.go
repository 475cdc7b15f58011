package controller

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// quota makes a quota, and waits until the API server refuses probe for it.
func (a apiServer) quota(t *testing.T, ns string, hard corev1.ResourceList, probe client.Object, refusal string) {
	t.Helper()

	q := &corev1.ResourceQuota{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "team"},
		Spec:       corev1.ResourceQuotaSpec{Hard: hard},
	}
	if err := a.cli.Create(t.Context(), q); err != nil {
		t.Fatal(err)
	}

	q.Status = corev1.ResourceQuotaStatus{Hard: hard, Used: corev1.ResourceList{}}
	for name := range hard {
		q.Status.Used[name] = resource.MustParse("0")
	}

	if err := a.cli.Status().Update(t.Context(), q); err != nil {
		t.Fatal(err)
	}

	probe.SetNamespace(ns)
	probe.SetName("probe")
	eventually(t, "the quota is in force", func(ctx context.Context) (bool, string) {
		o, ok := probe.DeepCopyObject().(client.Object)

		return ok &&
			contains(a.cli.Create(ctx, o, client.DryRunAll), refusal), "the API server accepts what the quota forbids"
	})
}

// limitCPU makes a quota that wants a CPU limit of each container.
func (a apiServer) limitCPU(t *testing.T, ns string) {
	t.Helper()
	hard := corev1.ResourceList{
		corev1.ResourceLimitsCPU:    resource.MustParse("100"),
		corev1.ResourceLimitsMemory: resource.MustParse("100Gi"),
	}
	a.quota(t, ns, hard, &corev1.Pod{
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "none"}}},
	}, "failed quota")
}

func TestAQuotaOnLimitsSaysWhatToSetAndThenTakesThePods(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.limitCPU(t, ns)
	a.createGroup(t, ns, "shop", goodPassword)
	a.change(t, ns, "shop", `{"resources":{"requests":{"cpu":"250m"},"limits":{"memory":"2Gi"}}}`)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)

	c := status.FindCondition(a.group(t, ns, "shop").Status.Conditions, v1alpha1.ConditionConfigured)
	if !strings.Contains(c.Message, "must specify limits.cpu for: ") ||
		!strings.Contains(c.Message, "mssql") ||
		!strings.Contains(c.Message, "Set it in spec.resources, for example spec.resources.limits.cpu") {
		t.Errorf("people read %q", c.Message)
	}

	a.change(t, ns, "shop", `{"resources":{"limits":{"cpu":"2"}}}`)
	pass(t, r, ns, "shop", 1)

	if pods := a.pods(t, ns); len(pods) != 3 {
		t.Errorf("%d pods: %+v", len(pods),
			status.FindCondition(a.group(t, ns, "shop").Status.Conditions, v1alpha1.ConditionConfigured))
	}
}

func TestAQuotaThatRefusesAPVCIsTheOnlyCause(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)

	probe := &corev1.PersistentVolumeClaim{}
	probe.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	probe.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}
	hard := corev1.ResourceList{corev1.ResourcePersistentVolumeClaims: resource.MustParse("0")}
	a.quota(t, ns, hard, probe, "exceeded quota")

	a.createGroup(t, ns, "shop", goodPassword)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)

	found := diagnosis.Of(server.Of(a.group(t, ns, "shop")))
	if len(found.Causes) != 1 || found.Has(v1alpha1.ReasonVolumePending) ||
		found.Causes[0].Findings[0].Title != "quota exceeded" || found.Causes[0].Steps[0].Action != "Raise the quota" {
		t.Errorf("the causes are %+v", found.Causes)
	}
}

// A quota that refuses a larger volume, or a load balancer, must not keep a server away whose pod was evicted.
func TestWhatAQuotaRefusesKeepsNoPodFromReturning(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.quota(t, ns, corev1.ResourceList{
		corev1.ResourceRequestsStorage:       resource.MustParse("10Gi"),
		corev1.ResourceServicesLoadBalancers: resource.MustParse("0"),
	},
		&corev1.Service{
			Spec: corev1.ServiceSpec{Type: corev1.ServiceTypeLoadBalancer, Ports: []corev1.ServicePort{{Port: 1433}}},
		}, "exceeded quota")

	u := object(t,
		"kind: SQLServerInstance\nmetadata: {name: db}\nspec: {acceptEula: \"Y\", storage: {dataVolumeSize: "+
			"10Gi, storageClassName: "+a.storageClass(t, true)+"}}", ns)
	if err := a.cli.Create(t.Context(), u); err != nil {
		t.Fatal(err)
	}

	r, _ := instanceReconciler(a.cli, a.cli)
	pass(t, r, ns, "db", 1)
	a.bind(t, ns, "data-db-0")

	change := `{"spec":{"storage":{"dataVolumeSize":"20Gi"},"service":{"serviceType":"LoadBalancer"}}}`
	if err := a.cli.Patch(t.Context(), u, client.RawPatch(types.MergePatchType, []byte(change))); err != nil {
		t.Fatal(err)
	}

	a.deletePod(t, ns, "db-0", 0)
	pass(t, r, ns, "db", 1)

	if len(a.pods(t, ns)) != 1 {
		t.Error("the evicted server does not return")
	}

	i := &v1alpha1.SQLServerInstance{}
	if err := a.cli.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: "db"}, i); err != nil {
		t.Fatal(err)
	}

	for condition, want := range map[string]string{
		v1alpha1.ConditionStorageResizing: `the quota "team" has no room for a data volume of 20Gi`,
		v1alpha1.ConditionConfigured:      `the quota "team" has no room for Service db-client`,
	} {
		if c := status.FindCondition(i.Status.Conditions, condition); !strings.Contains(c.Message, want) ||
			!strings.Contains(c.Message, "exceeded quota") {
			t.Errorf("%s: %q", condition, c.Message)
		}
	}

	if v := i.Status.Volume; v == nil || v.Requested != "10Gi" {
		t.Errorf("the status says of the volume %+v", v)
	}
}

func TestAQuotaThatRefusesLargerVolumesIsOneCauseForAllReplicas(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)

	group := object(t, "kind: SQLServerAvailabilityGroup\nmetadata: {name: shop}\nspec: {acceptEula: \"Y\", "+
		"replicas: [{}, {}, {}], storage: {dataVolumeSize: 10Gi, storageClassName: "+a.storageClass(t, true)+"}}", ns)
	if err := a.cli.Create(t.Context(), group); err != nil {
		t.Fatal(err)
	}

	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)

	for i := range 3 {
		a.bind(t, ns, fmt.Sprintf("data-shop-%d", i))
	}

	probe := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "probe"}}
	probe.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	probe.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("2Gi")}
	a.quota(t, ns, corev1.ResourceList{corev1.ResourceRequestsStorage: resource.MustParse("1Gi")}, probe,
		"exceeded quota")

	grow := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"storage":{"dataVolumeSize":"20Gi"}}}`))
	if err := a.cli.Patch(t.Context(), group, grow); err != nil {
		t.Fatal(err)
	}

	pass(t, r, ns, "shop", 1)

	refused := a.group(t, ns, "shop")

	causes := diagnosis.Of(server.Of(refused)).Causes
	if len(causes) != 1 || len(causes[0].Facts()) != 1 || causes[0].Reason() != v1alpha1.ReasonExpansionUnsupported ||
		causes[0].Steps[0].Command != "kubectl edit resourcequota team -n "+ns {
		t.Errorf("the causes are %#v", causes)
	}

	column := status.FindCondition(refused.Status.Conditions, v1alpha1.ConditionProblemFound).Message
	if column != "QuotaExceeded" {
		t.Errorf("the column PROBLEMS has %q", column)
	}
}

// Policies of a namespace answer with the code that their author chose, often with none.
func TestThePolicyOfANamespaceIsAProblemForAPerson(t *testing.T) {
	t.Parallel()

	denied := &apierrors.StatusError{
		ErrStatus: metav1.Status{
			Code:    400,
			Message: `admission webhook "validate.kyverno.svc-fail" denied the request: no load balancers`,
		},
	}
	for name, c := range map[string]struct {
		err  error
		want bool
	}{
		"nothing":  {err: nil, want: false},
		"a policy": {err: fmt.Errorf("apply Service db: %w", denied), want: true},
		"a quota": {
			err: fmt.Errorf("create: %w",
				apierrors.NewForbidden(corev1.Resource("pods"), "db-0", errors.New("exceeded quota"))),
			want: true,
		},
		"a busy API server": {err: apierrors.NewTooManyRequests("later", 1), want: false},
		"a policy that died": {
			err: apierrors.NewInternalError(
				errors.New(`failed calling webhook "validate.kyverno.svc-fail": connection refused`),
			),
			want: false,
		},
	} {
		if got := kube.IsRejected(c.err); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
