package status

import (
	"maps"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// keyVersions returns the newest key version in the keytab of each pod, or 0 if it has none or has not responded.
func keyVersions(resource server.Object, reports map[string]managerapi.Report) map[string]int64 {
	view := server.Of(resource)
	versions := map[string]int64{}

	if view.ServerSpec().ActiveDirectory == nil {
		return nil
	}

	for _, pod := range view.ReplicaNames() {
		versions[pod] = reports[pod].KeyVersion
	}

	return versions
}

// podsWithKeyVersionZero returns the pods that have a keytab although their key version is 0.
func podsWithKeyVersionZero(versions map[string]int64, reports map[string]managerapi.Report) (pods []string) {
	for _, pod := range slices.Sorted(maps.Keys(versions)) {
		if versions[pod] == 0 && reports[pod].HasKeytab {
			pods = append(pods, pod)
		}
	}

	return pods
}
