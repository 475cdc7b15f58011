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

func (t *text) operation() {
	op := t.d.Operation
	if op == nil {
		return
	}

	var head []string
	if op.Cause != "" {
		if t.o.wide() {
			head = append(head, "cause: "+op.Cause)
		} else {
			head = append(head, op.Cause)
		}
	} else {
		head = append(head, cmp.Or(op.From, "none")+" -> "+cmp.Or(op.Target, "-"))
	}

	switch {
	case op.Started != nil && t.o.wide():
		head = append(head, "started "+humanize.RFC3339(*op.Started))
	case op.Started != nil && op.Deadline != nil:
		head = append(head, "limit "+humanize.Age(op.Deadline.Sub(*op.Started)))
	}

	head = append(head, "id "+op.ID)
	t.section(op.Title() + "  " + strings.Join(head, " · "))

	for _, s := range op.Steps {
		t.line("  %s %6s  %s", t.paint(iostreams.StyleGreen, "✔"), "+"+humanize.Seconds(int64(s.After)), s.What)
	}

	t.line("  %s %6s  %s", t.paint(iostreams.StyleBold, "▸"), "", t.paint(iostreams.StyleBold, op.Now))
	t.inProgress()

	for _, n := range op.Next {
		t.line("  %s %6s  %s", t.paint(iostreams.StyleDim, "·"), "", t.paint(iostreams.StyleDim, n))
	}
}

// seeding shows each database of the replicas that are being seeded.
func (t *text) seeding() {
	for _, s := range t.d.Seeding {
		head := fmt.Sprintf("Seeding  %s <- %s · %d of %d databases done", s.Replica, s.From, s.Done, s.Total)
		if s.Started != nil && t.o.wide() {
			head += " · started " + humanize.RFC3339(*s.Started)
		}

		t.section(head)

		bar := 20
		if !t.o.wide() {
			bar = 10
		}

		grid := ui.Table{
			Header: []string{"DATABASE", "STATE", "PROGRESS", "COPIED", "RATE", "LEFT", "TRY"},
			Right:  []string{"COPIED", "RATE", "LEFT", "TRY"},
			Whole:  []string{"PROGRESS", "COPIED", "RATE", "LEFT", "TRY"},
			Width:  t.o.Width,
			Paint: func(column, cell string, row int) string {
				if column == "STATE" && (cell == "retry" || cell == "failed") {
					return t.paint(iostreams.StyleYellow, cell)
				}

				return cell
			},
		}
		for _, x := range s.Databases {
			grid.Rows = append(grid.Rows, []string{
				x.Database, x.State, progress(x, bar), copied(x), rate(x), left(x), fmt.Sprint(max(1, x.Attempts)),
			})
		}

		t.b.WriteString(grid.String())

		for _, x := range s.Databases {
			if x.FromStore {
				t.b.WriteString(x.Database + " comes from the backup store.\n")
			} else if x.StoreFailure != "" {
				t.b.WriteString(x.Database + " cannot come from the backup store: " + x.StoreFailure + "\n")
			}
		}
	}
}

func progress(x status.SeedingStatus, width int) string {
	share, known := x.Share()
	if !known {
		return "?"
	}

	full := int(share * float64(width))

	return strings.Repeat("█", full) + strings.Repeat("░", width-full) + fmt.Sprintf(" %3.0f%%", share*100)
}

func copied(x status.SeedingStatus) string {
	if x.Transferred == nil || x.Size == nil {
		return "-"
	}

	return humanize.PartOfSize(*x.Transferred, *x.Size)
}

func rate(x status.SeedingStatus) string {
	if x.Rate == nil || *x.Rate == 0 {
		return "-"
	}

	return humanize.Size(*x.Rate) + "/s"
}

func left(x status.SeedingStatus) string {
	if x.LeftSeconds == nil {
		return "-"
	}

	return humanize.Age(time.Duration(*x.LeftSeconds * float64(time.Second)))
}

// refusals prints why failover is blocked, or which replicas are candidates.
func (t *text) refusals() {
	d := t.d
	if len(d.Refusals) == 0 {
		return
	}

	switch {
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseBlocked:
		head := "Why failover is blocked   " + d.BlockedReason
		if d.BlockedSince != nil && t.o.wide() {
			head += " since " + humanize.RFC3339(*d.BlockedSince)
		}

		t.section(strings.TrimRight(head, " "))
	case d.Operation == nil:
		t.section("Failover candidates")
	default:
		return // the operation has its own paragraph
	}

	width := 0
	for _, r := range d.Replicas {
		width = max(width, len(r.Name))
	}

	for _, r := range d.Refusals {
		t.line("  %-*s  %s", width, cmp.Or(r.Replica, "group"), r.Text())
	}

	if k := d.CommitsWaitFor; k != nil && v1alpha1.Phase(d.Phase) == v1alpha1.PhaseBlocked {
		text := fmt.Sprintf("waited for %d %s: every acknowledged commit is on at least that many other replicas",
			*k, humanize.Plural(*k, "secondary", "secondaries"))
		if *k == 0 {
			text = "did not require a secondary: the newest ones may exist only on the old primary"
		}

		t.line("  %-*s  %s", width, "commits", text)
	}
}

func (t *text) replicas() {
	t.section("Replicas")

	if t.o.narrow() {
		for _, r := range t.d.Replicas {
			t.line("  %s", t.paint(iostreams.StyleBold, r.Name))
			t.line("    role         %s (%s)", r.Role, r.Mode)
			t.line("    state        %s", cmp.Or(r.State, "-"))
			t.line("    if promoted  %s", r.IfPromoted)
			t.line("    send queue   %s", number(r.SendQueue, r, humanize.Size))
			t.line("    redo queue   %s", number(r.RedoQueue, r, humanize.Size))
			t.line("    lag          %s", number(r.Lag, r, humanize.Seconds))
			t.line("    ready        %s", yesNo(r.Ready))
			t.line("    node         %s", cmp.Or(r.Node, "-"))
		}

		return
	}

	grid := ui.Table{
		Header: []string{
			"NAME", "ROLE", "MODE", "STATE", "IF PROMOTED", "SEND Q", "REDO Q", "LAG", "READY", "AGE", "NODE",
		},
		Right: []string{"SEND Q", "REDO Q", "LAG"},
		Whole: []string{"NAME", "ROLE", "MODE", "IF PROMOTED", "SEND Q", "REDO Q", "LAG"},
		Width: t.o.Width,
		Paint: t.replicaStyle,
	}
	for _, r := range t.d.Replicas {
		since := "?"
		name := r.Name
		if r.Since != nil {
			since = humanize.Age(t.o.Now.Sub(*r.Since))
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
			number(r.SendQueue, r, humanize.Size),
			number(r.RedoQueue, r, humanize.Size),
			number(r.Lag, r, humanize.Seconds),
			yesNo(r.Ready), since, cmp.Or(r.Node, "-"),
		})
	}

	t.b.WriteString(grid.Keep(func(col string) bool {
		return t.o.wide() || (col != "SEND Q" && col != "READY" && col != "AGE")
	}).String())
	t.old()
}

// old prints a warning if the queues and the lag were measured more than 10 seconds ago.
func (t *text) old() {
	for _, r := range t.d.Replicas {
		if r.MeasuredAgo != nil && *r.MeasuredAgo > 10 {
			t.line("  queues and lag are %s old", humanize.Age(time.Duration(*r.MeasuredAgo*float64(time.Second))))
			return
		}
	}
}

func (t *text) replicaStyle(col, cell string, row int) string {
	switch {
	case col == "ROLE" && (cell == "PRIMARY" || cell == "RESOLVING"):
		return t.paint(iostreams.StyleBold, cell)
	case col == "IF PROMOTED" && cell == ag.IfPromotedNoLoss:
		return t.paint(iostreams.StyleGreen, cell)
	case col == "IF PROMOTED" && (strings.HasPrefix(cell, ag.IfPromotedLoses) || cell == ag.IfPromotedMayLose):
		return t.paint(iostreams.StyleRed, cell)
	case col == "IF PROMOTED" && cell == ag.IfPromotedNever, cell == "?", col == "STATE" && t.d.Replicas[row].Fenced:
		return t.paint(iostreams.StyleYellow, cell)
	case col == "MODE" || col == "AGE" || col == "NODE" || cell == "-":
		return t.paint(iostreams.StyleDim, cell)
	}

	return cell
}

func yesNo(b bool) string {
	if b {
		return "yes"
	}

	return "no"
}

// number formats a measured value. It returns "-" if the value does not apply, and "?" if it was not measured.
func number(v *int64, r status.ReplicaRow, print func(int64) string) string {
	if v != nil {
		return print(*v)
	}

	if r.NotApplicable {
		return "-"
	}

	return "?"
}

// shownUndeclared is the number of undeclared databases that are named without -v.
const shownUndeclared = 3

func (t *text) databases() {
	d := t.d
	switch {
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseStandby:
		return
	case d.DatabasesTotal == 0:
		t.section("Databases  none in the group")
		return
	case d.Primary == "":
		t.section(fmt.Sprintf("Databases  %d, not compared without a primary", d.DatabasesTotal))
		return
	}

	where := ""
	hint := ""
	if d.DatabasesInStep == d.DatabasesTotal {
		if t.o.wide() {
			where = " on every replica"
		}

		if t.o.Verbose == 0 {
			hint = "   (-v lists them)"
		}
	}

	t.section(fmt.Sprintf("Databases  %d of %d synchronized%s%s", d.DatabasesInStep, d.DatabasesTotal, where, hint))

	if list := d.UndeclaredDatabases; len(list) > 0 {
		more := ""
		if n := len(list) - shownUndeclared; n > 0 && t.o.Verbose == 0 {
			list, more = list[:shownUndeclared], fmt.Sprintf(" and %d more", n)
		}

		t.line("  not declared: %s%s", strings.Join(list, ", "), more)
	}

	if t.o.Verbose > 0 {
		t.b.WriteString(t.databaseTable().String())
		return
	}

	t.behind()
}

// behind prints the secondary databases that have not caught up. A replica on which all are behind gets a single line.
func (t *text) behind() {
	d := t.d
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

		t.line("  %s on %s: %s%s", what, db.Replica,
			cmp.Or(strings.ToLower(cmp.Or(db.Sync, db.State)), "state unknown"), note)
	}

	if more > 0 {
		t.line("  and %d more (-v lists them)", more)
	}
}

func (t *text) databaseTable() ui.Table {
	grid := ui.Table{
		Header: []string{"DATABASE", "REPLICA", "SYNCHRONIZATION", "STATE", "SEND Q", "REDO Q", "LAG"},
		Right:  []string{"SEND Q", "REDO Q", "LAG"},
		Whole:  []string{"REPLICA"},
		Width:  t.o.Width,
		Paint: func(col, cell string, row int) string {
			if col == "SYNCHRONIZATION" && !t.d.Databases[row].InStep {
				return t.paint(iostreams.StyleYellow, cell)
			}

			return cell
		},
	}
	primary := status.ReplicaRow{NotApplicable: true}
	for _, db := range t.d.Databases {
		r := status.ReplicaRow{}
		if db.Replica == t.d.Primary {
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
			number(db.SendQueue, r, humanize.Size),
			number(db.RedoQueue, r, humanize.Size),
			number(db.Lag, r, humanize.Seconds),
		})
	}

	return grid
}

// details prints the sections that -v and -vv add.
func (t *text) details() {
	d := t.d
	if t.o.Verbose == 0 {
		return
	}

	t.section("Conditions")

	conditions := ui.Table{
		Header: []string{"TYPE", "STATUS", "REASON", "SINCE", "MESSAGE"},
		Whole:  []string{"TYPE", "STATUS", "REASON", "SINCE"},
		Width:  t.o.Width,
	}
	for _, c := range d.Conditions {
		since := "-"
		if c.Since != nil {
			since = humanize.Age(t.o.Now.Sub(*c.Since))
		}

		conditions.Rows = append(conditions.Rows, []string{c.Type, c.Status, c.Reason, since, c.Message})
	}

	t.b.WriteString(conditions.String())
	t.certificates()
	t.expiries(d.Certificates)

	if b := d.Budget; b != nil {
		t.section(fmt.Sprintf("Disruption budget  %s: %s can be evicted now; %d healthy, at least %d required",
			b.Name, humanize.Count(b.Allowed, "pod"), b.Healthy, b.Wanted))

		if b.Held != "" {
			t.line("  %s", b.Held)
		}
	}

	if t.o.Verbose < 2 {
		return
	}

	t.leaseDetails()
	t.settings()
	t.events(d.Events, d.Name)
}

// shownEvents is the number of recent events that -vv shows. The verb events shows all.
const shownEvents = 20

// events prints the most recent events, oldest first.
func (t *text) events(list []cluster.Event, name string) {
	all := ""
	if n := len(list); n > shownEvents {
		list, all = list[n-shownEvents:], fmt.Sprintf("the newest %d of %d  ", shownEvents, n)
	}

	t.section(fmt.Sprintf("Events  %s(%s)", all, t.o.Self.Command("events", name)))

	if len(list) == 0 {
		t.line("  none; Kubernetes forgets them after an hour")
		return
	}

	width := 0
	for _, e := range list {
		width = max(width, len(e.Object))
	}

	for _, e := range list {
		kind := fmt.Sprintf("%-7s", e.Type)
		if e.Type != "Normal" {
			kind = t.paint(iostreams.StyleYellow, kind)
		}

		times := ""
		if e.Count > 1 {
			times = fmt.Sprintf(" (%d times)", e.Count)
		}

		t.line("  %4s  %s  %-*s  %s: %s%s",
			humanize.Age(t.o.Now.Sub(e.Time)), kind, width, e.Object, e.Reason,
			strings.ReplaceAll(e.Message, "\n", " "), times)
	}
}

// settings prints the mssql.conf settings from the spec.
func (t *text) settings() {
	t.section("mssql.conf")

	if len(t.d.Settings) == 0 {
		t.line("  only the settings of the operator")
		return
	}

	for _, k := range slices.Sorted(maps.Keys(t.d.Settings)) {
		t.line("  %s = %s", k, t.d.Settings[k])
	}
}

func (t *text) certificates() {
	grid := ui.Table{
		Header: []string{"REPLICA", "ENDPOINT", "CERTIFICATE EXPIRES", "LEFT"},
		Width:  t.o.Width,
		Paint: func(col, cell string, row int) string {
			if col == "ENDPOINT" && cell == "STOPPED" {
				return t.paint(iostreams.StyleYellow, cell)
			}

			return cell
		},
	}
	for _, r := range t.d.Replicas {
		expires := "?"
		remains := "?"
		if r.CertificateExpiry != nil {
			expires = humanize.RFC3339(*r.CertificateExpiry)
			remains = humanize.Age(r.CertificateExpiry.Sub(t.o.Now))
		}

		grid.Rows = append(grid.Rows, []string{r.Name, cmp.Or(r.Endpoint, "?"), expires, remains})
	}

	t.section("Endpoints and certificates")
	t.b.WriteString(grid.String())
}

func (t *text) leaseDetails() {
	l := t.d.Lease
	t.section("Lease")

	if l == nil {
		t.line("  not available")
		return
	}

	t.row("Holder", "%s · epoch %d", cmp.Or(l.Holder, "-"), l.Epoch)

	switch {
	case l.Silent != nil:
		t.row("Renewed", "%s ago, by the API server's clock", humanize.Seconds(int64(*l.Silent)))
	case l.Renewed != nil:
		t.row("Renewed", "%s ago, by two different clocks", humanize.Age(t.o.Now.Sub(*l.Renewed)))
	}

	t.row("Commit rule", "%d of %s · record %d", l.K, cmp.Or(strings.Join(l.Set, ", "), "-"), l.Rule)
	t.row("Pending fencing", "%s", cmp.Or(strings.Join(l.Unfenced, ", "), "-"))
	t.row("Former primaries", "%s", cmp.Or(strings.Join(l.Stale, ", "), "-"))

	if l.Problem != "" {
		t.row("Not usable", "%s", l.Problem)
	}
}
