package change_test

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

func TestAStepToANewerMajorVersionNeedsTheTypedName(t *testing.T) {
	t.Parallel()

	const noWayBack = "none: SQL Server 2022 cannot open the databases again"
	for args, c := range map[string]struct {
		code exit.Code
		says string
	}{
		"failover sales --to sales-2 --yes": {code: exit.NotConfirmed, says: noWayBack},
		"failover sales --dry-run=client":   {code: exit.OK, says: `"target":"sales-1"`},
		"restart sales sales-0 --yes":       {code: exit.Refused, says: "a switchover to it cannot be undone"},
		"restart reports --yes":             {code: exit.NotConfirmed, says: noWayBack},
		"restart reports --dry-run=client":  {code: exit.OK, says: `"upgrade":true`},
		"status sales": {
			code: exit.OK,
			says: "sales-2 runs 17.0.1000.7 (not readable until the primary is upgraded)",
		},
		"restart sales sales-1 --dry-run":       {code: exit.OK, says: "no confirmation needed"},
		"failover sales --to sales-1 --dry-run": {code: exit.OK, says: "would promote sales-1"},
	} {
		a := clitest.Start(t)
		i := verbtest.ReportsInstance()
		i.Status.Version = "16.0.4165.4"
		i.Status.Image = &v1alpha1.ImageStatus{Accepted: "new", Version: "17.0.1000.7", Previous: "old"}
		a.Add(t, i, verbtest.Sales(func(g *v1alpha1.SQLServerAvailabilityGroup) {
			g.Status.Version = "16.0.4165.4"
			g.Status.ReplicaStatuses[1].Version, g.Status.ReplicaStatuses[2].Version = g.Status.Version, "17.0.1000.7"
		}))

		got := verbtest.Run(t, a, strings.Fields(args)...)
		text := verbtest.OneLine(got.Stdout + got.Stderr)
		_, rest, _ := strings.Cut(got.Stdout, "to read ")
		readers, _, _ := strings.Cut(rest, "\n")

		if args == "status sales" && (readers == "" || strings.Contains(readers, "sales-2")) {
			t.Errorf("status names an upgraded secondary as a reader\n%s", got)
		}

		if got.Code != c.code && args != "status sales" {
			t.Errorf("%s: want exit %d\n%s", args, c.code, got)
		}

		if !strings.Contains(text, c.says) {
			t.Errorf("%s: want %q in\n%s", args, c.says, got)
		}

		if len(a.Writes()) > 0 {
			t.Errorf("%s: something was written\n%s", args, got)
		}

		if strings.Contains(args, "sales-1") && strings.Contains(text, noWayBack) {
			t.Errorf("%s: do not want %q in\n%s", args, noWayBack, got)
		}
	}
}
