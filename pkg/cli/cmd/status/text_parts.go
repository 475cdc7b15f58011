package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

func (t *textPrinter) printOperation() {
	op := t.doc.Operation
	if op == nil {
		return
	}

	var head []string
	if op.Cause != "" {
		if t.options.isWide() {
			head = append(head, "cause: "+op.Cause)
		} else {
			head = append(head, op.Cause)
		}
	} else {
		head = append(head, cmp.Or(op.From, "none")+" -> "+cmp.Or(op.Target, "-"))
	}

	switch {
	case op.Started != nil && t.options.isWide():
		head = append(head, "started "+humanize.RFC3339(*op.Started))
	case op.Started != nil && op.Deadline != nil:
		head = append(head, "limit "+humanize.Age(op.Deadline.Sub(*op.Started)))
	}

	head = append(head, "id "+op.ID)
	t.startSection(op.Title() + "  " + strings.Join(head, " · "))

	for _, s := range op.Steps {
		t.printLine("  %s %6s  %s", t.applyStyle(iostreams.StyleGreen, "✔"), "+"+humanize.Seconds(int64(s.After)), s.What)
	}

	t.printLine("  %s %6s  %s", t.applyStyle(iostreams.StyleBold, "▸"), "", t.applyStyle(iostreams.StyleBold, op.Now))
	t.printFindings()

	for _, n := range op.Next {
		t.printLine("  %s %6s  %s", t.applyStyle(iostreams.StyleDim, "·"), "", t.applyStyle(iostreams.StyleDim, n))
	}
}

// printSeeding shows each database of the replicas that are being seeded.
func (t *textPrinter) printSeeding() {
	for _, s := range t.doc.Seeding {
		head := fmt.Sprintf("Seeding  %s <- %s · %d of %d databases done", s.Replica, s.From, s.Done, s.Total)
		if s.Started != nil && t.options.isWide() {
			head += " · started " + humanize.RFC3339(*s.Started)
		}

		t.startSection(head)

		bar := 20
		if !t.options.isWide() {
			bar = 10
		}

		grid := ui.Table{
			Header: []string{"DATABASE", "STATE", "PROGRESS", "COPIED", "RATE", "LEFT", "TRY"},
			Right:  []string{"COPIED", "RATE", "LEFT", "TRY"},
			Whole:  []string{"PROGRESS", "COPIED", "RATE", "LEFT", "TRY"},
			Width:  t.options.Width,
			Paint: func(column, cell string, row int) string {
				if column == "STATE" && (cell == "retry" || cell == "failed") {
					return t.applyStyle(iostreams.StyleYellow, cell)
				}

				return cell
			},
		}
		for _, x := range s.Databases {
			grid.Rows = append(grid.Rows, []string{
				x.Database, x.State, formatProgressBar(x, bar), formatCopied(x), formatRate(x), formatTimeLeft(x), fmt.Sprint(max(1, x.Attempts)),
			})
		}

		t.buffer.WriteString(grid.String())

		for _, x := range s.Databases {
			if x.FromStore {
				t.buffer.WriteString(x.Database + " comes from the backup store.\n")
			} else if x.StoreFailure != "" {
				t.buffer.WriteString(x.Database + " cannot come from the backup store: " + x.StoreFailure + "\n")
			}
		}
	}
}

func formatProgressBar(x status.SeedingStatus, width int) string {
	share, known := x.Share()
	if !known {
		return "?"
	}

	full := int(share * float64(width))

	return strings.Repeat("█", full) + strings.Repeat("░", width-full) + fmt.Sprintf(" %3.0f%%", share*100)
}

func formatCopied(x status.SeedingStatus) string {
	if x.Transferred == nil || x.Size == nil {
		return "-"
	}

	return humanize.PartOfSize(*x.Transferred, *x.Size)
}

func formatRate(x status.SeedingStatus) string {
	if x.Rate == nil || *x.Rate == 0 {
		return "-"
	}

	return humanize.Size(*x.Rate) + "/s"
}

func formatTimeLeft(x status.SeedingStatus) string {
	if x.LeftSeconds == nil {
		return "-"
	}

	return humanize.Age(time.Duration(*x.LeftSeconds * float64(time.Second)))
}

// printRefusals prints why failover is blocked, or which replicas are candidates.
func (t *textPrinter) printRefusals() {
	d := t.doc
	if len(d.Refusals) == 0 {
		return
	}

	switch {
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseBlocked:
		head := "Why failover is blocked   " + d.BlockedReason
		if d.BlockedSince != nil && t.options.isWide() {
			head += " since " + humanize.RFC3339(*d.BlockedSince)
		}

		t.startSection(strings.TrimRight(head, " "))
	case d.Operation == nil:
		t.startSection("Failover candidates")
	default:
		return // the operation has its own paragraph
	}

	width := 0
	for _, r := range d.Replicas {
		width = max(width, len(r.Name))
	}

	for _, r := range d.Refusals {
		t.printLine("  %-*s  %s", width, cmp.Or(r.Replica, "group"), r.Text())
	}

	if k := d.CommitsWaitFor; k != nil && v1alpha1.Phase(d.Phase) == v1alpha1.PhaseBlocked {
		text := fmt.Sprintf("waited for %d %s: every acknowledged commit is on at least that many other replicas",
			*k, humanize.Plural(*k, "secondary", "secondaries"))
		if *k == 0 {
			text = "did not require a secondary: the newest ones may exist only on the old primary"
		}

		t.printLine("  %-*s  %s", width, "commits", text)
	}
}

func (t *textPrinter) printReplicas() {
	t.startSection("Replicas")

	if t.options.isNarrow() {
		for _, r := range t.doc.Replicas {
			t.printLine("  %s", t.applyStyle(iostreams.StyleBold, r.Name))
			t.printLine("    role         %s (%s)", r.Role, r.Mode)
			t.printLine("    state        %s", cmp.Or(r.State, "-"))
			t.printLine("    if promoted  %s", r.IfPromoted)
			t.printLine("    send queue   %s", formatMeasurement(r.SendQueue, r, humanize.Size))
			t.printLine("    redo queue   %s", formatMeasurement(r.RedoQueue, r, humanize.Size))
			t.printLine("    lag          %s", formatMeasurement(r.Lag, r, humanize.Seconds))
			t.printLine("    ready        %s", yesNo(r.Ready))
			t.printLine("    node         %s", cmp.Or(r.Node, "-"))
		}

		return
	}

	grid := ui.Table{
		Header: []string{
			"NAME", "ROLE", "MODE", "STATE", "IF PROMOTED", "SEND Q", "REDO Q", "LAG", "READY", "AGE", "NODE",
		},
		Right: []string{"SEND Q", "REDO Q", "LAG"},
		Whole: []string{"NAME", "ROLE", "MODE", "IF PROMOTED", "SEND Q", "REDO Q", "LAG"},
		Width: t.options.Width,
		Paint: t.paintReplicaCell,
	}
	for _, r := range t.doc.Replicas {
		since := "?"
		name := r.Name
		if r.Since != nil {
			since = humanize.Age(t.options.Now.Sub(*r.Since))
		}

		if r.DisplayName != "" {
			name += " (" + r.DisplayName + ")"
		}

		grid.Rows = append(grid.Rows, []string{
			name,
			r.Role,
			r.Mode,
			cmp.Or(r.State, "-"),
			r.IfPromoted,
			formatMeasurement(r.SendQueue, r, humanize.Size),
			formatMeasurement(r.RedoQueue, r, humanize.Size),
			formatMeasurement(r.Lag, r, humanize.Seconds),
			yesNo(r.Ready), since, cmp.Or(r.Node, "-"),
		})
	}

	t.buffer.WriteString(grid.Keep(func(col string) bool {
		return t.options.isWide() || (col != "SEND Q" && col != "READY" && col != "AGE")
	}).String())
	t.warnOfOldMeasurements()
}

// warnOfOldMeasurements prints a warning if the queues and the lag were measured more than 10 seconds ago.
func (t *textPrinter) warnOfOldMeasurements() {
	for _, r := range t.doc.Replicas {
		if r.MeasuredAgo != nil && *r.MeasuredAgo > 10 {
			t.printLine("  queues and lag are %s old", humanize.Age(time.Duration(*r.MeasuredAgo*float64(time.Second))))
			return
		}
	}
}

func (t *textPrinter) paintReplicaCell(col, cell string, row int) string {
	switch {
	case col == "ROLE" && (cell == "PRIMARY" || cell == "RESOLVING"):
		return t.applyStyle(iostreams.StyleBold, cell)
	case col == "IF PROMOTED" && cell == ag.IfPromotedNoLoss:
		return t.applyStyle(iostreams.StyleGreen, cell)
	case col == "IF PROMOTED" && (strings.HasPrefix(cell, ag.IfPromotedLoses) || cell == ag.IfPromotedMayLose):
		return t.applyStyle(iostreams.StyleRed, cell)
	case col == "IF PROMOTED" && cell == ag.IfPromotedNever, cell == "?", col == "STATE" && t.doc.Replicas[row].Fenced:
		return t.applyStyle(iostreams.StyleYellow, cell)
	case col == "MODE" || col == "AGE" || col == "NODE" || cell == "-":
		return t.applyStyle(iostreams.StyleDim, cell)
	}

	return cell
}

func yesNo(b bool) string {
	if b {
		return "yes"
	}

	return "no"
}

// formatMeasurement formats a measured value. It returns "-" if the value does not apply, and "?" if it was not measured.
func formatMeasurement(v *int64, r status.ReplicaRow, print func(int64) string) string {
	if v != nil {
		return print(*v)
	}

	if r.NotApplicable {
		return "-"
	}

	return "?"
}

// maxUndeclaredShown is the number of undeclared databases that are named without -v.
const maxUndeclaredShown = 3

func (t *textPrinter) printDatabases() {
	d := t.doc
	switch {
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseStandby:
		return
	case d.DatabasesTotal == 0:
		t.startSection("Databases  none in the group")
		return
	case d.Primary == "":
		t.startSection(fmt.Sprintf("Databases  %d, not compared without a primary", d.DatabasesTotal))
		return
	}

	where := ""
	hint := ""
	if d.DatabasesInStep == d.DatabasesTotal {
		if t.options.isWide() {
			where = " on every replica"
		}

		if t.options.Verbose == 0 {
			hint = "   (-v lists them)"
		}
	}

	t.startSection(fmt.Sprintf("Databases  %d of %d synchronized%s%s", d.DatabasesInStep, d.DatabasesTotal, where, hint))

	if list := d.UndeclaredDatabases; len(list) > 0 {
		more := ""
		if n := len(list) - maxUndeclaredShown; n > 0 && t.options.Verbose == 0 {
			list, more = list[:maxUndeclaredShown], fmt.Sprintf(" and %d more", n)
		}

		t.printLine("  not declared: %s%s", strings.Join(list, ", "), more)
	}

	if t.options.Verbose > 0 {
		t.buffer.WriteString(t.databaseTable().String())
		return
	}

	t.isSpecUnprocessed()
}

// isSpecUnprocessed prints the secondary databases that have not caught up. A replica on which all are behind gets a single line.
func (t *textPrinter) isSpecUnprocessed() {
	d := t.doc
	told := map[string]bool{}
	for _, s := range d.Seeding {
		told[s.Replica] = true // the seeding table names them
	}

	all := map[string]int{}
	bad := map[string]int{}
	for _, db := range d.Databases {
		all[db.Replica]++
		if !db.InStep {
			bad[db.Replica]++
		}
	}

	lines := 0
	more := 0
	for _, db := range d.Databases {
		if db.InStep || told[db.Replica] {
			continue
		}

		what := db.Name
		if all[db.Replica] == bad[db.Replica] && all[db.Replica] > 1 {
			what = "every database"
			told[db.Replica] = true
		}

		if lines++; lines > 20 {
			more++
			continue
		}

		note := ""
		if db.Message != "" {
			note = ", " + db.Message
		}

		t.printLine("  %s on %s: %s%s", what, db.Replica,
			cmp.Or(strings.ToLower(cmp.Or(db.Sync, db.State)), "state unknown"), note)
	}

	if more > 0 {
		t.printLine("  and %d more (-v lists them)", more)
	}
}

func (t *textPrinter) databaseTable() ui.Table {
	grid := ui.Table{
		Header: []string{"DATABASE", "REPLICA", "SYNCHRONIZATION", "STATE", "SEND Q", "REDO Q", "LAG"},
		Right:  []string{"SEND Q", "REDO Q", "LAG"},
		Whole:  []string{"REPLICA"},
		Width:  t.options.Width,
		Paint: func(col, cell string, row int) string {
			if col == "SYNCHRONIZATION" && !t.doc.Databases[row].InStep {
				return t.applyStyle(iostreams.StyleYellow, cell)
			}

			return cell
		},
	}
	primary := status.ReplicaRow{NotApplicable: true}
	for _, db := range t.doc.Databases {
		r := status.ReplicaRow{}
		if db.Replica == t.doc.Primary {
			r = primary
		}

		sync := cmp.Or(strings.ToLower(db.Sync), "-")
		if db.Message != "" {
			sync += ", " + db.Message
		}

		grid.Rows = append(grid.Rows, []string{
			db.Name,
			db.Replica,
			sync,
			cmp.Or(strings.ToLower(db.State), "-"),
			formatMeasurement(db.SendQueue, r, humanize.Size),
			formatMeasurement(db.RedoQueue, r, humanize.Size),
			formatMeasurement(db.Lag, r, humanize.Seconds),
		})
	}

	return grid
}

// printVerboseSections prints the sections that -v and -vv add.
func (t *textPrinter) printVerboseSections() {
	d := t.doc
	if t.options.Verbose == 0 {
		return
	}

	t.startSection("Conditions")

	conditions := ui.Table{
		Header: []string{"TYPE", "STATUS", "REASON", "SINCE", "MESSAGE"},
		Whole:  []string{"TYPE", "STATUS", "REASON", "SINCE"},
		Width:  t.options.Width,
	}
	for _, c := range d.Conditions {
		since := "-"
		if c.Since != nil {
			since = humanize.Age(t.options.Now.Sub(*c.Since))
		}

		conditions.Rows = append(conditions.Rows, []string{c.Type, c.Status, c.Reason, since, c.Message})
	}

	t.buffer.WriteString(conditions.String())
	t.printEndpointCertificates()
	t.printTLSCertificates(d.Certificates)

	if b := d.Budget; b != nil {
		t.startSection(fmt.Sprintf("Disruption budget  %s: %s can be evicted now; %d healthy, at least %d required",
			b.Name, humanize.Count(b.Allowed, "pod"), b.Healthy, b.Wanted))

		if b.Held != "" {
			t.printLine("  %s", b.Held)
		}
	}

	if t.options.Verbose < 2 {
		return
	}

	t.printLease()
	t.printSettings()
	t.printEvents(d.Events, d.Name)
}

// maxEventsShown is the number of recent events that -vv shows. The verb events shows all.
const maxEventsShown = 20

// printEvents prints the most recent events, oldest first.
func (t *textPrinter) printEvents(list []cluster.Event, name string) {
	all := ""
	if n := len(list); n > maxEventsShown {
		list, all = list[n-maxEventsShown:], fmt.Sprintf("the newest %d of %d  ", maxEventsShown, n)
	}

	t.startSection(fmt.Sprintf("Events  %s(%s)", all, t.options.Self.Command("events", name)))

	if len(list) == 0 {
		t.printLine("  none; Kubernetes forgets them after an hour")
		return
	}

	width := 0
	for _, e := range list {
		width = max(width, len(e.Object))
	}

	for _, e := range list {
		kind := fmt.Sprintf("%-7s", e.Type)
		if e.Type != "Normal" {
			kind = t.applyStyle(iostreams.StyleYellow, kind)
		}

		times := ""
		if e.Count > 1 {
			times = fmt.Sprintf(" (%d times)", e.Count)
		}

		t.printLine("  %4s  %s  %-*s  %s: %s%s",
			humanize.Age(t.options.Now.Sub(e.Time)), kind, width, e.Object, e.Reason,
			strings.ReplaceAll(e.Message, "\n", " "), times)
	}
}

// printSettings prints the mssql.conf settings from the spec.
func (t *textPrinter) printSettings() {
	t.startSection("mssql.conf")

	if len(t.doc.Settings) == 0 {
		t.printLine("  only the settings of the operator")
		return
	}

	for _, k := range slices.Sorted(maps.Keys(t.doc.Settings)) {
		t.printLine("  %s = %s", k, t.doc.Settings[k])
	}
}

func (t *textPrinter) printEndpointCertificates() {
	grid := ui.Table{
		Header: []string{"REPLICA", "ENDPOINT", "CERTIFICATE EXPIRES", "LEFT"},
		Width:  t.options.Width,
		Paint: func(col, cell string, row int) string {
			if col == "ENDPOINT" && cell == "STOPPED" {
				return t.applyStyle(iostreams.StyleYellow, cell)
			}

			return cell
		},
	}
	for _, r := range t.doc.Replicas {
		expires := "?"
		remains := "?"
		if r.CertificateExpiry != nil {
			expires = humanize.RFC3339(*r.CertificateExpiry)
			remains = humanize.Age(r.CertificateExpiry.Sub(t.options.Now))
		}

		grid.Rows = append(grid.Rows, []string{r.Name, cmp.Or(r.Endpoint, "?"), expires, remains})
	}

	t.startSection("Endpoints and certificates")
	t.buffer.WriteString(grid.String())
}

func (t *textPrinter) printLease() {
	l := t.doc.Lease
	t.startSection("Lease")

	if l == nil {
		t.printLine("  not available")
		return
	}

	t.printRow("Holder", "%s · epoch %d", cmp.Or(l.Holder, "-"), l.Epoch)

	switch {
	case l.Silent != nil:
		t.printRow("Renewed", "%s ago, by the API server's clock", humanize.Seconds(int64(*l.Silent)))
	case l.Renewed != nil:
		t.printRow("Renewed", "%s ago, by two different clocks", humanize.Age(t.options.Now.Sub(*l.Renewed)))
	}

	t.printRow("Commit rule", "%d of %s · record %d", l.K, cmp.Or(strings.Join(l.Set, ", "), "-"), l.Rule)
	t.printRow("Pending fencing", "%s", cmp.Or(strings.Join(l.Unfenced, ", "), "-"))
	t.printRow("Former primaries", "%s", cmp.Or(strings.Join(l.Stale, ", "), "-"))

	if l.Problem != "" {
		t.printRow("Not usable", "%s", l.Problem)
	}
}
