//go:build linux

package serverobjects

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// readUncopied lists the server objects that applications may need but that are not copied between
// replicas. The argument master lists the user-created objects in the master database. An error must not
// stop logins and jobs from being copied.
func readUncopied(ctx context.Context, c mssql.Conn, master []string) (objectsync.Uncopied, error) {
	results, err := c.Query(ctx, tsql.Uncopied())
	if err != nil {
		return objectsync.Uncopied{}, err
	}

	u := objectsync.Uncopied{Names: kindsAndNames(results)}
	if results, err = c.Query(ctx, tsql.Inventory()); err != nil || len(results) == 0 {
		return u, err
	}

	last := len(results) - 1
	u.Inventory = objectsync.Inventory{Known: true, Names: kindsAndNames(results[:last])}
	for _, row := range results[last].All() {
		u.MaxDOP = row.Text(tsql.InventoryMaxDOP)
	}

	for _, o := range master {
		u.Inventory.Names = append(u.Inventory.Names, objectsync.InMaster(o))
	}

	return u, nil
}

func kindsAndNames(results []mssql.Result) (names []string) {
	for _, r := range results {
		for _, row := range r.All() {
			if name := row.Text(tsql.UncopiedName); objectsync.Copied(name) {
				names = append(names, row.Text(tsql.UncopiedKind)+" "+name)
			}
		}
	}

	return names
}
