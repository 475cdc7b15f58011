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

// checkDatabases checks each database of a restore test, and returns one result (Proof) for each. A database that fails
// the check has a Failure in its result. An error means that the test itself could not be completed.
func (p *Tester) checkDatabases(
	ctx context.Context,
	task ag.ProofTask,
	progress func(string, int),
) ([]backup.Proof, error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	var watching sync.WaitGroup
	defer watching.Wait()
	defer cancel()
	watching.Go(func() { p.watchCheckProgress(ctx) })

	proofs := make([]backup.Proof, len(task.Databases))
	for i, proof := range task.Databases {
		progress(fmt.Sprintf("checking %s (%d of %d)", proof.Name, i+1, len(proofs)), 100*i/len(proofs))

		var err error
		if proof.Failure, err = p.checkDatabase(ctx, proof, task); err != nil {
			return nil, errorAtStep(proof.Name, "check", err)
		}

		proofs[i] = proof
		p.progressCount.Add(1)
	}

	return proofs, nil
}

// watchCheckProgress shows that a long DBCC CHECKDB is still working. Each minute it reads how far the check is, and
// increases progressCount if that has changed. It returns when ctx ends.
func (p *Tester) watchCheckProgress(ctx context.Context) {
	var lastDone int64
	for local.Sleep(ctx, time.Minute) {
		rows, err := p.SysadminRows(ctx, statementTimeout, tsql.CheckProgress())
		p.LogOnce("progress of DBCC CHECKDB", err)

		if len(rows) > 0 && rows[0].Int("done") != lastDone {
			lastDone = rows[0].Int("done")
			p.progressCount.Add(1)
		}
	}
}

// checkDatabase verifies one restored database of a restore test. It runs DBCC CHECKDB. If the test has written a
// marker into the source database, it also checks that the marker was restored. failure is empty if the database
// passes.
func (p *Tester) checkDatabase(ctx context.Context, proof backup.Proof, task ag.ProofTask) (failure string, err error) {
	// Each database gets its own session, because severe damage ends the session.
	conn, err := p.DialSysadmin(ctx)
	if err != nil {
		return "", err
	}

	defer func() { _ = conn.Close() }()

	if err := conn.Exec(ctx, tsql.CheckDatabase(proof.Name, task.PhysicalOnly)); err != nil {
		return failureFrom("DBCC CHECKDB", err)
	}

	if !proof.Marked {
		return "", nil
	}

	row, err := mssql.FirstRow(conn.Query(ctx, tsql.ReadMarker(proof.Name)))
	if err != nil {
		return failureFrom("marker", err)
	}

	if row == nil || row.Text("marker") != task.Marker {
		return "marker: the restored database lacks the commit that this test made before its log backup", nil
	}

	return "", nil
}

// failureFrom turns an error message of SQL Server into the text of a failed test, and returns any other error as it
// is. It keeps only the first message, because later ones can quote rows.
func failureFrom(step string, err error) (string, error) {
	if !isRefusedByServer(err) {
		return "", err
	}

	sqlErr := mssql.AsError(err)

	first, _, _ := strings.Cut(sqlErr.Message, " | ")
	number := sqlErr.Number
	if len(sqlErr.All) > 0 {
		number = sqlErr.All[0]
	}

	return fmt.Sprintf("%s: Msg %d: %.400s", step, number, first), nil
}
