//go:build linux

package simulation

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestAScreenMustLeadFromTheBlockToACommand(t *testing.T) {
	t.Parallel()

	block := ag.Block{Reason: ag.ReasonCopySuspended, Message: "app is suspended"}
	for screen, want := range map[string]string{
		"app is suspended\n  kubectl mssql sql RESUME":                      "",
		"it catches up\n  kubectl mssql sql RESUME":                         "does not show the cause",
		"app is suspended: RESUME it":                                       "shows no command",
		"app is suspended\n  kubectl mssql explain":                         "does not show the command RESUME",
		"app is suspended\n  kubectl mssql sql RESUME\nNext  Nothing to do": "says that there is nothing to do",
	} {
		if got := findScreenFlaw(screen, block, "RESUME"); got != want {
			t.Errorf("%q: got %q, want %q", screen, got, want)
		}
	}
}
