package status

import (
	"cmp"
	"io"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// instance writes the screen of a standalone instance.
func (t *text) instance(d status.InstanceDocument) {
	t.oneLine(d.Namespace+"/"+d.Name, d.Verdict(t.o.wide()))
	t.section("Summary")
	t.row("Server", "%s", cmp.Or(d.State, "-"))
	t.row("Applications use", "%s", cmp.Or(d.Endpoint, "-"))

	pod := d.Name + "-0"
	if d.Since != nil {
		pod += " for " + humanize.Age(t.o.Now.Sub(*d.Since))
	}

	t.row("Pod", "%s on %s", pod, cmp.Or(d.Node, "-"))
	t.volumes(d.Volumes, nil)
	t.nodes(d.Drain, nil)
	t.backups(d.Backups, d.Name)
	t.encryption(d.Encryption)

	versions := "SQL Server " + cmp.Or(d.ServerVersion, "-")
	if d.Operator != nil && d.Operator.Version != "" {
		versions += " · operator " + d.Operator.Version
	}

	t.row("Versions", "%s · plugin %s", versions, d.PluginVersion)
	t.versionDetails(d.ServerVersion, nil, d.OldLevels)
	t.managers(d.OtherManagers, 1, d.Operator)
	t.restore(d.Restore)
	t.running(d.Running)
	t.imports(d.Imports)
	t.passwordRotation(d.PasswordRotation)
	t.keytab(d.KeyVersions, d.KeyVersionZero)

	if t.o.Verbose > 0 {
		t.section("Conditions")

		for _, c := range d.Conditions {
			t.line("  %-20s %-8s %s  %s", c.Type, c.Status, c.Reason, c.Message)
		}

		t.expiries(d.Certificates)
	}

	if t.o.Verbose > 1 {
		t.events(d.Events, d.Name)
	}

	t.d = status.Document{Problems: d.Problems, Errors: d.Errors}
	t.backupProblems(d.Backups, d.Writable)
	t.problems()

	if d.Ready || t.o.Verbose > 0 || !strings.HasPrefix(d.State, "missing") {
		t.unseen()
	}
}

// writeInstanceText writes the screen of an instance.
func writeInstanceText(w io.Writer, s *iostreams.IOStreams, d status.InstanceDocument, o textOptions) error {
	t := &text{o: o, s: s}
	t.instance(d)

	return t.flush(w)
}
