package readers

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// PlanReadableLabels returns the pods whose label readable must be set or removed, because the spec's readableSecondary
// has changed. It covers only replicas that stay secondaries, since a role change sets the label itself.
func PlanReadableLabels(pods map[string]*corev1.Pod, snapshot ag.Snapshot) []LabelChange {
	var changes []LabelChange
	for i := range snapshot.Replicas {
		secondary := &snapshot.Replicas[i]

		pod := pods[secondary.Name]
		if pod == nil || pod.DeletionTimestamp != nil || pod.Labels[v1alpha1.LabelRole] != v1alpha1.RoleSecondary {
			continue
		}

		hasLabel := pod.Labels[v1alpha1.LabelReadable] == "true"
		// Add the label only once the server accepts readers, but remove it before the server refuses them.
		wantsLabel := secondary.Readable && !awaitsUpgrade(snapshot, secondary, hasLabel)
		if hasLabel == wantsLabel || (!hasLabel && !isConfiguredReadable(snapshot, secondary.Name)) {
			continue
		}

		changes = append(changes, LabelChange{Replica: secondary.Name, On: wantsLabel})
	}

	return changes
}

// awaitsUpgrade reports whether a secondary has a newer major version than the primary. Such a secondary cannot open
// its databases until a primary has upgraded them.
func awaitsUpgrade(snapshot ag.Snapshot, secondary *ag.Replica, hasReadableLabel bool) bool {
	return slices.ContainsFunc(snapshot.Primaries(), func(name string) bool {
		primary := snapshot.Find(name)
		if secondary.WouldUpgradeDatabases(primary) {
			return true
		}

		// A replica of unknown version may be newer, so it does not get the label if it lacks it.
		return !hasReadableLabel && secondary.Local.Version == "" && primary.Local.Version != ""
	})
}

// isConfiguredReadable reports whether the primary's configuration has the replica as a readable secondary.
func isConfiguredReadable(snapshot ag.Snapshot, replica string) bool {
	for _, name := range snapshot.Primaries() {
		for _, configured := range snapshot.Find(name).Local.ConfiguredReplicas {
			if strings.EqualFold(configured.Server, replica) {
				return configured.Readable
			}
		}
	}

	return false
}
