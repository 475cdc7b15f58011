package status

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
)

func (t *text) running(all []status.Work) {
	if len(all) > 0 {
		t.section("Running")
	}

	for _, w := range all {
		t.hanging("  ", 4, backups.Printable(w.Message))
	}
}

func (t *text) imports(all []status.Import) {
	if len(all) > 0 {
		t.section("Imports")
	}

	for _, x := range all {
		t.hanging(fmt.Sprintf("  %-18s  ", backups.Printable(x.Database)), 22, backups.Printable(x.Text()))
	}
}
