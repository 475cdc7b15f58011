package runbook

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

var update = flag.Bool("update", false, "rewrite docs/runbooks/README.md")

// A line is a command, ends with one, or has it between backticks: people paste what follows the colon.
func TestCommandsCanBePasted(t *testing.T) {
	t.Parallel()

	for line, want := range map[string]string{
		"kubectl get nodes": "`kubectl get nodes`",
		"If its node is off: kubectl taint node NODE a=b": "If its node is off: `kubectl taint node NODE a=b`",
		"Run `kubectl mssql upgrade` once.":               "Run `kubectl mssql upgrade` once.",
		"Create the Secret: it holds the password.":       "Create the Secret: it holds the password.",
	} {
		if got := formatCommandAsCode(line); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}

	for _, e := range reasons.All() {
		for _, l := range slices.Concat(e.Look, e.Do) {
			if marked := formatCommandAsCode(l); (strings.Contains(l, "kubectl ") && !strings.Contains(marked, "`")) ||
				strings.HasSuffix(marked, ".`") {
				t.Errorf("%s %s: no command can be pasted from: %s", e.Code, e.Name, l)
			}
		}
	}
}

func TestRunbook_IsGenerated(t *testing.T) {
	t.Parallel()

	const file = "../../../docs/runbooks/README.md"
	got := Markdown()
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}

		return
	}

	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s is not what pkg/messages/reasons says; make golden writes it\n%s", file, diff)
	}
}
