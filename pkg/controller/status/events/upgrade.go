package events

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// OfUpgrade returns the warnings about a step to a newer major version that no person has confirmed. g has the status
// that has just replaced before.
func OfUpgrade(before v1alpha1.SQLServerAvailabilityGroupStatus, g *v1alpha1.SQLServerAvailabilityGroup) []Event {
	var out []Event
	s := &g.Status
	if !g.ManualMajorVersion() &&
		s.Image != nil &&
		s.Image.Previous != "" &&
		(before.Image == nil || before.Image.Previous == "") {
		out = append(out, Event{
			Kind:   corev1.EventTypeWarning,
			Reason: v1alpha1.EventMajorUpgrade,
			Note: fmt.Sprintf(
				"Upgrading from %s to %s. The operator upgrades the primary last, and that cannot be undone. "+
					"To confirm that step yourself, set spec.rollout.majorVersion to Manual",
				ag.ProductName(before.Version), ag.ProductName(s.Image.Version)),
		})
	}

	if from, unasked := lastPrimaryChange(g); unasked &&
		from != s.PrimaryReplica &&
		ag.NewerMajor(s.Version, before.Version) {
		out = append(out, Event{
			Kind:   corev1.EventTypeWarning,
			Reason: v1alpha1.EventUpgradedByFailover,
			Note: fmt.Sprintf(
				"%s took over from %s and upgraded the databases to %s. That cannot be undone: "+
					"the replicas with %s are upgraded next",
				s.PrimaryReplica, from, ag.ProductName(s.Version), ag.ProductName(before.Version)),
		})
	}

	return out
}

// lastPrimaryChange returns the old primary of the newest change of the primary, and whether a failure or a
// stop caused that change.
// The stop of a rollout with majorVersion Automatic does not count.
func lastPrimaryChange(g *v1alpha1.SQLServerAvailabilityGroup) (from string, unasked bool) {
	if a := g.Status.Authority; a != nil && a.Operation != nil {
		kind := ag.OperationKind(a.Operation.Kind)

		return a.Operation.From, kind == ag.OperationFailover ||
			kind == ag.OperationForced ||
			(kind == ag.OperationHandover && g.ManualMajorVersion())
	}

	if len(g.Status.History) == 0 {
		return "", false
	}

	h := g.Status.History[0]

	return h.From, h.Kind != ag.ChangePlanned || (h.RequestID == "" && g.ManualMajorVersion())
}
