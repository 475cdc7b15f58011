package status

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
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
	// IsWatching is true with -w.
	IsWatching bool
}

const (
	// minWideColumns is the terminal width from which the long wording and all columns are shown.
	minWideColumns = 100
	// minTableColumns is the terminal width that the table of replicas needs.
	minTableColumns = 72
	// labelFormat pads the label of a row, and labelColumns is the width of the result.
	labelFormat  = "  %-18s  "
	labelColumns = 22
	// firstLineFormat takes the mark, the name, the headline and the rest.
	firstLineFormat = "%s %s  %s   %s"
)

// isWide reports whether there is room for the long wording and all columns.
func (o textOptions) isWide() bool { return o.Width == 0 || o.Width >= minWideColumns }

// isNarrow reports whether the replicas are printed as one record each, because their table does not fit.
func (o textOptions) isNarrow() bool { return o.Width > 0 && o.Width < minTableColumns }

// withRule returns a message as it is printed. The safety rule behind it is for -v.
func (o textOptions) withRule(rule, message string) string {
	if o.Verbose == 0 {
		return message
	}

	return ag.RefusalText(ag.Rule(rule), message)
}

// writeGroupText prints the status of a group: the diagnosis, the work in progress and the replicas.
func writeGroupText(w io.Writer, streams *iostreams.IOStreams, doc status.Document, options textOptions) error {
	printer := &textPrinter{doc: doc, options: options, streams: streams}
	printer.printGroupVerdict()

	printer.printDiagnosis(doc.Diagnosis)

	if doc.Hibernation.IsInEffect() {
		printer.printHibernatedGroup()
		return printer.flushTo(w)
	}

	isBrief := printer.showsOnlyTrouble(doc.Trouble)
	hasSummary := doc.Operation == nil && !isBrief
	if !hasSummary && printer.longReason != "" {
		printer.printLine("")
		printer.printLongReason()
	}

	printer.printOperation()
	printer.printSeeding()
	printer.printRecoveries()

	if hasSummary {
		printer.printSummary()
	}

	if hasSummary || (doc.Operation == nil && diagnosis.IsChangingRoles(v1alpha1.Phase(doc.Phase))) {
		printer.printFindings()
	}

	printer.printRestore(doc.Restore)
	printer.printRunningWork(doc.DistinctWork())
	printer.printImports(doc.Imports)
	printer.printRecentCrashes(doc.RecentCrashes, doc.Name)
	printer.printPasswordRotation(doc.PasswordRotation)

	if !isBrief {
		printer.printKeytab(doc.KeyVersions, doc.KeyVersionZero)
		printer.printRefusals()
	}

	printer.printReplicas()
	printer.printSwitchoverOnlyTargets()
	printer.printOverriddenFailoverModes()

	if isBrief {
		printer.printCostOfFailingBackups(doc.Backups, doc.Diagnosis)
	} else {
		printer.printDatabases()
	}

	printer.printVerboseSections()
	printer.printBackupNotes(doc.Backups, doc.Diagnosis)
	printer.printReadErrors()
	printer.printWatchHint()

	return printer.flushTo(w)
}

// GroupText returns what status prints for a group, in a pipe and without flags.
func GroupText(doc status.Document, self cmdline.Program, now time.Time) (string, error) {
	var text strings.Builder
	err := writeGroupText(&text, &iostreams.IOStreams{}, doc, textOptions{Now: now, Self: self})

	return text.String(), err
}

// textPrinter collects the text of one screen in a buffer.
type textPrinter struct {
	doc     status.Document
	options textOptions
	streams *iostreams.IOStreams
	// buffer has the newest lines, which are still to be wrapped. finished has those before them.
	buffer, finished strings.Builder
	// longReason is the reason that did not fit on the first line, or "".
	longReason string
}

// flushTo writes the collected text, wrapped to the width of the terminal.
func (t *textPrinter) flushTo(w io.Writer) error {
	t.wrapBuffer()
	_, err := io.WriteString(w, t.finished.String())

	return err
}

func (t *textPrinter) wrapBuffer() {
	t.finished.WriteString(
		iostreams.Wrap(t.streams.Plain(t.buffer.String()), t.options.Width, t.options.Self.TrailingFlags()))
	t.buffer.Reset()
}

// printVerbatim appends a line that is not wrapped.
func (t *textPrinter) printVerbatim(line string) {
	t.wrapBuffer()
	t.finished.WriteString(line + "\n")
}

// applyStyle returns the text in the given color or weight, or unchanged if colors are off.
func (t *textPrinter) applyStyle(style iostreams.Style, text string) string {
	return iostreams.Paint(t.options.Color, style, text)
}

// printLine appends one formatted line to the screen.
func (t *textPrinter) printLine(format string, args ...any) {
	fmt.Fprintf(&t.buffer, format+"\n", args...)
}

// startSection starts a paragraph.
func (t *textPrinter) startSection(title string) { t.printLine("\n%s", title) }

// printRow prints a label and its value, aligned with the other rows. An empty label continues the previous row.
func (t *textPrinter) printRow(label, format string, args ...any) {
	t.printLine("  %-18s  %s", label, fmt.Sprintf(format, args...))
}

// levelStyle returns the mark and the color that stand for a level, such as a green check mark for OK.
func levelStyle(level status.Level) (string, iostreams.Style) {
	switch level {
	case status.LevelOK:
		return "✔", iostreams.StyleGreen
	case status.LevelBad:
		return "✖", iostreams.StyleRed
	case status.LevelWarn:
	}

	return "!", iostreams.StyleYellow
}

// printGroupVerdict prints the first line of a group.
func (t *textPrinter) printGroupVerdict() {
	name := t.doc.Namespace + "/" + t.doc.Name

	line := t.doc.FirstLine(t.options.Now, t.options.isWide())
	if line.Reason == "" && !t.fitsOnOneLine(fmt.Sprintf(firstLineFormat, "!", name, line.Word(), line.Text())) {
		line = t.doc.FirstLine(t.options.Now, false)
	}

	t.printFirstLine(name, line)
}

// printFirstLine prints the first line. A reason for which it has no room is left to printLongReason.
func (t *textPrinter) printFirstLine(name string, line status.FirstLine) {
	mark, style := levelStyle(line.Level)
	line.Reason = iostreams.EscapeLine(line.Reason)

	if !t.fitsOnOneLine(fmt.Sprintf(firstLineFormat, mark, name, line.Word(), line.Text())) {
		if !line.IsAboutCause {
			t.longReason = line.Reason
		}

		line.Reason = ""
	}

	text := fmt.Sprintf(firstLineFormat,
		t.applyStyle(style, mark), name, t.applyStyle(style, line.Word()), line.Text())
	t.printLine("%s", strings.TrimRight(text, " "))
}

// printLongReason prints the reason as a row, if the first line had no room for it.
func (t *textPrinter) printLongReason() {
	if t.longReason != "" {
		t.printWrappedRow("Reason", t.longReason)
	}
}

// fitsOnOneLine reports whether the terminal can show a text without wrapping it.
func (t *textPrinter) fitsOnOneLine(text string) bool {
	return t.options.Width == 0 || utf8.RuneCountInString(t.streams.Plain(text)) <= t.options.Width
}

// printWrappedRow prints a label and its text, aligned with the other rows. A long text wraps, and its further lines
// are indented past the label.
func (t *textPrinter) printWrappedRow(label, text string) {
	t.printWithHangingIndent(fmt.Sprintf(labelFormat, label), labelColumns, text)
}

// printSummary prints the section Summary of a group.
func (t *textPrinter) printSummary() {
	doc := t.doc
	t.startSection("Summary")

	// A failover needs the room, and its findings give the cause in full.
	if v1alpha1.Phase(doc.Phase) != v1alpha1.PhaseFailingOver || len(doc.Findings) == 0 {
		t.printLongReason()
	}

	t.printRow("Availability group", "%s", t.groupText())

	if v1alpha1.Phase(doc.Phase) != v1alpha1.PhaseStandby { // a standby has no primary yet
		t.printRow("Primary", "%s", t.primaryText())
		t.printRow("Automatic failover", "%s", doc.AutomaticText(t.options.isWide()))
		t.printOutageEstimate()

		if pending := doc.PendingDurabilityText(); pending != "" {
			t.printWrappedRow("Durability", pending)
		}
	}

	if health := doc.HealthText(t.options.Now, t.options.isWide()); health != "" {
		t.printRow("Health", "%s", health)
	}

	t.printHibernation(doc.Hibernation)
	t.printFences()
	t.printNodes(doc.Drain, doc.SharedNodes)
	t.printEndpoints()

	if doc.Contained {
		t.printRow("Contained", "logins and jobs are in %s and %s",
			ag.Contained(doc.Group).Master(), ag.Contained(doc.Group).MSDB())
	}

	if v1alpha1.Phase(doc.Phase) == v1alpha1.PhaseFailingOver {
		return // the operation in progress needs the room
	}

	t.printVolumes(doc.Volumes, doc.Replicas)
	t.printOutdatedClasses(doc.OutdatedClasses)
	t.printOversizedVolumes(doc.OversizedVolumes)
	t.printBackups(doc.Backups, doc.Name)
	t.printEncryption(doc.Encryption)
	t.printDeletionProtection(doc.DeletionProtection)
	t.printCertificateRotation()

	t.printVersions(doc.Software)
	t.printVersionDetails(doc.ServerVersion, doc.OtherVersions, doc.OldLevels)
	t.printManagerVersions(doc.OtherManagers, len(doc.Replicas), doc.Operator)
}

// groupText returns the name of the availability group in SQL Server. If the configuration sequence number is known, it
// adds that number and how many replicas have it.
func (t *textPrinter) groupText() string {
	doc := t.doc

	group := doc.Group
	if doc.Sequence > 0 {
		if t.options.isWide() {
			group += fmt.Sprintf(" · configuration sequence %d, same on %d of %d",
				doc.Sequence, doc.SequenceAgree, len(doc.Replicas))
		} else {
			group += fmt.Sprintf(" · sequence %d, %d of %d agree", doc.Sequence, doc.SequenceAgree, len(doc.Replicas))
		}
	}

	return group
}

// primaryText names the primary, and says since when and through which role change it has that role. If there is no
// primary, it names the last one.
func (t *textPrinter) primaryText() string {
	doc := t.doc

	primary := cmp.Or(doc.Primary, "-")
	switch {
	case doc.PrimarySince != nil && t.options.isWide():
		primary += fmt.Sprintf(
			" for %s (since %s, %s)",
			humanize.Age(t.options.Now.Sub(*doc.PrimarySince)),
			humanize.RFC3339(*doc.PrimarySince),
			doc.PrimaryBy,
		)
	case doc.PrimarySince != nil:
		primary += fmt.Sprintf(" for %s (%s)", humanize.Age(t.options.Now.Sub(*doc.PrimarySince)), doc.PrimaryBy)
	case doc.Primary == "" && doc.LastPrimary != "":
		primary += " (last: " + doc.LastPrimary + ")"
	}

	return primary
}

// printFences prints a row for each fenced replica: who fenced it, when and why.
func (t *textPrinter) printFences() {
	for _, replica := range t.doc.Replicas {
		if !replica.Fenced {
			continue
		}

		text := replica.Name
		if replica.FencedBy != "" {
			text += " by " + replica.FencedBy
		}

		if replica.FencedSince != nil {
			text += " " + humanize.Age(t.options.Now.Sub(*replica.FencedSince)) + " ago"
		}

		switch {
		case replica.FenceReason == "":
			t.printRow("Fenced", "%s", text)
		case t.options.isWide():
			t.printRow("Fenced", "%s: %q", text, replica.FenceReason)
		default:
			t.printRow("Fenced", "%s", text)
			t.printRow("", "%q", replica.FenceReason)
		}
	}
}

// printEndpoints prints the Services for applications. It leaves out the Service with the group's own name,
// which routes to any replica.
func (t *textPrinter) printEndpoints() {
	doc := t.doc

	write := doc.WriteEndpoint
	read := doc.ReadEndpoint
	if v1alpha1.Phase(doc.Phase) == v1alpha1.PhaseClosed || v1alpha1.Phase(doc.Phase) == v1alpha1.PhaseStandby {
		t.printRow("Applications use", "%s, which routes to no pod now", write)
		return
	}

	if t.options.isWide() && doc.Primary != "" {
		write += describeRoute(doc.Writers())
		read += describeRoute(doc.ReadsLeadTo)
	}

	if doc.ReadEndpoint == "" { // there is no read-only Service
		t.printRow("Applications use", "%s", write)
		return
	}

	t.printRow("Applications use", "%s · to read %s", write, read)
}

// describeRoute returns an arrow to the pods that a Service routes to. It returns "" for nil, which means unknown.
func describeRoute(pods []string) string {
	if pods == nil {
		return ""
	}

	return " -> " + cmp.Or(strings.Join(pods, ", "), "no pod")
}

// printReadErrors prints the sources that could not be read. Without -v it leaves out the managers of replicas that the
// table already shows as not ready.
func (t *textPrinter) printReadErrors() {
	isOfUnreadyReplica := map[string]bool{}
	for _, r := range t.doc.Replicas {
		isOfUnreadyReplica["manager/"+r.Name] = !r.Ready
	}

	first := true
	for _, readError := range t.doc.Errors {
		if isOfUnreadyReplica[readError.Source] && t.options.Verbose == 0 {
			continue
		}

		if first {
			t.printLine("")
			first = false
		}

		t.printLine("Not available  %s", readError.Message)
	}
}

// printWatchHint suggests status -w while the group is in a phase that ends by itself, such as a switchover.
func (t *textPrinter) printWatchHint() {
	transientPhases := []v1alpha1.Phase{
		v1alpha1.PhaseFailingOver, v1alpha1.PhaseSwitchingOver, v1alpha1.PhaseBootstrapping, v1alpha1.PhaseStarting,
		v1alpha1.PhaseRestoring, v1alpha1.PhaseProgressing, v1alpha1.PhaseHibernating, v1alpha1.PhaseWaking,
	}
	if t.options.IsWatching || !slices.Contains(transientPhases, v1alpha1.Phase(t.doc.Phase)) {
		return
	}

	whatToDo := "Nothing to do. "

	switch {
	case t.doc.DeadlineApplies(t.options.Now) && t.options.Now.After(*t.doc.Operation.Deadline):
		whatToDo = "This takes longer than its limit. Check that the target runs. "
	case t.doc.HasCondition(v1alpha1.ConditionConfigured, v1alpha1.ReasonUnschedulable):
		whatToDo = "A pod waits for a node. Unless an autoscaler adds one, that needs you. "
	case len(t.doc.Diagnosis.Causes) > 0:
		whatToDo = ""
	}

	t.printLine("\nNext  %sTo follow it: %s", whatToDo, t.options.Self.Command("status", t.doc.Name, "-w"))
}
