package status

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
)

func (t *textPrinter) printRunningWork(all []status.Work) {
	if len(all) > 0 {
		t.startSection("Running")
	}

	for _, work := range all {
		t.printHanging("  ", 4, backups.Printable(work.Message))
	}
}

func (t *textPrinter) printImports(all []status.Import) {
	if len(all) > 0 {
		t.startSection("Imports")
	}

	for _, dbImport := range all {
		t.printWrappedRow(backups.Printable(dbImport.Database), backups.Printable(dbImport.Text()))
	}
}
