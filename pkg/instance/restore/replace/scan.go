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
	for _, d := range databases {
		if !d.exists() || d.isStarting() || d.isLeftover {
			continue
		}

		scans, err := r.SysadminRows(ctx, readTimeout, tsql.UnfinishedScan(d.name))
		if err != nil {
			return err
		}

		if len(scans) > 0 {
			d.scan = encryptionscan.Describe(d.name, scans[0])
		}
	}

	return nil
}

// awaitScan says which scans the replacement waits for. That is no failure, however long it takes.
func (j *job) awaitScan(databases ...database) error {
	var scans []string
	for _, d := range databases {
		if d.hasEncryptionScan() {
			scans = append(scans, "database "+d.name+" "+d.scan)
		}
	}

	return j.reportPending("waiting until SQL Server allows the next step: %s", strings.Join(scans, "; "))
}
