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
	// owner is the SID of the database's owner when it was last checked.
	owner     string
	checkedAt time.Duration
	problem   string
}

// blockIfTriggerFires reports whether giving the database back to its earlier owner would fire a DDL trigger, which
// would run as sysadmin. If so, it records the database as blocked, with advice for the user. Otherwise it unblocks the
// database.
func (b blockedOwners) blockIfTriggerFires(
	ctx context.Context,
	conn mssql.Conn,
	database objectsync.SettingsToRestore,
	ownerLogin string,
	now time.Duration,
) (blocked bool, err error) {
	rows, err := mssql.Rows(conn.Query(ctx, tsql.OwnerTrigger(database.Name)))
	if err != nil {
		return false, err
	}

	if len(rows) == 0 || rows[0].Null(tsql.EnteredTrigger) {
		delete(b, database.Name)
		return false, nil
	}

	b[database.Name] = blockedOwner{
		owner:     database.Now.Owner,
		checkedAt: now,
		problem: fmt.Sprintf("database %s belonged to %s on the last primary, and has another owner here. "+
			"The operator does not change that, because the DDL trigger %s of the database would run as sysadmin. "+
			"TRUSTWORTHY and DB_CHAINING are not turned on until then. "+
			"Check the trigger, and run on the primary: %s",
			database.Name, ownerLogin, rows[0].Text(tsql.EnteredTrigger),
			tsql.WithoutName(tsql.OwnDatabase(database.Name, ownerLogin))),
	}

	return true, nil
}

// filterDue returns the databases whose settings should be restored now. It leaves out a blocked database that was
// checked recently and still has the same owner. It also unblocks the databases that no longer need another owner.
func (b blockedOwners) filterDue(
	pending []objectsync.SettingsToRestore,
	now time.Duration,
) []objectsync.SettingsToRestore {
	maps.DeleteFunc(b, func(name string, _ blockedOwner) bool {
		return !slices.ContainsFunc(pending, func(database objectsync.SettingsToRestore) bool {
			return database.Name == name && database.Now.Owner != database.Was.Owner
		})
	})

	return slices.DeleteFunc(pending, func(database objectsync.SettingsToRestore) bool {
		entry, blocked := b[database.Name]
		return blocked && entry.owner == database.Now.Owner && now-entry.checkedAt < restoreRetryDelay
	})
}

// wasChangedByUser reports whether a user has changed the owner of a blocked database since it was last checked.
func (b blockedOwners) wasChangedByUser(database objectsync.SettingsToRestore) bool {
	entry, blocked := b[database.Name]
	return blocked && entry.owner != database.Now.Owner
}

// listProblems returns a message for each blocked database, sorted by name.
func (b blockedOwners) listProblems() (texts []string) {
	for _, name := range slices.Sorted(maps.Keys(b)) {
		texts = append(texts, b[name].problem)
	}

	return texts
}
