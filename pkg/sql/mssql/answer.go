package mssql

import (
	"context"
	"database/sql"
	"sync"

	"github.com/golang-sql/sqlexp"
	driver "github.com/microsoft/go-mssqldb"
)

// responseReader is what the server says to one batch. The driver keeps data and messages apart: it reads on only while
// fewer than 15 messages wait, and a lost connection shows in the data alone. So one call always waits for data while
// the messages are taken, and puts a message of its own behind theirs when it returns.
type responseReader struct {
	rows     *sql.Rows
	messages sqlexp.ReturnMessage
	sink     Sink
	// rawValues: the sink gets values as the driver gives them.
	rawValues bool

	dataCalls              sync.WaitGroup
	activeCall             dataCall
	heldMessages           []sqlexp.RawMessage // came before their turn
	nextCountIsOfResultSet bool                // the next count is that of a result set
	serverError            *driver.Error
}

// dataCall is what waits for data.
type dataCall int

const (
	callNone          dataCall = iota
	callNextResultSet          // for the next result set, or the end of a statement without one
	callReadRows               // for rows: they go to the sink, and messages are held until their end
)

// dataCallResult is the message of a call.
type dataCallResult struct {
	isLast bool // no more data comes
	err    error
}

// sinkError tells a sink's error from those of the connection.
type sinkError struct{ err error }

func (e *sinkError) Error() string { return e.err.Error() }

func wrapSinkError(err error) error {
	if err == nil {
		return nil
	}

	return &sinkError{err}
}

// readToEnd hands the answer over until its end. The driver's last messages may remain; they tell nothing.
func (a *responseReader) readToEnd(ctx context.Context) error {
	a.startDataCall(ctx, callNextResultSet)

	for {
		m := a.messages.Message(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}

		end, isEnd := m.(dataCallResult)
		if isEnd {
			a.activeCall = callNone
		} else {
			a.heldMessages = append(a.heldMessages, m)
		}

		if err := a.deliverHeldMessages(ctx, end.isLast); err != nil {
			return err
		}

		switch {
		case !end.isLast:
		case end.err != nil:
			return end.err
		case a.serverError != nil:
			return *a.serverError
		default:
			return nil
		}
	}
}

func (a *responseReader) startDataCall(ctx context.Context, c dataCall) {
	a.activeCall = c
	a.dataCalls.Go(func() {
		var r dataCallResult
		if c == callReadRows {
			r.err = a.deliverResultSet()
			r.isLast = r.err != nil
		} else {
			r.isLast = !a.rows.NextResultSet()
		}

		_ = sqlexp.ReturnMessageEnqueue(ctx, &a.messages, r) // fails only when the answer is read no longer
	})
}

// deliverHeldMessages gives the sink the messages whose turn has come. Behind the last data only what the
// server said counts.
func (a *responseReader) deliverHeldMessages(ctx context.Context, last bool) error {
	for len(a.heldMessages) > 0 && a.activeCall != callReadRows {
		m := a.heldMessages[0]
		switch m.(type) {
		case sqlexp.MsgNext, sqlexp.MsgNextResultSet:
			if a.activeCall != callNone {
				return nil
			}
		}

		a.heldMessages = a.heldMessages[1:]
		if err := a.handleMessage(ctx, m, last); err != nil {
			return err
		}
	}

	return nil
}

func (a *responseReader) handleMessage(ctx context.Context, m sqlexp.RawMessage, last bool) error {
	switch m := m.(type) {
	case sqlexp.MsgNext:
		a.nextCountIsOfResultSet = true
		if !last {
			a.startDataCall(ctx, callReadRows)
		}
	case sqlexp.MsgNextResultSet:
		a.nextCountIsOfResultSet = false
		if !last {
			a.startDataCall(ctx, callNextResultSet)
		}
	case sqlexp.MsgRowsAffected:
		if !a.nextCountIsOfResultSet {
			return wrapSinkError(a.sink.Affected(m.Count))
		}

		a.nextCountIsOfResultSet = false
	case sqlexp.MsgNotice:
		if e, ok := m.Message.(driver.Error); ok {
			return wrapSinkError(a.sink.Notice(convertNotice(e)))
		}

		return wrapSinkError(a.sink.Notice(Notice{Text: m.Message.String()}))
	case sqlexp.MsgError:
		e, ok := m.Error.(driver.Error) //nolint:errorlint // the driver hands over its own type, not a chain
		if !ok {
			return m.Error
		}

		if a.serverError == nil {
			a.serverError = &driver.Error{}
		}

		all := append(a.serverError.All, e)
		*a.serverError = e
		a.serverError.All = all

		return wrapSinkError(a.sink.Notice(convertNotice(e)))
	}

	return nil
}

func convertNotice(e driver.Error) Notice {
	return Notice{
		Number:    e.Number,
		Class:     e.Class,
		State:     e.State,
		Line:      e.LineNo,
		Text:      e.Message,
		Procedure: e.ProcName,
	}
}

// describeColumns describes the result set. Raw values need no types, which are expensive to list.
func (a *responseReader) describeColumns() ([]Column, error) {
	names, err := a.rows.Columns()
	columns := make([]Column, len(names))
	for i, name := range names {
		columns[i].Name = name
	}

	if a.rawValues || err != nil {
		return columns, err
	}

	types, err := a.rows.ColumnTypes()
	for i, t := range types {
		_, scale, _ := t.DecimalSize()
		columns[i].Type, columns[i].Scale = t.DatabaseTypeName(), int(scale)
	}

	return columns, err
}

// deliverResultSet hands over one result set.
func (a *responseReader) deliverResultSet() error {
	columns, err := a.describeColumns()
	if err != nil {
		return err
	}

	if err := a.sink.Columns(columns); err != nil {
		return wrapSinkError(err)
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
			if !a.rawValues {
				row[i] = convertValue(v, columns[i].Type)
			}
		}

		if err := a.sink.Row(row); err != nil {
			return wrapSinkError(err)
		}
	}

	if err := a.rows.Err(); err != nil {
		return err
	}

	return wrapSinkError(a.sink.End())
}
