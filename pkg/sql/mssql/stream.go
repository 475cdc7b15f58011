package mssql

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	driver "github.com/microsoft/go-mssqldb"
)

// Column describes a column of a result set.
type Column struct {
	Name string
	// Type is the server's name of the data type, in upper case, such as "DATETIME2".
	Type string
	// Scale is the number of digits after the decimal point, for the types that declare one.
	Scale int
}

// MaxBatch is the largest batch that SQL Server accepts, in bytes of UTF-16. The documented limit is
// 65,536 times the packet size. This is its strictest reading: the headers of the packets and of the
// request count, and the last packet is not used.
const MaxBatch = 65535*(4096-8) - 22

// Notice is a message that the server sends besides the results: the output of PRINT, or an error. Errors have a
// severity (Class) above maxInfoSeverity.
type Notice struct {
	Number int32
	Class  uint8
	State  uint8
	Line   int32
	Text   string
	// Procedure is the module to which Line refers; empty for the batch itself.
	Procedure string
}

// Sink receives the response to a batch in the server's order, one call at a time. If a method returns an error, the
// reading stops.
type Sink interface {
	// Columns begins a result set.
	Columns([]Column) error
	// Row receives one row of the result set. Its values are nil, bool, int64, float64, string, []byte, time.Time, or
	// json.Number for exact decimals and money.
	Row([]any) error
	// End ends the result set.
	End() error
	// Affected receives the number of rows that a statement without a result set has affected.
	Affected(rows int64) error
	// Notice receives a message or an error of the server.
	Notice(Notice) error
}

// maxInfoSeverity is the highest severity of a message that is not an error.
const maxInfoSeverity = 10

// Streamer is a Conn that can pass a response on while it arrives. Every session from [Dialer] is one.
type Streamer interface {
	// Stream runs one batch. Errors of the server go to the sink as they occur, and are also returned at the end as
	// one *ag.Error. An error of the sink is returned unchanged.
	Stream(ctx context.Context, batch string, sink Sink) error
}

// Stream implements Streamer. When ctx ends, the driver asks the server to cancel the batch (a TDS attention). If the
// server confirms that within the grace period, the session stays usable. Otherwise its socket is closed.
func (s *session) Stream(ctx context.Context, batch string, sink Sink) error {
	finished := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		gracePeriod, cancel := context.WithTimeout(context.WithoutCancel(ctx), streamCancelGracePeriod)
		defer cancel()

		select {
		case <-finished:
		case <-gracePeriod.Done():
			s.socket.closeSocket()
		}
	})
	defer stop()
	defer close(finished)

	err := s.runBatch(ctx, batch, &responseReader{sink: sink})

	var fromSink *sinkError
	if errors.As(err, &fromSink) {
		return fromSink.err
	}

	if err != nil {
		return classifyStatementError(s.address, err, ctx.Err())
	}

	return nil
}

// streamCancelGracePeriod is how long the server has to confirm that a user's query is canceled. It is long because
// such queries often go through a port-forward.
const streamCancelGracePeriod = 10 * time.Second

// runBatch sends the batch, and lets reader read the response to its end.
func (s *session) runBatch(ctx context.Context, batch string, reader *responseReader) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	rows, err := s.conn.QueryContext(ctx, batch, &reader.messages)
	if err != nil {
		return err
	}

	// These run in reverse order. cancel interrupts the reader's goroutine if it still waits for data, Wait lets it
	// finish, and only then are the rows closed.
	defer func() { _ = rows.Close() }()
	defer reader.dataCalls.Wait()
	defer cancel()

	reader.rows = rows
	if err := reader.readToEnd(ctx); err != nil {
		return err
	}

	return rows.Err()
}

// convertValue converts the values that the driver returns as bytes: decimals and money become a json.Number, a
// uniqueidentifier becomes its text, and other bytes are copied. All other values are returned unchanged.
func convertValue(value any, typeName string) any {
	raw, ok := value.([]byte)
	if !ok {
		return value
	}

	switch typeName {
	case "DECIMAL", "NUMERIC", "MONEY", "SMALLMONEY":
		return json.Number(raw)
	case "UNIQUEIDENTIFIER":
		var id driver.UniqueIdentifier
		if id.Scan(raw) == nil {
			return id.String()
		}
	}

	return append([]byte(nil), raw...)
}
