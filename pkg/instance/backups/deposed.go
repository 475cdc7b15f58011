//go:build linux

package backups

import (
	"maps"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
)

// forgetGroupIfDeposed drops what only a primary backs up from an inventory that no survey can replace. Its last
// state would otherwise stay in the report and the metrics. A primary that has only stopped keeps it, because nobody
// else says that its backups are late.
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

func (a *archiver) isFencedOrDeposed() bool {
	if a.View.Snapshot().Phase == local.PhaseFenced {
		return true
	}

	record := a.deps.LeaseState().Record

	return record != nil && record.LastPrimary != "" && record.LastPrimary != a.Identity.Pod && !a.serverState.serving
}
