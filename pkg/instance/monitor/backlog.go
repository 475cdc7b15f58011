//go:build linux

package monitor

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// refreshBacklog updates the backlog in the view after a reading of the copies. The backlog is the progress of the
// local databases that are not usable yet, and on a primary the open transactions. A secondary whose databases all
// replicate normally is not queried.
func (m *Monitor) refreshBacklog(
	ctx context.Context,
	session *local.Session,
	copies []managerapi.Copy,
	isPrimary bool,
) {
	var busy, usable []managerapi.Copy

	for _, dbCopy := range copies {
		switch {
		case dbCopy.Replica != m.Identity.Pod:
		case mayBeBusy(dbCopy):
			busy = append(busy, dbCopy)
		case isPrimary:
			usable = append(usable, dbCopy)
		}
	}

	var rows backlogRows

	if isPrimary || len(busy) > 0 {
		anyIsReverting := slices.ContainsFunc(busy, func(c managerapi.Copy) bool { return c.Sync == ag.SyncReverting })

		var err error

		rows, err = readBacklog(ctx, session, anyIsReverting)
		if ctx.Err() != nil {
			return
		}

		m.LogOnce("open transactions and recoveries", err)

		if err != nil {
			session.Close()
			m.View.Update(func(v *local.View) {
				// The known work counts until it expires. Otherwise one failed reading would let a repair interrupt it.
				if v.Backlog != nil {
					v.Backlog = &ag.Backlog{Work: v.Backlog.Work, RollsBackOnline: v.Backlog.RollsBackOnline}
				}
			})

			return
		}
	}

	now := m.Clock.Now().Mono

	backlog := m.progressTracker.recordBacklog(rows.positionsOf(busy), rows.positionsOf(usable), now)
	if isPrimary {
		backlog.Open = rows.openTransactions()
	}

	m.View.Update(func(v *local.View) {
		v.Backlog = backlog
		v.BacklogAt = now
	})
}

// mayBeBusy reports whether SQL Server may be at work on a database copy, for example on a recovery or a rollback. That
// is possible if the copy is recovering, or if it does not replicate although it is not suspended.
func mayBeBusy(c managerapi.Copy) bool {
	replicates := c.Sync == ag.SyncSynchronized || c.Sync == ag.SyncSynchronizing

	return isRecovering(c) || (!c.Suspended && !replicates)
}

func isRecovering(c managerapi.Copy) bool {
	return c.State == string(ag.DatabaseRecovering) || c.Sync == ag.SyncInitializing
}

// backlogRows are the results of [tsql.Backlog] and [tsql.UndoProgress].
type backlogRows struct{ transactions, requests, reverts []mssql.Row }

// readBacklog queries the open transactions and the running recoveries. If includeReverts is true, it also queries the
// progress of the copies that are reverting.
func readBacklog(ctx context.Context, session *local.Session, includeReverts bool) (rows backlogRows, err error) {
	ctx, cancel := context.WithTimeout(ctx, CopiesInterval)
	defer cancel()

	conn, err := session.Open(ctx)
	if err != nil {
		return rows, err
	}

	batch := tsql.Backlog()
	expectedSets := tsql.BacklogSets
	if includeReverts {
		batch += "\n" + tsql.UndoProgress()
		expectedSets++
	}

	results, err := conn.Query(ctx, batch)
	if err != nil {
		return rows, err
	}

	if len(results) != expectedSets {
		return rows, fmt.Errorf("the server returned %d result sets instead of %d", len(results), expectedSets)
	}

	rows.transactions = results[0].All()
	rows.requests = results[1].All()

	if includeReverts {
		rows.reverts = results[2].All()
	}

	return rows, nil
}

// openTransactions returns the age of the oldest open transaction, and the database whose open transactions have
// written the most log.
func (b backlogRows) openTransactions() *ag.OpenTransactions {
	var open ag.OpenTransactions
	for _, row := range b.transactions {
		open.OldestSeconds = max(open.OldestSeconds, row.Int("oldest_seconds"))
		if logBytes := row.Int("log_bytes"); logBytes > open.LogBytes {
			open.Database = row.Text("name")
			open.LogBytes = logBytes
		}
	}

	return &open
}

// positionsOf returns how far each of the copies has come in its recovery, rollback or revert.
func (b backlogRows) positionsOf(copies []managerapi.Copy) []position {
	var positions []position

	for _, dbCopy := range copies {
		pos := position{database: dbCopy.Database, doneShare: unknownShare}
		if row, ok := findRowOf(dbCopy.Database, b.transactions); ok {
			pos.undoLSN = row.Text("undo_lsn")
		}

		request, hasRequest := findRowOf(dbCopy.Database, b.requests)

		switch {
		case dbCopy.Sync == ag.SyncReverting:
			pos.kind = ag.WorkReverting
			if row, ok := findRowOf(dbCopy.Database, b.reverts); ok && row.Int("total_kb") > 0 {
				pos.doneShare = 1 - float64(row.Int("left_kb"))/float64(row.Int("total_kb"))
			}
		case hasRequest:
			pos.kind = ag.WorkRecovering
			if request.Bool("rolls_back") {
				pos.kind = ag.WorkRollingBack
			}

			pos.doneShare = float64(request.Int("millionths")) / 1e6
			pos.redoQueue = dbCopy.RedoQueue
		case isRecovering(dbCopy):
			pos.kind = ag.WorkRecovering
			pos.redoQueue = dbCopy.RedoQueue
		}

		positions = append(positions, pos)
	}

	return positions
}

// findRowOf returns the first row that names a database. It ignores case, and the blanks that pad the row's name.
func findRowOf(database string, rows []mssql.Row) (mssql.Row, bool) {
	for _, row := range rows {
		if strings.EqualFold(strings.TrimRight(row.Text("name"), " "), database) {
			return row, true
		}
	}

	return mssql.Row{}, false
}

// Backlog returns the last reading of the recoveries, rollbacks and open transactions on this server. It returns nil if
// that reading is too old to rely on.
func Backlog(facts *local.Facts, now time.Duration) *ag.Backlog {
	if now-facts.BacklogAt > ag.WorkGracePeriod {
		return nil
	}

	return facts.Backlog
}
