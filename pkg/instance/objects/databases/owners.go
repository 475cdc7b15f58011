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

// checkTrigger reports whether changing the database's owner fires a DDL trigger. If so, it adds the database to
// h; otherwise it removes it.
func (h blockedOwners) checkTrigger(
	ctx context.Context,
	c mssql.Conn,
	d objectsync.Restore,
	login string,
	now time.Duration,
) (held bool, err error) {
	rows, err := mssql.Rows(c.Query(ctx, tsql.OwnerTrigger(d.Name)))
	if err != nil {
		return false, err
	}

	if len(rows) == 0 || rows[0].Null(tsql.EnteredTrigger) {
		delete(h, d.Name)
		return false, nil
	}

	h[d.Name] = blockedOwner{
		owner:     d.Now.Owner,
		checkedAt: now,
		problem: fmt.Sprintf("database %s belonged to %s on the last primary, and has another owner here. "+
			"The operator does not change that, because the DDL trigger %s of the database would run as sysadmin. "+
			"TRUSTWORTHY and DB_CHAINING are not turned on until then. "+
			"Check the trigger, and run on the primary: %s",
			d.Name, login, rows[0].Text(tsql.EnteredTrigger), tsql.OwnDatabase(d.Name, login)),
	}

	return true, nil
}

// filterDue returns list without the held databases that were checked recently. It removes from h the databases
// whose owner is now correct.
func (h blockedOwners) filterDue(list []objectsync.Restore, now time.Duration) []objectsync.Restore {
	maps.DeleteFunc(h, func(name string, _ blockedOwner) bool {
		return !slices.ContainsFunc(list, func(d objectsync.Restore) bool {
			return d.Name == name && d.Now.Owner != d.Was.Owner
		})
	})

	return slices.DeleteFunc(list, func(d objectsync.Restore) bool {
		x, held := h[d.Name]
		return held && x.owner == d.Now.Owner && now-x.checkedAt < restoreRetryDelay
	})
}

// wasChangedByUser reports whether a user has changed the owner of a held database since it was last checked.
func (h blockedOwners) wasChangedByUser(d objectsync.Restore) bool {
	x, held := h[d.Name]
	return held && x.owner != d.Now.Owner
}

func (h blockedOwners) listProblems() (texts []string) {
	for _, name := range slices.Sorted(maps.Keys(h)) {
		texts = append(texts, h[name].problem)
	}

	return texts
}
