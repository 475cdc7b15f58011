package events

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// withStrandedWarning adds one warning that names the databases that a role change has left on the former primary. It
// replaces the event of the condition DatabasesJoined, which is recorded only if no database was stranded before.
func withStrandedWarning(events []Event, before, after []v1alpha1.OutsideDatabase) []Event {
	const maxNamed = 20

	var names []string
	var formerPrimary string
	for _, earlier := range before {
		if !earlier.BlocksSwitchover || len(earlier.Replicas) == 0 {
			continue
		}

		// If the primary has a database of that name, such as an unfinished copy, it is the first of the replicas.
		hasStayedBehind := func(db v1alpha1.OutsideDatabase) bool {
			hasNewPrimary := db.Reason == v1alpha1.ReasonStranded || slices.Index(db.Replicas, earlier.Replicas[0]) > 0
			return db.Name == earlier.Name && slices.Contains(db.Replicas, earlier.Replicas[0]) && hasNewPrimary
		}
		if slices.ContainsFunc(after, hasStayedBehind) {
			names = append(names, earlier.Name)
			formerPrimary = earlier.Replicas[0]
		}
	}

	if len(names) == 0 {
		return events
	}

	events = slices.DeleteFunc(events, func(event Event) bool { return event.Reason == v1alpha1.ReasonStranded })

	return append(events, Event{
		Kind:   corev1.EventTypeWarning,
		Reason: v1alpha1.ReasonStranded,
		Note: "not in the group, and left behind on the former primary " + formerPrimary + ": " +
			humanize.Some(names, maxNamed),
	})
}
