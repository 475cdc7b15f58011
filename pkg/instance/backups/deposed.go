//go:build linux

package backups

import (
	"maps"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
)

// forgetGroupIfDeposed makes a former primary that is down forget the databases that only the primary backs up. Their
// last state would otherwise stay in its status and its metrics. A primary that has only stopped keeps them, because no
// other replica would report that their backups are late.
func (a *archiver) forgetGroupIfDeposed() {
	if a.currentSurveyNumber != 0 ||
		!a.surveyedScope.asPrimary ||
		!slices.ContainsFunc(a.databases, (*database).needsPrimary) {
		return
	}

	if !a.isFencedOrDeposed() {
		return
	}

	a.databases = slices.DeleteFunc(slices.Clone(a.databases), (*database).needsPrimary)
	a.databasesByName = maps.Clone(a.databasesByName)
	maps.DeleteFunc(a.databasesByName, func(_ string, db *database) bool { return db.needsPrimary() })
	a.scheduledDatabases = slices.DeleteFunc(slices.Clone(a.scheduledDatabases), func(db *rules.Database) bool {
		return a.databasesByName[db.Name] == nil
	})
	a.needsReplan = true
}

// needsPrimary reports whether, in a group, only the primary backs up the database.
func (db *database) needsPrimary() bool { return db.InGroup || db.System }

// isFencedOrDeposed reports whether the server is fenced, or is down while the Lease names another primary.
func (a *archiver) isFencedOrDeposed() bool {
	if a.View.Snapshot().Phase == local.PhaseFenced {
		return true
	}

	record := a.deps.LeaseState().Record
	hasOtherPrimary := record != nil && record.LastPrimary != "" && record.LastPrimary != a.Identity.Pod

	return hasOtherPrimary && !a.serverState.serving
}
