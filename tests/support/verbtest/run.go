package verbtest

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

// Terminal is where the plugin runs. The zero value is a script's: it has no input, and cannot be asked.
type Terminal struct {
	// Stdin is what the user types. It may be nil.
	Stdin io.Reader
	// Interactive makes standard input and standard error terminals, so that the plugin can ask.
	Interactive bool
	// Context interrupts the run when it ends, as Ctrl-C does. If it is nil, the test's context is used.
	Context context.Context
}

// AnswerAfter returns the terminal of a person who types an answer only after something has happened.
func AnswerAfter(answer string, meanwhile func()) Terminal {
	return Terminal{Interactive: true, Stdin: io.MultiReader(pause(meanwhile), strings.NewReader(answer+"\n"))}
}

// pause is an empty input that runs a function when it is read.
type pause func()

func (p pause) Read([]byte) (int, error) {
	p()
	return 0, io.EOF
}

// Run runs the plugin against the API server, in the namespace prod. The first argument is the verb.
func (x Terminal) Run(t *testing.T, a *clitest.API, args ...string) Outcome {
	t.Helper()

	s, _, out, errOut := iostreams.Test()
	s.ASCII = true
	if x.Stdin != nil {
		s.In = x.Stdin
	}

	s.StdinTTY = x.Interactive
	s.StderrTTY = x.Interactive

	ctx := x.Context
	if ctx == nil {
		ctx = t.Context()
	}

	root := cli.NewRoot("kubectl-mssql", s)
	args = append([]string{args[0], "--kubeconfig", a.Kubeconfig(t, t.TempDir(), "prod")}, args[1:]...)

	return Outcome{Code: cli.Execute(ctx, root, s, args), Stdout: out.String(), Stderr: errOut.String()}
}

// Run runs the plugin as a script does, so a verb that needs a confirmation fails without --yes.
func Run(t *testing.T, a *clitest.API, args ...string) Outcome {
	t.Helper()
	return Terminal{}.Run(t, a, args...)
}

// RunOnSales runs a command line against a new API server that has only [Sales], and no operator.
func RunOnSales(t *testing.T, commandLine string, edits ...GroupEdit) Outcome {
	t.Helper()

	api := clitest.Start(t)
	api.Add(t, Sales(edits...))

	return Run(t, api, strings.Fields(commandLine)...)
}

// Outcome is the exit code and the output of one run of the plugin.
type Outcome struct {
	Code           exit.Code
	Stdout, Stderr string
}

// String formats the outcome for the message of a failed test.
func (r Outcome) String() string {
	return fmt.Sprintf("exit %d\nstdout:\n%sstderr:\n%s", r.Code, r.Stdout, r.Stderr)
}

// Want checks the exit code, and that the output has each phrase, however its lines are wrapped.
func (r Outcome) Want(t *testing.T, code exit.Code, phrases ...string) {
	t.Helper()

	if r.Code != code {
		t.Errorf("want exit %d\n%s", code, r)
	}

	for _, phrase := range phrases {
		if !r.Says(phrase) {
			t.Errorf("want %q\n%s", phrase, r)
		}
	}
}

// WantVerbatim is like [Outcome.Want], but spaces and line breaks must match too.
func (r Outcome) WantVerbatim(t *testing.T, code exit.Code, texts ...string) {
	t.Helper()

	if r.Code != code {
		t.Errorf("want exit %d\n%s", code, r)
	}

	for _, text := range texts {
		if !strings.Contains(r.String(), text) {
			t.Errorf("want %q\n%s", text, r)
		}
	}
}

// WantNo checks that the output lacks the phrase, however its lines are wrapped.
func (r Outcome) WantNo(t *testing.T, phrase string) {
	t.Helper()

	if r.Says(phrase) {
		t.Errorf("want no %q\n%s", phrase, r)
	}
}

// Says reports whether the output of the two streams has the phrase, however its lines are wrapped.
func (r Outcome) Says(phrase string) bool {
	return strings.Contains(OneLine(r.Stdout+r.Stderr), phrase)
}

// OneLine joins the words of a text with single spaces, which undoes wrapping and alignment.
func OneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
