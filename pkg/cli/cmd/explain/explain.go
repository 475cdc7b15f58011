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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/reasons"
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
		Use:   "explain [CODE|REASON|RULE]",
		Short: "Explain a code, a reason or a safety rule, and what to do; needs no cluster",
		Example: fmt.Sprintf(`  # a code of status or check
  %[1]s explain MSSQL2001

  # a reason of a condition or event; a rule that refuses a replica
  %[1]s explain NotEnoughAnswers
  %[1]s explain R12

  # all of them
  %[1]s explain`, name),
		Args:              arguments.Between(0, 1, "code, reason or rule"),
		ValidArgsFunction: complete,
		RunE: func(_ *cobra.Command, args []string) error {
			if err := out.Validate(); err != nil {
				return err
			}
			if len(args) == 0 {
				return run(name, s, out, reasons.All(), true)
			}
			e, ok := reasons.Find(args[0])
			if !ok {
				hint := name + " explain lists all codes"
				if near := reasons.Near(args[0]); len(near) > 0 {
					hint = "did you mean " + strings.Join(near, ", ") + "?"
				}
				return exit.Errorf(exit.NotFound, hint, "there is no code, reason or rule %q", args[0])
			}
			return run(name, s, out, []reasons.Entry{e}, false)
		},
	}
	out.AddTo(cmd)
	return cmd
}

func complete(_ *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var words []cobra.Completion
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

func run(name string, s *iostreams.IOStreams, out *ui.Output, entries []reasons.Entry, list bool) error {
	if !out.Text() {
		names := make([]string, 0, len(entries))
		for _, e := range entries {
			names = append(names, e.Code)
		}
		return out.Write(s.Out, Document{cmdline.APIVersion, "Explanation", entries}, false, names...)
	}
	var b strings.Builder
	if list {
		width := 0
		for _, e := range entries {
			width = max(width, len(e.Name))
		}
		for _, e := range entries {
			fmt.Fprintf(&b, "%s  %-*s  %s\n", e.Code, width, e.Name, e.Title)
		}
	} else {
		one(&b, s, entries[0])
	}
	_, err := io.WriteString(s.Out, s.Plain(strings.ReplaceAll(b.String(), "kubectl mssql", name)))
	return err
}

func one(b *strings.Builder, s *iostreams.IOStreams, e reasons.Entry) {
	fmt.Fprintf(b, "%s  %s\n%s\n\n%s\n", iostreams.Paint(s.ColorOut(), iostreams.StyleBold, e.Code), e.Name,
		iostreams.Paint(s.ColorOut(), iostreams.StyleBold, e.Title), iostreams.Wrap(e.Summary, s.Width, ""))
	for _, part := range []struct {
		title string
		lines []string
	}{{"Look", e.Look}, {"Do", e.Do}} {
		if len(part.lines) == 0 {
			continue
		}
		fmt.Fprintf(b, "\n%s\n", part.title)
		for _, l := range part.lines {
			fmt.Fprintf(b, "%s\n", iostreams.Wrap("  "+l, s.Width, ""))
		}
	}
}
