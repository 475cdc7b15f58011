package status

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// showScreens prints one screen or, with -w, a series. A terminal is redrawn in place. Other outputs get a new screen with a
// timestamp after each change, or one document for each change.
func (o *Options) showScreens(ctx context.Context, look func(context.Context) (screen, error)) error {
	if !o.Watch {
		s, err := look(ctx)
		if err != nil {
			return err
		}

		if err := o.writeScreen(s, false); err != nil {
			return err
		}

		return o.exitError(s)
	}

	if o.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.Timeout)
		defer cancel()
	}

	clk := o.Factory.Clock()
	ticker := clk.NewTicker(o.Interval)
	defer ticker.Stop()

	w := &watcher{options: o, timestamp: func() string { return humanize.RFC3339(clk.Now()) }}
	for {
		s, err := look(ctx)
		switch {
		case err == nil:
			if err := w.printNext(s); err != nil {
				return err
			}

			if level, _, _ := s.overallState(); o.Until == "healthy" && level == status.LevelOK && !s.isSpecUnprocessed() {
				return o.exitError(s)
			}
		case ctx.Err() != nil:
		case w.last == nil || !mayBeTransient(err):
			return err
		default:
			// A watch survives a failed read, because the API server may recover.
			fmt.Fprintf(o.Streams.ErrOut, "Not available  %s\n", status.Brief(err))
			w.lastHeight = 0
		}

		select {
		case <-ctx.Done():
			return o.watchEndError(ctx, w.last)
		case <-ticker.C():
		}
	}
}

// mayBeTransient reports whether an error may be transient.
func mayBeTransient(err error) bool {
	switch exit.Of(err) {
	case exit.NotFound, exit.Forbidden, exit.Usage:
		return false
	default:
		return true
	}
}

// watchEndError returns the result of a watch whose context is done: an error after the timeout, and nil after Ctrl-C.
func (o *Options) watchEndError(ctx context.Context, last screen) error {
	if !errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return nil
	}

	what := "the state could not be read"
	if last != nil {
		_, _, what = last.overallState()
		what = "still: " + what
	}

	return exit.Errorf(exit.Timeout, "", "%s after %s", what, humanize.Duration(o.Timeout))
}

// writeScreen prints the screen as text or as a document, as -o selects.
func (o *Options) writeScreen(s screen, compact bool) error {
	if o.Output.Text() {
		return s.writeText(o.Streams.Out)
	}

	return s.writeDocument(o.Streams.Out, compact)
}

// watcher prints the successive screens of a watch.
type watcher struct {
	options         *Options
	timestamp       func() string
	last            screen
	lastFingerprint string
	// lastHeight is the number of terminal rows that the last screen took.
	lastHeight int
}

func (w *watcher) printNext(s screen) error {
	key := s.stateFingerprint()
	changed := w.last == nil || key != w.lastFingerprint
	w.last = s

	w.lastFingerprint = key
	out := w.options.Streams.Out
	if !w.options.Output.Text() {
		if !changed {
			return nil
		}

		return s.writeDocument(out, true)
	}

	if !w.options.Streams.StdoutTTY {
		if !changed {
			return nil
		}

		if _, err := fmt.Fprintf(out, "\n-- %s\n", w.timestamp()); err != nil {
			return err
		}

		return s.writeText(out)
	}

	var b bytes.Buffer
	if err := s.writeText(&b); err != nil {
		return err
	}

	if w.lastHeight > 0 {
		// Move the cursor to the first line of the last screen, and erase everything below.
		fmt.Fprintf(iostreams.Verbatim(out), "\x1b[%dA\r\x1b[J", w.lastHeight)
	}

	w.lastHeight = iostreams.Rows(b.String(), w.options.Streams.Width)
	_, err := out.Write(b.Bytes())

	return err
}
