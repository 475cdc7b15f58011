package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// describeBudget says which pods, or how many, a drain may evict now.
func describeBudget(budget *status.Budget) string {
	if len(budget.LeftOut) > 0 {
		return fmt.Sprintf("%s: only %s can be evicted now", budget.Name, humanize.Names(budget.LeftOut))
	}

	return fmt.Sprintf("%s: %s can be evicted now; %d healthy, at least %d required",
		budget.Name, humanize.Count(budget.Allowed, "pod"), budget.Healthy, budget.Wanted)
}

// printVerboseSections prints the sections that -v and -vv add.
func (t *textPrinter) printVerboseSections() {
	doc := t.doc
	if t.options.Verbose > 0 || doc.Diagnosis.LacksFindings() {
		t.printConditions()
	}

	if t.options.Verbose == 0 {
		return
	}

	t.printRestorable(doc.Backups)
	t.printEndpointCertificates()
	t.printTLSCertificates(doc.Certificates)

	if budget := doc.Budget; budget != nil {
		t.startSection("Disruption budget  " + describeBudget(budget))

		if budget.Held != "" {
			t.printLine("  %s", budget.Held)
		}
	}

	if t.options.Verbose < 2 { // the rest needs -vv
		return
	}

	t.printLease()
	t.printSettings()
	t.printEvents(doc.Events, doc.Name)
}

// printConditions prints the conditions in the group's status as a table.
func (t *textPrinter) printConditions() {
	doc := t.doc
	t.startSection("Conditions")

	conditions := ui.Table{
		Header:         []string{"TYPE", "STATUS", "REASON", "SINCE", "MESSAGE"},
		NeverTruncated: []string{"TYPE", "STATUS", "REASON", "SINCE"},
		Width:          t.options.Width,
	}
	for _, c := range doc.Conditions {
		since := "-"
		if c.Since != nil {
			since = humanize.Age(t.options.Now.Sub(*c.Since))
		}

		conditions.Rows = append(conditions.Rows, []string{c.Type, c.Status, c.Reason, since, c.Message})
	}

	t.buffer.WriteString(conditions.String())
}

// maxEventsShown is the number of recent events that -vv shows. The verb events shows all.
const maxEventsShown = 20

// printEvents prints the most recent events, oldest first.
func (t *textPrinter) printEvents(events []cluster.Event, name string) {
	truncationNote := ""
	if n := len(events); n > maxEventsShown {
		events = events[n-maxEventsShown:]
		truncationNote = fmt.Sprintf("the newest %d of %d  ", maxEventsShown, n)
	}

	t.startSection(fmt.Sprintf("Events  %s(%s)", truncationNote, t.options.Self.Command("events", name)))

	if len(events) == 0 {
		t.printLine("  none; Kubernetes forgets them after an hour")
		return
	}

	width := 0
	for _, event := range events {
		width = max(width, len(event.Object))
	}

	for _, event := range events {
		kind := fmt.Sprintf("%-7s", event.Type)
		if event.Type != "Normal" {
			kind = t.applyStyle(iostreams.StyleYellow, kind)
		}

		times := ""
		if event.Count > 1 {
			times = fmt.Sprintf(" (%d times)", event.Count)
		}

		t.printLine("  %4s  %s  %-*s  %s: %s%s",
			humanize.Age(t.options.Now.Sub(event.Time)), kind, width, event.Object, event.Reason,
			strings.ReplaceAll(event.Message, "\n", " "), times)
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

// printEndpointCertificates prints the state of each replica's mirroring endpoint, and when its certificate expires.
func (t *textPrinter) printEndpointCertificates() {
	table := ui.Table{
		Header: []string{"REPLICA", "ENDPOINT", "CERTIFICATE EXPIRES", "LEFT"},
		Width:  t.options.Width,
		Paint: func(column, cell string, row int) string {
			if column == "ENDPOINT" && cell == "STOPPED" {
				return t.applyStyle(iostreams.StyleYellow, cell)
			}

			return cell
		},
	}
	for _, replica := range t.doc.Replicas {
		expires := "?"
		remains := "?"
		if replica.CertificateExpiry != nil {
			expires = humanize.RFC3339(*replica.CertificateExpiry)
			remains = humanize.Age(replica.CertificateExpiry.Sub(t.options.Now))
		}

		table.Rows = append(table.Rows, []string{replica.Name, cmp.Or(replica.Endpoint, "?"), expires, remains})
	}

	t.startSection("Endpoints and certificates")
	t.buffer.WriteString(table.String())
}

// printLease prints the content of the group's Lease, which records the replica that may accept writes.
func (t *textPrinter) printLease() {
	lease := t.doc.Lease
	t.startSection("Lease")

	if lease == nil {
		t.printLine("  not available")
		return
	}

	t.printRow("Holder", "%s · epoch %d", cmp.Or(lease.Holder, "-"), lease.Epoch)

	switch {
	// Silent is the number of seconds since the last renewal. Without it, the age compares this machine's
	// clock with that of the holder.
	case lease.Silent != nil:
		t.printRow("Renewed", "%s ago, by the API server's clock", humanize.Seconds(int64(*lease.Silent)))
	case lease.Renewed != nil:
		t.printRow("Renewed", "%s ago, by two different clocks", humanize.Age(t.options.Now.Sub(*lease.Renewed)))
	}

	// A commit waits for K of the replicas in Set. Rule is the number of that commit rule.
	t.printRow("Commit rule", "%d of %s · record %d", lease.K, cmp.Or(strings.Join(lease.Set, ", "), "-"), lease.Rule)
	t.printRow("Pending fencing", "%s", cmp.Or(strings.Join(lease.Unfenced, ", "), "-"))
	t.printRow("Former primaries", "%s", cmp.Or(strings.Join(lease.Stale, ", "), "-"))

	if lease.Problem != "" {
		t.printRow("Not usable", "%s", lease.Problem)
	}
}
