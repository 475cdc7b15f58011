//go:build linux

package databases

import (
	"context"
	"fmt"

	"golang.org/x/sys/unix"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// statVolume measures the volume that holds the files of a kind.
func (m *Maintainer) statVolume(kind v1alpha1.VolumeKind) (unix.Statfs_t, error) {
	var stat unix.Statfs_t
	dir := m.Options.VolumeDir(m.Options.VolumeFor(kind))
	if err := unix.Statfs(dir, &stat); err != nil {
		return stat, fmt.Errorf("read the size of the volume %s: %w", dir, err)
	}

	return stat, nil
}

// freeSpace returns the free space in SQL Server's folder for backups, in bytes.
func (m *Maintainer) freeSpace() (int64, error) {
	s, err := m.statVolume(v1alpha1.VolumeBackup)
	return int64(s.Bavail) * s.Bsize, err //nolint:gosec // below 8 EiB
}

// LogLoop measures the transaction logs of a standalone server until ctx ends. In a group, RecordLoop
// measures them.
func (m *Maintainer) LogLoop(ctx context.Context) {
	for m.Pause(ctx, LogsEvery) {
		if v := m.View.Snapshot(); v.HasAcceptedLogin && v.Serving() {
			m.LogOnce("size of transaction logs", m.measureStandaloneLogs(ctx))
		}
	}
}

// measureStandaloneLogs measures the transaction logs of a standalone server in a session of its own.
func (m *Maintainer) measureStandaloneLogs(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()

	conn, _, err := m.DialSysadminOrOperator(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = conn.Close() }()

	return m.measureLogs(ctx, conn)
}

// measureLogs finds the transaction logs that grow because they are not backed up. It stores them in the view, so that
// they are reported before they fill the volume.
func (m *Maintainer) measureLogs(ctx context.Context, conn mssql.Conn) error {
	results, err := conn.Query(ctx, tsql.UnsavedLogs())
	if err != nil || len(results) == 0 {
		return err
	}

	volume, err := m.statVolume(v1alpha1.VolumeLog)
	if err != nil {
		return err
	}

	var names []string
	var sizes []int64
	for _, row := range results[0].All() {
		names = append(names, row.Text(tsql.DatabaseName))
		sizes = append(sizes, row.Int(tsql.UnsavedColumn)<<20) // from MiB to bytes
	}

	logs := objectsync.UnsavedLogs(names, sizes, int64(volume.Blocks)*volume.Bsize) //nolint:gosec // below 8 EiB
	m.View.Update(func(v *local.View) { v.UnsavedLogs = logs })

	return nil
}
