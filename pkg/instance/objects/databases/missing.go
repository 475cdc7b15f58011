//go:build linux

package databases

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxMissing is the maximum number of missing databases in the instance manager's status.
const maxMissing = 50

// recordMissing records in the view why a declared database is missing. An empty reason removes the entry.
func (m *Maintainer) recordMissing(name, reason string) {
	m.View.Update(func(v *local.View) {
		// Snapshots of the view share the old list.
		list := slices.DeleteFunc(slices.Clone(v.Missing), func(d ag.MissingDatabase) bool {
			return strings.EqualFold(d.Name, name)
		})
		if reason != "" {
			list = append(list, ag.MissingDatabase{Name: name, Reason: reason})
		}

		v.Missing = list[max(len(list)-maxMissing, 0):]
	})
}
