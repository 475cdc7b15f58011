package change

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Upgraded reports whether a replica runs a newer major version than the last primary.
func Upgraded(g *v1alpha1.SQLServerAvailabilityGroup, replica string) bool {
	r := StatusOf(g, replica)
	return r != nil && ag.NewerMajor(r.Version, g.Status.Version)
}

// AddUpgrade adds to a plan what an upgrade from one major version to another means. to is "" if it is
// unknown, and backup may be nil.
func (p *Plan) AddUpgrade(from, to string, backup *v1alpha1.BackupStatus) {
	undo := "none"
	if to == "" {
		undo = "none after a newer major version"
		p.Add("upgrade", "from %s to an image whose version could not be checked", ag.ProductName(from))
	} else {
		p.Add("upgrade", "from %s to %s; writes also wait while SQL Server upgrades the databases",
			ag.ProductName(from), ag.ProductName(to))
	}

	if backup == nil || backup.LastFullTime == nil {
		p.Add("backup", "the operator knows of no full backup")
	} else {
		p.Add("backup", "every database has a full backup from %s or later", humanize.RFC3339(backup.LastFullTime.Time))
	}

	p.Add("undo",
		"%s: %s cannot open the databases again; the only way back is to restore earlier backups on new servers",
		undo, ag.ProductName(from))
}
