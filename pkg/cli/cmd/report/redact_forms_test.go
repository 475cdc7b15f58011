package report

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/savedtext"
)

func TestRedactor_LearnsAKeyFromEachSavedForm(t *testing.T) {
	t.Parallel()

	const key = "correct horse"

	for name, content := range savedtext.Pasted(key) {
		var r Redactor
		r.Learn([]byte(content))

		if got := r.knownValuesReplacer().Replace("saw " + key); strings.Contains(got, key) {
			t.Errorf("%s: the report has %q", name, got)
		}
	}
}
