package status

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// textOptions controls the layout of the text output.
type textOptions struct {
	Width   int // columns; 0 in a pipe: nothing is left out or cut
	Color   bool
	Verbose int
	Now     time.Time
	Self    cmdline.Program
}

// isWide tells whether the 100-column form is used.
func (o textOptions) isWide() bool { return o.Width == 0 || o.Width >= 100 }

// isNarrow tells whether the table becomes one record per replica.
func (o textOptions) isNarrow() bool { return o.Width > 0 && o.Width < 72 }

// writeGroupText prints the status of a group. Problems and advice come near the end, where they are closest to the prompt.
func writeGroupText(w io.Writer, s *iostreams.IOStreams, d status.Document, o textOptions) error {
	t := &textPrinter{doc: d, options: o, streams: s}
	t.overallState()
	t.printOperation()
	t.printSeeding()
	t.printRecoveries()

	if d.Operation == nil && v1alpha1.Phase(d.Phase) != v1alpha1.PhaseBlocked {
		t.printSummary()
	}

	if d.Operation == nil {
		t.printFindings()
	}

	t.printRestore(d.Restore)
	t.printRunningWork(d.Running)
	t.printImports(d.Imports)
	t.printPasswordRotation(d.PasswordRotation)
	t.printKeytab(d.KeyVersions, d.KeyVersionZero)
	t.printRefusals()
	t.printReplicas()
	t.printDatabases()
	t.printVerboseSections()
	t.printBackupProblems(d.Backups, d.Writable)
	t.printProblems()
	t.printAdvice()
	t.printReadErrors()
	t.printWatchHint()

	return t.flushTo(w)
}

type textPrinter struct {
	doc     status.Document
	options textOptions
	streams *iostreams.IOStreams
	buffer  strings.Builder
}

func (t *textPrinter) flushTo(w io.Writer) error {
	_, err := io.WriteString(w, iostreams.Wrap(t.streams.Plain(t.buffer.String()), t.options.Width, t.options.Self.Place()))
	return err
}

func (t *textPrinter) applyStyle(st iostreams.Style, s string) string {
	return iostreams.Paint(t.options.Color, st, s)
}

func (t *textPrinter) printLine(format string, args ...any) {
	fmt.Fprintf(&t.buffer, format+"\n", args...)
}

// startSection starts a paragraph.
func (t *textPrinter) startSection(title string) { t.printLine("\n%s", title) }

func (t *textPrinter) printRow(label, format string, args ...any) {
	t.printLine("  %-18s  %s", label, fmt.Sprintf(format, args...))
}

func levelStyle(l status.Level) (string, iostreams.Style) {
	switch l {
	case status.LevelOK:
		return "✔", iostreams.StyleGreen
	case status.LevelBad:
		return "✖", iostreams.StyleRed
	case status.LevelWarn:
	}

	return "!", iostreams.StyleYellow
}

// overallState prints the first line of a group.
func (t *textPrinter) overallState() {
	t.printVerdict(t.doc.Namespace+"/"+t.doc.Name, t.doc.Verdict(t.options.Now, t.options.isWide()))
}

// printVerdict prints the first line. On a terminal the reason is truncated so that the line does not wrap.
func (t *textPrinter) printVerdict(name string, v status.Verdict) {
	mark, st := levelStyle(v.Level)
	v.Reason = iostreams.EscapeLine(v.Reason)
	if t.options.Width > 0 {
		bare := v
		bare.Reason = ""
		v.Reason = humanize.CutEnd(v.Reason,
			max(t.options.Width-len([]rune(mark+" "+name+"  "+v.Word+"   "+bare.Text()))-3, 16))
	}

	t.printLine("%s",
		strings.TrimRight(fmt.Sprintf("%s %s  %s   %s", t.applyStyle(st, mark), name, t.applyStyle(st, v.Word), v.Text()), " "))
}

func (t *textPrinter) printSummary() {
	d := t.doc
	t.startSection("Summary")

	group := d.Group
	if d.Sequence > 0 {
		if t.options.isWide() {
			group += fmt.Sprintf(" · configuration sequence %d, same on %d of %d",
				d.Sequence, d.SequenceAgree, len(d.Replicas))
		} else {
			group += fmt.Sprintf(" · sequence %d, %d of %d agree", d.Sequence, d.SequenceAgree, len(d.Replicas))
		}
	}

	t.printRow("Availability group", "%s", group)

	primary := cmp.Or(d.Primary, "-")
	switch {
	case d.PrimarySince != nil && t.options.isWide():
		primary += fmt.Sprintf(
			" for %s (since %s, %s)",
			humanize.Age(t.options.Now.Sub(*d.PrimarySince)),
			humanize.RFC3339(*d.PrimarySince),
			d.PrimaryBy,
		)
	case d.PrimarySince != nil:
		primary += fmt.Sprintf(" for %s (%s)", humanize.Age(t.options.Now.Sub(*d.PrimarySince)), d.PrimaryBy)
	case d.Primary == "" && d.LastPrimary != "":
		primary += " (last: " + d.LastPrimary + ")"
	}

	if v1alpha1.Phase(d.Phase) != v1alpha1.PhaseStandby { // it has no group yet
		t.printRow("Primary", "%s", primary)
		t.printRow("Automatic failover", "%s", d.AutomaticText(t.options.isWide()))
		t.printOutageEstimate()
	}

	if health := d.HealthText(t.options.Now, t.options.isWide()); health != "" {
		t.printRow("Health", "%s", health)
	}

	t.printFences()
	t.printNodes(d.Drain, d.SharedNodes)
	t.printEndpoints()

	if d.Contained {
		t.printRow("Contained", "logins and jobs are in %s and %s",
			ag.Contained(d.Group).Master(), ag.Contained(d.Group).MSDB())
	}

	if v1alpha1.Phase(d.Phase) == v1alpha1.PhaseFailingOver {
		return // the operation in progress needs the room
	}

	t.printVolumes(d.Volumes, d.Replicas)
	t.printBackups(d.Backups, d.Name)
	t.printEncryption(d.Encryption)
	t.printCertificateRotation()

	versions := "SQL Server " + cmp.Or(d.ServerVersion, "-")
	if d.Operator != nil && d.Operator.Version != "" {
		versions += " · operator " + d.Operator.Version
	}

	t.printRow("Versions", "%s · plugin %s", versions, d.PluginVersion)
	t.printVersionDetails(d.ServerVersion, d.OtherVersions, d.OldLevels)
	t.printManagerVersions(d.OtherManagers, len(d.Replicas), d.Operator)
}

func (t *textPrinter) printFences() {
	for _, r := range t.doc.Replicas {
		if !r.Fenced {
			continue
		}

		text := r.Name
		if r.FencedBy != "" {
			text += " by " + r.FencedBy
		}

		if r.FencedSince != nil {
			text += " " + humanize.Age(t.options.Now.Sub(*r.FencedSince)) + " ago"
		}

		switch {
		case r.FenceReason == "":
			t.printRow("Fenced", "%s", text)
		case t.options.isWide():
			t.printRow("Fenced", "%s: %q", text, r.FenceReason)
		default:
			t.printRow("Fenced", "%s", text)
			t.printRow("", "%q", r.FenceReason)
		}
	}
}

// printEndpoints prints the Services for applications. It leaves out the Service with the group's own name,
// which routes to any replica.
func (t *textPrinter) printEndpoints() {
	d := t.doc

	write := d.WriteEndpoint
	read := d.ReadEndpoint
	if v1alpha1.Phase(d.Phase) == v1alpha1.PhaseClosed || v1alpha1.Phase(d.Phase) == v1alpha1.PhaseStandby {
		t.printRow("Applications use", "%s, which routes to no pod now", write)
		return
	}

	if t.options.isWide() && d.Primary != "" {
		write, read = write+" -> "+d.Primary, read+" -> "+cmp.Or(strings.Join(d.Readers(), ", "), "-")
	}

	if d.ReadEndpoint == "" { // there is no read-only Service
		t.printRow("Applications use", "%s", write)
		return
	}

	t.printRow("Applications use", "%s · to read %s", write, read)
}

func (t *textPrinter) printProblems() {
	var list []status.Problem
	for _, p := range t.doc.Problems {
		if len(t.doc.Refusals) > 0 &&
			t.doc.BlockedReason != "" &&
			p.Reason == t.doc.BlockedReason &&
			!strings.Contains(p.Message, advice.NotReplaced) {
			continue // "Why failover is blocked" has it
		}

		if !p.OfBackups() { // the lines about backups have it
			list = append(list, p)
		}
	}

	if len(list) == 0 {
		return
	}

	t.startSection("Problems")

	for _, p := range list {
		t.printLine(
			"  %s  %s", t.applyStyle(iostreams.StyleYellow, p.Code), strings.ReplaceAll(p.Message, "\n", "\n             "),
		)

		for _, f := range p.Fix {
			t.printLine("               %s", f)
		}
	}
}

func (t *textPrinter) printAdvice() {
	if len(t.doc.Advice) == 0 {
		return
	}

	t.startSection("What you can do, safest first")

	for i, a := range t.doc.Advice {
		t.printLine("  %d  %s", i+1, a.Text)

		for _, l := range append(append([]string{}, a.Details...), a.Commands...) {
			t.printLine("       %s", l)
		}
	}
}

// printReadErrors prints the sources that could not be read. Without -v it leaves out the managers of replicas that the table
// already shows as not ready.
func (t *textPrinter) printReadErrors() {
	down := map[string]bool{}
	for _, r := range t.doc.Replicas {
		down["manager/"+r.Name] = !r.Ready
	}

	first := true
	for _, e := range t.doc.Errors {
		if down[e.Source] && t.options.Verbose == 0 {
			continue
		}

		if first {
			t.printLine("")
			first = false
		}

		t.printLine("Not available  %s", e.Message)
	}
}

func (t *textPrinter) printWatchHint() {
	moving := []v1alpha1.Phase{
		v1alpha1.PhaseFailingOver, v1alpha1.PhaseSwitchingOver, v1alpha1.PhaseBootstrapping, v1alpha1.PhaseStarting,
		v1alpha1.PhaseRestoring,
	}
	if slices.Contains(moving, v1alpha1.Phase(t.doc.Phase)) {
		t.printLine("\nNext  Nothing to do. To follow it: %s", t.options.Self.Command("status", t.doc.Name, "-w"))
	}
}
