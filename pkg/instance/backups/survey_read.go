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

// readServer runs a survey. It also checks which databases outside the group are restored copies, except for those in
// ordinary, which has the families of the databases that are known not to be.
func (a *archiver) readServer(
	ctx context.Context,
	query tsql.BackupSurvey,
	ordinary map[string]string,
) (result surveyResult, err error) {
	result.space, err = a.site.Volumes()
	if err != nil {
		return result, err
	}

	result.ignored = a.CurrentConfig().IgnoredDatabases
	result.at = a.now()

	err = a.withSurveySession(ctx, func(conn mssql.Conn) error {
		// The first two result sets, of databases and files, are required. SQL Server may refuse the other three.
		sets, err := conn.Query(ctx, tsql.SurveyForBackups(query))
		if len(sets) < 2 || (err != nil && mssql.AsError(err).Kind != ag.ErrMsg) {
			return cmp.Or(err, errors.New("the server returned too few result sets"))
		}

		a.LogOnce("backups: use of transaction logs", err)

		sets = append(sets, mssql.Result{}, mssql.Result{}, mssql.Result{})
		result.parseResults(sets, query.Grouped)

		for i := range result.databases {
			db := &result.databases[i]

			mayBeCopy := !db.Grouped && !db.System && ordinary[db.Name] != db.Family
			if query.Closed && db.State == "" && mayBeCopy {
				db.restored, err = isRestoredCopy(ctx, conn, db.Name)
				db.examined = err == nil
			}
		}

		return nil
	})

	return result, err
}

// withSurveySession calls f with a sysadmin session. Where a login is costly, it keeps the session open for the next
// survey. If f fails on a session that was kept, it calls f again with a new one.
func (s *Scheduler) withSurveySession(ctx context.Context, f func(mssql.Conn) error) error {
	if !s.View.Snapshot().LoginIsCostly() {
		return s.WithSysadmin(ctx, f)
	}

	callAndKeep := func(conn mssql.Conn) error {
		if err := f(conn); err != nil {
			_ = conn.Close()
			return err
		}

		s.keepSurveySession(&conn)

		return nil
	}
	if kept := s.surveySession.Swap(nil); kept != nil && callAndKeep(*kept) == nil {
		return nil
	}

	conn, err := s.DialSysadmin(ctx)
	if err != nil {
		return err
	}

	return callAndKeep(conn)
}

// keepSurveySession keeps a session, or none if conn is nil, for the next survey. It closes the one that
// was kept before.
func (s *Scheduler) keepSurveySession(conn *mssql.Conn) {
	if old := s.surveySession.Swap(conn); old != nil {
		_ = (*old).Close()
	}
}

// isRestoredCopy reports whether a restore has marked the database as a copy. It is also true for the copy that stays
// on a secondary when a database leaves the group.
func isRestoredCopy(ctx context.Context, conn mssql.Conn, name string) (bool, error) {
	marks, err := queryRows(ctx, conn, tsql.IsRestoredCopy(name))
	if hasMessage(err, msgLeftOver) {
		return true, nil
	}

	return len(marks) > 0, err
}

// parseResults reads the result sets of tsql.SurveyForBackups: databases, files, log usage, seedings (only if
// hasSeedings is true), and the progress of backups.
func (s *surveyResult) parseResults(results []mssql.Result, hasSeedings bool) {
	s.databases = make([]surveyedDatabase, len(results[0].Rows))
	byID := map[int64]*surveyedDatabase{}

	for i, row := range results[0].All() {
		s.databases[i] = readDatabase(row)
		s.ignoresCase = row.Bool("ignores_case")
		s.utcOffset = time.Duration(row.Int("utc_offset")) * time.Minute
		byID[s.databases[i].id] = &s.databases[i]
	}

	forEachRow := func(result mssql.Result, read func(*surveyedDatabase, mssql.Row)) {
		for _, row := range result.All() {
			if db := byID[row.Int("database_id")]; db != nil {
				read(db, row)
			}
		}
	}
	forEachRow(results[1], readFile)
	forEachRow(results[2], s.readLogUsage)

	progress := results[3]
	if hasSeedings {
		progress = results[4]
		forEachRow(results[3], func(db *surveyedDatabase, row mssql.Row) {
			db.Seeded = true
			db.SeedingEnds = db.SeedingEnds || rules.SeedingEnds(row.Int("left_bytes"), row.Int("rate"))
		})
	}

	forEachRow(progress, func(db *surveyedDatabase, row mssql.Row) { db.percent = int(row.Int("done")) })
}

// readLogUsage reads how full the transaction log of a database is, and when it was last backed up.
func (s *surveyResult) readLogUsage(db *surveyedDatabase, row mssql.Row) {
	db.Log.Used = row.Int("used_kb") << 10
	db.Log.Unsaved = row.Int("unsaved_kb") << 10
	db.Log.End = hexLSN(row.Text("log_end_lsn"))

	// A log that was never backed up shows the year 1900.
	const minutesIn50Years = 50 * 365 * 24 * 60
	if minutes := row.Int("backup_minutes"); minutes > 0 && minutes < minutesIn50Years {
		db.Log.BackedUp = s.at.Add(-time.Duration(minutes) * time.Minute)
	}
}

// These are values in sys.databases and sys.master_files.
const (
	lastSystemDatabaseID = 4
	recoveryModelSimple  = 3
	primaryFileID        = 1
	fileTypeLog          = 1
)

// readDatabase converts a row of the survey's first result set. The State stays empty for a database that
// is online and open.
func readDatabase(row mssql.Row) surveyedDatabase {
	db := surveyedDatabase{
		id: row.Int("database_id"),
		Facts: rules.Facts{
			Name:      row.Text("name"),
			Family:    backupheader.GUID(row, "family"),
			Grouped:   row.Bool("grouped"),
			System:    row.Int("database_id") <= lastSystemDatabaseID,
			Simple:    row.Int("recovery_model") == recoveryModelSimple,
			ReadOnly:  row.Bool("is_read_only"),
			Encrypted: row.Bool("is_encrypted"),
			NextLog:   backupheader.LSN(row, "next_log"),
		},
	}
	db.Log.HeldByBackup = row.Text("log_reuse_wait_desc") == "ACTIVE_BACKUP_OR_RESTORE"
	switch state := mssql.EnumValue(row, "state", ag.DatabaseStates); {
	case row.Bool("is_in_standby"):
		db.State = stateStandby
	case state != ag.DatabaseOnline:
		db.State = cmp.Or(string(state), "not ONLINE")
	case db.Family == "":
		db.State = "not open"
	}

	return db
}

// readFile adds the size of one file to its database. For a log file it also adds the size to which the file can grow.
func readFile(db *surveyedDatabase, row mssql.Row) {
	size := row.Int("size") * pageBytes
	maxSize := row.Int("max_size") * pageBytes

	if row.Int("file_id") == primaryFileID {
		db.Base = backupheader.GUID(row, "base")
	}

	if row.Int("type") != fileTypeLog {
		db.DataBytes += size
		return
	}

	switch {
	case row.Int("growth") == 0 || maxSize == 0: // The file cannot grow.
		maxSize = size
	case maxSize < 0: // The file has no maximum.
		maxSize = largestLogFile
	}

	db.Log.Size += size
	db.Log.Limit += maxSize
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
