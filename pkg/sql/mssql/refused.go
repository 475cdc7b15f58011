package mssql

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// ServerTime reads the server's clock in this session. Callers use it to give a later statement an expiry in the
// server's own time, so that a delayed statement does nothing (R5).
//
// The clock is read before ServerTime returns. So a statement that expires 5 seconds after the returned time has
// certainly expired 5 seconds after the return.
func ServerTime(ctx context.Context, conn Conn) (time.Time, error) {
	results, err := conn.Query(ctx, tsql.ServerTime())
	if err != nil {
		return time.Time{}, err
	}

	hasOneRow := len(results) == 1 && len(results[0].Rows) == 1
	if !hasOneRow || results[0].Row(0).Time(tsql.ServerTimeColumn).IsZero() {
		return time.Time{}, &ag.Error{Kind: ag.ErrUnknown, Message: "the server did not tell its time"}
	}

	return results[0].Row(0).Time(tsql.ServerTimeColumn), nil
}

// ExecGuarded runs a batch from tsql.Guard.Wrap, which does nothing if it arrives too late or finds that the replica
// has changed. The batch reports that in a result set, which ExecGuarded turns into an error of the kind ErrExpired or
// ErrGuard.
func ExecGuarded(ctx context.Context, conn Conn, batch string) error {
	results, err := conn.Query(ctx, batch)
	if err != nil {
		return err
	}

	for _, result := range results {
		isRefusal := len(result.Columns) == 1 && result.Columns[0] == tsql.RefusedColumn && len(result.Rows) > 0
		if !isRefusal {
			continue
		}

		if result.Row(0).Text(tsql.RefusedColumn) == tsql.RefusedExpired {
			return &ag.Error{
				Kind:    ag.ErrExpired,
				Message: "the statement reached the server after its expiry: nothing was done",
			}
		}

		return &ag.Error{Kind: ag.ErrGuard, Message: "the replica has changed since it was observed: nothing was done"}
	}

	return nil
}
