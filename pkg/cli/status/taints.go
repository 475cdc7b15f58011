package status

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// showTaintsArgs holds the kubectl arguments that list the taints of all nodes.
const showTaintsArgs = "get nodes -o custom-columns=NAME:.metadata.name,TAINTS:.spec.taints"

// Taints describes the node taints that prevent a pod from being scheduled. The scheduler's message only counts them.
type Taints struct {
	// Read is false if the nodes could not be listed.
	Read bool
	// Kept has one sentence for each set of taints: "node1 and node2 have dedicated=db:NoSchedule".
	Kept []string
}

// mentionsUnnamedTaints reports whether a scheduler message mentions untolerated taints without naming them.
func mentionsUnnamedTaints(text string) bool {
	return strings.Contains(text, "untolerated taint") && !strings.Contains(text, "taint {")
}

// readTaints lists the nodes only if a pod is pending because of taints. It returns nil otherwise.
func (c *Collector) readTaints(ctx context.Context, pods []corev1.Pod) *Taints {
	i := slices.IndexFunc(pods, func(p corev1.Pod) bool { return mentionsUnnamedTaints(whyNotRunning(&p)) })
	if i < 0 {
		return nil
	}

	var nodes corev1.NodeList
	if err := c.Client.List(ctx, &nodes); err != nil {
		return &Taints{}
	}

	return UntoleratedTaints(nodes.Items, pods[i].Spec.Tolerations)
}

// UntoleratedTaints groups the nodes by the taints that a pod with these tolerations does not tolerate.
func UntoleratedTaints(nodes []corev1.Node, tolerations []corev1.Toleration) *Taints {
	var order []string
	nodesByTaints := map[string][]string{}
	for _, node := range nodes {
		var taints []string
		for _, taint := range node.Spec.Taints {
			if taint.Effect != corev1.TaintEffectPreferNoSchedule &&
				!slices.ContainsFunc(tolerations, func(t corev1.Toleration) bool { return toleratesTaint(t, taint) }) {
				taints = append(taints, taint.ToString())
			}
		}

		if len(taints) == 0 {
			continue
		}

		key := humanize.Names(taints)
		if nodesByTaints[key] == nil {
			order = append(order, key)
		}

		nodesByTaints[key] = append(nodesByTaints[key], node.Name)
	}

	sentences := []string{}
	for _, key := range order {
		verb := "has"
		if len(nodesByTaints[key]) > 1 {
			verb = "have"
		}

		sentences = append(sentences, fmt.Sprintf("%s %s %s", humanize.Names(nodesByTaints[key]), verb, key))
	}

	return &Taints{Read: true, Kept: sentences}
}

// toleratesTaint applies the scheduler's rule for the operators Equal and Exists.
func toleratesTaint(toleration corev1.Toleration, taint corev1.Taint) bool {
	switch {
	case toleration.Effect != "" && toleration.Effect != taint.Effect,
		toleration.Key != "" && toleration.Key != taint.Key:
		return false
	case toleration.Operator == corev1.TolerationOpExists:
		return true
	}

	return (toleration.Operator == "" || toleration.Operator == corev1.TolerationOpEqual) &&
		toleration.Value == taint.Value
}

// extendProblem extends a problem that mentions unnamed taints, with the taints or with the command that lists
// them. x may be nil.
func (x *Taints) extendProblem(self cmdline.Program, text string, fix []string) (string, []string) {
	switch {
	case x == nil || !mentionsUnnamedTaints(text):
	case !x.Read:
		fix = append(fix, self.Kubectl(showTaintsArgs))
	case len(x.Kept) > 0:
		text += ". Taints: " + strings.Join(x.Kept, "; ")
	}

	return text, fix
}
