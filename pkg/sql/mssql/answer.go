package mssql

import (
	"context"
	"database/sql"
	"sync"

	"github.com/golang-sql/sqlexp"
	driver "github.com/microsoft/go-mssqldb"
)

// answer is what the server says to one batch. The driver keeps data and messages apart: it reads on only while fewer
// than 15 messages wait, and a lost connection shows in the data alone. So one call always waits for data while the
// messages are taken, and puts a message of its own behind theirs when it returns.
type answer struct {
	rows     *sql.Rows
	messages sqlexp.ReturnMessage
	into     Sink
	// raw: the sink gets values as the driver gives them.
	raw bool

	calls   sync.WaitGroup
	call    call
	held    []sqlexp.RawMessage // came before their turn
	counted bool                // the next count is that of a result set
	failed  *driver.Error
}

// call is what waits for data.
type call int

const (
	callNone call = iota
	callNext      // for the next result set, or the end of a statement without one
	callRows      // for rows: they go to the sink, and messages are held until their end
)

// returned is the message of a call.
type returned struct {
	last bool // no more data comes
	err  error
}

// sinkError tells a sink's error from those of the connection.
type sinkError struct{ err error }

func (e *sinkError) Error() string { return e.err.Error() }

func ofSink(err error) error {
	if err == nil {
		return nil
	}

	return &sinkError{err}
}

// read hands the answer over until its end. The driver's last messages may remain; they tell nothing.
func (a *answer) read(ctx context.Context) error {
	a.start(ctx, callNext)

	for {
		m := a.messages.Message(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}

		end, isEnd := m.(returned)
		if isEnd {
			a.call = callNone
		} else {
			a.held = append(a.held, m)
		}

		if err := a.handOver(ctx, end.last); err != nil {
			return err
		}

		switch {
		case !end.last:
		case end.err != nil:
			return end.err
		case a.failed != nil:
			return *a.failed
		default:
			return nil
		}
	}
}

func (a *answer) start(ctx context.Context, c call) {
	a.call = c
	a.calls.Go(func() {
		var r returned
		if c == callRows {
			r.err = a.result()
			r.last = r.err != nil
		} else {
			r.last = !a.rows.NextResultSet()
		}

		_ = sqlexp.ReturnMessageEnqueue(ctx, &a.messages, r) // fails only when the answer is read no longer
	})
}

// handOver gives the sink the messages whose turn has come. Behind the last data only what the server said counts.
func (a *answer) handOver(ctx context.Context, last bool) error {
	for len(a.held) > 0 && a.call != callRows {
		m := a.held[0]
		switch m.(type) {
		case sqlexp.MsgNext, sqlexp.MsgNextResultSet:
			if a.call != callNone {
				return nil
			}
		}

		a.held = a.held[1:]
		if err := a.take(ctx, m, last); err != nil {
			return err
		}
	}

	return nil
}

func (a *answer) take(ctx context.Context, m sqlexp.RawMessage, last bool) error {
	switch m := m.(type) {
	case sqlexp.MsgNext:
		a.counted = true
		if !last {
			a.start(ctx, callRows)
		}
	case sqlexp.MsgNextResultSet:
		a.counted = false
		if !last {
			a.start(ctx, callNext)
		}
	case sqlexp.MsgRowsAffected:
		if !a.counted {
			return ofSink(a.into.Affected(m.Count))
		}

		a.counted = false
	case sqlexp.MsgNotice:
		if e, ok := m.Message.(driver.Error); ok {
			return ofSink(a.into.Notice(notice(e)))
		}

		return ofSink(a.into.Notice(Notice{Text: m.Message.String()}))
	case sqlexp.MsgError:
		e, ok := m.Error.(driver.Error) //nolint:errorlint // the driver hands over its own type, not a chain
		if !ok {
			return m.Error
		}

		if a.failed == nil {
			a.failed = &driver.Error{}
		}

		all := append(a.failed.All, e)
		*a.failed = e
		a.failed.All = all

		return ofSink(a.into.Notice(notice(e)))
	}

	return nil
}

func notice(e driver.Error) Notice {
	return Notice{
		Number:    e.Number,
		Class:     e.Class,
		State:     e.State,
		Line:      e.LineNo,
		Text:      e.Message,
		Procedure: e.ProcName,
	}
}

// columns describes the result set. Raw values need no types, which are expensive to list.
func (a *answer) columns() ([]Column, error) {
	names, err := a.rows.Columns()
	columns := make([]Column, len(names))
	for i, name := range names {
		columns[i].Name = name
	}

	if a.raw || err != nil {
		return columns, err
	}

	types, err := a.rows.ColumnTypes()
	for i, t := range types {
		_, scale, _ := t.DecimalSize()
		columns[i].Type, columns[i].Scale = t.DatabaseTypeName(), int(scale)
	}

	return columns, err
}

// result hands over one result set.
func (a *answer) result() error {
	columns, err := a.columns()
	if err != nil {
		return err
	}

	if err := a.into.Columns(columns); err != nil {
		return ofSink(err)
	}

	values := make([]any, len(columns))
	refs := make([]any, len(columns))
	for i := range values {
		refs[i] = &values[i]
	}

	for a.rows.Next() {
		if err := a.rows.Scan(refs...); err != nil {
			return err
		}

		row := make([]any, len(columns))
		for i, v := range values {
			row[i] = v
			if !a.raw {
				row[i] = plain(v, columns[i].Type)
			}
		}

		if err := a.into.Row(row); err != nil {
			return ofSink(err)
		}
	}

	if err := a.rows.Err(); err != nil {
		return err
	}

	return ofSink(a.into.End())
}
