//go:build linux

package databases

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// blockedOwners holds, by name, the databases whose owner must be restored manually. Changing the owner
// needs server-level rights, so the session cannot be confined to the database, and a DDL trigger in the
// database can run with those rights.
type blockedOwners map[string]blockedOwner

type blockedOwner struct {
	// owner is the SID of the database's owner when it was last checked, at the time at.
	owner     string
	checkedAt time.Duration
	problem   string
}

// checkTrigger reports whether changing the database's owner to login fires a DDL trigger. If so, it records the
// database as blocked; otherwise it removes the entry.
func (h blockedOwners) checkTrigger(
	ctx context.Context,
	conn mssql.Conn,
	database objectsync.SettingsToRestore,
	login string,
	now time.Duration,
) (blocked bool, err error) {
	rows, err := mssql.Rows(conn.Query(ctx, tsql.OwnerTrigger(database.Name)))
	if err != nil {
		return false, err
	}

	if len(rows) == 0 || rows[0].Null(tsql.EnteredTrigger) {
		delete(h, database.Name)
		return false, nil
	}

	h[database.Name] = blockedOwner{
		owner:     database.Now.Owner,
		checkedAt: now,
		problem: fmt.Sprintf("database %s belonged to %s on the last primary, and has another owner here. "+
			"The operator does not change that, because the DDL trigger %s of the database would run as sysadmin. "+
			"TRUSTWORTHY and DB_CHAINING are not turned on until then. "+
			"Check the trigger, and run on the primary: %s",
			database.Name, login, rows[0].Text(tsql.EnteredTrigger), tsql.OwnDatabase(database.Name, login)),
	}

	return true, nil
}

// filterDue returns pending without the blocked databases that were checked recently. It also forgets the blocked
// databases whose owner is now correct.
func (h blockedOwners) filterDue(
	pending []objectsync.SettingsToRestore,
	now time.Duration,
) []objectsync.SettingsToRestore {
	maps.DeleteFunc(h, func(name string, _ blockedOwner) bool {
		return !slices.ContainsFunc(pending, func(database objectsync.SettingsToRestore) bool {
			return database.Name == name && database.Now.Owner != database.Was.Owner
		})
	})

	return slices.DeleteFunc(pending, func(database objectsync.SettingsToRestore) bool {
		entry, blocked := h[database.Name]
		return blocked && entry.owner == database.Now.Owner && now-entry.checkedAt < restoreRetryDelay
	})
}

// wasChangedByUser reports whether a user has changed the owner of a blocked database since it was last checked.
func (h blockedOwners) wasChangedByUser(database objectsync.SettingsToRestore) bool {
	entry, blocked := h[database.Name]
	return blocked && entry.owner != database.Now.Owner
}

// listProblems returns a message for each blocked database, sorted by name.
func (h blockedOwners) listProblems() (texts []string) {
	for _, name := range slices.Sorted(maps.Keys(h)) {
		texts = append(texts, h[name].problem)
	}

	return texts
}
