package readers

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// PlanReadableLabels returns the changes to the label readable after a change of readableSecondary. It covers replicas
// that stay secondaries; a role change sets the label by itself.
func PlanReadableLabels(pods map[string]*corev1.Pod, snap ag.Snapshot) []LabelChange {
	var marks []LabelChange
	for i := range snap.Replicas {
		secondary := &snap.Replicas[i]

		pod := pods[secondary.Name]
		if pod == nil || pod.DeletionTimestamp != nil || pod.Labels[v1alpha1.LabelRole] != v1alpha1.RoleSecondary {
			continue
		}

		labeled := pod.Labels[v1alpha1.LabelReadable] == "true"
		// Add the label only once the server accepts readers, but remove it before the server refuses them.
		readable := secondary.Readable && !awaitsUpgrade(snap, secondary, labeled)
		if labeled == readable || (!labeled && !isConfiguredReadable(snap, secondary.Name)) {
			continue
		}

		marks = append(marks, LabelChange{Replica: secondary.Name, On: readable})
	}

	return marks
}

// awaitsUpgrade reports whether the replica has a newer major version than the primary. Such a replica cannot open its
// databases until a primary has upgraded them. labeled is true if its pod has the label readable.
func awaitsUpgrade(snap ag.Snapshot, secondary *ag.Replica, labeled bool) bool {
	return slices.ContainsFunc(snap.Primaries(), func(name string) bool {
		primary := snap.Find(name)
		if secondary.Upgrades(primary) {
			return true
		}

		// A replica of unknown version may be newer, so it does not get the label if it lacks it.
		return !labeled && secondary.Local.Version == "" && primary.Local.Version != ""
	})
}

// isConfiguredReadable reports whether the primary's configuration has the replica as a readable secondary.
func isConfiguredReadable(snap ag.Snapshot, replica string) bool {
	for _, name := range snap.Primaries() {
		for _, c := range snap.Find(name).Local.ConfiguredReplicas {
			if strings.EqualFold(c.Server, replica) {
				return c.Readable
			}
		}
	}

	return false
}
