package backups

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
)

// CancelRestoreCommand returns the command that stops an object's restore. It keeps an object that had a
// database before.
func CancelRestoreCommand(self cmdline.Program, database *v1alpha1.SQLServerDatabase) string {
	if !database.Status.Found {
		return self.Kubectl("delete sqldb %s -n %s", database.Name, database.Namespace)
	}

	return self.Kubectl(`patch sqldb %s -n %s --type merge -p '{"spec":{"restoreFrom":null}}'`,
		database.Name, database.Namespace)
}

// CancelReplacementCommand returns the command that stops a replacement before its swap.
func CancelReplacementCommand(self cmdline.Program, database *v1alpha1.SQLServerDatabase) string {
	return self.Kubectl("annotate sqldb %s -n %s %s-", database.Name, database.Namespace, v1alpha1.AnnotationRequest)
}
