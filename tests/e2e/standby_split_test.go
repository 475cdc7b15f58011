package e2e

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// An instance with two databases moves into two groups on Standard edition, and each gets all its rows.
func TestImportSplit(t *testing.T) {
	const source, rival = "whole", "rival"

	e := suite(t, "import")
	e.startStore(t)

	databases := []string{"orders", "crm"}
	groupOf := func(database string) string { return "only-" + database }
	run := func(args ...string) {
		t.Helper()
		e.plugin(t, 6*time.Minute, append(args, "-n", namespace)...).must(t, 0)
	}

	defer e.kubectl(t, "-n", namespace, "delete", "--wait=false", "--ignore-not-found",
		"sqli/"+source, "sqli/"+rival, "sqlag/"+groupOf("orders"), "sqlag/"+groupOf("crm"))
	defer e.reportIfFailed(t)

	server := []string{
		"--accept-eula", "--edition", "Standard", "--image", e.image, "--image-pull-policy", "IfNotPresent",
		"--storage", "1Gi", "--cpu", "10m", "--timeout", "5m",
	}
	run(slices.Concat([]string{"create", "instance", source}, server, backupFlags())...)

	for _, database := range databases {
		run("database", "add", source, database, "--yes")
		e.query(t, source, database, "CREATE TABLE dbo.moved (n int)")
		run("backup", "create", source, "--database", database, "--yes")
	}

	follow := slices.Concat(server, []string{
		"--restore-from", storeURL, "--restore-endpoint", storeEndpoint, "--restore-secret", storeSecret,
		"--restore-server", source, "--recovery-key-secret", v1alpha1.RecoverySecretName(source), "--restore-follow",
	})
	run(slices.Concat([]string{"create", "instance", rival, "--restore-database", "crm"}, follow)...)

	for _, database := range databases {
		run(slices.Concat([]string{"create", "ag", groupOf(database), "--restore-database", database}, follow)...)
	}

	// The newest rows are written just before the source closes, so that they depend on its last backups.
	var rows []string
	for n := range 20 {
		rows = append(rows, strconv.Itoa(n))
		for _, database := range databases {
			e.query(t, source, database, "INSERT dbo.moved VALUES ("+rows[n]+")")
		}
	}

	context := strings.TrimSpace(e.kubectl(t, "config", "current-context").must(t, 0).stdout)
	cutover := func(standby string, flags ...string) []string {
		return append([]string{"cutover", standby, "--source-context", context, "--timeout", "4m"}, flags...)
	}

	e.says(t, 0, `down\s+crm: not in only-orders`, cutover(groupOf("orders"), "--dry-run", "-n", namespace)...)
	run(cutover(groupOf("orders"), "--confirm", groupOf("orders"))...)
	run(cutover(groupOf("crm"), "--yes")...)

	for _, database := range databases {
		e.query(t, groupOf(database), database, "INSERT dbo.moved VALUES (100)")

		got := e.query(t, groupOf(database), database, "SELECT n FROM dbo.moved ORDER BY n")
		if want := append(slices.Clone(rows), "100"); !slices.Equal(got, want) {
			t.Errorf("%s has the rows %v, want %v", database, got, want)
		}
	}

	e.says(t, int(exit.Conflict), "only-crm has taken over crm", cutover(rival, "--confirm", rival, "-n", namespace)...)
	e.says(t, 0, `(?s)only-orders.*only-crm`, "status", source, "-n", namespace)
}
