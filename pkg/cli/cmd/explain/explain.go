// Package explain is `kubectl mssql explain`: what a code, a reason or a rule means and
// what to do about it, without a cluster and without the web.
package explain

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

// Document is the machine-readable form.
type Document struct {
	APIVersion string          `json:"apiVersion"`
	Kind       string          `json:"kind"`
	Items      []reasons.Entry `json:"items"`
}

// New is the command; name is how the user calls us.
func New(name string, s *iostreams.IOStreams) *cobra.Command {
	out := ui.NewOutput()
	cmd := &cobra.Command{
		Use:   "explain [CODE|REASON|RULE|NUMBER]",
		Short: "Explain a code, a reason, a safety rule or an error of SQL Server, and what to do; needs no cluster",
		Example: fmt.Sprintf(`  # a code of status or check
  %[1]s explain MSSQL2001

  # a reason of a condition or event; a rule that refuses a replica
  %[1]s explain NotEnoughAnswers
  %[1]s explain R12

  # an error of SQL Server; Msg alone lists those that are explained
  %[1]s explain Msg 976

  # all codes
  %[1]s explain`, name),
		Args:              validateArgs,
		ValidArgsFunction: completeCodes,
		RunE: func(_ *cobra.Command, args []string) error {
			if err := out.Validate(); err != nil {
				return err
			}

			if len(args) == 0 {
				return printEntries(name, s, out, reasons.All(), true)
			}

			what := strings.Join(args, " ")
			if strings.EqualFold(what, "Msg") {
				return printEntries(name, s, out, reasons.ServerErrors(), true)
			}

			entries, err := findEntries(name, what)
			if err != nil {
				return err
			}

			return printEntries(name, s, out, entries, false)
		},
	}
	out.AddTo(cmd)

	return cmd
}

// validateArgs also accepts an error of SQL Server that was pasted without quotes.
func validateArgs(cmd *cobra.Command, args []string) error {
	if _, ok := reasons.ServerErrorNumber(strings.Join(args, " ")); ok {
		return nil
	}

	return arguments.Between(0, 1, "code, reason, rule or error number")(cmd, args)
}

// findEntries returns two entries for a bare number that is both a code and an error of SQL Server, such as
// 9002. The code is first.
func findEntries(name, what string) (entries []reasons.Entry, _ error) {
	if e, ok := reasons.Find(what); ok {
		entries = append(entries, e)
	}

	number, isNumber := reasons.ServerErrorNumber(what)
	if e, ok := reasons.ServerError(number); ok {
		entries = append(entries, e)
	}

	if len(entries) > 0 {
		return entries, nil
	}

	hint := name + " explain lists all codes"
	if near := reasons.Near(what); len(near) > 0 {
		hint = "did you mean " + strings.Join(near, ", ") + "?"
	}

	if isNumber {
		return nil, exit.Errorf(exit.NotFound,
			hint+"; "+name+" explain Msg lists the errors of SQL Server that concern a group",
			"there is no explanation of number %d", number)
	}

	return nil, exit.Errorf(exit.NotFound, hint, "there is no code, reason or rule %q", what)
}

func completeCodes(_ *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}

	var words []cobra.Completion
	for _, e := range reasons.ServerErrors() {
		if number := strings.TrimPrefix(e.Code, "Msg "); prefix != "" && strings.HasPrefix(number, prefix) {
			words = append(words, cobra.CompletionWithDesc(number, e.Title))
		}
	}

	for _, e := range reasons.All() {
		for _, w := range []string{e.Code, e.Name} {
			if strings.HasPrefix(strings.ToLower(w), strings.ToLower(prefix)) {
				words = append(words, cobra.CompletionWithDesc(w, e.Title))
				break
			}
		}
	}

	return words, cobra.ShellCompDirectiveNoFileComp
}

func printEntries(name string, s *iostreams.IOStreams, out *ui.Output, entries []reasons.Entry, list bool) error {
	if !out.Text() {
		names := make([]string, 0, len(entries))
		for _, e := range entries {
			names = append(names, e.Code)
		}

		return out.Write(s.Out, Document{
			APIVersion: cmdline.APIVersion,
			Kind:       "Explanation",
			Items:      entries,
		}, false, names...)
	}

	var b strings.Builder
	if list {
		codes := 0
		width := 0
		for _, e := range entries {
			codes = max(codes, len(e.Code))
			width = max(width, len(e.Name))
		}

		for _, e := range entries {
			fmt.Fprintf(&b, "%-*s  %-*s  %s\n", codes, e.Code, width, e.Name, e.Title)
		}
	} else {
		if len(entries) > 1 {
			fmt.Fprintf(&b, "This number is both a code of the operator (%s) and an error of SQL Server (%s).\n\n",
				entries[0].Code, entries[1].Code)
		}

		for i, e := range entries {
			if i > 0 {
				b.WriteString("\n")
			}

			writeExplanation(&b, s, e)
		}
	}

	_, err := io.WriteString(s.Out, s.Plain(strings.ReplaceAll(b.String(), "kubectl mssql", name)))

	return err
}

func writeExplanation(b *strings.Builder, s *iostreams.IOStreams, e reasons.Entry) {
	fmt.Fprintf(b, "%s  %s\n%s\n\n%s\n", iostreams.Paint(s.ColorOut(), iostreams.StyleBold, e.Code), e.Name,
		iostreams.Paint(s.ColorOut(), iostreams.StyleBold, e.Title), iostreams.Wrap(e.Summary, s.Width, ""))

	for _, part := range []struct {
		title string
		lines []string
	}{{title: "Look", lines: e.Look}, {title: "Do", lines: e.Do}} {
		if len(part.lines) == 0 {
			continue
		}

		fmt.Fprintf(b, "\n%s\n", part.title)

		for _, l := range part.lines {
			fmt.Fprintf(b, "%s\n", iostreams.Wrap("  "+l, s.Width, ""))
		}
	}
}
