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

// wide tells whether the 100-column form is used.
func (o textOptions) wide() bool { return o.Width == 0 || o.Width >= 100 }

// narrow tells whether the table becomes one record per replica.
func (o textOptions) narrow() bool { return o.Width > 0 && o.Width < 72 }

// writeText prints the status of a group. Problems and advice come near the end, where they are closest to the prompt.
func writeText(w io.Writer, s *iostreams.IOStreams, d status.Document, o textOptions) error {
	t := &text{d: d, o: o, s: s}
	t.verdict()
	t.operation()
	t.seeding()
	t.recoveries()

	if d.Operation == nil && v1alpha1.Phase(d.Phase) != v1alpha1.PhaseBlocked {
		t.summary()
	}

	if d.Operation == nil {
		t.inProgress()
	}

	t.restore(d.Restore)
	t.running(d.Running)
	t.imports(d.Imports)
	t.passwordRotation(d.PasswordRotation)
	t.keytab(d.KeyVersions, d.KeyVersionZero)
	t.refusals()
	t.replicas()
	t.databases()
	t.details()
	t.backupProblems(d.Backups, d.Writable)
	t.problems()
	t.advice()
	t.unseen()
	t.next()

	return t.flush(w)
}

type text struct {
	d status.Document
	o textOptions
	s *iostreams.IOStreams
	b strings.Builder
}

func (t *text) flush(w io.Writer) error {
	_, err := io.WriteString(w, iostreams.Wrap(t.s.Plain(t.b.String()), t.o.Width, t.o.Self.Place()))
	return err
}

func (t *text) paint(st iostreams.Style, s string) string { return iostreams.Paint(t.o.Color, st, s) }

func (t *text) line(format string, args ...any) { fmt.Fprintf(&t.b, format+"\n", args...) }

// section starts a paragraph.
func (t *text) section(title string) { t.line("\n%s", title) }

func (t *text) row(label, format string, args ...any) {
	t.line("  %-18s  %s", label, fmt.Sprintf(format, args...))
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

// verdict prints the first line of a group.
func (t *text) verdict() {
	t.oneLine(t.d.Namespace+"/"+t.d.Name, t.d.Verdict(t.o.Now, t.o.wide()))
}

// oneLine prints the first line. On a terminal the reason is truncated so that the line does not wrap.
func (t *text) oneLine(name string, v status.Verdict) {
	mark, st := levelStyle(v.Level)
	v.Reason = iostreams.EscapeLine(v.Reason)
	if t.o.Width > 0 {
		bare := v
		bare.Reason = ""
		v.Reason = humanize.CutEnd(v.Reason,
			max(t.o.Width-len([]rune(mark+" "+name+"  "+v.Word+"   "+bare.Text()))-3, 16))
	}

	t.line("%s",
		strings.TrimRight(fmt.Sprintf("%s %s  %s   %s", t.paint(st, mark), name, t.paint(st, v.Word), v.Text()), " "))
}

func (t *text) summary() {
	d := t.d
	t.section("Summary")

	group := d.Group
	if d.Sequence > 0 {
		if t.o.wide() {
			group += fmt.Sprintf(" · configuration sequence %d, same on %d of %d",
				d.Sequence, d.SequenceAgree, len(d.Replicas))
		} else {
			group += fmt.Sprintf(" · sequence %d, %d of %d agree", d.Sequence, d.SequenceAgree, len(d.Replicas))
		}
	}

	t.row("Availability group", "%s", group)

	primary := cmp.Or(d.Primary, "-")
	switch {
	case d.PrimarySince != nil && t.o.wide():
		primary += fmt.Sprintf(
			" for %s (since %s, %s)",
			humanize.Age(t.o.Now.Sub(*d.PrimarySince)),
			humanize.RFC3339(*d.PrimarySince),
			d.PrimaryBy,
		)
	case d.PrimarySince != nil:
		primary += fmt.Sprintf(" for %s (%s)", humanize.Age(t.o.Now.Sub(*d.PrimarySince)), d.PrimaryBy)
	case d.Primary == "" && d.LastPrimary != "":
		primary += " (last: " + d.LastPrimary + ")"
	}

	if v1alpha1.Phase(d.Phase) != v1alpha1.PhaseStandby { // it has no group yet
		t.row("Primary", "%s", primary)
		t.row("Automatic failover", "%s", d.AutomaticText(t.o.wide()))
		t.outage()
	}

	if health := d.HealthText(t.o.Now, t.o.wide()); health != "" {
		t.row("Health", "%s", health)
	}

	t.fences()
	t.nodes(d.Drain, d.SharedNodes)
	t.endpoints()

	if d.Contained {
		t.row("Contained", "logins and jobs are in %s and %s",
			ag.Contained(d.Group).Master(), ag.Contained(d.Group).MSDB())
	}

	if v1alpha1.Phase(d.Phase) == v1alpha1.PhaseFailingOver {
		return // the operation in progress needs the room
	}

	t.volumes(d.Volumes, d.Replicas)
	t.backups(d.Backups, d.Name)
	t.encryption(d.Encryption)
	t.rotation()

	versions := "SQL Server " + cmp.Or(d.ServerVersion, "-")
	if d.Operator != nil && d.Operator.Version != "" {
		versions += " · operator " + d.Operator.Version
	}

	t.row("Versions", "%s · plugin %s", versions, d.PluginVersion)
	t.versionDetails(d.ServerVersion, d.OtherVersions, d.OldLevels)
	t.managers(d.OtherManagers, len(d.Replicas), d.Operator)
}

func (t *text) fences() {
	for _, r := range t.d.Replicas {
		if !r.Fenced {
			continue
		}

		text := r.Name
		if r.FencedBy != "" {
			text += " by " + r.FencedBy
		}

		if r.FencedSince != nil {
			text += " " + humanize.Age(t.o.Now.Sub(*r.FencedSince)) + " ago"
		}

		switch {
		case r.FenceReason == "":
			t.row("Fenced", "%s", text)
		case t.o.wide():
			t.row("Fenced", "%s: %q", text, r.FenceReason)
		default:
			t.row("Fenced", "%s", text)
			t.row("", "%q", r.FenceReason)
		}
	}
}

// endpoints prints the Services for applications. It leaves out the Service with the group's own name,
// which routes to any replica.
func (t *text) endpoints() {
	d := t.d

	write := d.WriteEndpoint
	read := d.ReadEndpoint
	if v1alpha1.Phase(d.Phase) == v1alpha1.PhaseClosed || v1alpha1.Phase(d.Phase) == v1alpha1.PhaseStandby {
		t.row("Applications use", "%s, which routes to no pod now", write)
		return
	}

	if t.o.wide() && d.Primary != "" {
		write, read = write+" -> "+d.Primary, read+" -> "+cmp.Or(strings.Join(d.Readers(), ", "), "-")
	}

	if d.ReadEndpoint == "" { // there is no read-only Service
		t.row("Applications use", "%s", write)
		return
	}

	t.row("Applications use", "%s · to read %s", write, read)
}

func (t *text) problems() {
	var list []status.Problem
	for _, p := range t.d.Problems {
		if len(t.d.Refusals) > 0 &&
			t.d.BlockedReason != "" &&
			p.Reason == t.d.BlockedReason &&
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

	t.section("Problems")

	for _, p := range list {
		t.line(
			"  %s  %s", t.paint(iostreams.StyleYellow, p.Code), strings.ReplaceAll(p.Message, "\n", "\n             "),
		)

		for _, f := range p.Fix {
			t.line("               %s", f)
		}
	}
}

func (t *text) advice() {
	if len(t.d.Advice) == 0 {
		return
	}

	t.section("What you can do, safest first")

	for i, a := range t.d.Advice {
		t.line("  %d  %s", i+1, a.Text)

		for _, l := range append(append([]string{}, a.Details...), a.Commands...) {
			t.line("       %s", l)
		}
	}
}

// unseen prints the sources that could not be read. Without -v it leaves out the managers of replicas that the table
// already shows as not ready.
func (t *text) unseen() {
	down := map[string]bool{}
	for _, r := range t.d.Replicas {
		down["manager/"+r.Name] = !r.Ready
	}

	first := true
	for _, e := range t.d.Errors {
		if down[e.Source] && t.o.Verbose == 0 {
			continue
		}

		if first {
			t.line("")
			first = false
		}

		t.line("Not available  %s", e.Message)
	}
}

func (t *text) next() {
	moving := []v1alpha1.Phase{
		v1alpha1.PhaseFailingOver, v1alpha1.PhaseSwitchingOver, v1alpha1.PhaseBootstrapping, v1alpha1.PhaseStarting,
		v1alpha1.PhaseRestoring,
	}
	if slices.Contains(moving, v1alpha1.Phase(t.d.Phase)) {
		t.line("\nNext  Nothing to do. To follow it: %s", t.o.Self.Command("status", t.d.Name, "-w"))
	}
}
