//go:build linux

package usage

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	heldLogInterval = 20 * time.Second
	heldLogTimeout  = 10 * time.Second
	// heldLogMinPercent is the use of the volume, in percent, from which the primary is asked. The result only
	// explains a volume that is almost full.
	heldLogMinPercent = 75
)

// HeldLogLoop measures, until ctx ends, how much transaction log a primary keeps for other replicas. The send queue
// cannot tell that: it is NULL for a replica that is disconnected or suspended.
func (m *Meter) HeldLogLoop(ctx context.Context) {
	for m.Pause(ctx, heldLogInterval) {
		held, err := m.readHeldLog(ctx)
		m.LogOnce("transaction log that waits for replicas", err)
		m.mu.Lock()
		m.heldLogBytes = held
		m.mu.Unlock()
	}
}

// readHeldLog returns the bytes of transaction log that wait for other replicas. It returns 0 without a query unless
// this server is the primary and its log volume is almost full.
func (m *Meter) readHeldLog(ctx context.Context) (int64, error) {
	facts := m.View.Snapshot()
	isAlmostFullLogVolume := func(u ag.VolumeUse) bool {
		return u.Kind == string(m.logVolume()) && u.Percent() >= heldLogMinPercent
	}
	isServingPrimary := facts.HasAcceptedLogin && facts.Serving() && facts.Local.Role == ag.RolePrimary

	if !isServingPrimary || !slices.ContainsFunc(m.Volumes(), isAlmostFullLogVolume) {
		return 0, nil
	}

	ctx, cancel := context.WithTimeout(ctx, heldLogTimeout)
	defer cancel()

	conn, _, err := m.DialSysadminOrOperator(ctx)
	if err != nil {
		return 0, err
	}

	defer func() { _ = conn.Close() }()

	rows, err := mssql.Rows(conn.Query(ctx, tsql.HeldLogs()))
	if err != nil {
		return 0, err
	}

	var held int64
	for _, row := range rows {
		// The column is in KiB. Each listed database counts with at least 1 KiB, because 0 means that no log is held.
		held += max(row.Int(tsql.HeldColumn), 1) << 10
	}

	return held, nil
}
