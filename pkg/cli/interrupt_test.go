package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

// runOnInstance runs a command line in a cluster with the instance demo, and presses Ctrl-C at the first request for
// which interrupts is true.
func runOnInstance(t *testing.T, line string, interrupts func(clitest.Request) bool) (exit.Code, string) {
	t.Helper()

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	api := clitest.Start(t)
	api.Add(t, &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "demo"}})
	api.BeforeRequest(func(request clitest.Request) {
		if interrupts(request) {
			cancel()
		}
	})

	streams, _, _, errOut := iostreams.Test()
	args := append(strings.Fields(line), "--kubeconfig", api.Kubeconfig(t, t.TempDir(), "prod"))

	return Execute(ctx, NewRoot("kubectl-mssql", streams), streams, args), errOut.String()
}

func TestInterrupt_BeforeAWriteSaysThatNothingWasChanged(t *testing.T) {
	t.Parallel()

	for _, line := range []string{"login add demo web", "restore demo -d orders", "database add sqli/demo a", "sql demo -Q x"} {
		code, errOut := runOnInstance(t, line, func(clitest.Request) bool { return true })
		if code != exit.Interrupted || !strings.Contains(errOut, "interrupted; nothing was changed") {
			t.Errorf("%s: exit %d: %s", line, code, errOut)
		}
	}
}

func TestInterrupt_DuringAWriteGivesNoAllClear(t *testing.T) {
	t.Parallel()

	code, errOut := runOnInstance(t, "login add demo web --yes", clitest.Request.IsWrite)
	if code != exit.Interrupted || strings.Contains(errOut, "nothing was") || strings.Contains(errOut, "canceled") {
		t.Errorf("exit %d: %s", code, errOut)
	}
}

func TestInterrupt_KeepsWhatTheVerbKnows(t *testing.T) {
	t.Parallel()

	signal := errors.New("interrupt signal received")

	own := exit.Errorf(exit.NotConfirmed, "", "not confirmed")
	if got := explainInterruption(own, signal, true); !errors.Is(got, own) {
		t.Errorf("got %v", got)
	}

	got := explainInterruption(
		exit.With(exit.Interrupted, "reopen it", fmt.Errorf("close it: %w", signal)),
		signal,
		true,
	)
	if hintOf(got) != "reopen it" || !strings.HasPrefix(got.Error(), "close it: interrupted; ") {
		t.Errorf("got %v, with the hint %q", got, hintOf(got))
	}
}
