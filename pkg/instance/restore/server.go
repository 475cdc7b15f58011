//go:build linux

package restore

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// statementTimeout bounds every statement except RESTORE and DROP, which take as long as the database is large.
const statementTimeout = 2 * time.Minute

// Messages of SQL Server.
const (
	msgNotInRole    = 983
	msgPercent      = 3211
	msgNoHistory    = 3009
	msgOtherBase    = 3136
	msgLogTooRecent = 4305
	msgNeedsNextLog = 4322
	msgLogTooEarly  = 4326
	msgOtherFork    = 4330
	msgSessionEnded = 596
	msgShuttingDown = 6005
	msgLockTimeout  = 1222
	msgDeadlock     = 1205

	msgNoCertificate = 33111
)

// modelSimple is the recovery_model of sys.databases for SIMPLE.
const modelSimple = 3

// database is the state of one database, as SQL Server reports it.
type database struct {
	name, family, saLogin                      string
	state                                      ag.DatabaseState
	isSimple, isGrouped, trustworthy, chaining bool
	// hasChangeCapture is true with change data capture.
	hasChangeCapture, autoClose bool
	// redoStart is where the next log must continue.
	redoStart chain.LSN
}

// canBackUpLog reports whether a log backup of the database is possible. That includes a damaged database, but not
// one that is OFFLINE. d is nil if the database does not exist.
func (d *database) canBackUpLog() bool {
	return d != nil && !d.isSimple && d.state != ag.DatabaseRestoring && d.state != ag.DatabaseOffline
}

// findDatabase returns the database that has a name, or nil.
func findDatabase(ctx context.Context, conn mssql.Conn, name string) (*database, error) {
	return readDatabase(ctx, conn, tsql.DatabaseFacts(name))
}

// readDatabase runs a query about one database, and returns its first row, or nil if there is none. A field stays empty
// if the query lacks its column.
func readDatabase(ctx context.Context, conn mssql.Conn, batch string) (*database, error) {
	rows, err := queryRows(ctx, conn, batch)
	if len(rows) == 0 {
		return nil, err
	}

	row := rows[0]
	db := &database{
		name:             row.Text(tsql.DatabaseName),
		family:           row.Text(tsql.DatabaseFamily),
		saLogin:          row.Text(tsql.DatabaseSA),
		state:            mssql.EnumValue(row, tsql.DatabaseState, ag.DatabaseStates),
		isSimple:         row.Int(tsql.DatabaseModel) == modelSimple,
		isGrouped:        row.Bool(tsql.DatabaseGrouped),
		trustworthy:      row.Bool(tsql.DatabaseTrustworthy),
		chaining:         row.Bool(tsql.DatabaseChaining),
		hasChangeCapture: row.Bool(tsql.Captures),
		autoClose:        row.Bool(tsql.DatabaseAutoClose),
	}
	if !row.Null(tsql.RedoStart) {
		db.redoStart, err = chain.ParseLSN(row.Text(tsql.RedoStart))
	}

	return db, err
}

// readTarget reads what decides whether this server can restore backups: its free space, version, edition and
// certificates. identity names the restore that is being checked.
func (r *Restorer) readTarget(ctx context.Context, conn mssql.Conn, identity string) (Target, error) {
	target, err := r.readTargetSpace(identity)
	if err != nil {
		return target, err
	}

	// The restore's own downloads count as free space, because they are either used or deleted.
	kind := target.Volumes.VolumeFor(v1alpha1.VolumeBackup)
	target.Volumes[kind] = spool.Space{
		Total: target.Volumes[kind].Total,
		Free:  target.Volumes[kind].Free + r.downloadedBytes(identity),
	}
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	results, err := conn.Query(ctx, tsql.RestoreTarget())
	if err != nil {
		return target, err
	}

	if len(results) != 2 || len(results[0].Rows) != 1 {
		return target, errors.New("the server did not tell its version")
	}

	properties := results[0].Row(0)
	target.Version = properties.Text(tsql.TargetVersion)
	target.Edition = properties.Text(tsql.TargetEdition)

	for _, row := range results[1].All() {
		target.Certificates = append(target.Certificates, hex.EncodeToString(row.Bytes(tsql.TargetThumbprint)))
	}

	return target, nil
}

// readTargetSpace returns this server's volumes with their free space, as a Target without version or certificates.
// Space that other restores have reserved does not count as free. identity names the caller's own restore.
func (r *Restorer) readTargetSpace(identity string) (Target, error) {
	volumes, err := r.deps.Site.Volumes()
	reserved := r.reservedBytes(identity)
	for kind, space := range volumes {
		space.Free -= reserved.BytesOn(volumes, kind)
		volumes[kind] = space
	}

	return Target{Site: r.deps.Site, Replica: r.Identity.Pod, Volumes: volumes}, err
}

// reservedInSpool returns the space that all restores have reserved for database files on the volume that holds the
// spool. Downloads must leave that space free.
func (r *Restorer) reservedInSpool() int64 {
	volumes, _ := r.deps.Site.Volumes() // without them, all files count
	// The empty identity leaves no restore out.
	return r.reservedBytes("").BytesOn(volumes, volumes.VolumeFor(v1alpha1.VolumeBackup))
}

// queryRows returns the first result set of a batch.
func queryRows(ctx context.Context, conn mssql.Conn, batch string) ([]mssql.Row, error) {
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	return mssql.Rows(conn.Query(ctx, batch))
}

func execBatch(ctx context.Context, conn mssql.Conn, batch string) error {
	_, err := queryRows(ctx, conn, batch)
	return err
}

// errNotOurs is the refusal of a guarded statement.
var errNotOurs = errors.New(
	"the database of that name is not the one that this restore has created, so it was not touched",
)

// restoreListener reads the answer to a RESTORE statement.
type restoreListener struct {
	onPercent func(int)
	// guardRefused is true if the statement's guard did not hold, and needsNextLog if the log ended before its STOPAT.
	guardRefused, needsNextLog bool
}

// run sends a RESTORE or DROP statement, without a time limit. The batch has a guard, a condition in T-SQL that the
// database is the one this restore has created. run returns errNotOurs if the guard has refused the statement.
func (l *restoreListener) run(ctx context.Context, conn mssql.Conn, batch string) (err error) {
	if s, streams := conn.(mssql.Streamer); streams {
		err = s.Stream(ctx, batch, l)
	} else if err = mssql.ExecGuarded(ctx, conn, batch); err != nil {
		l.guardRefused = mssql.AsError(err).Kind == ag.ErrGuard
	}

	if l.guardRefused {
		return errNotOurs
	}

	if err != nil && mssql.AsError(err).Has(msgNoHistory) && !isServerUnreachable(err) {
		return nil // The statement has worked, and only its history row in msdb is missing.
	}

	return err
}

// Columns is called for each result set of the statement. A result with the single column RefusedColumn means that the
// batch's guard has refused to run the statement.
func (l *restoreListener) Columns(columns []mssql.Column) error {
	l.guardRefused = l.guardRefused || (len(columns) == 1 && columns[0].Name == tsql.RefusedColumn)
	return nil
}

// Notice is called for each informational message of the RESTORE statement. It passes on the progress, as in "10
// percent processed", and remembers whether SQL Server asks for the next log backup.
func (l *restoreListener) Notice(notice mssql.Notice) error {
	firstWord, _, _ := strings.Cut(notice.Text, " ")
	if percent, err := strconv.Atoi(firstWord); err == nil && notice.Number == msgPercent && l.onPercent != nil {
		l.onPercent(percent)
	}

	l.needsNextLog = l.needsNextLog || notice.Number == msgNeedsNextLog

	return nil
}

func (*restoreListener) Row([]any) error      { return nil }
func (*restoreListener) End() error           { return nil }
func (*restoreListener) Affected(int64) error { return nil }

// isServerUnreachable reports whether err is a temporary failure of SQL Server, after which a restore tries again: a
// failed connection, a shutdown, a lock timeout or a deadlock.
func isServerUnreachable(err error) bool {
	sqlErr, isSQLError := errors.AsType[*ag.Error](err)
	switch {
	// ErrPerson marks a failure that only a user can resolve.
	case !isSQLError || sqlErr.Kind == ag.ErrPerson:
		return false
	case sqlErr.Kind == ag.ErrMsg:
		// SQL Server has answered with an error message. Only these messages are temporary.
		return slices.ContainsFunc([]int32{msgSessionEnded, msgShuttingDown, msgLockTimeout, msgDeadlock}, sqlErr.Has)
	}

	return true
}
