//go:build linux

package databases

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// maxListed is the maximum number of databases in each list of [ag.Product].
	maxListed = 50
	pageBytes = 8192
)

// readProduct stores in the view the server's version and edition, and the databases that have an old compatibility
// level, use AUTO_CLOSE, or are near the edition's size limit.
func (s *survey) readProduct(ctx context.Context, conn mssql.Conn) error {
	results, err := conn.Query(ctx, tsql.Product())
	if err != nil || len(results) != 2 || len(results[0].Rows) == 0 {
		return err
	}

	server := results[0].Row(0)

	product := ag.Product{Version: server.Text(tsql.TargetVersion), Edition: server.Text(tsql.TargetEdition)}
	edition := ag.EditionOf(product.Edition, product.Version)
	for _, row := range results[1].All() {
		name := row.Text(tsql.DatabaseName)
		// The level of a database that is closed or not online can be NULL. A version's own level is ten
		// times its number.
		level := int(row.Int(tsql.CompatibilityLevel))
		hasOldLevel := level > 0 && level < 10*ag.Major(product.Version)
		if hasOldLevel && len(product.OldLevels) < maxListed {
			product.OldLevels = append(product.OldLevels, ag.DatabaseLevel{Name: name, Level: level})
		}

		if row.Bool(tsql.DatabaseAutoClose) && len(product.AutoClose) < maxListed {
			product.AutoClose = append(product.AutoClose, name)
		}

		if edition.NearLimit(row.Int(tsql.DatabasePages)*pageBytes) && len(product.NearLimit) < maxListed {
			product.NearLimit = append(product.NearLimit, name)
		}
	}

	s.maintainer.View.Update(func(v *local.View) { v.Product = &product })

	return nil
}
