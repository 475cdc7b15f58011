//go:build linux

package restoretest

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/leastprivilege"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	statementTimeout        = time.Minute
	maxConcurrentLogBackups = 4
	// pauseAfterMarkers lies between the last marker and the first log backup. A restore stops all databases at the end
	// of that backup, and the times of commits and of backups are rounded.
	pauseAfterMarkers = time.Second
)

// markDatabases begins a restore test on the source server. It writes a marker into each writable database that has log
// backups, and then backs up the logs. Finding the marker after the restore proves that the backups reach the present.
func (p *Tester) markDatabases(ctx context.Context, task ag.ProofTask) ([]backup.Proof, error) {
	testable, err := p.deps.Testable()
	if err != nil {
		return nil, err
	}

	var proofs []backup.Proof
	var withLogBackups []string
	for _, db := range task.Databases {
		i := slices.IndexFunc(testable, func(k backup.Testable) bool { return k.Name == db.Name })
		if i < 0 {
			return nil, errorAtStep(db.Name, "marker", errors.New("it is no longer online, or is no longer backed up"))
		}

		proof := backup.Proof{Name: db.Name}
		if testable[i].Logged {
			withLogBackups = append(withLogBackups, db.Name)
		}

		if testable[i].Logged && !testable[i].ReadOnly {
			if proof.Marked, err = p.setMarker(ctx, db.Name, task.Marker); err != nil {
				return nil, errorAtStep(db.Name, "marker", err)
			}
		}

		proofs = append(proofs, proof)
	}

	// The times of commits and backups are rounded, so pause to put every marker before the first log backup.
	if !local.Sleep(ctx, pauseAfterMarkers) {
		return nil, ctx.Err()
	}

	return proofs, p.backUpLogs(ctx, withLogBackups)
}

// setMarker writes the marker of a restore test into a database, and reports whether it was written. A database can
// refuse it, for example through a DDL trigger. That is no error, because its backups can still be tested.
func (p *Tester) setMarker(ctx context.Context, database, marker string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	err := leastprivilege.Exec(ctx, p.DialerForDatabase(database), database, tsql.SetMarker(marker))
	if isRefusedByServer(err) || (err != nil && mssql.AsError(err).Kind == ag.ErrPerson) {
		p.Log.Warn("Database is tested without a marker", "database", database, "err", err.Error())
		return false, nil
	}

	return err == nil, err
}

func isRefusedByServer(err error) bool { return err != nil && mssql.AsError(err).Kind == ag.ErrMsg }

// backUpLogs takes a log backup of each database, a few at a time, and returns the first error.
func (p *Tester) backUpLogs(ctx context.Context, databases []string) error {
	backups, ctx := errgroup.WithContext(ctx)
	backups.SetLimit(maxConcurrentLogBackups)

	for _, name := range databases {
		backups.Go(func() error {
			// The last argument says that the database is not damaged.
			if _, err := p.deps.BackUpLog(ctx, name, false); err != nil {
				return errorAtStep(name, "log backup", err)
			}

			return nil
		})
	}

	return backups.Wait()
}
