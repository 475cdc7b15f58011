//go:build linux

package restoretest

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// checkTimeout is the largest restoreTest.timeoutSeconds. The operator ends a test earlier, by deleting its server.
const checkTimeout = 7 * 24 * time.Hour

// checkDatabases examines the restored databases. What SQL Server says about one is its failure. An error means
// that there is no verdict.
func (p *Tester) checkDatabases(
	ctx context.Context,
	t ag.ProofTask,
	progress func(string, int),
) ([]backup.Proof, error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	var watching sync.WaitGroup
	defer watching.Wait()
	defer cancel()
	watching.Go(func() { p.watchCheckProgress(ctx) })

	proofs := make([]backup.Proof, len(t.Databases))
	for i, d := range t.Databases {
		progress(fmt.Sprintf("checking %s (%d of %d)", d.Name, i+1, len(proofs)), 100*i/len(proofs))

		var err error
		if d.Failure, err = p.checkDatabase(ctx, d, t); err != nil {
			return nil, errorAtStep(d.Name, "check", err)
		}

		proofs[i] = d
		p.advances.Add(1)
	}

	return proofs, nil
}

// watchCheckProgress counts each change of the running check's percentage, until ctx ends.
func (p *Tester) watchCheckProgress(ctx context.Context) {
	for last := int64(0); local.Sleep(ctx, time.Minute); {
		rows, err := p.SysadminRows(ctx, statementTimeout, tsql.CheckProgress())
		if p.LogOnce("progress of DBCC CHECKDB", err); len(rows) > 0 && rows[0].Int("done") != last {
			last = rows[0].Int("done")
			p.advances.Add(1)
		}
	}
}

// checkDatabase has a session for each database, because severe damage ends the session.
func (p *Tester) checkDatabase(ctx context.Context, d backup.Proof, t ag.ProofTask) (failure string, err error) {
	c, err := p.DialSysadmin(ctx)
	if err != nil {
		return "", err
	}

	defer func() { _ = c.Close() }()

	if err := c.Exec(ctx, tsql.CheckDatabase(d.Name, t.PhysicalOnly)); err != nil {
		return failureFrom("DBCC CHECKDB", err)
	}

	if !d.Marked {
		return "", nil
	}

	row, err := mssql.FirstRow(c.Query(ctx, tsql.ReadMarker(d.Name)))
	if err != nil {
		return failureFrom("marker", err)
	}

	if row == nil || row.Text("marker") != t.Marker {
		return "marker: the restored database lacks the commit that this test made before its log backup", nil
	}

	return "", nil
}

// failureFrom turns an answer of SQL Server into a failure. It keeps only the first message, because later
// ones can quote rows.
func failureFrom(step string, err error) (string, error) {
	if !isRefusedByServer(err) {
		return "", err
	}

	e := mssql.AsError(err)

	first, _, _ := strings.Cut(e.Message, " | ")
	number := e.Number
	if len(e.All) > 0 {
		number = e.All[0]
	}

	return fmt.Sprintf("%s: Msg %d: %.400s", step, number, first), nil
}
