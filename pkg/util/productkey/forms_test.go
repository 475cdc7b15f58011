package productkey

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/savedtext"
)

func TestParse_ReadsEachSavedForm(t *testing.T) {
	t.Parallel()

	for name, content := range savedtext.Pasted(key) {
		if got := Parse([]byte(content)); got != key {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
