package status

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
)

func (t *textPrinter) printRunningWork(all []status.Work) {
	if len(all) > 0 {
		t.startSection("Running")
	}

	for _, w := range all {
		t.printHanging("  ", 4, backups.Printable(w.Message))
	}
}

func (t *textPrinter) printImports(all []status.Import) {
	if len(all) > 0 {
		t.startSection("Imports")
	}

	for _, x := range all {
		t.printHanging(fmt.Sprintf("  %-18s  ", backups.Printable(x.Database)), 22, backups.Printable(x.Text()))
	}
}
