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

// heldOwners are the databases whose owner is left to a person, by name. Setting it needs rights on the server, so that the
// session cannot be confined, and a DDL trigger of the database would run with those rights.
type heldOwners map[string]heldOwner

type heldOwner struct {
	// owner is the SID that the database had at the time at.
	owner   string
	at      time.Duration
	problem string
}

// check holds the owner of a database back if that would run a trigger, and tells whether it does.
func (h heldOwners) check(ctx context.Context, c mssql.Conn, d objectsync.Restore, login string, now time.Duration) (held bool, err error) {
	rows, err := firstRows(ctx, c, tsql.OwnerTrigger(d.Name))
	if err != nil {
		return false, err
	}
	if len(rows) == 0 || rows[0].Null(tsql.EnteredTrigger) {
		delete(h, d.Name)
		return false, nil
	}
	h[d.Name] = heldOwner{owner: d.Now.Owner, at: now, problem: fmt.Sprintf("database %s belonged to %s on the last primary, and has another owner here. "+
		"The operator does not change that, because the DDL trigger %s of the database would run as sysadmin. TRUSTWORTHY and DB_CHAINING are not turned on until then. "+
		"Check the trigger, and run on the primary: %s", d.Name, login, rows[0].Text(tsql.EnteredTrigger), tsql.OwnDatabase(d.Name, login))}
	return true, nil
}

// due forgets the databases whose owner is correct, and leaves out those that were checked recently.
func (h heldOwners) due(list []objectsync.Restore, now time.Duration) []objectsync.Restore {
	maps.DeleteFunc(h, func(name string, _ heldOwner) bool {
		return !slices.ContainsFunc(list, func(d objectsync.Restore) bool { return d.Name == name && d.Now.Owner != d.Was.Owner })
	})
	return slices.DeleteFunc(list, func(d objectsync.Restore) bool {
		x, held := h[d.Name]
		return held && x.owner == d.Now.Owner && now-x.at < restoreAgain
	})
}

// overruled tells whether a person has given the database yet another owner.
func (h heldOwners) overruled(d objectsync.Restore) bool {
	x, held := h[d.Name]
	return held && x.owner != d.Now.Owner
}

func (h heldOwners) problems() (texts []string) {
	for _, name := range slices.Sorted(maps.Keys(h)) {
		texts = append(texts, h[name].problem)
	}
	return texts
}
