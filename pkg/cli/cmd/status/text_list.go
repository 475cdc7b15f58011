package status

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
)

// runList shows all groups and instances, worst first. It asks the instance managers only for the possible loss.
func (o *Options) runList(ctx context.Context, collector *status.Collector) error {
	collector.Client = o.Selection.Labels.Filter(collector.Client)

	return o.showScreens(ctx, func(ctx context.Context) (screen, error) {
		doc, err := collector.List(ctx, o.Selection.AllNamespaces)
		if err != nil {
			return nil, err
		}

		collector.AddPossibleLoss(ctx, &doc)

		return &listScreen{
			options:       o,
			doc:           doc,
			self:          collector.Self,
			now:           o.Factory.Clock().Now(),
			namespaceText: collector.DescribeNamespaces(o.Selection.AllNamespaces),
		}, nil
	})
}

// listScreen is the screen of list: a table of groups and instances.
type listScreen struct {
	options       *Options
	doc           status.ListDocument
	namespaceText string
	self          cmdline.Program
	now           time.Time
}

// writeText prints the table. Read errors, and the message for an empty list, go to standard error.
func (l *listScreen) writeText(w io.Writer) error {
	streams := l.options.Streams
	for _, e := range l.doc.Errors {
		fmt.Fprintf(streams.ErrOut, "Not available  %s\n", e.Message)
	}

	if len(l.doc.Items) == 0 {
		fmt.Fprintf(streams.ErrOut, "No availability group or instance%s in %s.\n",
			l.options.Selection.Labels.Clause(), l.namespaceText)

		return nil
	}

	isWide := l.options.Output.Format() == "wide"

	width := streams.Width
	if isWide {
		width = 0 // no limit
	}

	printer := &textPrinter{
		streams: streams,
		options: textOptions{
			Color:   streams.ColorOut(),
			Verbose: l.options.Verbose,
		},
	}
	table := ui.Table{
		Header: []string{
			" ",
			"NAME",
			"TYPE",
			"PHASE",
			"PRIMARY",
			"READY",
			"SAFE",
			"POSSIBLE LOSS",
			"FULLEST",
			"BUILD",
			"EDITION",
			"REASON",
		},
		Paint: func(column, cell string, row int) string {
			switch column {
			case " ", "PHASE":
				_, style := levelStyle(l.doc.Items[row].Verdict.Level)
				return printer.applyStyle(style, cell)
			}

			return cell
		},
	}
	for _, item := range l.doc.Items {
		table.Rows = append(table.Rows, l.cellsOf(item))
	}

	table = table.Keep(func(column string) bool { return isWide || fitsInList(column, width) })
	text := streams.Plain(table.WithLastColumnBelow(width))
	_, err := io.WriteString(w, iostreams.Wrap(text, width, l.self.TrailingFlags()))

	return err
}

// fitsInList reports whether the list has a column without -o wide. width is 0 unless the output is a terminal.
func fitsInList(column string, width int) bool {
	switch column {
	case "BUILD", "EDITION":
		return false
	case "TYPE":
		return width == 0 || width >= 100
	case "PRIMARY", "FULLEST":
		return width == 0 || width >= 80
	}

	return true
}

// cellsOf returns a row of the wide table.
func (l *listScreen) cellsOf(item status.ListRow) []string {
	mark, _ := levelStyle(item.Verdict.Level)

	safe := "-"
	if item.PartialTakeover != "" {
		safe = "0"
	} else if item.Type == "AG" {
		safe = fmt.Sprint(item.SafeTargets)
	}

	fullest := "?"
	if volume := item.FullestVolume; volume != nil {
		fullest = fmt.Sprintf("%s %d%%", volume.Name, volume.UsedPercent)
	}

	return []string{
		l.options.Streams.Plain(mark),
		item.Namespace + "/" + item.Name,
		item.Type,
		item.Verdict.Phase,
		cmp.Or(item.Primary, "-"),
		item.Ready,
		safe,
		backups.ShortLoss(item.Backups, l.now),
		fullest,
		cmp.Or(item.Version, "?"),
		cmp.Or(string(item.Edition), "?"),
		cmp.Or(listReason(item), "-"),
	}
}

// listReason returns the column REASON of a row: the verdict, or else the description of the phase.
func listReason(item status.ListRow) string {
	reason := cmp.Or(item.Verdict.Diagnosis.Verdict(), item.Reason)

	return backups.JoinClauses(reason, item.PartialTakeover)
}

// writeDocument prints the list in the format that -o selects. It also collects the names of the
// resources, which -o name prints.
func (l *listScreen) writeDocument(w io.Writer, compact bool) error {
	var names []string
	for _, item := range l.doc.Items {
		kind := "sqlserveravailabilitygroup"
		if item.Type != "AG" {
			kind = "sqlserverinstance"
		}

		names = append(names, kind+".kubectl-mssql.io/"+item.Name)
	}

	return l.options.Output.Write(w, l.doc, compact, names...)
}

// stateFingerprint returns a text that changes whenever the list does, so that a watch can skip repeats.
func (l *listScreen) stateFingerprint() string { return l.doc.Fingerprint() }

// verdicts returns the verdict on each row. A selector that matches nothing gets a bad verdict of its own, because it
// may have a typing error. A namespace may well be empty.
func (l *listScreen) verdicts() (verdicts []namedVerdict) {
	if labels := l.options.Selection.Labels.Clause(); labels != "" && len(l.doc.Items) == 0 {
		return []namedVerdict{{
			name:    "no availability group or instance" + labels,
			Verdict: status.Verdict{ExitCode: exit.NotFound, State: "is in " + l.namespaceText},
		}}
	}

	for _, item := range l.doc.Items {
		verdicts = append(verdicts, namedVerdict{Verdict: item.Verdict, name: item.Namespace + "/" + item.Name})
	}

	return verdicts
}
