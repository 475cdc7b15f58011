package change_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

func TestRunning_PlansNameAnImport(t *testing.T) {
	t.Parallel()

	for args, text := range map[string]string{
		"restart sales":               "this interrupts it",
		"restart sales -o json":       "this interrupts it",
		"restart sales sales-0":       "this interrupts it",
		"restart reports":             "this interrupts it",
		"failover sales":              "this interrupts it",
		"fence on sales sales-0":      "this interrupts it",
		"resize sales --memory 9Gi":   "restart sales sales-0",
		"resize reports --memory 9Gi": "restart reports reports-0",
		"restart sales sales-1":       "import of database erp is in progress on sales-0 (w1) ",
	} {
		a := clitest.Start(t)
		words := strings.Fields(args + " --dry-run")
		a.Add(t, verbtest.Sales())
		a.Add(t, verbtest.ReportsInstance())
		a.Add(t, verbtest.BusyDatabase(strings.Replace(words[1], "on", "sales", 1), v1alpha1.ReasonImporting))
		verbtest.Run(t, a, words...).Want(t, exit.OK, text)
	}
}

func TestRunning_StatusAndPauseKnowTheWork(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	g := verbtest.Sales()
	g.Status.Rollout = &v1alpha1.RolloutStatus{Replica: "sales-1"}
	a.Add(t, g)
	a.Add(t, verbtest.ReportsInstance())
	a.Add(t, verbtest.BusyDatabase("reports", v1alpha1.ReasonRestoring))
	verbtest.Run(t, a, "status", "reports").
		Want(t, exit.OK, "a restore of database erp is in progress on reports-0 (w1)")
	verbtest.Run(t, a, "status", "sales").Want(t, exit.OK, "the rollout is waiting for sales-1 to be back in a new pod")
	verbtest.Run(t, a, "pause", "sales", "--dry-run").Want(t, exit.OK, "pause sales --now")
	verbtest.FakeGroupOperator(t, a)
	verbtest.Run(t, a, "pause", "sales", "--now").Want(t, exit.OK, "this interrupts it")
}

func TestRunning_TwoCommandsCanBePastedAsOneLine(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	a.Add(t, verbtest.Sales(verbtest.WithRequest(v1alpha1.Request{ID: "r1", Kind: v1alpha1.RequestBackup})))
	a.Add(t, verbtest.BusyDatabase("sales", v1alpha1.ReasonRestoring))

	got := verbtest.Run(t, a, "resize", "sales", "--memory=9Gi", "--dry-run")
	if !regexp.MustCompile(`cancel r1 .*&& .*restart sales sales-0`).MatchString(got.Stdout) {
		t.Error(got)
	}
}

func TestRunning_AFailoverNamesItsTarget(t *testing.T) {
	t.Parallel()

	for target, text := range map[string]string{
		"":        "a failover to the best candidate",
		"sales-1": "a failover to sales-1",
	} {
		a := clitest.Start(t)
		a.Add(
			t,
			verbtest.Sales(
				verbtest.WithRequest(v1alpha1.Request{ID: "r1", Kind: v1alpha1.RequestFailover, Target: target}),
			),
		)
		verbtest.Run(t, a, "status", "sales").Want(t, exit.OK, text)
	}
}

func TestRunning_PlansNameAnUploadThatHasNoObjectYet(t *testing.T) {
	t.Parallel()

	for args, text := range map[string]string{
		"restart sales sales-0":     "sales-0; this interrupts it",
		"failover sales":            "sales-0; this interrupts it",
		"restart reports":           "reports-0; this interrupts it",
		"resize sales --memory 9Gi": "sales-0; this waits",
	} {
		a := clitest.Start(t)
		words := strings.Fields(args + " --dry-run")
		a.Add(t, verbtest.Sales())
		a.Add(t, verbtest.ReportsInstance())
		a.Page(
			words[1]+"-0", v1alpha1.PortProbes, managerapi.PathReport, `{"replica":"`+words[1]+`-0","uploading":true}`,
		)
		verbtest.Run(t, a, words...).Want(t, exit.OK, "files for an import are being sent to "+text)
	}
}
