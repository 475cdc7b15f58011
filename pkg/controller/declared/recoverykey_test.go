package declared_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/savedtext"
)

func TestIsRecoveryKey_KnowsEachSavedForm(t *testing.T) {
	t.Parallel()

	for name, content := range savedtext.Pasted("AGE-SECRET-KEY-1ABC") {
		if !declared.IsRecoveryKey([]byte(content)) {
			t.Errorf("a database may use a recovery key %s", name)
		}
	}
}
