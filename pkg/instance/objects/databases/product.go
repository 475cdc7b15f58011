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

func (s *survey) readProduct(ctx context.Context, c mssql.Conn) error {
	results, err := c.Query(ctx, tsql.Product())
	if err != nil || len(results) != 2 || len(results[0].Rows) == 0 {
		return err
	}

	server := results[0].Row(0)

	p := ag.Product{Version: server.Text(tsql.TargetVersion), Edition: server.Text(tsql.TargetEdition)}
	edition := ag.EditionOf(p.Edition, p.Version)
	for _, d := range results[1].All() {
		name := d.Text(tsql.DatabaseName)
		// The level of a database that is closed or not online can be NULL.
		if level := int(d.Int(tsql.CompatibilityLevel)); level > 0 &&
			level < 10*ag.Major(p.Version) &&
			len(p.OldLevels) < maxListed {
			p.OldLevels = append(p.OldLevels, ag.DatabaseLevel{Name: name, Level: level})
		}

		if d.Bool(tsql.DatabaseAutoClose) && len(p.AutoClose) < maxListed {
			p.AutoClose = append(p.AutoClose, name)
		}

		if edition.NearLimit(d.Int(tsql.DatabasePages)*pageBytes) && len(p.NearLimit) < maxListed {
			p.NearLimit = append(p.NearLimit, name)
		}
	}

	s.maintainer.View.Update(func(v *local.View) { v.Product = &p })

	return nil
}
