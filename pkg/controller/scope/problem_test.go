package scope

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

func TestProblemText_TellsACauseOnceForAllWhoHaveIt(t *testing.T) {
	t.Parallel()

	got := ProblemText([]Problem{
		ProblemOf("", "demo-0", advice.Say("no node fits")),
		NewProblem("", "Secret x is not there"),
		ProblemOf("", "demo-1", advice.Say("no node fits")),
		ProblemOf("", "demo-2", advice.Say("it ends")),
		ProblemOf("", "demo-1", advice.Say("no node fits")),
	})
	want := "demo-0 and demo-1: no node fits\nSecret x is not there\ndemo-2: it ends"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
