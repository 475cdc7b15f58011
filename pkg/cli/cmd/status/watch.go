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

// show prints one screen or, with -w, a series. A terminal is redrawn in place. Other outputs get a new screen with a
// timestamp after each change, or one document for each change.
func (o *Options) show(ctx context.Context, look func(context.Context) (screen, error)) error {
	if !o.Watch {
		s, err := look(ctx)
		if err != nil {
			return err
		}

		if err := o.write(s, false); err != nil {
			return err
		}

		return o.result(s)
	}

	if o.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.Timeout)
		defer cancel()
	}

	clk := o.Factory.Clock()
	ticker := clk.NewTicker(o.Interval)
	defer ticker.Stop()

	w := &watcher{o: o, stamp: func() string { return humanize.RFC3339(clk.Now()) }}
	for {
		s, err := look(ctx)
		switch {
		case err == nil:
			if err := w.next(s); err != nil {
				return err
			}

			if level, _, _ := s.verdict(); o.Until == "healthy" && level == status.LevelOK && !s.behind() {
				return o.result(s)
			}
		case ctx.Err() != nil:
		case w.last == nil || !passing(err):
			return err
		default:
			// A watch survives a failed read, because the API server may recover.
			fmt.Fprintf(o.Streams.ErrOut, "Not available  %s\n", status.Brief(err))
			w.lines = 0
		}

		select {
		case <-ctx.Done():
			return o.ended(ctx, w.last)
		case <-ticker.C():
		}
	}
}

// passing reports whether an error may be transient.
func passing(err error) bool {
	switch exit.Of(err) {
	case exit.NotFound, exit.Forbidden, exit.Usage:
		return false
	default:
		return true
	}
}

// ended returns the result of a watch whose context is done: an error after the timeout, and nil after Ctrl-C.
func (o *Options) ended(ctx context.Context, last screen) error {
	if !errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return nil
	}

	what := "the state could not be read"
	if last != nil {
		_, _, what = last.verdict()
		what = "still: " + what
	}

	return exit.Errorf(exit.Timeout, "", "%s after %s", what, humanize.Duration(o.Timeout))
}

// write prints the screen as text or as a document, as -o selects.
func (o *Options) write(s screen, compact bool) error {
	if o.Output.Text() {
		return s.text(o.Streams.Out)
	}

	return s.document(o.Streams.Out, compact)
}

// watcher prints the successive screens of a watch.
type watcher struct {
	o     *Options
	stamp func() string
	last  screen
	key   string
	// lines is the number of terminal rows that the last screen took.
	lines int
}

func (w *watcher) next(s screen) error {
	key := s.fingerprint()
	changed := w.last == nil || key != w.key
	w.last = s

	w.key = key
	out := w.o.Streams.Out
	if !w.o.Output.Text() {
		if !changed {
			return nil
		}

		return s.document(out, true)
	}

	if !w.o.Streams.StdoutTTY {
		if !changed {
			return nil
		}

		if _, err := fmt.Fprintf(out, "\n-- %s\n", w.stamp()); err != nil {
			return err
		}

		return s.text(out)
	}

	var b bytes.Buffer
	if err := s.text(&b); err != nil {
		return err
	}

	if w.lines > 0 {
		// Move the cursor to the first line of the last screen, and erase everything below.
		fmt.Fprintf(iostreams.Verbatim(out), "\x1b[%dA\r\x1b[J", w.lines)
	}

	w.lines = iostreams.Rows(b.String(), w.o.Streams.Width)
	_, err := out.Write(b.Bytes())

	return err
}
