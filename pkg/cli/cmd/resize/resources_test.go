package resize_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

func amounts(cpu, memory string) corev1.ResourceList {
	return corev1.ResourceList{
		corev1.ResourceCPU:    resource.MustParse(cpu),
		corev1.ResourceMemory: resource.MustParse(memory),
	}
}

func nodeWith(name, architecture string, allocatable corev1.ResourceList, taints ...corev1.Taint) *corev1.Node {
	return &corev1.Node{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Node"},
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelArchStable: architecture}},
		Spec:       corev1.NodeSpec{Taints: taints},
		Status:     corev1.NodeStatus{Allocatable: allocatable},
	}
}

func TestResize_ASizeThatFitsNoNodeNeedsTheName(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		args           string
		areNodesHidden bool
		code           exit.Code
		says           []string
	}{
		"it fits":          {args: "sales --cpu 2 --memory 24Gi", says: []string{"from 1 to 2", "from 4Gi to 24Gi"}},
		"too much memory":  {args: "sales --memory 200Gi", code: exit.NotConfirmed, says: []string{"has 200Gi of"}},
		"too many CPUs":    {args: "sales --cpu 64", code: exit.NotConfirmed, says: []string{"has 64 CPUs"}},
		"no node has both": {args: "sales --cpu 8 --memory 24Gi", code: exit.NotConfirmed},
		"an instance":      {args: "reports --memory 200Gi", code: exit.NotConfirmed},
		"confirmed":        {args: "sales --memory 200Gi --confirm=sales"},
		"unreadable nodes": {args: "sales --memory 200Gi", areNodesHidden: true, says: []string{"not checked"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			api := clitest.Start(t)
			api.Add(
				t,
				verbtest.Sales(
					func(g *v1alpha1.SQLServerAvailabilityGroup) { g.Spec.Resources.Limits = amounts("1", "4Gi") },
				),
				verbtest.ReportsInstance(),
				nodeWith("memory", "amd64", amounts("2", "24Gi")),
				nodeWith("compute", "amd64", amounts("8", "8Gi")),
				nodeWith("arm", "arm64", amounts("96", "512Gi")),
				nodeWith("reserved", "amd64", amounts("96", "512Gi"),
					corev1.Taint{Key: "gpu", Effect: corev1.TaintEffectNoSchedule}),
			)
			verbtest.FakeGroupOperator(t, api)

			if c.areNodesHidden {
				api.Forbid("list", "nodes")
			}

			got := verbtest.Run(t, api, strings.Fields("resize --yes --wait=false --timeout=20s "+c.args)...)
			got.Want(t, c.code, c.says...)

			if wrote := len(api.Writes()) > 0; wrote != (c.code == exit.OK) {
				t.Errorf("writes: %v\n%s", api.Writes(), got)
			}
		})
	}
}
