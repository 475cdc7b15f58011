package backups

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
)

// CancelRestoreCommand returns the command that stops an object's restore. It keeps an object that had a
// database before.
func CancelRestoreCommand(self cmdline.Program, d *v1alpha1.SQLServerDatabase) string {
	if !d.Status.Found {
		return self.Kubectl("delete sqldb %s -n %s", d.Name, d.Namespace)
	}

	return self.Kubectl(`patch sqldb %s -n %s --type merge -p '{"spec":{"restoreFrom":null}}'`, d.Name, d.Namespace)
}

// CancelReplacementCommand returns the command that stops a replacement before its swap.
func CancelReplacementCommand(self cmdline.Program, d *v1alpha1.SQLServerDatabase) string {
	return self.Kubectl("annotate sqldb %s -n %s %s-", d.Name, d.Namespace, v1alpha1.AnnotationRequest)
}
