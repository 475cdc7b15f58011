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

// run is the second pass: it sends the batches of a script, until one fails that may not.
func (o *Options) run(ctx context.Context, conn mssql.Streamer, s *script) error {
	if err := s.files.Seal(); err != nil {
		return o.refused(err)
	}

	w := newWriter(o.format(), o.Streams)
	failed := 0

	sendErr := error(nil)
	err := reader(s.files, &o.variables).Each(func(b sqlcmd.Batch, at sqlcmd.Places) error {
		for n := range b.Count {
			if n == 0 && ctx.Err() != nil {
				return ctx.Err()
			}

			sendErr = o.send(ctx, conn, b, at, w)
			if b.GoOn && !b.Exit && reported(sendErr) {
				failed = failed + 1
				sendErr = nil
			}

			if sendErr != nil {
				return sendErr
			}
		}

		s.done = at.Last()

		return nil
	}, s.sources...)
	switch {
	case err == nil || sendErr != nil:
	case ctx.Err() != nil:
		err = exit.Errorf(exit.Interrupted, "", "interrupted; %s", s.progress())
	default:
		err = exit.With(exit.Unexpected, s.progress(), err)
	}

	if cerr := w.Close(); cerr != nil && err == nil {
		return fmt.Errorf("write the result: %w", cerr)
	}

	if failed > 0 {
		o.warn("batches that failed: %d; the script says :on error ignore", failed)
	}

	return err
}

// progress says where a script that stopped between two batches can be resumed.
func (s *script) progress() string {
	if s.done.Line == 0 {
		return "nothing was sent"
	}

	return fmt.Sprintf("the script has run up to and including %s", s.done)
}

// send sends a batch once. The errors of the server are shown by the writer, in their place; what is returned names the
// last one. A batch that was typed has no places.
func (o *Options) send(ctx context.Context, conn mssql.Streamer, b sqlcmd.Batch, at sqlcmd.Places, w writer) error {
	parent := ctx
	if o.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.Timeout)
		defer cancel()
	}

	if !strings.ContainsAny(b.Text, " \n") { // the driver calls a single word, such as RETURN, as a procedure
		b.Text += "\n"
	}

	a := &watcher{writer: w, at: at}
	err := conn.Stream(ctx, b.Text, a)
	switch {
	case err != nil && parent.Err() != nil:
		return exit.Errorf(exit.Interrupted, earlier(at), "interrupted%s; what the batch has committed is kept",
			inBatch(at))
	case err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded):
		return exit.With(exit.Timeout, "the batch may have been executed; use a longer --timeout",
			fmt.Errorf("%w%s", err, inBatch(at)))
	case err != nil && mssql.AsError(err).Kind == ag.ErrTimeout:
		return exit.With(exit.Unexpected, "check what the batch has changed before you run it again",
			&lostError{cause: err, at: at.First()})
	case a.stop != nil:
		return exit.Errorf(exit.Unexpected, "", "the script stopped itself with Msg %d, State %d%s",
			a.stop.Number, stopState, a.place(*a.stop))
	case err != nil && mssql.AsError(err).Kind == ag.ErrMsg:
		return exit.With(exit.Unexpected, o.onlyOutside(b.Text), &batchError{
			number: mssql.AsError(err).Number,
			place:  a.place(a.failure),
			cause:  err,
		})
	case err != nil:
		return fmt.Errorf("%w%s", err, inBatch(at))
	case b.Exit:
		return a.exitCode()
	}

	return nil
}

// placed returns words and a place as the end of a sentence, or "" without a place.
func placed(words string, p sqlcmd.Place) string {
	if p.Line == 0 {
		return ""
	}

	return " " + words + " " + p.String()
}

func inBatch(at sqlcmd.Places) string { return placed("in the batch that begins at", at.First()) }

func earlier(at sqlcmd.Places) string {
	if at.First().Line == 0 {
		return ""
	}

	return fmt.Sprintf("all earlier batches have run, and nothing after %s was sent", at.Last())
}

// watcher passes the answer to one batch on, and notes what decides how the script continues.
type watcher struct {
	writer
	at      sqlcmd.Places
	failure mssql.Notice
	stop    *mssql.Notice
	// first is the first row of the last result set.
	first []any
}

func (a *watcher) Columns(c []mssql.Column) error {
	a.first = nil
	return a.writer.Columns(c)
}

func (a *watcher) Row(row []any) error {
	if a.first == nil {
		a.first = row
	}

	return a.writer.Row(row)
}

// Notice adds the place in the file to an error.
func (a *watcher) Notice(n mssql.Notice) error {
	if n.State == stopState && a.stop == nil {
		a.stop = new(n)
	}

	if n.Class > 10 {
		a.failure = n
		if place := a.place(n); place != "" {
			n.Text += " (" + place[1:] + ")"
		}
	}

	return a.writer.Notice(n)
}

// place says where a message belongs. Within a procedure the server counts the lines of that procedure.
func (a *watcher) place(n mssql.Notice) string {
	if n.Procedure != "" {
		return inBatch(a.at)
	}

	return placed("at", a.at.Of(int(n.Line)))
}

// exitCode returns the result of :exit(query).
func (a *watcher) exitCode() error {
	at := a.at.Last()
	if len(a.first) == 0 {
		return exit.Errorf(exit.Unexpected, "", "%s: the query of :exit returned no row", at)
	}

	code, err := strconv.Atoi(text(a.first[0], mssql.Column{}))
	switch {
	case err != nil:
		return exit.Errorf(exit.Unexpected, "", "%s: the query of :exit returned no integer", at)
	case code == 0:
		return nil
	}

	// An exit code has 8 bits, and 256 must not look like success.
	return exit.Errorf(max(exit.Code(code&0xff), exit.Unexpected), "", "%s: the script exits with %d", at, code)
}

// lostError ends a run without an answer.
type lostError struct {
	cause error
	at    sqlcmd.Place
}

func (e *lostError) Error() string {
	return fmt.Sprintf("it is unknown whether the batch%s was executed: %v", placed("that begins at", e.at), e.cause)
}
func (e *lostError) Unwrap() error { return e.cause }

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

func reported(err error) bool {
	var b *batchError
	return errors.As(err, &b)
}
