package mssql

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	driver "github.com/microsoft/go-mssqldb"
)

// Column of a result set. Type is the server's name of it, upper case: "DATETIME2".
type Column struct {
	Name string
	Type string
	// Scale is the number of digits behind the point, for the types that declare one.
	Scale int
}

// MaxBatch is the largest batch that SQL Server accepts, in bytes of UTF-16. The documented limit is
// 65,536 times the packet size. This is its strictest reading: the headers of the packets and of the
// request count, and the last packet is not used.
const MaxBatch = 65535*(4096-8) - 22

// Notice is what the server says beside the results: PRINT, and errors, which are
// those of severity 11 and more.
type Notice struct {
	Number int32
	Class  uint8
	State  uint8
	Line   int32
	Text   string
	// Procedure is the module to which Line refers; empty for the batch itself.
	Procedure string
}

// Sink takes the answer to a batch in the server's order, one call at a time. An error
// that it returns ends the reading.
type Sink interface {
	// Columns begins a result set.
	Columns([]Column) error
	// Row of the result set: nil, bool, int64, float64, string, []byte, time.Time,
	// json.Number for exact decimals and money.
	Row([]any) error
	// End of the result set.
	End() error
	// Affected rows of a statement without a result set.
	Affected(rows int64) error
	// Notice of the server.
	Notice(Notice) error
}

// Streamer is a Conn that hands an answer over while it arrives. All sessions of
// [Dialer] are.
type Streamer interface {
	// Stream runs one batch. Errors of the server go to the sink in their place, and
	// are returned at the end as one *ag.Error. An error of the sink is returned as it is.
	Stream(ctx context.Context, batch string, into Sink) error
}

// Stream implements Streamer. When the context ends the server is told to stop
// (an attention), and the session stays of use if it answers that in time.
func (s *session) Stream(ctx context.Context, batch string, into Sink) error {
	over := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		patience, cancel := context.WithTimeout(context.WithoutCancel(ctx), streamCancelGracePeriod)
		defer cancel()

		select {
		case <-over:
		case <-patience.Done():
			s.socket.closeSocket()
		}
	})
	defer stop()
	defer close(over)

	err := s.runBatch(ctx, batch, &responseReader{sink: into})
	if own := (*sinkError)(nil); errors.As(err, &own) {
		return own.err
	}

	if err != nil {
		return classifyStatementError(s.address, err, ctx.Err())
	}

	return nil
}

// streamCancelGracePeriod is how long a person's query may take to be cancelled politely: through
// a port-forward an answer takes longer than beside the server.
const streamCancelGracePeriod = 10 * time.Second

func (s *session) runBatch(ctx context.Context, batch string, a *responseReader) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	rows, err := s.conn.QueryContext(ctx, batch, &a.messages)
	if err != nil {
		return err
	}

	defer func() { _ = rows.Close() }()
	defer a.dataCalls.Wait()
	defer cancel() // ends the call that waits for data

	a.rows = rows
	if err := a.readToEnd(ctx); err != nil {
		return err
	}

	return rows.Err()
}

// convertValue turns what the driver gives for a type into what people mean by it.
func convertValue(v any, typ string) any {
	b, ok := v.([]byte)
	if !ok {
		return v
	}

	switch typ {
	case "DECIMAL", "NUMERIC", "MONEY", "SMALLMONEY":
		return json.Number(b)
	case "UNIQUEIDENTIFIER":
		var id driver.UniqueIdentifier
		if id.Scan(b) == nil {
			return id.String()
		}
	}

	return append([]byte(nil), b...)
}
