package sql

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"

	"github.com/peterh/liner"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/sql/input"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd"
)

// lineReader edits lines: liner on a terminal.
type lineReader interface {
	Prompt(string) (string, error)
	AppendHistory(string)
}

// typedInputName stands for a file's name where the lines come from the terminal.
const typedInputName = "this session"

const interactiveHelp = `GO on its own line                             run the batch
a line that ends in ;                          the same, but not within BEGIN and END, a procedure, function or trigger
GO N                                           run it N times
:r FILE                                        run a file's batches; text behind its last GO joins the batch
:setvar NAME "value"                           define the variable $(NAME)
:list                                          show the batch      :reset  clear it
:help                                          this                :q, exit, Ctrl-D  end
Ctrl-C                                         discard the line, or cancel the running query
Up, Ctrl-R                                     earlier lines
`

// runInteractive reads lines with editing and history until exit or the end of input.
func (o *Options) runInteractive(ctx context.Context, conn mssql.Streamer, pod string) error {
	edit := liner.NewLiner()
	defer func() { _ = edit.Close() }()
	edit.SetCtrlCAborts(true)
	edit.SetMultiLineMode(true)
	edit.SetWordCompleter(keepTab)

	history := o.historyFile()
	if f, err := os.Open(history); err == nil {
		_, _ = edit.ReadHistory(f) // a history that cannot be read is an empty one
		_ = f.Close()
	}

	fmt.Fprintf(o.Streams.ErrOut, "Connected to %s. End a statement with ; or GO; :help shows more.\n", pod)

	err := o.readAndRunLines(ctx, edit, conn, pod)
	if history != "" {
		o.saveHistory(edit, history)
	}

	return err
}

// keepTab completes a line with the tab itself: pasted text has tabs, and words would run together without them.
func keepTab(line string, pos int) (head string, completions []string, tail string) {
	r := []rune(line)
	return string(r[:pos]), []string{"\t"}, string(r[pos:])
}

// historyFile is under the user's state directory; "" when there is none, and when
// MSSQL_HISTORY says so.
func (o *Options) historyFile() string {
	if v := o.Getenv("MSSQL_HISTORY"); v != "" {
		if v == "off" {
			return ""
		}

		return v
	}

	dir := o.Getenv("XDG_STATE_HOME")
	if dir == "" {
		home, err := os.UserHomeDir()
		if err != nil {
			return ""
		}

		dir = filepath.Join(home, ".local", "state")
	}

	return filepath.Join(dir, "kubectl-mssql", "sql_history")
}

// saveHistory writes a file that only the user can read, because statements may contain confidential data.
func (o *Options) saveHistory(edit *liner.State, file string) {
	err := os.MkdirAll(filepath.Dir(file), 0o700)
	if err == nil {
		var f *os.File
		if f, err = os.OpenFile(file, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600); err == nil {
			_, err = edit.WriteHistory(f)
			err = errors.Join(err, f.Close())
		}
	}

	if err != nil {
		fmt.Fprintf(o.Streams.ErrOut, "%s the history cannot be saved: %v\n", o.Streams.Mark(iostreams.MarkWarn), err)
	}
}

// mayContainSecret tells whether a line must not be kept.
func mayContainSecret(line string) bool {
	line = strings.ToUpper(line)
	return strings.Contains(line, "PASSWORD") || strings.Contains(line, "SECRET")
}

// readAndRunLines is the conversation. Ctrl-C must not end it, so the context of the process,
// which Ctrl-C cancels, is left behind; each query has its own. A lost connection ends it.
func (o *Options) readAndRunLines(ctx context.Context, edit lineReader, conn mssql.Streamer, pod string) error {
	ctx = context.WithoutCancel(ctx)
	var batch []string
	for o.connectionLost == nil {
		prompt := pod + "> "
		if len(batch) > 0 {
			prompt = fmt.Sprintf("%*d> ", len(pod), len(batch)+1)
		}

		line, err := edit.Prompt(prompt)
		switch {
		case errors.Is(err, liner.ErrPromptAborted):
			batch = nil
			continue
		case errors.Is(err, io.EOF):
			fmt.Fprintln(o.Streams.ErrOut)
			return nil
		case err != nil:
			return fmt.Errorf("read a line: %w", err)
		}

		word := strings.ToLower(strings.TrimSpace(line))
		if word != "" && !mayContainSecret(line) {
			edit.AppendHistory(line)
		}

		state := stateAfter(batch)
		if state.InCode() {
			done, end := o.runClientCommand(ctx, conn, strings.TrimSpace(line), &batch)
			if end {
				return nil
			}

			if done {
				continue
			}
		}

		comments, count, err := state.Go(line)
		if err != nil {
			o.printError(err)
			continue
		}

		if count > 0 && comments != "" {
			batch = append(batch, comments)
		}

		if count == 0 {
			batch = append(batch, line)
			count = 1

			if !strings.HasSuffix(word, ";") ||
				!stateAfter(batch).InCode() ||
				sqlcmd.Incomplete(strings.Join(batch, "\n")) {
				continue
			}
		}

		text := strings.Join(batch, "\n")
		batch = nil

		if strings.TrimSpace(text) == "" {
			continue
		}

		warnings := o.collectUnexpandedWarnings(&o.variables, func() string { return typedInputName })
		text, unknown := o.variables.Expand(text, sqlcmd.State{})
		if err := o.variables.Undefined(unknown); err != nil {
			o.printError(err)
			continue
		}

		o.printWarnings(*warnings)
		_ = o.runInteractiveBatch(ctx, conn, sqlcmd.Batch{Text: text, Count: count}, sqlcmd.Places{}) // it has shown the error
	}

	return o.connectionLost
}

func stateAfter(batch []string) sqlcmd.State {
	var s sqlcmd.State
	for _, l := range batch {
		s = s.After(l + "\n")
	}

	return s
}

// runClientCommand carries out the words that are for us and not for the server.
func (o *Options) runClientCommand(ctx context.Context, conn mssql.Streamer, line string, batch *[]string) (done, end bool) {
	word := strings.ToLower(line)
	switch {
	case word == ":q" || word == ":quit" || word == ":exit":
		return true, true
	case len(*batch) == 0 && (word == "exit" || word == "quit" || word == "exit;" || word == "quit;"):
		return true, true
	case word == ":help" || word == ":h" || word == ":?":
		fmt.Fprint(o.Streams.ErrOut, interactiveHelp)
	case word == ":reset":
		*batch = nil
	case word == ":list":
		fmt.Fprintln(o.Streams.ErrOut, strings.Join(*batch, "\n"))
	case strings.HasPrefix(word, ":r "):
		o.includeFile(ctx, conn, line, batch)
	case strings.HasPrefix(word, ":setvar "):
		if err := (&sqlcmd.Reader{Variables: &o.variables}).Each(nil, sqlcmd.Text(typedInputName, line)); err != nil {
			o.printError(err)
		}
	case strings.HasPrefix(word, ":") && !strings.HasPrefix(word, "::"):
		o.printError(fmt.Errorf("unknown command %s; :help lists them", word))
	default:
		return false, false
	}

	return true, false
}

// includeFile runs what a file has before its last GO, behind the lines that were typed, and keeps the rest.
func (o *Options) includeFile(ctx context.Context, conn mssql.Streamer, line string, batch *[]string) {
	files := input.New(ctx, o.Encoding)
	defer files.Close()
	r := newScriptReader(files, &o.variables)
	r.ExitQueries = false

	warnings := o.collectUnexpandedWarnings(&o.variables, func() string { return r.At().String() })
	batches, rest, err := r.Part(typedInputName, strings.Join(append(*batch, line), "\n"))
	if err != nil {
		o.printError(err)
		return
	}

	*batch = nil
	o.printWarnings(*warnings)

	for i, b := range batches {
		if err := o.runInteractiveBatch(ctx, conn, b, r.Places(i)); err != nil && (!b.GoOn || !isBatchError(err)) {
			return
		}
	}

	if strings.TrimSpace(rest) != "" {
		*batch = strings.Split(strings.TrimRight(strings.ReplaceAll(rest, "\r\n", "\n"), "\n"), "\n")
		fmt.Fprintf(o.Streams.ErrOut, "%d lines in the batch; GO runs it\n", len(*batch))
	}
}

// runInteractiveBatch sends one batch and shows what fails; Ctrl-C cancels it and nothing else.
func (o *Options) runInteractiveBatch(ctx context.Context, conn mssql.Streamer, b sqlcmd.Batch, at sqlcmd.Places) error {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt)
	defer stop()

	w := newWriter(o.outputFormat(), o.Streams)
	var err error
	for n := 0; n < b.Count && err == nil; n++ {
		err = o.sendBatch(ctx, conn, b, at, w)
	}

	err = errors.Join(err, w.Close())
	var lost *connectionLostError
	switch {
	case err == nil:
	case errors.As(err, &lost):
		o.connectionLost = err
	case exit.Of(err) == exit.Interrupted:
		fmt.Fprintln(o.Streams.ErrOut, "cancelled"+inBatchSuffix(at))
	case !isBatchError(err):
		o.printError(err)
	default:
		if number := exit.Explained(err); number != "" {
			fmt.Fprintf(o.Streams.ErrOut, "hint:  %s explain %s\n", o.program, number)
		}
	}

	return err
}

func (o *Options) printError(err error) {
	label := iostreams.Paint(o.Streams.ColorErr(), iostreams.StyleRed, "error:")
	fmt.Fprintf(o.Streams.ErrOut, "%s %s\n", label, iostreams.EscapeText(err.Error()))
}
