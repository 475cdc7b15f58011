//go:build linux

package backups

import (
	"maps"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
)

// forgetGroupIfDeposed removes the databases that only a primary backs up from the inventory of a former primary that
// cannot be surveyed. Their last state would otherwise stay in the report and the metrics. A primary that has only
// stopped keeps them, because no other replica reports that their backups are late.
func (a *archiver) forgetGroupIfDeposed() {
	if a.currentSurvey != 0 || !a.surveyedScope.primary || !slices.ContainsFunc(a.databases, (*database).needsPrimary) {
		return
	}

	if !a.isFencedOrDeposed() {
		return
	}

	a.databases = slices.DeleteFunc(slices.Clone(a.databases), (*database).needsPrimary)
	a.byName = maps.Clone(a.byName)
	maps.DeleteFunc(a.byName, func(_ string, db *database) bool { return db.needsPrimary() })
	a.active = slices.DeleteFunc(slices.Clone(a.active), func(db *rules.Database) bool {
		return a.byName[db.Name] == nil
	})
	a.needsReplan = true
}

func (db *database) needsPrimary() bool { return db.Grouped || db.System }

// isFencedOrDeposed reports whether the server is fenced, or is down while the Lease names another primary.
func (a *archiver) isFencedOrDeposed() bool {
	if a.View.Snapshot().Phase == local.PhaseFenced {
		return true
	}

	record := a.deps.LeaseState().Record
	hasOtherPrimary := record != nil && record.LastPrimary != "" && record.LastPrimary != a.Identity.Pod

	return hasOtherPrimary && !a.serverState.serving
}
