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

// refreshBacklog follows a reading of the copies. A secondary whose copies all follow is asked nothing.
func (m *Monitor) refreshBacklog(ctx context.Context, s *local.Session, copies []managerapi.Copy, primary bool) {
	busy := slices.DeleteFunc(slices.Clone(copies), func(c managerapi.Copy) bool {
		return c.Replica != m.Identity.Pod ||
			(!isRecovering(c) && (c.Suspended || c.Sync == ag.SyncSynchronized || c.Sync == ag.SyncSynchronizing))
	})
	var read backlogRows
	if primary || len(busy) > 0 {
		var err error

		read, err = readBacklog(ctx, s, slices.ContainsFunc(busy, func(c managerapi.Copy) bool {
			return c.Sync == ag.SyncReverting
		}))
		if ctx.Err() != nil {
			return
		}

		if m.LogOnce("open transactions and recoveries", err); err != nil {
			s.Close()
			m.View.Update(func(v *local.View) {
				// the work counts until it expires, or one failed reading would let a repair interrupt it
				if v.Backlog != nil {
					v.Backlog = &ag.Backlog{Work: v.Backlog.Work}
				}
			})

			return
		}
	}

	now := m.Clock.Now().Mono

	b := &ag.Backlog{Work: m.progressTracker.recordReadings(read.positionsOf(busy), now)}
	if primary {
		b.Open = read.openTransactions()
	}

	m.View.Update(func(v *local.View) {
		v.Backlog = b
		v.BacklogAt = now
	})
}

func isRecovering(c managerapi.Copy) bool {
	return c.State == string(ag.DatabaseRecovering) || c.Sync == ag.SyncInitializing
}

// backlogRows are the answers to [tsql.Backlog] and [tsql.Reverting].
type backlogRows struct{ transactions, requests, reverts []mssql.Row }

func readBacklog(ctx context.Context, s *local.Session, reverting bool) (out backlogRows, err error) {
	ctx, cancel := context.WithTimeout(ctx, CopiesInterval)
	defer cancel()

	c, err := s.Open(ctx)
	if err != nil {
		return out, err
	}

	batch := tsql.Backlog()
	sets := tsql.BacklogSets
	if reverting {
		batch = batch + "\n" + tsql.Reverting()
		sets = sets + 1
	}

	results, err := c.Query(ctx, batch)
	if err != nil {
		return out, err
	}

	if len(results) != sets {
		return out, fmt.Errorf("the server returned %d result sets instead of %d", len(results), sets)
	}

	out.transactions, out.requests = results[0].All(), results[1].All()
	if reverting {
		out.reverts = results[2].All()
	}

	return out, nil
}

func (b backlogRows) openTransactions() *ag.OpenTransactions {
	var o ag.OpenTransactions
	for _, row := range b.transactions {
		o.OldestSeconds = max(o.OldestSeconds, row.Int("oldest_seconds"))
		if n := row.Int("log_bytes"); n > o.LogBytes {
			o.Database = row.Text("name")
			o.LogBytes = n
		}
	}

	return &o
}

func (b backlogRows) positionsOf(copies []managerapi.Copy) (out []position) {
	for _, c := range copies {
		find := func(rows []mssql.Row) (mssql.Row, bool) {
			for _, row := range rows {
				if strings.EqualFold(strings.TrimRight(row.Text("name"), " "), c.Database) {
					return row, true
				}
			}

			return mssql.Row{}, false
		}
		p := position{database: c.Database, done: unknownShare}
		if row, ok := find(b.transactions); ok {
			p.undoLSN = row.Text("undo_lsn")
		}

		switch request, runs := find(b.requests); {
		case c.Sync == ag.SyncReverting:
			p.kind = ag.WorkReverting
			if row, ok := find(b.reverts); ok && row.Int("total_kb") > 0 {
				p.done = 1 - float64(row.Int("left_kb"))/float64(row.Int("total_kb"))
			}
		case runs:
			p.kind, p.done, p.redoQueue = ag.WorkRecovering, float64(request.Int("millionths"))/1e6, c.RedoQueue
			if request.Bool("rolls_back") {
				p.kind = ag.WorkRollingBack
			}
		case isRecovering(c):
			p.kind = ag.WorkRecovering
			p.redoQueue = c.RedoQueue
		}

		out = append(out, p)
	}

	return out
}

// Backlog returns the last backlog, or nil if there is no recent one.
func Backlog(v *local.Facts, now time.Duration) *ag.Backlog {
	if now-v.BacklogAt > ag.WorkGracePeriod {
		return nil
	}

	return v.Backlog
}
