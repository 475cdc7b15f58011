//go:build linux

package serverobjects

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// readUncopied lists the server objects that applications may need but that are not copied between replicas, so that
// differences can be reported. The list includes masterObjects, which users have created in master. Callers only log an
// error, so that logins and jobs are still copied.
func readUncopied(ctx context.Context, conn mssql.Conn, masterObjects []string) (objectsync.Uncopied, error) {
	results, err := conn.Query(ctx, tsql.UncopiedObjects())
	if err != nil {
		return objectsync.Uncopied{}, err
	}

	uncopied := objectsync.Uncopied{Names: kindsAndNames(results)}
	if results, err = conn.Query(ctx, tsql.Inventory()); err != nil || len(results) == 0 {
		return uncopied, err
	}

	// The last result set has the MAXDOP setting, and the others have objects.
	last := len(results) - 1
	uncopied.Inventory = objectsync.Inventory{Known: true, Names: kindsAndNames(results[:last])}
	for _, row := range results[last].All() {
		uncopied.MaxDOP = row.Text(tsql.InventoryMaxDOP)
	}

	for _, object := range masterObjects {
		uncopied.Inventory.Names = append(uncopied.Inventory.Names, objectsync.InMaster(object))
	}

	return uncopied, nil
}

// kindsAndNames returns "KIND NAME" for each object in the results, except those that belong to SQL Server or the
// operator.
func kindsAndNames(results []mssql.Result) (names []string) {
	for _, r := range results {
		for _, row := range r.All() {
			if name := row.Text(tsql.UncopiedName); objectsync.IsCopiedLogin(name) {
				names = append(names, row.Text(tsql.UncopiedKind)+" "+name)
			}
		}
	}

	return names
}
