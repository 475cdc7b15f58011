package status

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
)

// runList shows all groups and instances, worst first. It reads only the resources, and whether an
// operator is running.
func (o *Options) runList(ctx context.Context, c *status.Collector) error {
	return o.showScreens(ctx, func(ctx context.Context) (screen, error) {
		doc, err := c.List(ctx, o.AllNamespaces)
		if err != nil {
			return nil, err
		}

		return &listScreen{options: o, doc: doc, namespaceText: c.Where(o.AllNamespaces)}, nil
	})
}

// listScreen is the screen of list: a table of groups and instances.
type listScreen struct {
	options       *Options
	doc           status.ListDocument
	namespaceText string
}

func (x *listScreen) writeText(w io.Writer) error {
	s := x.options.Streams
	for _, e := range x.doc.Errors {
		fmt.Fprintf(s.ErrOut, "Not available  %s\n", e.Message)
	}

	if len(x.doc.Items) == 0 {
		fmt.Fprintf(s.ErrOut, "No availability group or instance in %s.\n", x.namespaceText)
		return nil
	}

	width := s.Width
	if x.options.Output.Format() == "wide" {
		width = 0
	}

	t := &textPrinter{streams: s, options: textOptions{Color: s.ColorOut(), Width: width}}
	grid := ui.Table{
		Header: []string{" ", "NAME", "TYPE", "PHASE", "PRIMARY", "READY", "SAFE", "REASON"},
		Whole:  []string{" ", "NAME", "TYPE", "PHASE", "READY", "SAFE"},
		Width:  width,
		Paint: func(col, cell string, row int) string {
			switch col {
			case " ", "PHASE":
				_, st := levelStyle(x.doc.Items[row].Shown())
				return t.applyStyle(st, cell)
			}

			return cell
		},
	}
	for _, r := range x.doc.Items {
		mark, _ := levelStyle(r.Shown())
		safe := "-"
		if r.Type == "AG" {
			safe = fmt.Sprint(r.SafeTargets)
		}

		reason := status.FirstSentence(r.Reason)
		if problems := strings.Join(r.Problems, ", "); r.Level == status.LevelOK {
			reason = backups.Clauses(problems, reason) // a terminal truncates the end
		} else {
			reason = backups.Clauses(reason, problems)
		}

		if r.BackupsFailing {
			reason = backups.Clauses("backups failing", reason)
		}

		grid.Rows = append(grid.Rows, []string{
			s.Plain(mark),
			r.Namespace + "/" + r.Name,
			r.Type,
			r.Phase,
			cmp.Or(r.Primary, "-"),
			r.Ready,
			safe,
			cmp.Or(reason, "-"),
		})
	}

	_, err := io.WriteString(w, s.Plain(grid.String()))

	return err
}

func (x *listScreen) writeDocument(w io.Writer, compact bool) error {
	var names []string
	for _, r := range x.doc.Items {
		kind := "sqlserveravailabilitygroup"
		if r.Type != "AG" {
			kind = "sqlserverinstance"
		}

		names = append(names, kind+".kubectl-mssql.io/"+r.Name)
	}

	return x.options.Output.Write(w, x.doc, compact, names...)
}

func (x *listScreen) stateFingerprint() string { return x.doc.Fingerprint() }

func (x *listScreen) isSpecUnprocessed() bool { return false }

func (x *listScreen) overallState() (status.Level, exit.Code, string) {
	level := status.LevelOK
	if len(x.doc.Items) > 0 {
		level = x.doc.Items[0].Level
	}

	worst := "there are no groups or instances"
	if len(x.doc.Items) > 0 {
		r := x.doc.Items[0]
		worst = fmt.Sprintf("%s/%s is %s", r.Namespace, r.Name, strings.ToLower(status.PhaseWord(r.Phase)))
	}

	return level, exit.Code(x.doc.ExitCode), worst
}
