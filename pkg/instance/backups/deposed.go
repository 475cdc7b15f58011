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
func (d *archiver) forgetGroupIfDeposed() {
	if d.seen != 0 || !d.seenAs.primary || !slices.ContainsFunc(d.databases, (*database).needsPrimary) {
		return
	}

	if !d.isFencedOrDeposed() {
		return
	}

	d.databases = slices.DeleteFunc(slices.Clone(d.databases), (*database).needsPrimary)
	d.byName = maps.Clone(d.byName)
	maps.DeleteFunc(d.byName, func(_ string, db *database) bool { return db.needsPrimary() })
	d.active = slices.DeleteFunc(slices.Clone(d.active), func(db *rules.Database) bool {
		return d.byName[db.Name] == nil
	})
	d.changed = true
}

func (db *database) needsPrimary() bool { return db.Grouped || db.System }

func (d *archiver) isFencedOrDeposed() bool {
	if d.View.Snapshot().Phase == local.PhaseFenced {
		return true
	}

	record := d.deps.LeaseState().Record

	return record != nil && record.LastPrimary != "" && record.LastPrimary != d.Identity.Pod && !d.standing.serving
}
