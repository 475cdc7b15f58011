package status

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// OtherVersion is a replica that runs another build of SQL Server than the primary.
type OtherVersion struct {
	Replica string `json:"replica"`
	Version string `json:"version"`
	// Unreadable is true if it has a newer major version. It cannot open the databases until the primary is upgraded.
	Unreadable bool `json:"unreadable"`
}

// String is the entry as the screen shows it.
func (v OtherVersion) String() string {
	if v.Unreadable {
		return v.Replica + " runs " + v.Version + " (not readable until the primary is upgraded)"
	}

	return v.Replica + " runs " + v.Version
}

// Unreadable reports whether the replica cannot be read because of its version.
func (d *Document) Unreadable(replica string) bool {
	return slices.ContainsFunc(d.OtherVersions, func(v OtherVersion) bool {
		return v.Replica == replica && v.Unreadable
	})
}

// setVersions adds what differs from the primary's version.
func (d *Document) setVersions(in Input) {
	s := in.Group.Status
	for _, r := range s.ReplicaStatuses {
		if r.Version != "" && s.Version != "" && r.Version != s.Version {
			v := OtherVersion{
				Replica:    r.Name,
				Version:    r.Version,
				Unreadable: ag.NewerMajor(r.Version, s.Version) && r.AvailabilityMode != v1alpha1.ConfigurationOnly,
			}
			d.OtherVersions = append(d.OtherVersions, v)
		}
	}

	d.OldLevels = oldLevels(in.Reports[s.PrimaryReplica])
}

func oldLevels(r managerapi.Report) []ag.DatabaseLevel {
	if r.Product == nil {
		return nil
	}

	return r.Product.OldLevels
}
