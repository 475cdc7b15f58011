package status

import (
	"cmp"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

// firstRelease is the only one whose instance managers report no version.
const firstRelease = "0.1.0"

// OtherManagers are the instance managers that run another version than the operator. A pod keeps its
// manager until it restarts.
type OtherManagers struct {
	Replicas []string `json:"replicas"`
	Versions []string `json:"versions"`
}

// otherManagers returns nil if all managers that respond run the operator's version, or if that is unknown.
func otherManagers(operator *Operator, reports map[string]managerapi.Report) *OtherManagers {
	if operator == nil || operator.Version == "" {
		return nil
	}

	var out OtherManagers
	for replica, r := range reports {
		if version := cmp.Or(r.Version, firstRelease); version != operator.Version {
			out.Replicas = append(out.Replicas, replica)
			out.Versions = append(out.Versions, version)
		}
	}

	if len(out.Replicas) == 0 {
		return nil
	}

	slices.Sort(out.Replicas)
	slices.Sort(out.Versions)
	out.Versions = slices.Compact(out.Versions)

	return &out
}
