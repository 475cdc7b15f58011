package cutover

import (
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// loss is what a planned cutover leaves on the source. The plan names it, and the request carries it as the consent.
type loss struct {
	databases []string
	// unlisted is true if the loss includes every database that spec.restoreFrom.databases does not name.
	unlisted bool
}

// planItems returns the items for the plan.
func (l loss) planItems() []string {
	if len(l.databases) == 0 && l.unlisted {
		return []string{"the databases that spec.restoreFrom.databases does not name"}
	}

	return l.databases
}

// findLeftBehind returns the databases that the user abandons with --without, and those of the source's group that the
// standby does not get.
func (c *plannedCutover) findLeftBehind(ctx context.Context) loss {
	standby := backups.Of(&c.Call)

	excluded := backups.Of(c.source).Spec.Backup.ExcludedDatabases
	names, known := c.groupDatabases(ctx)
	if !known {
		names = append(names, excluded...)
	}

	leftBehind := slices.Clone(c.without)
	listed := standby.Spec.RestoreFrom.Databases
	for _, name := range names {
		followed := len(listed) == 0 || slices.Contains(listed, name) ||
			slices.ContainsFunc(standby.Restore.Databases, func(d v1alpha1.RestoredDatabase) bool {
				return d.Name == name
			})
		if !followed || indexIgnoringCase(excluded, name) >= 0 {
			leftBehind = append(leftBehind, name)
		}
	}

	slices.Sort(leftBehind)

	needsTypedName := len(leftBehind) > 0 || !known

	return loss{databases: slices.Compact(leftBehind), unlisted: len(listed) > 0 && needsTypedName}
}

// groupDatabases returns the databases of the source's group, from its spec and from its primary. known is false if the
// primary has reported none. For an instance, it returns no names.
func (c *plannedCutover) groupDatabases(ctx context.Context) (names []string, known bool) {
	if c.source.Instance != nil {
		return nil, false
	}

	for _, d := range c.source.Group.Spec.Databases {
		names = append(names, d.Name)
	}

	managers, err := backups.Managers(c.source)
	if err != nil {
		return names, false
	}

	primary := backups.Of(c.source).Pods[:1]

	copies := cluster.AskManagers(ctx, managers, c.source.Namespace, primary)[primary[0]].Report.Copies
	for _, reported := range copies {
		names = append(names, reported.Database)
	}

	isSystemDatabase := ag.ContainedIf(c.source.Group.Spec.Contained, c.source.Group.TSQLName()).System

	return slices.DeleteFunc(names, isSystemDatabase), len(copies) > 0
}
