package status

import (
	"cmp"
	"io"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// printInstance prints the whole screen of a standalone instance: the first line, the diagnosis, the summary, the work
// in progress, and the details of -v and -vv.
func (t *textPrinter) printInstance(doc status.InstanceDocument) {
	t.printFirstLine(doc.Namespace+"/"+doc.Name, doc.FirstLine(t.options.isWide()))
	t.printDiagnosis(doc.Diagnosis)

	if !t.showsOnlyTrouble(doc.Trouble) || doc.Hibernation != nil {
		t.printInstanceSummary(doc)
	} else {
		t.printCostOfFailingBackups(doc.Backups, doc.Diagnosis)
	}

	t.printRestore(doc.Restore)
	t.printRunningWork(doc.WithoutStalled(doc.Running))
	t.printImports(doc.Imports)
	t.printRecentCrashes(doc.RecentCrashes, doc.Name)
	t.printPasswordRotation(doc.PasswordRotation)
	t.printKeytab(doc.KeyVersions, doc.KeyVersionZero)

	if t.options.Verbose > 0 || doc.Diagnosis.LacksFindings() {
		t.startSection("Conditions")

		for _, c := range doc.Conditions {
			t.printLine("  %-20s %-8s %s  %s", c.Type, c.Status, c.Reason, c.Message)
		}
	}

	if t.options.Verbose > 0 {
		t.printRestorable(doc.Backups)
		t.printTLSCertificates(doc.Certificates)
	}

	if t.options.Verbose > 1 {
		t.printEvents(doc.Events, doc.Name)
	}

	t.printBackupNotes(doc.Backups, doc.Diagnosis)

	// If the pod is not ready, the failure to reach its instance manager is no news.
	t.doc = status.Document{Trouble: doc.Trouble}
	if doc.Ready || t.options.Verbose > 0 || doc.Diagnosis.Writes == diagnosis.WritesOK {
		t.printReadErrors()
	}
}

func (t *textPrinter) printInstanceSummary(doc status.InstanceDocument) {
	t.startSection("Summary")
	t.printLongReason()
	t.printHibernation(doc.Hibernation)
	t.printRow("Server", "%s", cmp.Or(doc.State, "-"))
	t.printRow("Applications use", "%s", cmp.Or(doc.Endpoint, "-"))

	pod := doc.Name + "-0"
	if doc.Since != nil {
		pod += " for " + humanize.Age(t.options.Now.Sub(*doc.Since))
	}

	if doc.Since != nil || doc.ExpectsServers() {
		t.printRow("Pod", "%s on %s", pod, cmp.Or(doc.Node, "-"))
	}

	t.printVolumes(doc.Volumes, nil)
	t.printNodes(doc.Drain, nil)
	t.printBackups(doc.Backups, doc.Name)
	t.printEncryption(doc.Encryption)
	t.printDeletionProtection(doc.DeletionProtection)

	t.printVersions(doc.Software)
	t.printVersionDetails(doc.ServerVersion, nil, doc.OldLevels)
	t.printManagerVersions(doc.OtherManagers, 1, doc.Operator)
}

// writeInstanceText writes the screen of an instance.
func writeInstanceText(
	w io.Writer,
	streams *iostreams.IOStreams,
	doc status.InstanceDocument,
	options textOptions,
) error {
	printer := &textPrinter{options: options, streams: streams}
	printer.printInstance(doc)

	return printer.flushTo(w)
}
