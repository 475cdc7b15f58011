// Package explain implements `kubectl mssql explain`, which says what a code, a reason or a rule means and
// what to do about it, without a cluster and without the web.
package explain

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

// Document is the machine-readable form.
type Document struct {
	APIVersion string          `json:"apiVersion"`
	Kind       string          `json:"kind"`
	Items      []reasons.Entry `json:"items"`
}

// New returns the explain command. The program is the name by which the user calls the plugin.
func New(program string, streams *iostreams.IOStreams) *cobra.Command {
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
  %[1]s explain`, program),
		Args:              validateArgs,
		ValidArgsFunction: completeCodes,
		RunE: func(_ *cobra.Command, args []string) error {
			if err := out.Validate(); err != nil {
				return err
			}

			if len(args) == 0 {
				return printEntries(program, streams, out, reasons.All(), formatList)
			}

			query := strings.Join(args, " ")
			if strings.EqualFold(query, "Msg") {
				return printEntries(program, streams, out, reasons.ServerErrors(), formatList)
			}

			entries, err := findEntries(program, query)
			if err != nil {
				return err
			}

			return printEntries(program, streams, out, entries, formatExplanations)
		},
	}
	out.AddTo(cmd)

	return cmd
}

// validateArgs accepts at most one argument. The exception is an error message of SQL Server that was pasted without
// quotes, such as Msg 976, which the shell splits into several.
func validateArgs(cmd *cobra.Command, args []string) error {
	if _, ok := reasons.ServerErrorNumber(strings.Join(args, " ")); ok {
		return nil
	}

	return arguments.Between(0, 1, "code, reason, rule or error number")(cmd, args)
}

// findEntries returns the entry for a code, reason, rule or error number, or an error with suggestions. For a bare
// number that is both a code and an error of SQL Server, such as 9002, it returns both, the code first.
func findEntries(program, query string) (entries []reasons.Entry, _ error) {
	if e, ok := reasons.Find(query); ok {
		entries = append(entries, e)
	}

	number, isNumber := reasons.ServerErrorNumber(query)
	if e, ok := reasons.ServerError(number); ok {
		entries = append(entries, e)
	}

	if len(entries) > 0 {
		return entries, nil
	}

	hint := program + " explain lists all codes"
	if near := reasons.FindSimilar(query); len(near) > 0 {
		hint = "did you mean " + strings.Join(near, ", ") + "?"
	}

	if isNumber {
		return nil, exit.Errorf(exit.NotFound,
			hint+"; "+program+" explain Msg lists the errors of SQL Server that concern a group",
			"there is no explanation of number %d", number)
	}

	return nil, exit.Errorf(exit.NotFound, hint, "there is no code, reason or rule %q", query)
}

// completeCodes is the shell completion of explain. It offers the codes and names that begin with prefix. It offers the
// error numbers of SQL Server only once the user has typed a character.
func completeCodes(_ *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}

	var completions []cobra.Completion
	for _, entry := range reasons.ServerErrors() {
		if number := strings.TrimPrefix(entry.Code, "Msg "); prefix != "" && strings.HasPrefix(number, prefix) {
			completions = append(completions, cobra.CompletionWithDesc(number, entry.Title))
		}
	}

	for _, entry := range reasons.All() {
		for _, word := range []string{entry.Code, entry.Name} {
			if strings.HasPrefix(strings.ToLower(word), strings.ToLower(prefix)) {
				completions = append(completions, cobra.CompletionWithDesc(word, entry.Title))
				break
			}
		}
	}

	return completions, cobra.ShellCompDirectiveNoFileComp
}

// printEntries prints the entries in the format of --output. For text it uses formatText.
func printEntries(
	program string,
	streams *iostreams.IOStreams,
	out *ui.Output,
	entries []reasons.Entry,
	formatText func(*iostreams.IOStreams, []reasons.Entry) string,
) error {
	if !out.IsText() {
		names := make([]string, 0, len(entries))
		for _, e := range entries {
			names = append(names, e.Code)
		}

		// false asks for an indented document. names are the lines of -o name.
		return out.Write(streams.Out, Document{
			APIVersion: cmdline.APIVersion,
			Kind:       "Explanation",
			Items:      entries,
		}, false, names...)
	}

	text := strings.ReplaceAll(formatText(streams, entries), "kubectl mssql", program)
	_, err := io.WriteString(streams.Out, streams.Plain(text))

	return err
}

// formatList returns one aligned line for each entry.
func formatList(_ *iostreams.IOStreams, entries []reasons.Entry) string {
	codeWidth := 0
	nameWidth := 0
	for _, entry := range entries {
		codeWidth = max(codeWidth, len(entry.Code))
		nameWidth = max(nameWidth, len(entry.Name))
	}

	var b strings.Builder
	for _, entry := range entries {
		fmt.Fprintf(&b, "%-*s  %-*s  %s\n", codeWidth, entry.Code, nameWidth, entry.Name, entry.Title)
	}

	return b.String()
}

// formatExplanations returns the full text of each entry. There are two entries only for a number that is both a code
// of the operator and an error of SQL Server, and a first sentence then says so.
func formatExplanations(streams *iostreams.IOStreams, entries []reasons.Entry) string {
	var b strings.Builder
	if len(entries) > 1 {
		fmt.Fprintf(&b, "This number is both a code of the operator (%s) and an error of SQL Server (%s).\n\n",
			entries[0].Code, entries[1].Code)
	}

	for i, entry := range entries {
		if i > 0 {
			b.WriteString("\n")
		}

		writeExplanation(&b, streams, entry)
	}

	return b.String()
}

// writeExplanation writes one entry in full: its code, title and summary, where to look, and what to do.
func writeExplanation(b *strings.Builder, streams *iostreams.IOStreams, entry reasons.Entry) {
	fmt.Fprintf(b, "%s  %s\n%s\n\n%s\n", iostreams.Paint(streams.ColorOut(), iostreams.StyleBold, entry.Code),
		entry.Name,
		iostreams.Paint(streams.ColorOut(), iostreams.StyleBold, entry.Title),
		iostreams.Wrap(entry.Summary, streams.Width, ""))

	if cost := entry.UsualCost(); cost != "" {
		fmt.Fprintf(b, "\n%s\n", iostreams.Wrap(cost, streams.Width, ""))
	}

	sections := []struct {
		title string
		lines []string
	}{{title: "Look", lines: entry.Look}, {title: "Do", lines: entry.Do}}

	for _, section := range sections {
		if len(section.lines) == 0 {
			continue
		}

		fmt.Fprintf(b, "\n%s\n", section.title)

		for _, line := range section.lines {
			fmt.Fprintf(b, "%s\n", iostreams.Wrap("  "+line, streams.Width, ""))
		}
	}
}
