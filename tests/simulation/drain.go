//go:build linux

package simulation

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// drainFaults marks a node as an administrator or an autoscaler does. Mostly its pod is evicted then: at once, during
// the switchover that the mark causes, or after it. Sometimes another node is marked as well.
func drainFaults(d dice) []fault {
	const s = time.Second

	who := d.replica()
	first := fault{
		what:   d.oneOf("cordon", "drain", "drain"),
		who:    who,
		other:  d.oneOf(marks()...),
		length: span(d.Rand, 10*s, 70*s),
	}
	if d.IntN(3) > 0 {
		return []fault{first}
	}

	return []fault{
		first,
		{
			what:   "cordon",
			who:    d.secondary(),
			other:  d.oneOf(marks()...),
			at:     span(d.Rand, 0, 8*s),
			length: span(d.Rand, 5*s, 60*s),
		},
	}
}

// marks are the taints of a node that is being drained. Kubernetes adds the first one to a cordoned node.
func marks() []string {
	return []string{corev1.TaintNodeUnschedulable, "ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted"}
}

// cordon marks the node for the length of the fault, with the taint in its field other.
func (i *injector) cordon(n *node, f fault) {
	change := func(edit func(taints []corev1.Taint) []corev1.Taint) func() {
		return func() {
			i.c.api.changeNode(n.name, func(o *corev1.Node) {
				o.Spec.Taints = edit(o.Spec.Taints)
				o.Spec.Unschedulable = slices.ContainsFunc(o.Spec.Taints, func(t corev1.Taint) bool {
					return t.Key == corev1.TaintNodeUnschedulable
				})
			})
		}
	}
	i.during(f.length,
		change(func(taints []corev1.Taint) []corev1.Taint {
			return append(taints, corev1.Taint{Key: f.other, Effect: corev1.TaintEffectNoSchedule})
		}),
		change(func(taints []corev1.Taint) []corev1.Taint {
			return slices.DeleteFunc(taints, func(t corev1.Taint) bool { return t.Key == f.other })
		}))
}

// drain marks the node and evicts its pod within 9 seconds. The volume is local, so the next pod waits
// for the end of the drain.
func (i *injector) drain(n *node, f fault) {
	i.cordon(n, f)
	w := i.c.w
	end := w.now() + f.length
	w.after(within(mix(w.seed, uint64(f.length)), time.Millisecond, 9*time.Second), func() { //nolint:gosec // a draw
		if !i.healed {
			w.fact("FAULT", "evict %s", n.name)
			n.deletePod()
			n.nextPodAt = end
		}
	})
}
