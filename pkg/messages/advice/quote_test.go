package advice_test

import (
	"os/exec"
	"strings"
	"testing"
	"unicode"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

func TestQuote_ShowsNoControlCharacterAndKeepsTheName(t *testing.T) {
	t.Parallel()

	const name = "ev\x1b[31mil\nit's \\n \u009b1 é"

	quoted := advice.Quote(name)
	if strings.ContainsFunc(quoted, unicode.IsControl) {
		t.Errorf("%q has a control character", quoted)
	}

	passed, err := exec.CommandContext(t.Context(), "bash", "-c", "printf %s "+quoted).Output()
	if err != nil || string(passed) != name {
		t.Errorf("the shell passes on %q, %v", passed, err)
	}
}
