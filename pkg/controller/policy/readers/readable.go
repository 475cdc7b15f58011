package readers

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Readable returns the changes to the label readable after a change of readableSecondary. It covers replicas that stay
// secondaries; a role change sets the label by itself.
func Readable(pods map[string]*corev1.Pod, snap ag.Snapshot) []Mark {
	var marks []Mark
	for i := range snap.Replicas {
		r := &snap.Replicas[i]

		pod := pods[r.Name]
		if pod == nil || pod.DeletionTimestamp != nil || pod.Labels[v1alpha1.LabelRole] != v1alpha1.RoleSecondary {
			continue
		}

		labelled := pod.Labels[v1alpha1.LabelReadable] == "true"
		// Add the label only once the server accepts readers, but remove it before the server refuses them.
		readable := r.Readable && !awaitsUpgrade(snap, r, labelled)
		if labelled == readable || (!labelled && !isConfiguredReadable(snap, r.Name)) {
			continue
		}

		marks = append(marks, Mark{Replica: r.Name, On: readable})
	}

	return marks
}

// awaitsUpgrade reports whether the replica has a newer major version than the primary. It cannot open its databases
// until a primary has upgraded them. While its version is unknown, a replica without the label stays without.
func awaitsUpgrade(snap ag.Snapshot, r *ag.Replica, labelled bool) bool {
	return slices.ContainsFunc(snap.Primaries(), func(name string) bool {
		p := snap.Find(name)
		return r.Upgrades(p) || (!labelled && r.Local.Version == "" && p.Local.Version != "")
	})
}

// isConfiguredReadable reports whether the primary's configuration has the replica as a readable secondary.
func isConfiguredReadable(snap ag.Snapshot, replica string) bool {
	for _, name := range snap.Primaries() {
		for _, c := range snap.Find(name).Local.Configured {
			if strings.EqualFold(c.Server, replica) {
				return c.Readable
			}
		}
	}

	return false
}
