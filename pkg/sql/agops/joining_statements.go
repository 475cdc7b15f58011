package agops

import (
	"context"
	"errors"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// readDatabase reads what the server has under the name; nil when there is no such database.
func (j *Joining) readDatabase(ctx context.Context) (*database, error) {
	r, err := j.queryRow(ctx, tsql.DatabaseFacts(j.Task.Name))
	if err != nil || r == nil {
		return nil, err
	}

	return &database{
		family:       r.Text(tsql.DatabaseFamily),
		name:         r.Text(tsql.DatabaseName),
		saLogin:      r.Text(tsql.DatabaseSA),
		backupFolder: r.Text(tsql.BackupFolder),
		state:        mssql.Word(*r, tsql.DatabaseState, ag.DatabaseStates),
		fullRecovery: r.Int(tsql.DatabaseModel) == 1,
		autoClose:    r.Bool(tsql.DatabaseAutoClose),
		hasLogChain:  r.Bool(tsql.DatabaseLogChain),
		grouped:      r.Bool(tsql.DatabaseGrouped),
		ownedBySA:    r.Bool(tsql.DatabaseOfSA),
		bytes:        r.Int(tsql.DatabasePages) * pageSize,
		ageMinutes:   r.Int(tsql.DatabaseAge),
		collation:    r.Text(tsql.DatabaseCollation),
	}, nil
}

// queryRow reads one row; nil when there is none.
func (j *Joining) queryRow(ctx context.Context, batch string) (*mssql.Row, error) {
	var row *mssql.Row
	err := j.withSession(ctx, statementTimeout, func(ctx context.Context, conn mssql.Conn) (err error) {
		row, err = mssql.FirstRow(conn.Query(ctx, batch))
		return err
	})

	return row, err
}

func (j *Joining) execBatch(ctx context.Context, timeout time.Duration, batch string) error {
	return j.withSession(ctx, timeout, func(ctx context.Context, conn mssql.Conn) error {
		return mssql.ExecGuarded(ctx, conn, batch)
	})
}

// withSession opens a session; 0 is no time limit but that of the task.
func (j *Joining) withSession(
	ctx context.Context,
	timeout time.Duration,
	do func(context.Context, mssql.Conn) error,
) error {
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}

	c, err := j.Dial(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = c.Close() }()

	return do(ctx, c)
}

// runBackup has no time limit of its own, and tells how far it is.
func (j *Joining) runBackup(ctx context.Context, step, batch string) error {
	j.Say(step, 0)

	return j.withSession(ctx, 0, func(ctx context.Context, conn mssql.Conn) error {
		if s, ok := conn.(mssql.Streamer); ok {
			return s.Stream(ctx, batch, backupProgress{onPercent: func(percent int) { j.Say(step, percent) }})
		}

		return conn.Exec(ctx, batch)
	})
}

func hasMessage(err error, number int32) bool {
	var e *ag.Error
	return errors.As(err, &e) && e.Has(number)
}
