package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/sandbox"
)

// attempt is a step that runs. As in a Go test, its first failure ends it.
type attempt struct {
	*run
	ctx  context.Context
	name string
	log  *transcript

	outcome outcome
	why     string
}

func (a *attempt) try(f func(*attempt)) (outcome, string) {
	var ended sync.WaitGroup
	ended.Go(func() {
		f(a)
		a.outcome = passed
	})
	ended.Wait()

	return a.outcome, a.why
}

func (a *attempt) end(o outcome, why string) {
	a.outcome = o
	a.why = why
	runtime.Goexit()
}

func (a *attempt) must(err error) {
	if e, ok := errors.AsType[*exit.Error](err); ok && e.Hint != "" {
		a.end(failed, err.Error()+"\nhint:  "+e.Hint)
	}

	if err != nil {
		a.end(failed, err.Error())
	}
}

func (a *attempt) expect(what, got, want string) {
	if got != want {
		a.end(failed, fmt.Sprintf("%s: got %q, want %q", what, got, want))
	}
}

// call runs the plugin with further environment variables, and returns its standard output.
func (a *attempt) call(ctx context.Context, env []string, args ...string) (string, error) {
	fmt.Fprintf(a.log, "\n%s $ kubectl mssql%s\n", time.Now().UTC().Format(time.TimeOnly), cmdline.QuoteAll(args))
	var out, said strings.Builder
	cmd := a.Plugin(ctx, io.MultiWriter(a.log, &said), args...)

	cmd.Stdout = io.MultiWriter(a.log, &out)
	cmd.Env = append(cmd.Env, env...)
	if err := cmd.Run(); err != nil {
		lines := strings.Split(strings.TrimSpace(out.String()+said.String()), "\n")

		return "", fmt.Errorf(
			"kubectl mssql%s: %w\n%s", cmdline.QuoteAll(args), err, strings.Join(lines[max(0, len(lines)-12):], "\n"),
		)
	}

	return strings.TrimSpace(out.String()), nil
}

// mssql runs the plugin, which must succeed.
func (a *attempt) mssql(args ...string) string {
	out, err := a.call(a.ctx, nil, args...)
	a.must(err)

	return out
}

// change runs a verb that asks, and waits for its result. The verb refuses if the last steps of an earlier change
// alter the group between its plan and its request. A person then tries again.
func (a *attempt) change(args ...string) {
	args = append(args, "--yes", "--timeout", "10m")

	_, err := a.call(a.ctx, nil, args...)
	if err != nil && strings.Contains(err.Error(), "has changed since it was read") {
		_, err = a.call(a.ctx, nil, args...)
	}

	a.must(err)
}

// query returns the values of a result of one column, with blanks between them.
func (a *attempt) query(ctx context.Context, server, database, batch string, flags ...string) (string, error) {
	out, err := a.call(ctx, nil, append([]string{
		"sql",
		server,
		"-d",
		database,
		"-o",
		"csv",
		"--timeout",
		"2m",
		"-Q",
		"SET NOCOUNT ON; " + batch,
	}, flags...)...)
	_, values, _ := strings.Cut(out, "\n")

	return strings.Join(strings.Fields(values), " "), err
}

// sql is a query that must succeed.
func (a *attempt) sql(server, database, batch string, flags ...string) string {
	values, err := a.query(a.ctx, server, database, batch, flags...)
	a.must(err)

	return values
}

func (a *attempt) eventually(try func(context.Context) error) {
	a.must(sandbox.Until(a.ctx, 5*time.Minute, try))
}

// transcript has the commands of a step and their output. Several commands can write at once.
type transcript struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (t *transcript) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()

	return t.text.Write(p)
}

func (t *transcript) bytes() []byte {
	t.mu.Lock()
	defer t.mu.Unlock()

	return bytes.Clone(t.text.Bytes())
}
