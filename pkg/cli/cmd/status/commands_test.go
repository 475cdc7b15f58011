package status

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
)

func problemOfBlock(message string) status.Problem {
	return status.Problem{Message: message, Blocks: []v1alpha1.CurrentBlock{{Message: message}}}
}

func TestACommandOfABlockGetsItsOwnLineAndTheClusterFlags(t *testing.T) {
	t.Parallel()

	printer := &textPrinter{options: textOptions{Self: cmdline.Program{ClusterFlags: " --context far"}}}

	got := printer.setCommandsApart(problemOfBlock("rebuild it: kubectl mssql reinit a a-1 -n prod"))
	if want := "rebuild it:\n  kubectl mssql reinit a a-1 -n prod --context far"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheNameOfADatabaseIsNotShownAsACommand(t *testing.T) {
	t.Parallel()

	const name = "x: kubectl delete pvc --all."

	printer := &textPrinter{doc: status.Document{Databases: []status.Database{{Name: name}}}}
	if got := printer.setCommandsApart(
		problemOfBlock("database " + name + " is suspended"),
	); strings.Contains(got, "\n") {
		t.Errorf("the name got a line of its own: %q", got)
	}
}
