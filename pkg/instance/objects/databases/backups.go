//go:build linux

package databases

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// backupsEvery is the least time between two readings of the backup history, and backupsPauseFactor keeps them to
	// one part in so many of the time: each searches all of msdb's backup sets.
	backupsEvery       = time.Minute
	backupsPauseFactor = 20
	backupsTimeout     = 3 * time.Minute
)

// BackupLoop reads the backup history until ctx ends. It runs on every server, because each records only its own
// backups. It uses its own session, so that a large msdb does not delay other loops.
func (m *Maintainer) BackupLoop(ctx context.Context) {
	s := m.NewSession()
	defer s.Close()

	var next time.Duration
	for m.Pause(ctx, m.Timing().Renew) {
		now := m.Clock.Now().Mono
		if v := m.View.Snapshot(); !v.Accepted || !v.Serving() {
			s.Close()
			next = 0
		} else if now >= next {
			m.ReadBackups(ctx, s)
			next = now + max(backupsEvery, backupsPauseFactor*(m.Clock.Now().Mono-now))
		}
	}
}

// ReadBackups stores the backup history in the view, or the reason why it cannot be read.
func (m *Maintainer) ReadBackups(ctx context.Context, s *local.Session) {
	ctx, cancel := context.WithTimeout(ctx, backupsTimeout)
	defer cancel()

	var history ag.BackupHistory
	c, err := s.Open(ctx)
	if err == nil {
		history, err = readBackupHistory(ctx, c, m.Options.Ephemeral)
	}

	m.LogOnce("backup history", err)

	if err != nil {
		s.Close()
		history = ag.BackupHistory{Problem: err.Error()}
	}

	m.View.Update(func(v *local.View) { v.Backups = &history })
}

func readBackupHistory(ctx context.Context, c mssql.Conn, ephemeral []string) (ag.BackupHistory, error) {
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

	// Without an answer the databases count as unchecked, and their backups are still known.
	checks, _ := mssql.Rows(c.Query(ctx, tsql.LastChecks()))
	h.Checked = map[string]time.Time{}
	for _, row := range checks {
		if at := row.Time("checked"); at.Year() > 1900 {
			h.Checked[row.Text(tsql.DatabaseName)] = at
		}
	}

	return h, nil
}
