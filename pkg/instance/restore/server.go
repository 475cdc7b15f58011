//go:build linux

package restore

import (
	"context"
	"encoding/hex"
	"errors"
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

// database is what the server says about one.
type database struct {
	name, family, saLogin                      string
	state                                      ag.DatabaseState
	isSimple, isGrouped, trustworthy, chaining bool
	// hasChangeCapture is true with change data capture.
	hasChangeCapture, autoClose bool
	// redoStart is where the next log must continue.
	redoStart chain.LSN
}

// hasLog reports whether the database exists and can have a log backup. A damaged one can.
func (d *database) hasLog() bool { return d != nil && !d.isSimple && d.state != ag.DatabaseRestoring }

// findDatabase returns the database that has a name, or nil.
func findDatabase(ctx context.Context, c mssql.Conn, name string) (*database, error) {
	return readDatabase(ctx, c, tsql.DatabaseFacts(name))
}

// readDatabase leaves empty what the batch has no column for.
func readDatabase(ctx context.Context, c mssql.Conn, batch string) (*database, error) {
	all, err := queryRows(ctx, c, batch)
	if len(all) == 0 {
		return nil, err
	}

	row := all[0]
	d := &database{
		name:             row.Text(tsql.DatabaseName),
		family:           row.Text(tsql.DatabaseFamily),
		saLogin:          row.Text(tsql.DatabaseSA),
		state:            mssql.Word(row, tsql.DatabaseState, ag.DatabaseStates),
		isSimple:         row.Int(tsql.DatabaseModel) == modelSimple,
		isGrouped:        row.Bool(tsql.DatabaseGrouped),
		trustworthy:      row.Bool(tsql.DatabaseTrustworthy),
		chaining:         row.Bool(tsql.DatabaseChaining),
		hasChangeCapture: row.Bool(tsql.Captures),
		autoClose:        row.Bool(tsql.DatabaseAutoClose),
	}
	if !row.Null(tsql.RedoStart) {
		d.redoStart, err = chain.ParseLSN(row.Text(tsql.RedoStart))
	}

	return d, err
}

// readTarget reads the local server for [Check]. identity is the restore that asks.
func (r *Restorer) readTarget(ctx context.Context, c mssql.Conn, identity string) (Target, error) {
	t, err := r.readTargetSpace(identity)
	if err != nil {
		return t, err
	}

	// What the restore has downloaded is either used or deleted.
	kind := t.Volumes.For(v1alpha1.VolumeBackup)
	t.Volumes[kind] = spool.Space{
		Total: t.Volumes[kind].Total,
		Free:  t.Volumes[kind].Free + r.downloadedBytes(identity),
	}
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	results, err := c.Query(ctx, tsql.RestoreTarget())
	if err != nil {
		return t, err
	}

	if len(results) != 2 || len(results[0].Rows) != 1 {
		return t, errors.New("the server did not tell its version")
	}

	t.Version, t.Edition = results[0].Row(0).Text(tsql.TargetVersion), results[0].Row(0).Text(tsql.TargetEdition)
	for _, row := range results[1].All() {
		t.Certificates = append(t.Certificates, hex.EncodeToString(row.Bytes(tsql.TargetThumbprint)))
	}

	return t, nil
}

// readTargetSpace returns a target of which only the names and the space are set.
func (r *Restorer) readTargetSpace(identity string) (Target, error) {
	volumes, err := r.deps.Site.Volumes()
	reserved := r.reservedBytes(identity)
	for kind, space := range volumes {
		space.Free -= reserved.On(volumes, kind)
		volumes[kind] = space
	}

	return Target{Site: r.deps.Site, Replica: r.Identity.Pod, Volumes: volumes}, err
}

// reservedInSpool returns the bytes that the files of databases are about to take on the volume of the spool.
func (r *Restorer) reservedInSpool() int64 {
	volumes, _ := r.deps.Site.Volumes() // without them, all files count
	return r.reservedBytes("").On(volumes, volumes.For(v1alpha1.VolumeBackup))
}

// queryRows returns the first result set of a batch.
func queryRows(ctx context.Context, c mssql.Conn, batch string) ([]mssql.Row, error) {
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	return mssql.Rows(c.Query(ctx, batch))
}

func execBatch(ctx context.Context, c mssql.Conn, batch string) error {
	_, err := queryRows(ctx, c, batch)
	return err
}

// errNotOurs is the refusal of a guarded statement.
var errNotOurs = errors.New(
	"the database of that name is not the one that this restore has created, so it was not touched",
)

// restoreListener reads the answer to a RESTORE statement.
type restoreListener struct {
	onPercent func(int)
	// refused is true if the statement's guard did not hold, and needsNext if the log ended before its STOPAT.
	refused, needsNext bool
}

// run sends a guarded statement that has no time limit.
func (l *restoreListener) run(ctx context.Context, c mssql.Conn, batch string) (err error) {
	if s, streams := c.(mssql.Streamer); streams {
		err = s.Stream(ctx, batch, l)
	} else if err = mssql.ExecGuarded(ctx, c, batch); err != nil {
		l.refused = mssql.AsError(err).Kind == ag.ErrGuard
	}

	if l.refused {
		return errNotOurs
	}

	if err != nil && mssql.AsError(err).Has(msgNoHistory) && !isServerUnreachable(err) {
		return nil // only the row in msdb is missing
	}

	return err
}

func (l *restoreListener) Columns(columns []mssql.Column) error {
	l.refused = l.refused || (len(columns) == 1 && columns[0].Name == tsql.RefusedColumn)
	return nil
}

func (l *restoreListener) Notice(n mssql.Notice) error {
	first, _, _ := strings.Cut(n.Text, " ")
	if percent, err := strconv.Atoi(first); err == nil && n.Number == msgPercent && l.onPercent != nil {
		l.onPercent(percent)
	}

	l.needsNext = l.needsNext || n.Number == msgNeedsNextLog

	return nil
}

func (*restoreListener) Row([]any) error      { return nil }
func (*restoreListener) End() error           { return nil }
func (*restoreListener) Affected(int64) error { return nil }

// isServerUnreachable reports whether an error comes from the connection or from a server that is stopping, and
// not from the restore.
func isServerUnreachable(err error) bool {
	e, ofServer := errors.AsType[*ag.Error](err)
	switch {
	case !ofServer || e.Kind == ag.ErrPerson:
		return false
	case e.Kind == ag.ErrMsg:
		return e.Has(msgSessionEnded) || e.Has(msgShuttingDown) || e.Has(msgLockTimeout) || e.Has(msgDeadlock)
	}

	return true
}
