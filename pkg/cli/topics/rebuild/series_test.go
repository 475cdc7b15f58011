package rebuild_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/rebuild"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

func TestInProgress_IgnoresTheFenceOfARemovedReplica(t *testing.T) {
	t.Parallel()

	for fenced, want := range map[string]string{"sales-2": "sales-2", "sales-3": ""} {
		if got := rebuild.InProgress(verbtest.Sales(verbtest.FencedForRebuild(fenced))); got != want {
			t.Errorf("with a fence of %s, the rebuild of %q is in progress, want %q", fenced, got, want)
		}
	}
}
