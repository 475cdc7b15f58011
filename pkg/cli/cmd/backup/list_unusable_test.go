package backup_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

func TestList_NamesTheUnusableObjectsThatTheServerReports(t *testing.T) {
	t.Parallel()

	instance := &v1alpha1.SQLServerInstance{ObjectMeta: named("shop")}
	instance.Spec.Backup = policy()

	a := cluster(t, policy())
	a.Add(t, instance)
	page(t, a, "shop-0", managerapi.PathBackups, backup.Listing{Unusable: []string{"cannot use a.trn"}})

	run(t, a, "backup list shop").want(t, exit.OK, "! cannot use a.trn")
}
