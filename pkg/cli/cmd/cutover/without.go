package cutover

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// checkWithout refuses a name of --without that neither the standby nor the source is known to have or to exclude.
func (c *plannedCutover) checkWithout(ctx context.Context) error {
	standby := backups.Of(&c.Call)

	unknown := slices.DeleteFunc(slices.Clone(c.without), func(name string) bool {
		return !lacksDatabase(standby, name) || c.isExcludedAtSource(name) || c.isNamedByStandby(name)
	})
	if len(unknown) == 0 {
		return nil
	}

	ofSource := c.sourceDatabases(ctx)
	for _, name := range unknown {
		if !slices.Contains(ofSource, name) {
			return exit.Errorf(exit.NotFound, c.spellingHint(name, append(databasesOf(standby), ofSource...)),
				"%s has no database %s, and its source is not known to have one", c.Name, backups.Printable(name))
		}
	}

	return nil
}

func (c *plannedCutover) isExcludedAtSource(name string) bool {
	return indexIgnoringCase(backups.Of(c.source).Spec.Backup.ExcludedDatabases, name) >= 0
}

// isNamedByStandby reports whether the standby suggests abandoning a database, or has a request that abandons it. The
// standby learns of databases from the archive that the source's status does not list, and names them only in the
// command that it prints.
func (c *plannedCutover) isNamedByStandby(name string) bool {
	if q := c.PendingRequest(); q != nil && q.Cutover != nil && slices.Contains(q.Cutover.Without, name) {
		return true
	}

	restore := backups.Of(&c.Call).Restore

	return advice.GivesUp(restore.Message, name) || advice.GivesUp(restore.Standby.Waiting, name)
}

// sourceDatabases returns the databases that the source's spec, status and primary name.
func (c *plannedCutover) sourceDatabases(ctx context.Context) []string {
	if instance := c.source.Instance; instance != nil {
		var names []string
		for _, d := range instance.Status.UnavailableDatabases {
			names = append(names, d.Name)
		}

		return names
	}

	group := c.source.Group

	names, _ := c.groupDatabases(ctx)
	for _, d := range group.Status.OutsideDatabases {
		names = append(names, d.Name)
	}

	for _, d := range group.Status.UnavailableDatabases {
		names = append(names, d.Name)
	}

	for _, name := range group.Spec.IgnoredDatabases {
		if isPattern := strings.HasSuffix(name, "*"); !isPattern {
			names = append(names, name)
		}
	}

	return names
}

// spellingHint says what to do about a name of --without that is not among the known ones.
func (o *options) spellingHint(name string, known []string) string {
	if i := indexIgnoringCase(known, name); i >= 0 {
		return "did you mean " + backups.Printable(known[i]) + "? The letter case counts"
	}

	return "see " + o.Command("status", o.Name)
}

func databasesOf(standby backups.Server) []string {
	var names []string
	for _, d := range standby.Restore.Databases {
		names = append(names, d.Name)
	}

	return names
}

func indexIgnoringCase(names []string, name string) int {
	return slices.IndexFunc(names, func(other string) bool { return strings.EqualFold(other, name) })
}
