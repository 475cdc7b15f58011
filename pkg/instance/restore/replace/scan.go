//go:build linux

package replace

import (
	"context"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/encryptionscan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// readScans adds their unfinished encryption scans to the databases that are open on this server.
func (r *Replacer) readScans(ctx context.Context, databases ...*database) error {
	for _, db := range databases {
		if !db.exists() || db.isStarting() || db.isLeftover {
			continue
		}

		scans, err := r.SysadminRows(ctx, readTimeout, tsql.UnfinishedScan(db.name))
		if err != nil {
			return err
		}

		if len(scans) > 0 {
			db.scan = encryptionscan.Describe(db.name, scans[0])
		}
	}

	return nil
}

// awaitScan says which scans the replacement waits for. That is no failure, however long it takes.
func (j *job) awaitScan(databases ...database) error {
	var scans []string
	for _, db := range databases {
		if db.hasEncryptionScan() {
			scans = append(scans, "database "+db.name+" "+db.scan)
		}
	}

	return j.reportPending("waiting until SQL Server allows the next step: %s", strings.Join(scans, "; "))
}
