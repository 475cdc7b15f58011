//go:build linux

package serverrestore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// userDatabasesOf names the databases of the source, without the master and msdb of a contained group.
func userDatabasesOf(set serverset.Set) []string {
	var names []string
	for _, d := range set.Databases {
		if !set.Containment().System(d.Name) {
			names = append(names, d.Name)
		}
	}

	return names
}

// databasesLeftBehind returns the databases of the source that the standby does not get, and that the cutover request
// has not agreed to leave out. A cutover with allowDataLoss agrees to leave out whatever the standby lacks.
func (f *follower) databasesLeftBehind(rec *record) []string {
	request := f.cutover.request
	if request == nil || request.AllowDataLoss {
		return nil
	}

	var left []string
	for _, name := range f.sourceDatabases {
		isFollowed := rec.indexOf(name) >= 0
		isUnlisted := len(rec.From.Databases) > 0 && !slices.Contains(rec.From.Databases, name)

		// The plugin can have the name from spec.backup.excludedDatabases, where its letter case does not count.
		isNamed := slices.ContainsFunc(request.Without, func(n string) bool { return strings.EqualFold(n, name) })
		isLeftOut := isNamed || (isUnlisted && request.WithoutUnlisted)

		if !isFollowed && !isLeftOut {
			left = append(left, name)
		}
	}

	return left
}

// askForConsent says which databases would stay behind, and how to give them up.
func (r *Recoverer) askForConsent(left []string) string {
	without := slices.Concat(r.follower.cutover.request.Without, left)

	return fmt.Sprintf("the cutover would leave these databases of the source behind: %s. "+
		"They are excluded from backups, not online, or not in spec.restoreFrom.databases. "+
		"To give them up, run this with a plugin newer than 0.4.0: %s",
		serverplan.ListNames(left), advice.For(r.Config.Namespace, r.Config.Name).CutOverWithout(without))
}
