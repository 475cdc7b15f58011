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

// readServer runs a survey: it reads the state of the server's databases and the space of its volumes. It also checks
// which databases outside the group are restored copies, because those get no backups. knownNonCopies maps names to
// families for the databases that have already passed that check.
func (s *surveyor) readServer(
	ctx context.Context,
	query tsql.BackupSurvey,
	knownNonCopies map[string]string,
) (result surveyResult, err error) {
	result.volumes, err = s.site.Volumes()
	if err != nil {
		return result, err
	}

	result.ignoredDatabases = s.CurrentConfig().IgnoredDatabases
	result.at = s.now()

	err = s.withSurveySession(ctx, func(conn mssql.Conn) error {
		// The first two result sets, of databases and files, are required. SQL Server may refuse the other three.
		resultSets, err := querySurvey(ctx, conn, query)
		if len(resultSets) < 2 || (err != nil && mssql.AsError(err).Kind != ag.ErrMsg) {
			return cmp.Or(err, errors.New("the server returned too few result sets"))
		}

		s.LogOnce("backups: use of transaction logs", err)

		// Empty result sets stand in for those that are missing.
		resultSets = append(resultSets, mssql.Result{}, mssql.Result{}, mssql.Result{})
		result.parseResults(resultSets, query.IncludeGroupDatabases)

		for i := range result.databases {
			db := &result.databases[i]

			mayBeCopy := !db.InGroup && !db.System && knownNonCopies[db.Name] != db.Family
			// The check opens the database, so the survey must allow that (IncludeAutoClose), and the database must be
			// online (an empty State).
			if query.IncludeAutoClose && db.State == "" && mayBeCopy {
				db.isRestoredCopy, err = isRestoredCopy(ctx, conn, db.Name)
				db.wasCheckedForCopy = err == nil
			}
		}

		return nil
	})

	return result, err
}

// querySurvey returns the result sets of the largest survey that the server can compile.
func querySurvey(ctx context.Context, conn mssql.Conn, query tsql.BackupSurvey) ([]mssql.Result, error) {
	resultSets, err := conn.Query(ctx, tsql.SurveyForBackups(query))
	if err == nil {
		return resultSets, nil
	}

	for _, smaller := range tsql.SmallerSurveys(query) {
		if len(resultSets) == 0 && mssql.IsRefusal(err) {
			resultSets, err = conn.Query(ctx, smaller)
		}
	}

	return resultSets, err
}

// withSurveySession calls survey with a sysadmin session. Where a login is costly, it keeps the session open for the
// next call. A kept session may have broken in the meantime, so a failure on one is retried with a new session.
func (e *environment) withSurveySession(ctx context.Context, survey func(mssql.Conn) error) error {
	if !e.View.Snapshot().LoginIsCostly() {
		return e.WithSysadmin(ctx, survey)
	}

	callAndKeep := func(conn mssql.Conn) error {
		if err := survey(conn); err != nil {
			_ = conn.Close()
			return err
		}

		e.replaceSurveySession(&conn)

		return nil
	}
	if kept := e.surveySession.Swap(nil); kept != nil && callAndKeep(*kept) == nil {
		return nil
	}

	conn, err := e.DialSysadmin(ctx)
	if err != nil {
		return err
	}

	return callAndKeep(conn)
}

// replaceSurveySession stores an open session for the next survey of the databases, and closes the one that was stored
// before. A nil conn only closes.
func (e *environment) replaceSurveySession(conn *mssql.Conn) {
	if old := e.surveySession.Swap(conn); old != nil {
		_ = (*old).Close()
	}
}

// isRestoredCopy reports whether a restore has marked the database as a copy. It is also true for the copy that stays
// on a secondary when a database leaves the group.
func isRestoredCopy(ctx context.Context, conn mssql.Conn, name string) (bool, error) {
	marks, err := queryRows(ctx, conn, tsql.IsRestoredCopy(name))
	if hasMessage(err, msgLeftOverFromGroup) {
		return true, nil
	}

	return len(marks) > 0, err
}

// parseResults fills in the databases from the result sets of the survey's query. Their order is: databases, files, log
// usage, seedings, and the progress of backups. The seedings are left out unless hasSeedings is true.
func (s *surveyResult) parseResults(results []mssql.Result, hasSeedings bool) {
	s.databases = make([]surveyedDatabase, len(results[0].Rows))
	byID := map[int64]*surveyedDatabase{}

	for i, row := range results[0].All() {
		s.databases[i] = readDatabase(row)
		s.databases[i].Created = s.at.Add(-time.Duration(row.Int("age_seconds")) * time.Second)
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
	forEachRow(results[1], addFileSize)
	forEachRow(results[2], s.readLogUsage)

	progress := results[3]
	if hasSeedings {
		progress = results[4]
		forEachRow(results[3], func(db *surveyedDatabase, row mssql.Row) {
			db.IsBeingSeeded = true
			db.SeedingEnds = db.SeedingEnds || rules.SeedingEnds(row.Int("left_bytes"), row.Int("rate"))
		})
	}

	forEachRow(progress, func(db *surveyedDatabase, row mssql.Row) { db.backupPercent = new(int(row.Int("done"))) })
}

// readLogUsage reads how full the transaction log of a database is, and when it was last backed up.
func (s *surveyResult) readLogUsage(db *surveyedDatabase, row mssql.Row) {
	db.Log.Used = row.Int("used_kb") << 10
	db.Log.NotBackedUp = row.Int("unsaved_kb") << 10
	db.Log.End = parseHexLSN(row.Text("log_end_lsn"))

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

// readDatabase converts a row of sys.databases, as the survey selects it, to the facts about that database. The State
// stays empty for a database that can be backed up, and otherwise says why it cannot.
func readDatabase(row mssql.Row) surveyedDatabase {
	db := surveyedDatabase{
		id: row.Int("database_id"),
		Facts: rules.Facts{
			Name:             row.Text("name"),
			Family:           backupheader.GUID(row, "family"),
			InGroup:          row.Bool("grouped"),
			System:           row.Int("database_id") <= lastSystemDatabaseID,
			Simple:           row.Int("recovery_model") == recoveryModelSimple,
			ReadOnly:         row.Bool("is_read_only"),
			Encrypted:        row.Bool("is_encrypted"),
			NextLogBackupLSN: backupheader.LSN(row, "next_log"),
		},
	}
	db.Log.HeldByBackup = row.Text("log_reuse_wait_desc") == "ACTIVE_BACKUP_OR_RESTORE"
	switch state := mssql.EnumValue(row, "state", ag.DatabaseStates); {
	case row.Bool("is_in_standby"):
		db.State = stateStandby
	case state != ag.DatabaseOnline:
		db.State = cmp.Or(string(state), "not ONLINE")
	case db.Family == "":
		db.State = rules.StateNotOpen
	}

	return db
}

// addFileSize adds the size of one file to its database. For a log file it also adds the size to which
// the file can grow.
func addFileSize(db *surveyedDatabase, row mssql.Row) {
	size := row.Int("size") * pageBytes
	maxSize := row.Int("max_size") * pageBytes

	if row.Int("file_id") == primaryFileID {
		db.DifferentialBase = backupheader.GUID(row, "base")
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

// parseHexLSN parses an LSN in the form 00000025:00000120:0001. It returns the zero LSN for any other text.
func parseHexLSN(text string) chain.LSN {
	var file, block uint32
	var slot uint16
	if _, err := fmt.Sscanf(text, "%x:%x:%x", &file, &block, &slot); err != nil {
		return chain.LSN{}
	}

	return chain.NewLSN(file, block, slot)
}
