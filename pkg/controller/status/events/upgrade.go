package events

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// OfUpgrade returns the warnings about an upgrade to a newer major version that no person has confirmed, because such
// an upgrade cannot be undone. It compares the group's new status with the one that was stored before.
func OfUpgrade(before v1alpha1.SQLServerAvailabilityGroupStatus, group *v1alpha1.SQLServerAvailabilityGroup) []Event {
	var events []Event
	after := &group.Status
	// status.image.previous is set while an upgrade to a newer major version is in progress.
	isUpgrading := after.Image != nil && after.Image.Previous != ""
	wasUpgrading := before.Image != nil && before.Image.Previous != ""
	if !group.ManualMajorVersion() && isUpgrading && !wasUpgrading {
		events = append(events, Event{
			Kind:   corev1.EventTypeWarning,
			Reason: v1alpha1.EventMajorUpgrade,
			Note: fmt.Sprintf(
				"Upgrading from %s to %s. The operator upgrades the primary last, and that cannot be undone. "+
					"To confirm that step yourself, set spec.rollout.majorVersion to Manual",
				ag.ProductName(before.Version), ag.ProductName(after.Image.Version)),
		})
	}

	// A failover to a replica with a newer major version has upgraded the databases.
	formerPrimary, unrequested := lastPrimaryChange(group)
	if unrequested && formerPrimary != after.PrimaryReplica && ag.NewerMajor(after.Version, before.Version) {
		events = append(events, Event{
			Kind:   corev1.EventTypeWarning,
			Reason: v1alpha1.EventUpgradedByFailover,
			Note: fmt.Sprintf(
				"%s took over from %s and upgraded the databases to %s. That cannot be undone: "+
					"the replicas with %s are upgraded next",
				after.PrimaryReplica, formerPrimary, ag.ProductName(after.Version), ag.ProductName(before.Version)),
		})
	}

	return events
}

// lastPrimaryChange describes the change of the primary that is in progress, or else the newest one in the history. It
// returns the former primary, and whether the change was unrequested. A failover always is. A switchover caused by a
// stopping pod is only with majorVersion Manual, because an automatic rollout stops that pod on purpose.
func lastPrimaryChange(group *v1alpha1.SQLServerAvailabilityGroup) (formerPrimary string, unrequested bool) {
	if authority := group.Status.Authority; authority != nil && authority.Operation != nil {
		kind := ag.OperationKind(authority.Operation.Kind)

		isFailover := kind == ag.OperationFailover || kind == ag.OperationForced
		podStopped := kind == ag.OperationHandover

		return authority.Operation.From, isFailover || (podStopped && group.ManualMajorVersion())
	}

	if len(group.Status.History) == 0 {
		return "", false
	}

	newest := group.Status.History[0]

	isUnplanned := newest.Kind != ag.ChangePlanned
	hadNoRequest := newest.RequestID == ""

	return newest.From, isUnplanned || (hadNoRequest && group.ManualMajorVersion())
}
