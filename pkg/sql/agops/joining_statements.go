package agops

import (
	"context"
	"errors"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// look reads what the server has under the name; nil when there is no such database.
func (j *Joining) look(ctx context.Context) (*database, error) {
	r, err := j.query(ctx, tsql.DatabaseFacts(j.Task.Name))
	if err != nil || r == nil {
		return nil, err
	}

	return &database{
		family:     r.Text(tsql.DatabaseFamily),
		name:       r.Text(tsql.DatabaseName),
		sa:         r.Text(tsql.DatabaseSA),
		folder:     r.Text(tsql.BackupFolder),
		state:      mssql.Word(*r, tsql.DatabaseState, ag.DatabaseStates),
		full:       r.Int(tsql.DatabaseModel) == 1,
		autoClose:  r.Bool(tsql.DatabaseAutoClose),
		chain:      r.Bool(tsql.DatabaseLogChain),
		grouped:    r.Bool(tsql.DatabaseGrouped),
		ofSA:       r.Bool(tsql.DatabaseOfSA),
		bytes:      r.Int(tsql.DatabasePages) * pageSize,
		ageMinutes: r.Int(tsql.DatabaseAge),
		collation:  r.Text(tsql.DatabaseCollation),
	}, nil
}

// query reads one row; nil when there is none.
func (j *Joining) query(ctx context.Context, batch string) (*mssql.Row, error) {
	var row *mssql.Row
	err := j.with(ctx, statementTimeout, func(ctx context.Context, c mssql.Conn) (err error) {
		row, err = mssql.FirstRow(c.Query(ctx, batch))
		return err
	})

	return row, err
}

func (j *Joining) exec(ctx context.Context, timeout time.Duration, batch string) error {
	return j.with(ctx, timeout, func(ctx context.Context, c mssql.Conn) error {
		return mssql.ExecGuarded(ctx, c, batch)
	})
}

// with opens a session; 0 is no time limit but that of the task.
func (j *Joining) with(ctx context.Context, timeout time.Duration, do func(context.Context, mssql.Conn) error) error {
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

// backup has no time limit of its own, and tells how far it is.
func (j *Joining) backup(ctx context.Context, step, batch string) error {
	j.Say(step, 0)

	return j.with(ctx, 0, func(ctx context.Context, c mssql.Conn) error {
		if s, ok := c.(mssql.Streamer); ok {
			return s.Stream(ctx, batch, progress{say: func(percent int) { j.Say(step, percent) }})
		}

		return c.Exec(ctx, batch)
	})
}

func has(err error, number int32) bool {
	var e *ag.Error
	return errors.As(err, &e) && e.Has(number)
}
