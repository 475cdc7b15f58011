//go:build linux

package databases

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// maxDamaged is the maximum number of databases with damaged pages that a survey reports.
const maxDamaged = 50

// readDamage reads which databases of a replica have damaged pages. After an error the previous result stays.
func (s *survey) readDamage(ctx context.Context, c mssql.Conn) {
	if s.maintainer.Config.Group == "" {
		return
	}

	rows, err := mssql.Rows(c.Query(ctx, tsql.DamagedPages()))
	s.maintainer.LogOnce("damaged pages", err)

	if err != nil {
		return
	}

	var damaged []ag.DamagedDatabase
	for _, row := range rows[:min(len(rows), maxDamaged)] {
		damaged = append(damaged, ag.DamagedDatabase{
			Name:  row.Text(tsql.DatabaseName),
			Pages: row.Int(tsql.DamagedPagesColumn),
		})
	}

	s.maintainer.View.Update(func(v *local.View) { v.Damaged = damaged })
}
