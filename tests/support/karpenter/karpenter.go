// Package karpenter says for which pending pods Karpenter adds a node. The rules are those of Provisioner.Validate and
// IsRestrictedLabel in https://github.com/kubernetes-sigs/karpenter, and of IsProvisionable for the owner.
package karpenter

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// knownLabels are the labels whose values Karpenter knows before a node exists. It refuses kubernetes.io/hostname,
// and other labels need a NodePool that sets them. Its provider for AWS reads the CSI driver's label as the zone.
var knownLabels = []string{
	corev1.LabelArchStable, corev1.LabelOSStable, corev1.LabelInstanceTypeStable,
	corev1.LabelTopologyZone, corev1.LabelTopologyRegion, "topology.ebs.csi.aws.com/zone",
}

// Check returns nil if Karpenter adds a node for the pod with any NodePool that has room for it, and otherwise why not.
func Check(pod *corev1.Pod) error {
	for _, owner := range pod.OwnerReferences {
		if owner.Kind == "DaemonSet" || owner.Kind == "Node" {
			return fmt.Errorf("pod %s belongs to a %s", pod.Name, owner.Kind)
		}
	}

	var labels []string
	for label := range pod.Spec.NodeSelector {
		labels = append(labels, label)
	}

	for _, term := range nodeTerms(pod.Spec.Affinity) {
		if term.MatchFields != nil {
			return fmt.Errorf("pod %s selects nodes with matchFields", pod.Name)
		}

		for _, requirement := range term.MatchExpressions {
			labels = append(labels, requirement.Key)
		}
	}

	for _, label := range labels {
		if !slices.Contains(knownLabels, label) {
			return fmt.Errorf("pod %s selects nodes by the label %s", pod.Name, label)
		}
	}

	return nil
}

// nodeTerms includes the preferred terms, because older releases of Karpenter check them too.
func nodeTerms(affinity *corev1.Affinity) []corev1.NodeSelectorTerm {
	if affinity == nil || affinity.NodeAffinity == nil {
		return nil
	}

	var terms []corev1.NodeSelectorTerm
	if required := affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution; required != nil {
		terms = append(terms, required.NodeSelectorTerms...)
	}

	for _, preferred := range affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
		terms = append(terms, preferred.Preference)
	}

	return terms
}
