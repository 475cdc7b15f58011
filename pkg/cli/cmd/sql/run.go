package sql

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd"
)

// stopState is the state of a message with which a script stops itself, whatever the severity and :on error.
const stopState = 127

// runScript is the second pass: it sends the batches of a script, until one fails that may not.
func (o *Options) runScript(ctx context.Context, conn mssql.Streamer, s *script) error {
	if err := s.files.Seal(); err != nil {
		return o.asUsageError(err)
	}

	w := newWriter(o.outputFormat(), o.Streams)
	failed := 0

	sendErr := error(nil)
	err := newScriptReader(s.files, &o.variables).Each(func(b sqlcmd.Batch, at sqlcmd.Places) error {
		for n := range b.Count {
			if n == 0 && ctx.Err() != nil {
				return ctx.Err()
			}

			sendErr = o.sendBatch(ctx, conn, b, at, w)
			if b.GoOn && !b.Exit && isBatchError(sendErr) {
				failed = failed + 1
				sendErr = nil
			}

			if sendErr != nil {
				return sendErr
			}
		}

		s.lastLineRun = at.Last()

		return nil
	}, s.sources...)
	switch {
	case err == nil || sendErr != nil:
	case ctx.Err() != nil:
		err = exit.Errorf(exit.Interrupted, "", "interrupted; %s", s.describeProgress())
	default:
		err = exit.With(exit.Unexpected, s.describeProgress(), err)
	}

	if cerr := w.Close(); cerr != nil && err == nil {
		return fmt.Errorf("write the result: %w", cerr)
	}

	if failed > 0 {
		o.printWarning("batches that failed: %d; the script says :on error ignore", failed)
	}

	return err
}

// describeProgress says where a script that stopped between two batches can be resumed.
func (s *script) describeProgress() string {
	if s.lastLineRun.Line == 0 {
		return "nothing was sent"
	}

	return fmt.Sprintf("the script has run up to and including %s", s.lastLineRun)
}

// sendBatch sends a batch once. The errors of the server are shown by the writer, in their place; what is returned names the
// last one. A batch that was typed has no places.
func (o *Options) sendBatch(ctx context.Context, conn mssql.Streamer, b sqlcmd.Batch, at sqlcmd.Places, w resultWriter) error {
	parent := ctx
	if o.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.Timeout)
		defer cancel()
	}

	if !strings.ContainsAny(b.Text, " \n") { // the driver calls a single word, such as RETURN, as a procedure
		b.Text += "\n"
	}

	a := &batchWatcher{resultWriter: w, places: at}
	err := conn.Stream(ctx, b.Text, a)
	switch {
	case err != nil && parent.Err() != nil:
		return exit.Errorf(exit.Interrupted, earlierBatchesHint(at), "interrupted%s; what the batch has committed is kept",
			inBatchSuffix(at))
	case err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded):
		return exit.With(exit.Timeout, "the batch may have been executed; use a longer --timeout",
			fmt.Errorf("%w%s", err, inBatchSuffix(at)))
	case err != nil && mssql.AsError(err).Kind == ag.ErrTimeout:
		return exit.With(exit.Unexpected, "check what the batch has changed before you run it again",
			&connectionLostError{cause: err, at: at.First()})
	case a.stopNotice != nil:
		return exit.Errorf(exit.Unexpected, "", "the script stopped itself with Msg %d, State %d%s",
			a.stopNotice.Number, stopState, a.describePlace(*a.stopNotice))
	case err != nil && mssql.AsError(err).Kind == ag.ErrMsg:
		return exit.With(exit.Unexpected, o.outsideOnlyHint(b.Text), &batchError{
			number: mssql.AsError(err).Number,
			place:  a.describePlace(a.lastError),
			cause:  err,
		})
	case err != nil:
		return fmt.Errorf("%w%s", err, inBatchSuffix(at))
	case b.Exit:
		return a.exitQueryResult()
	}

	return nil
}

// placeSuffix returns words and a place as the end of a sentence, or "" without a place.
func placeSuffix(words string, p sqlcmd.Place) string {
	if p.Line == 0 {
		return ""
	}

	return " " + words + " " + p.String()
}

func inBatchSuffix(at sqlcmd.Places) string {
	return placeSuffix("in the batch that begins at", at.First())
}

func earlierBatchesHint(at sqlcmd.Places) string {
	if at.First().Line == 0 {
		return ""
	}

	return fmt.Sprintf("all earlier batches have run, and nothing after %s was sent", at.Last())
}

// batchWatcher passes the answer to one batch on, and notes what decides how the script continues.
type batchWatcher struct {
	resultWriter
	places     sqlcmd.Places
	lastError  mssql.Notice
	stopNotice *mssql.Notice
	// firstRow is the first row of the last result set.
	firstRow []any
}

func (a *batchWatcher) Columns(c []mssql.Column) error {
	a.firstRow = nil
	return a.resultWriter.Columns(c)
}

func (a *batchWatcher) Row(row []any) error {
	if a.firstRow == nil {
		a.firstRow = row
	}

	return a.resultWriter.Row(row)
}

// Notice adds the place in the file to an error.
func (a *batchWatcher) Notice(n mssql.Notice) error {
	if n.State == stopState && a.stopNotice == nil {
		a.stopNotice = new(n)
	}

	if n.Class > 10 {
		a.lastError = n
		if place := a.describePlace(n); place != "" {
			n.Text += " (" + place[1:] + ")"
		}
	}

	return a.resultWriter.Notice(n)
}

// describePlace says where a message belongs. Within a procedure the server counts the lines of that procedure.
func (a *batchWatcher) describePlace(n mssql.Notice) string {
	if n.Procedure != "" {
		return inBatchSuffix(a.places)
	}

	return placeSuffix("at", a.places.Of(int(n.Line)))
}

// exitQueryResult returns the result of :exit(query).
func (a *batchWatcher) exitQueryResult() error {
	at := a.places.Last()
	if len(a.firstRow) == 0 {
		return exit.Errorf(exit.Unexpected, "", "%s: the query of :exit returned no row", at)
	}

	code, err := strconv.Atoi(formatValue(a.firstRow[0], mssql.Column{}))
	switch {
	case err != nil:
		return exit.Errorf(exit.Unexpected, "", "%s: the query of :exit returned no integer", at)
	case code == 0:
		return nil
	}

	// An exit code has 8 bits, and 256 must not look like success.
	return exit.Errorf(max(exit.Code(code&0xff), exit.Unexpected), "", "%s: the script exits with %d", at, code)
}

// connectionLostError ends a run without an answer.
type connectionLostError struct {
	cause error
	at    sqlcmd.Place
}

func (e *connectionLostError) Error() string {
	return fmt.Sprintf("it is unknown whether the batch%s was executed: %v", placeSuffix("that begins at", e.at), e.cause)
}
func (e *connectionLostError) Unwrap() error { return e.cause }

// batchError ends a run whose errors have been shown.
type batchError struct {
	number int32
	place  string
	cause  error
}

func (e *batchError) Error() string {
	return fmt.Sprintf("the batch failed with Msg %d%s", e.number, e.place)
}
func (e *batchError) Unwrap() error { return e.cause }

func isBatchError(err error) bool {
	var b *batchError
	return errors.As(err, &b)
}
