// Package help prints the help screens: summary, examples, description, then the flags in groups.
package help

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/rights"
)

// maxWidth applies to wider terminals and to pipes.
const maxWidth = 100

// screen writes lines of at most width columns.
type screen struct {
	io.Writer
	width int
}

// AddTo sets up the help of a complete tree. The shared flags are listed only by the topic options, as in kubectl.
func AddTo(root *cobra.Command, s *iostreams.IOStreams, shared *pflag.FlagSet) {
	for _, c := range root.Commands() {
		c.Example = cmp.Or(c.Example, firstExamples(c))
	}

	options := &cobra.Command{
		Use:   "options",
		Short: "List the flags that every verb accepts",
		Long: "Every verb that works with a cluster accepts these flags. Put them after the plugin's name: " +
			"kubectl refuses flags that stand before it.",
	}
	options.PersistentFlags().AddFlagSet(shared)
	root.AddCommand(options)
	root.InitDefaultHelpCmd()
	help, _, _ := root.Find([]string{"help"})
	help.Long, help.Example = "", "  "+help.CommandPath()+" install --permissions"
	permissions := help.Flags().Bool("permissions", false,
		"List the permissions of the Kubernetes API that the verb needs")
	help.Args = func(_ *cobra.Command, args []string) error {
		if found, rest, _ := root.Find(args); len(rest) > 0 && found.HasSubCommands() {
			hint := arguments.DidYouMean(found, rest[0]) + "see the verbs: " + found.CommandPath() + " --help"
			return exit.Errorf(exit.Usage, hint, "%s has no verb %q", found.CommandPath(), rest[0])
		}

		return nil
	}
	root.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		w := screen{Writer: cmd.OutOrStdout(), width: min(cmp.Or(s.Width, maxWidth), maxWidth)}
		switch {
		case cmd == options:
			w.printParagraph(cmd.Long)
			w.printFlags(cmd, func(f *pflag.Flag) bool { return shared.Lookup(f.Name) != f })
		case *permissions:
			w.printPermissions(cmd)
		default:
			w.printCommand(cmd, shared)
		}
	})
}

// firstExamples is the first example of each verb below a command, without its comment.
func firstExamples(cmd *cobra.Command) string {
	var out []string
	for _, c := range cmd.Commands() {
		lines := strings.Split(strings.ReplaceAll(c.Example, "\\\n", ""), "\n")
		if i := slices.IndexFunc(lines, func(l string) bool { return !strings.HasPrefix(l, "  #") }); i >= 0 {
			out = append(out, lines[i])
		}
	}

	return strings.Join(out, "\n")
}

func (w screen) printCommand(cmd *cobra.Command, shared *pflag.FlagSet) {
	w.printParagraph(cmd.Short + ".")

	if cmd.Example != "" {
		fmt.Fprintln(w, "\nExamples:")
		w.printExamples(cmd.Example)
	}

	for paragraph := range strings.SplitSeq(strings.TrimPrefix(cmd.Long, cmd.Short+"."), "\n\n") {
		if paragraph != "" {
			fmt.Fprintln(w)
			w.printParagraph(paragraph)
		}
	}

	use := cmd.UseLine()
	root := cmd.Root().CommandPath()
	if cmd.HasAvailableSubCommands() {
		use = cmd.CommandPath() + " [command]"
	}

	fmt.Fprintf(w, "\nUsage:\n  %s\n", use)

	if len(cmd.Aliases) > 0 {
		fmt.Fprintf(w, "\nAliases:\n  %s\n", cmd.NameAndAliases())
	}

	for _, g := range slices.Concat(cmd.Groups(), []*cobra.Group{{Title: "Verbs:"}}) {
		var rows [][2]string
		for _, c := range cmd.Commands() {
			if c.GroupID == g.ID && (c.IsAvailableCommand() || c.Name() == "help") {
				rows = append(rows, [2]string{fmt.Sprintf("  %-*s", c.NamePadding(), c.Name()), c.Short})
			}
		}

		w.printTable(g.Title, rows)
	}

	w.printFlags(cmd, func(f *pflag.Flag) bool { return shared.Lookup(f.Name) == f })
	fmt.Fprintln(w)

	if cmd.HasAvailableSubCommands() {
		w.printParagraph(fmt.Sprintf(`Use "%s --help" for the examples and flags of a verb.`, use))
	} else if need, _ := rights.Of(cmd); len(need.Rules) > 0 {
		w.printParagraph(fmt.Sprintf(`Use "%s help %s --permissions" for the permissions that it needs.`,
			root, rights.Path(cmd)))
	}

	if cmd.Flag("kubeconfig") == shared.Lookup("kubeconfig") || !cmd.HasParent() {
		w.printParagraph(fmt.Sprintf(`Use "%s options" for the flags of every verb, such as --namespace and --context.`,
			root))
	}
}

// printExamples breaks a command only before a flag and with a backslash, so that it can be pasted.
func (w screen) printExamples(text string) {
	for line := range strings.SplitSeq(strings.ReplaceAll(text, "\\\n", ""), "\n") {
		if comment, ok := strings.CutPrefix(line, "  # "); ok {
			w.printWrapped("  # ", "  # ", "", strings.Fields(comment))
		} else {
			w.printWrapped("  ", "    ", ` \`, strings.Split(strings.ReplaceAll(line, " -", "\n-"), "\n"))
		}
	}
}

func (w screen) printFlags(cmd *cobra.Command, folded func(*pflag.Flag) bool) {
	for _, g := range Groups(cmd, folded) {
		var rows [][2]string
		for _, f := range g.Flags {
			one := pflag.NewFlagSet("", pflag.ContinueOnError)
			one.AddFlag(f)
			short, line, _ := strings.Cut(one.FlagUsages(), "--")
			name, text, _ := strings.Cut(line, "  ")
			rows = append(rows, [2]string{short + "--" + name, text})
		}

		w.printTable(g.Title+":", rows)
	}
}

// printPermissions lists those of a verb, or of all verbs below it.
func (w screen) printPermissions(cmd *cobra.Command) {
	if need, ok := rights.Of(cmd); ok && !cmd.HasSubCommands() {
		fmt.Fprintf(w, "Permissions of %s:\n", cmd.CommandPath())

		if len(need.Rules) == 0 {
			fmt.Fprintf(w, "  %s\n", need.None)
		}

		for _, r := range need.Rules {
			w.printWrapped("  ", "      ", "", strings.Fields(r.String()))
		}
	}

	for _, c := range cmd.Commands() {
		if c.IsAvailableCommand() {
			w.printPermissions(c)
		}
	}
}

// printTable prints names with their texts. The text of a name that is too long for its column starts on the next line.
func (w screen) printTable(title string, rows [][2]string) {
	column := 0
	for _, r := range rows {
		column = min(max(column, len(r[0])+3), w.width*2/5)
	}

	indent := strings.Repeat(" ", column)
	for i, r := range rows {
		if i == 0 {
			fmt.Fprintf(w, "\n%s\n", title)
		}

		if len(r[0])+2 > column {
			fmt.Fprintln(w, r[0])
			r[0] = ""
		}

		w.printWrapped(r[0]+indent[len(r[0]):], indent, "", strings.Fields(r[1]))
	}
}

func (w screen) printParagraph(paragraph string) {
	w.printWrapped("", "", "", strings.Fields(paragraph))
}

// printWrapped appends words to a line. A full line gets the ending, and the next one starts with the
// indent. No word is cut.
func (w screen) printWrapped(line, indent, ending string, words []string) {
	for i, word := range words {
		word = strings.TrimSpace(word)
		if i > 0 && utf8.RuneCountInString(line+word+ending) > w.width {
			fmt.Fprintln(w, strings.TrimRight(line, " ")+ending)
			line = indent
		}

		line += word + " "
	}

	fmt.Fprintln(w, strings.TrimRight(line, " "))
}
