package mssql

import (
	"context"
	"database/sql"
	"sync"

	"github.com/golang-sql/sqlexp"
	driver "github.com/microsoft/go-mssqldb"
)

// responseReader reads the server's response to one batch, and passes it to a sink in the server's order.
//
// The driver delivers data and messages separately, and both must be read at the same time: it stops reading while 15
// messages are queued, and it reports a lost connection only to a call that waits for data. So one goroutine at a time
// makes such a data call, while readToEnd takes the messages. When the call returns, the goroutine puts a
// dataCallResult into the message queue, behind the driver's own messages.
type responseReader struct {
	rows     *sql.Rows
	messages sqlexp.ReturnMessage
	sink     Sink
	// rawValues passes values to the sink as the driver returns them, without convertValue.
	rawValues bool

	dataCalls  sync.WaitGroup
	activeCall dataCall
	// heldMessages have arrived, but must wait until the active data call returns.
	heldMessages []sqlexp.RawMessage
	// skipNextRowCount is true if the next count of affected rows only counts the rows of a result set.
	skipNextRowCount bool
	// serverError is the last error that the server has sent, with all of them in its field All, or nil.
	serverError *driver.Error
}

// dataCall is a kind of call into the driver that waits for data from the server.
type dataCall int

const (
	callNone dataCall = iota
	// callNextResultSet waits for the next result set, or for the end of a statement that has none.
	callNextResultSet
	// callReadRows passes the rows of a result set to the sink. Messages are held back until its last row.
	callReadRows
)

// dataCallResult is the message that says that a data call has returned.
type dataCallResult struct {
	// isLast is true if no more data follows.
	isLast bool
	err    error
}

// sinkError wraps an error of the sink, to distinguish it from those of the connection.
type sinkError struct{ err error }

func (e *sinkError) Error() string { return e.err.Error() }

// wrapSinkError marks an error as coming from the sink, so that it is not mistaken for a failure of the connection. For
// nil it returns nil.
func wrapSinkError(err error) error {
	if err == nil {
		return nil
	}

	return &sinkError{err}
}

// readToEnd passes the server's whole response to the sink. It returns the error that stopped the reading, or else the
// server's error, if there was one.
//
// A goroutine waits for data from the driver (a data call), while this loop takes messages from a queue. The queue has
// both the driver's messages and the result of each data call.
func (r *responseReader) readToEnd(ctx context.Context) error {
	r.startDataCall(ctx, callNextResultSet)

	for {
		message := r.messages.Message(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}

		// For a message of the driver, result is the zero value.
		result, hasCallReturned := message.(dataCallResult)
		if hasCallReturned {
			r.activeCall = callNone
		} else {
			r.heldMessages = append(r.heldMessages, message)
		}

		if err := r.deliverHeldMessages(ctx, result.isLast); err != nil {
			return err
		}

		if !result.isLast {
			continue
		}

		// The data has ended. The driver's last messages may remain unread; they carry no information.
		if result.err != nil {
			return result.err
		}

		if r.serverError != nil {
			return *r.serverError
		}

		return nil
	}
}

// startDataCall starts a goroutine that waits for data from the server: the rows of the current result set, or the
// start of the next one. The caller stays free to read the driver's messages meanwhile. When the goroutine is done, it
// puts its result into the same message queue.
func (r *responseReader) startDataCall(ctx context.Context, call dataCall) {
	r.activeCall = call
	r.dataCalls.Go(func() {
		var result dataCallResult
		if call == callReadRows {
			result.err = r.deliverResultSet()
			result.isLast = result.err != nil
		} else {
			result.isLast = !r.rows.NextResultSet()
		}

		// This fails only when the response is no longer being read.
		_ = sqlexp.ReturnMessageEnqueue(ctx, &r.messages, result)
	})
}

// deliverHeldMessages handles the driver's messages that have arrived, oldest first, as far as that is possible now. It
// handles none while a goroutine is passing rows to the sink, so that the sink gets everything in the server's order.
// The rest stay in r.heldMessages for the next call.
func (r *responseReader) deliverHeldMessages(ctx context.Context, dataHasEnded bool) error {
	for len(r.heldMessages) > 0 && r.activeCall != callReadRows {
		message := r.heldMessages[0]

		switch message.(type) {
		case sqlexp.MsgNext, sqlexp.MsgNextResultSet:
			// These messages start a goroutine that waits for data, and only one such goroutine may run at a time.
			if r.activeCall != callNone {
				return nil
			}
		}

		r.heldMessages = r.heldMessages[1:]
		if err := r.handleMessage(ctx, message, dataHasEnded); err != nil {
			return err
		}
	}

	return nil
}

// handleMessage acts on one message of the driver. If the message announces data, it starts a goroutine that reads the
// data, unless the response has no more (dataHasEnded). Row counts, notices and errors of the server go to the sink.
func (r *responseReader) handleMessage(ctx context.Context, message sqlexp.RawMessage, dataHasEnded bool) error {
	switch message := message.(type) {
	case sqlexp.MsgNext: // A result set begins.
		r.skipNextRowCount = true
		if !dataHasEnded {
			r.startDataCall(ctx, callReadRows)
		}

	case sqlexp.MsgNextResultSet: // A statement has ended.
		r.skipNextRowCount = false
		if !dataHasEnded {
			r.startDataCall(ctx, callNextResultSet)
		}
	case sqlexp.MsgRowsAffected:
		// The count that follows a result set only repeats its number of rows, so the sink does not get it.
		if !r.skipNextRowCount {
			return wrapSinkError(r.sink.Affected(message.Count))
		}

		r.skipNextRowCount = false
	case sqlexp.MsgNotice:
		if details, ok := message.Message.(driver.Error); ok {
			return wrapSinkError(r.sink.Notice(convertNotice(details)))
		}

		return wrapSinkError(r.sink.Notice(Notice{Text: message.Message.String()}))
	case sqlexp.MsgError:
		serverError, ok := message.Error.(driver.Error) //nolint:errorlint // the driver does not wrap its own type
		if !ok {
			return message.Error
		}

		r.recordServerError(serverError)

		return wrapSinkError(r.sink.Notice(convertNotice(serverError)))
	}

	return nil
}

// recordServerError stores an error that the server has sent. A batch can cause several errors: r.serverError is always
// the latest, and its field All lists all of them in order.
func (r *responseReader) recordServerError(latest driver.Error) {
	if r.serverError == nil {
		r.serverError = &driver.Error{}
	}

	all := append(r.serverError.All, latest)
	*r.serverError = latest
	r.serverError.All = all
}

func convertNotice(message driver.Error) Notice {
	return Notice{
		Number:    message.Number,
		Class:     message.Class,
		State:     message.State,
		Line:      message.LineNo,
		Text:      message.Message,
		Procedure: message.ProcName,
	}
}

// describeColumns returns the columns of the current result set. Their types are expensive to list, so they are left
// out if the values go to the sink unconverted (r.rawValues).
func (r *responseReader) describeColumns() ([]Column, error) {
	names, err := r.rows.Columns()
	columns := make([]Column, len(names))
	for i, name := range names {
		columns[i].Name = name
	}

	if r.rawValues || err != nil {
		return columns, err
	}

	types, err := r.rows.ColumnTypes()
	for i, columnType := range types {
		_, scale, _ := columnType.DecimalSize()
		columns[i].Type = columnType.DatabaseTypeName()
		columns[i].Scale = int(scale)
	}

	return columns, err
}

// deliverResultSet passes the current result set to the sink: its columns, each row, and its end.
func (r *responseReader) deliverResultSet() error {
	columns, err := r.describeColumns()
	if err != nil {
		return err
	}

	if err := r.sink.Columns(columns); err != nil {
		return wrapSinkError(err)
	}

	values := make([]any, len(columns))
	scanTargets := make([]any, len(columns))
	for i := range values {
		scanTargets[i] = &values[i]
	}

	for r.rows.Next() {
		if err := r.rows.Scan(scanTargets...); err != nil {
			return err
		}

		row := make([]any, len(columns))
		for i, value := range values {
			row[i] = value
			if !r.rawValues {
				row[i] = convertValue(value, columns[i].Type)
			}
		}

		if err := r.sink.Row(row); err != nil {
			return wrapSinkError(err)
		}
	}

	if err := r.rows.Err(); err != nil {
		return err
	}

	return wrapSinkError(r.sink.End())
}
