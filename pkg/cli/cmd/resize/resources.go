package resize

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/nodefit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// planResources adds the old and new CPU and memory to the plan, and what speaks against the new ones.
func (o *Options) planResources(ctx context.Context, plan *change.Plan, desired *v1alpha1.ServerSpec) {
	if o.cpu != nil {
		plan.Add("cpu", "from %s to %s", describeAmount(requestOf(o.ServerSpec(), corev1.ResourceCPU)), o.cpu)
	}

	o.addMemoryLine(plan, desired)
	addEditionLine(plan, desired, o.Status().Version)

	var nodes corev1.NodeList

	switch err := o.Client.List(ctx, &nodes); {
	case err != nil:
		plan.Add("nodes", "not checked whether this size fits a node: the nodes cannot be read")
	case len(nodes.Items) == 0:
		plan.Add("nodes", "not checked whether this size fits a node: the cluster shows none")
	default:
		if why := whyFitsNoNode(nodes.Items, desired); why != "" {
			plan.Add("risk", "%s; a new pod stays down until the cluster adds such a node", why)
			plan.Raise(change.Copy)
		}
	}
}

// whyFitsNoNode returns why no node could run a server of this spec even if it ran nothing else, or "".
func whyFitsNoNode(nodes []corev1.Node, spec *v1alpha1.ServerSpec) string {
	pod := corev1.PodSpec{
		NodeSelector: labels.Merge(labels.Set{corev1.LabelArchStable: "amd64"}, spec.NodeSelector),
		Affinity:     spec.Affinity,
		Tolerations:  spec.Tolerations,
	}

	usable := slices.DeleteFunc(
		slices.Clone(nodes),
		func(node corev1.Node) bool { return !nodefit.Accepts(&node, pod) },
	)
	if len(usable) == 0 {
		return "no node matches the node selector, affinity and tolerations of the pods"
	}

	cpu, memory := requestOf(spec, corev1.ResourceCPU), requestOf(spec, corev1.ResourceMemory)

	lacksMemory := func(node corev1.Node) bool { return node.Status.Allocatable.Memory().Cmp(memory) < 0 }
	mostMemory := mostAllocatable(usable, corev1.ResourceMemory)

	withMemory := slices.DeleteFunc(usable, lacksMemory)
	if len(withMemory) == 0 {
		return fmt.Sprintf("no node for these pods has %s of memory: the largest has %s",
			&memory, humanize.Size(mostMemory.Value()))
	}

	if mostCPU := mostAllocatable(withMemory, corev1.ResourceCPU); mostCPU.Cmp(cpu) < 0 {
		return fmt.Sprintf("no node for these pods has %s CPUs: the largest with enough memory has %s", &cpu, &mostCPU)
	}

	return ""
}

// mostAllocatable returns the largest amount of a resource that one of the nodes offers to pods.
func mostAllocatable(nodes []corev1.Node, name corev1.ResourceName) (most resource.Quantity) {
	for i := range nodes {
		if amount := nodes[i].Status.Allocatable[name]; amount.Cmp(most) > 0 {
			most = amount
		}
	}

	return most
}

// requestOf returns how much of a resource a server requests. Without a request, Kubernetes takes the limit.
func requestOf(spec *v1alpha1.ServerSpec, name corev1.ResourceName) resource.Quantity {
	if request, isSet := spec.Resources.Requests[name]; isSet {
		return request
	}

	return spec.Resources.Limits[name]
}

func describeAmount(amount resource.Quantity) string {
	if amount.IsZero() {
		return "unset"
	}

	return amount.String()
}

// addMemoryLine adds to the plan the old and the new memory, and how much of it SQL Server itself may use.
func (o *Options) addMemoryLine(plan *change.Plan, desired *v1alpha1.ServerSpec) {
	if o.memory == nil {
		return
	}

	request, limit := requestOf(o.ServerSpec(), corev1.ResourceMemory), *o.ServerSpec().Resources.Limits.Memory()

	old := describeAmount(request)
	if request.Cmp(limit) != 0 {
		old += " (limit " + describeAmount(limit) + ")"
	}

	if fixed, ok := desired.MSSQLConf["memory.memorylimitmb"]; ok {
		plan.Add("memory", "from %s to %s; SQL Server itself uses up to %s MB, as set in spec.mssqlConf, and this "+
			"does not change", old, o.memory, fixed)

		return
	}

	plan.Add("memory", "from %s to %s; SQL Server itself uses up to %d MB", old, o.memory, desired.MemoryLimitMB())
}
