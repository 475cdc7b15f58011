//go:build linux

package backups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups/backupheader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	stateRestoring = "RESTORING"
	stateStandby   = "in STANDBY"
	pageBytes      = 8192
	// largestLogFile is the limit of a log file without a maximum.
	largestLogFile = 2 << 40
)

// readServer runs a survey. It examines the databases outside the group that are not in ordinary.
func (a *archiver) readServer(
	ctx context.Context,
	ask tsql.BackupSurvey,
	ordinary map[string]string,
) (found surveyResult, err error) {
	if found.space, err = a.site.Volumes(); err != nil {
		return found, err
	}

	found.ignored, found.at = a.CurrentConfig().IgnoredDatabases, a.now()
	err = a.withSurveySession(ctx, func(c mssql.Conn) error {
		results, err := c.Query(ctx, tsql.SurveyForBackups(ask))
		if len(results) < 2 || (err != nil && mssql.AsError(err).Kind != ag.ErrMsg) {
			return cmp.Or(err, errors.New("the server returned too few result sets"))
		}

		a.LogOnce("backups: use of transaction logs", err)
		found.parseResults(append(results, mssql.Result{}, mssql.Result{}, mssql.Result{}), ask.Grouped)

		for i := range found.databases {
			if f := &found.databases[i]; ask.Closed &&
				!f.Grouped &&
				!f.System &&
				f.State == "" &&
				ordinary[f.Name] != f.Family {
				f.restored, err = isRestoredCopy(ctx, c, f.Name)
				f.examined = err == nil
			}
		}

		return nil
	})

	return found, err
}

// withSurveySession is WithSysadmin, but keeps the session where a login is costly. It calls f again, with a new
// session, if f fails on a kept one.
func (s *Scheduler) withSurveySession(ctx context.Context, f func(mssql.Conn) error) error {
	if !s.View.Snapshot().LoginIsCostly() {
		return s.WithSysadmin(ctx, f)
	}

	use := func(c mssql.Conn) error {
		if err := f(c); err != nil {
			_ = c.Close()
			return err
		}

		s.keepSurveySession(&c)

		return nil
	}
	if kept := s.surveySession.Swap(nil); kept != nil && use(*kept) == nil {
		return nil
	}

	c, err := s.DialSysadmin(ctx)
	if err != nil {
		return err
	}

	return use(c)
}

func (s *Scheduler) keepSurveySession(c *mssql.Conn) {
	if old := s.surveySession.Swap(c); old != nil {
		_ = (*old).Close()
	}
}

// isRestoredCopy also returns true for the copy that a database leaves on a secondary when it leaves the group.
func isRestoredCopy(ctx context.Context, c mssql.Conn, name string) (bool, error) {
	marks, err := queryRows(ctx, c, tsql.IsRestoredCopy(name))
	if hasMessage(err, msgLeftOver) {
		return true, nil
	}

	return len(marks) > 0, err
}

func (s *surveyResult) parseResults(results []mssql.Result, grouped bool) {
	s.databases = make([]surveyedDatabase, len(results[0].Rows))
	byID := map[int64]*surveyedDatabase{}
	for i, row := range results[0].All() {
		s.databases[i], s.ignoresCase = readDatabase(row), row.Bool("ignores_case")
		s.utcOffset = time.Duration(row.Int("utc_offset")) * time.Minute
		byID[s.databases[i].id] = &s.databases[i]
	}

	each := func(r mssql.Result, enter func(*surveyedDatabase, mssql.Row)) {
		for _, row := range r.All() {
			if db := byID[row.Int("database_id")]; db != nil {
				enter(db, row)
			}
		}
	}
	each(results[1], readFile)
	each(results[2], func(db *surveyedDatabase, row mssql.Row) {
		db.Log.Used, db.Log.Unsaved, db.Log.End = row.Int("used_kb")<<10, row.Int("unsaved_kb")<<10,
			hexLSN(row.Text("log_end_lsn"))
		// A log that was never backed up shows the year 1900.
		if minutes := row.Int("backup_minutes"); minutes > 0 && minutes < 50*365*24*60 {
			db.Log.BackedUp = s.at.Add(-time.Duration(minutes) * time.Minute)
		}
	})

	progress := results[3]
	if grouped {
		progress = results[4]
		each(results[3], func(db *surveyedDatabase, row mssql.Row) {
			db.Seeded = true
			db.SeedingEnds = db.SeedingEnds || rules.SeedingEnds(row.Int("left_bytes"), row.Int("rate"))
		})
	}

	each(progress, func(db *surveyedDatabase, row mssql.Row) { db.percent = int(row.Int("done")) })
}

func readDatabase(row mssql.Row) surveyedDatabase {
	db := surveyedDatabase{
		id: row.Int("database_id"),
		Facts: rules.Facts{
			Name:      row.Text("name"),
			Family:    backupheader.GUID(row, "family"),
			Grouped:   row.Bool("grouped"),
			System:    row.Int("database_id") <= 4,
			Simple:    row.Int("recovery_model") == 3,
			ReadOnly:  row.Bool("is_read_only"),
			Encrypted: row.Bool("is_encrypted"),
			NextLog:   backupheader.LSN(row, "next_log"),
		},
	}
	db.Log.HeldByBackup = row.Text("log_reuse_wait_desc") == "ACTIVE_BACKUP_OR_RESTORE"
	switch state := mssql.Word(row, "state", ag.DatabaseStates); {
	case row.Bool("is_in_standby"):
		db.State = stateStandby
	case state != ag.DatabaseOnline:
		db.State = cmp.Or(string(state), "not ONLINE")
	case db.Family == "":
		db.State = "not open"
	}

	return db
}

func readFile(db *surveyedDatabase, row mssql.Row) {
	size, most := row.Int("size")*pageBytes, row.Int("max_size")*pageBytes
	if row.Int("file_id") == 1 {
		db.Base = backupheader.GUID(row, "base")
	}

	if row.Int("type") != 1 {
		db.DataBytes += size
		return
	}

	switch {
	case row.Int("growth") == 0 || most == 0:
		most = size
	case most < 0:
		most = largestLogFile
	}

	db.Log.Size = db.Log.Size + size
	db.Log.Limit = db.Log.Limit + most
}

// hexLSN reads the form 00000025:00000120:0001, and returns zero for any other text.
func hexLSN(text string) chain.LSN {
	var file, block uint32
	var slot uint16
	if _, err := fmt.Sscanf(text, "%x:%x:%x", &file, &block, &slot); err != nil {
		return chain.LSN{}
	}

	return chain.NewLSN(file, block, slot)
}
