package backup_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

func TestList_NamesAnUnusableArchiveJSON(t *testing.T) {
	b := newBucket(t, 0)
	check(t, b.Delete(t.Context(), "sales-k3v9x2/archive.json"))
	run(t, nil, "backup list"+b.flags).want(t, exit.OK, "sales-k3v9x2/archive.json")
}
