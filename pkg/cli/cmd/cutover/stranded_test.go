package cutover_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

const failBack = "failover sales --to sales-1 -n east --context test"

// strand leaves a database of the source on its secondary sales-1, as a failover does with one outside the group.
func (s *cutoverSites) strand(database string) {
	s.source.Status.OutsideDatabases = []v1alpha1.OutsideDatabase{
		{Name: database, Reason: v1alpha1.ReasonStranded, Replicas: []string{"sales-1"}},
	}
}

func TestCutover_OffersToKeepAStrandedDatabase_BeforeItClosesTheSource(t *testing.T) {
	t.Parallel()

	s := newCutoverSites("")
	s.strand("idle")

	got := runLine(t, s.startWithLastBackups(t, &backup.LastBackups{Ready: []string{"orders"}}), confirmedCutover)
	got.Want(t, exit.Refused, failBack)
	got.Want(t, exit.Refused, "--without idle")
}

func TestCutover_OffersToKeepAStrandedDatabase_ThatGotNoLastBackup(t *testing.T) {
	t.Parallel()

	s := newCutoverSites(v1alpha1.ClosureFinal)
	s.strand("idle")
	s.amendAnswer = func(restore *v1alpha1.ServerRestoreStatus) {
		restore.Standby.Request = ""
		restore.Standby.LeftBehind = []string{"idle"}
	}

	got := runLine(t, s.start(t, "idle does not have its last backup yet"), confirmedCutover)
	got.Want(t, exit.Refused, failBack)
	got.Want(t, exit.Refused, "--without idle")
}

func TestCutover_OffersToKeepAStrandedDatabase_ThatTheStandbyLacks(t *testing.T) {
	t.Parallel()

	s := newCutoverSites("")
	s.strand("crm")

	got := runLine(t, s.start(t, ""), cutOverSales+"--dry-run")
	got.Want(t, exit.OK, "stranded crm")
	got.Want(t, exit.OK, failBack)
}
