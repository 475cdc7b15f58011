package status

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// printVersions prints the row with the versions of SQL Server, the operator and the plugin.
func (t *textPrinter) printVersions(software status.Software) {
	versions := "SQL Server " + cmp.Or(software.ServerVersion, "-")
	if software.Operator != nil && software.Operator.Version != "" {
		versions += " · operator " + software.Operator.Version
	}

	t.printRow("Versions", "%s · plugin %s", versions, software.PluginVersion)

	if software.Operator == nil {
		t.printRow("", "no operator is visible to you, so it is not checked that one runs")
	}
}

// printVersionDetails continues the row Versions with the replicas that run another build. With -v it also names the
// databases whose compatibility level is below that of the server, which is ten times its major version.
func (t *textPrinter) printVersionDetails(version string, others []status.OtherVersion, oldLevels []ag.DatabaseLevel) {
	for _, v := range others {
		t.printRow("", "%s", v)
	}

	if t.options.Verbose == 0 || len(oldLevels) == 0 {
		return
	}

	var names []string
	for _, d := range oldLevels {
		names = append(names, fmt.Sprintf("%s (%d)", d.Name, d.Level))
	}

	t.printRow("Compatibility", "below level %d: %s", 10*ag.Major(version), strings.Join(names, ", "))
}
