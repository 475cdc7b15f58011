package cutover

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// loss is what a planned cutover leaves on the source. The plan names it, and the request carries it as the consent.
type loss struct {
	databases []string
	// unlisted is true if that includes whatever spec.restoreFrom.databases does not name.
	unlisted bool
}

// planItems returns the items for the plan.
func (l loss) planItems() []string {
	if len(l.databases) == 0 && l.unlisted {
		return []string{"the databases that spec.restoreFrom.databases does not name"}
	}

	return l.databases
}

// findLeftBehind returns the databases that are given up, and those of the source's group that the standby does not get.
func (h *plannedCutover) findLeftBehind(ctx context.Context) loss {
	standby := backups.Of(&h.Call)

	excluded := backups.Of(h.source).Spec.Backup.ExcludedDatabases
	names, known := h.groupDatabases(ctx)
	if !known {
		names = append(names, excluded...)
	}

	left := slices.Clone(h.without)
	chosen := standby.Spec.RestoreFrom.Databases
	for _, name := range names {
		followed := len(chosen) == 0 || slices.Contains(chosen, name) ||
			slices.ContainsFunc(standby.Restore.Databases, func(d v1alpha1.RestoredDatabase) bool {
				return d.Name == name
			})
		if !followed || slices.ContainsFunc(excluded, func(x string) bool { return strings.EqualFold(x, name) }) {
			left = append(left, name)
		}
	}

	slices.Sort(left)

	needsTypedName := len(left) > 0 || !known

	return loss{databases: slices.Compact(left), unlisted: len(chosen) > 0 && needsTypedName}
}

// groupDatabases asks the source's primary. Without its answer it returns those of the spec, and for an instance none.
func (h *plannedCutover) groupDatabases(ctx context.Context) (names []string, known bool) {
	if h.source.Instance != nil {
		return nil, false
	}

	for _, d := range h.source.Group.Spec.Databases {
		names = append(names, d.Name)
	}

	managers, err := backups.Managers(h.source)
	if err != nil {
		return names, false
	}

	primary := backups.Of(h.source).Pods[:1]

	copies := cluster.AskManagers(ctx, managers, h.source.Namespace, primary)[primary[0]].Report.Copies
	for _, c := range copies {
		names = append(names, c.Database)
	}

	system := ag.ContainedIf(h.source.Group.Spec.Contained, h.source.Group.TSQLName()).System

	return slices.DeleteFunc(names, system), len(copies) > 0
}
