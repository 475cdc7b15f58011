package status

import (
	"cmp"
	"io"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// printInstance writes the screen of a standalone instance.
func (t *textPrinter) printInstance(d status.InstanceDocument) {
	t.printVerdict(d.Namespace+"/"+d.Name, d.Verdict(t.options.isWide()))
	t.startSection("Summary")
	t.printRow("Server", "%s", cmp.Or(d.State, "-"))
	t.printRow("Applications use", "%s", cmp.Or(d.Endpoint, "-"))

	pod := d.Name + "-0"
	if d.Since != nil {
		pod += " for " + humanize.Age(t.options.Now.Sub(*d.Since))
	}

	t.printRow("Pod", "%s on %s", pod, cmp.Or(d.Node, "-"))
	t.printVolumes(d.Volumes, nil)
	t.printNodes(d.Drain, nil)
	t.printBackups(d.Backups, d.Name)
	t.printEncryption(d.Encryption)

	versions := "SQL Server " + cmp.Or(d.ServerVersion, "-")
	if d.Operator != nil && d.Operator.Version != "" {
		versions += " · operator " + d.Operator.Version
	}

	t.printRow("Versions", "%s · plugin %s", versions, d.PluginVersion)
	t.printVersionDetails(d.ServerVersion, nil, d.OldLevels)
	t.printManagerVersions(d.OtherManagers, 1, d.Operator)
	t.printRestore(d.Restore)
	t.printRunningWork(d.Running)
	t.printImports(d.Imports)
	t.printPasswordRotation(d.PasswordRotation)
	t.printKeytab(d.KeyVersions, d.KeyVersionZero)

	if t.options.Verbose > 0 {
		t.startSection("Conditions")

		for _, c := range d.Conditions {
			t.printLine("  %-20s %-8s %s  %s", c.Type, c.Status, c.Reason, c.Message)
		}

		t.printTLSCertificates(d.Certificates)
	}

	if t.options.Verbose > 1 {
		t.printEvents(d.Events, d.Name)
	}

	t.doc = status.Document{Problems: d.Problems, Errors: d.Errors}
	t.printBackupProblems(d.Backups, d.Writable)
	t.printProblems()

	if d.Ready || t.options.Verbose > 0 || !strings.HasPrefix(d.State, "missing") {
		t.printReadErrors()
	}
}

// writeInstanceText writes the screen of an instance.
func writeInstanceText(w io.Writer, s *iostreams.IOStreams, d status.InstanceDocument, o textOptions) error {
	t := &textPrinter{options: o, streams: s}
	t.printInstance(d)

	return t.flushTo(w)
}
