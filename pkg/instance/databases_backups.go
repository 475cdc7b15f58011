//go:build linux

package instance

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// backupsEvery is the pause between two readings of the backup history.
const backupsEvery = time.Minute

// backupRounds read the backup history on every server, because each records only the backups that were taken on it.
// They have a session of their own: a large msdb must not delay other rounds.
func (m *maintainer) backupRounds(ctx context.Context) {
	s := m.newSession()
	defer s.close()
	var next time.Duration
	for pause(ctx, m.timing().Renew) {
		now := m.clock.Now().Mono
		if v := m.view.snapshot(); !v.accepted || !v.serving() {
			s.close()
			next = 0
		} else if now >= next {
			next = now + backupsEvery
			m.readBackups(ctx, s)
		}
	}
}

// readBackups enters the history in the view, or why it cannot be read.
func (m *maintainer) readBackups(ctx context.Context, s *localSession) {
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	var history ag.BackupHistory
	c, err := s.open(ctx)
	if err == nil {
		history, err = backupHistory(ctx, c, m.o.Ephemeral)
	}
	m.logOnce("backup history", err)
	if err != nil {
		s.close()
		history = ag.BackupHistory{Problem: err.Error()}
	}
	m.view.with(func(v *view) { v.backups = &history })
}

func backupHistory(ctx context.Context, c mssql.Conn, ephemeral []string) (ag.BackupHistory, error) {
	var h ag.BackupHistory
	identity := func(row mssql.Row) ag.DatabaseIdentity {
		return ag.DatabaseIdentity{Name: row.Text(tsql.DatabaseName), Family: row.Text(tsql.DatabaseFamily)}
	}
	results, err := c.Query(ctx, tsql.UserDatabases())
	if err != nil || len(results) == 0 {
		return h, err
	}
	for _, row := range results[0].All() {
		h.Databases = append(h.Databases, identity(row))
	}
	if results, err = c.Query(ctx, tsql.FullBackups(ephemeral...)); err != nil || len(results) == 0 {
		return h, err
	}
	for _, row := range results[0].All() {
		h.Full = append(h.Full, ag.FullBackup{DatabaseIdentity: identity(row), At: row.Time(tsql.BackupFinish)})
	}
	return h, nil
}
