package cutover

import (
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// loss is what a planned cutover leaves on the source. The plan names it, and the request carries it as the consent.
type loss struct {
	databases []string
	// includesUnlisted is true if the loss includes every database that spec.restoreFrom.databases does not name.
	includesUnlisted bool
}

// describeLeftBehind returns what the plan lists as left behind on the source: the names of the databases that no
// standby has taken over, or a description if no name is known.
func (c *plannedCutover) describeLeftBehind() []string {
	if len(c.loss.databases) == 0 && c.loss.includesUnlisted {
		return []string{"the databases that spec.restoreFrom.databases does not name"}
	}

	return slices.DeleteFunc(slices.Clone(c.loss.databases), c.isTakenByAnother)
}

// databasesForOtherStandbys returns the databases that stay on the source although they get their last backups, so that
// another standby can take them over.
func (c *plannedCutover) databasesForOtherStandbys() []string {
	own := takeoverBy(backups.Of(&c.Call))

	return slices.DeleteFunc(slices.Clone(c.loss.databases), func(name string) bool {
		isOwn := shareDatabase(own, v1alpha1.Takeover{Databases: []string{name}})
		isUnready := c.report.LastBackups != nil && !slices.Contains(c.report.LastBackups.Ready, name)

		return isOwn || isUnready || c.isExcludedAtSource(name) || c.isTakenByAnother(name)
	})
}

// wayToMoveOthers says how a database that the standby does not follow opens again.
const wayToMoveOthers = "To open such a database with its last backup, " +
	"cut over to a standby that names it with --restore-database"

// findLeftBehind returns the databases that stay on the closed source, so that the user can consent to their loss.
// These are the databases of --without, those that the standby does not follow, and those that get no backups.
func (c *plannedCutover) findLeftBehind() loss {
	standby := backups.Of(&c.Call)

	excluded := backups.Of(c.source).Spec.Backup.ExcludedDatabases
	sourceDatabases, isSourceListComplete := c.groupDatabases()
	if !isSourceListComplete {
		sourceDatabases = append(sourceDatabases, excluded...)
	}

	sourceDatabases = append(sourceDatabases, c.reportedDatabases()...)

	leftBehind := slices.Concat(c.abandonedDatabases, c.databasesWithoutBackups())
	selected := standby.Spec.RestoreFrom.Databases // empty if the standby follows all databases
	for _, name := range sourceDatabases {
		followed := len(selected) == 0 || slices.Contains(selected, name) ||
			slices.ContainsFunc(standby.Restore.Databases, func(restored v1alpha1.RestoredDatabase) bool {
				return restored.Name == name
			})
		if !followed || indexIgnoringCase(excluded, name) >= 0 {
			leftBehind = append(leftBehind, name)
		}
	}

	slices.Sort(leftBehind)

	// If the standby follows only selected databases, the source can have further ones that are not known here. The
	// user's consent must then cover every database that is not selected.
	mayLoseDatabases := len(leftBehind) > 0 || !isSourceListComplete

	return loss{databases: slices.Compact(leftBehind), includesUnlisted: len(selected) > 0 && mayLoseDatabases}
}

// checkLossUnchanged returns an error if the standby has found databases to leave behind that the plan did not name.
// The standby would never accept the request.
func (c *plannedCutover) checkLossUnchanged(standby backups.Server) error {
	if hasAccepted := standby.Restore.Standby.Request == c.result.RequestID; hasAccepted {
		return nil
	}

	unnamed := slices.DeleteFunc(slices.Clone(standby.Restore.Standby.LeftBehind), func(name string) bool {
		isUnlisted := c.loss.includesUnlisted && !slices.Contains(standby.Spec.RestoreFrom.Databases, name)

		return isUnlisted || indexIgnoringCase(c.loss.databases, name) >= 0
	})
	if len(unnamed) == 0 {
		return nil
	}

	wayOn := "to continue without that data: " + c.commandWithout(unnamed...)
	if wayToKeep := c.wayToKeep(unnamed...); wayToKeep != "" {
		wayOn = wayToKeep + "; " + wayOn
	}

	return deadEndError{
		why:   "the standby gets no last backup of " + serverplan.ListNames(unnamed) + ", which the plan did not say",
		wayOn: wayOn,
	}
}

// strandedDatabases returns the databases that only a secondary of the source has, because they were outside the group
// at a failover. Only the primary takes last backups.
func (c *plannedCutover) strandedDatabases() (stranded []v1alpha1.OutsideDatabase) {
	if c.source.Group == nil {
		return nil
	}

	for _, database := range c.source.Group.Status.OutsideDatabases {
		if database.Reason == v1alpha1.ReasonStranded && len(database.Replicas) > 0 {
			stranded = append(stranded, database)
		}
	}

	return stranded
}

// wayToKeep says how the first stranded one of these databases reaches the standby, or returns "" if none is stranded.
func (c *plannedCutover) wayToKeep(databases ...string) string {
	for _, stranded := range c.strandedDatabases() {
		if replica := stranded.Replicas[0]; slices.Contains(databases, stranded.Name) {
			return fmt.Sprintf("to keep %s, which only %s has, run this first, and cut over again: %s",
				backups.Printable(stranded.Name), replica, c.source.Command("failover", c.source.Name, "--to", replica))
		}
	}

	return ""
}

// groupDatabases returns the databases of the source's group, from its spec and from its primary's report. A name can
// occur twice. known is false if the primary has reported no database, so that the list may be incomplete. If the
// source is an instance, it returns nothing.
func (c *plannedCutover) groupDatabases() (names []string, known bool) {
	if c.source.Instance != nil {
		return nil, false
	}

	for _, database := range c.source.Group.Spec.Databases {
		names = append(names, database.Name)
	}

	copies := c.report.Copies
	for _, reported := range copies {
		names = append(names, reported.Database)
	}

	isSystemDatabase := ag.ContainedIf(c.source.Group.Spec.Contained, c.source.Group.TSQLName()).IsSystemDatabase

	return slices.DeleteFunc(names, isSystemDatabase), len(copies) > 0
}
