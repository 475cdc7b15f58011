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

// markDatabases writes the marker into each database that can take it, and returns when the store has the logs of all.
func (p *Tester) markDatabases(ctx context.Context, task ag.ProofTask) ([]backup.Proof, error) {
	testable, err := p.deps.Testable()
	if err != nil {
		return nil, err
	}

	var proofs []backup.Proof
	var logged []string
	for _, db := range task.Databases {
		i := slices.IndexFunc(testable, func(k backup.Testable) bool { return k.Name == db.Name })
		if i < 0 {
			return nil, errorAtStep(db.Name, "marker", errors.New("it is no longer online, or is no longer backed up"))
		}

		proof := backup.Proof{Name: db.Name}
		if testable[i].Logged {
			logged = append(logged, db.Name)
		}

		if testable[i].Logged && !testable[i].ReadOnly {
			if proof.Marked, err = p.setMarker(ctx, db.Name, task.Marker); err != nil {
				return nil, errorAtStep(db.Name, "marker", err)
			}
		}

		proofs = append(proofs, proof)
	}

	if !local.Sleep(ctx, pauseAfterMarkers) {
		return nil, ctx.Err()
	}

	return proofs, p.backUpLogs(ctx, logged)
}

// setMarker returns false without an error for a database that does not accept the marker, as a DDL trigger can decide.
// Its backups can still be restored and checked.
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

func (p *Tester) backUpLogs(ctx context.Context, databases []string) error {
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(maxConcurrentLogBackups)

	for _, name := range databases {
		all.Go(func() error {
			if _, err := p.deps.BackUpLog(ctx, name, false); err != nil {
				return errorAtStep(name, "log backup", err)
			}

			return nil
		})
	}

	return all.Wait()
}
