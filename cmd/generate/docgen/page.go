// Package docgen writes the command reference and the man pages from the command
// tree, so that they always match the program. The output depends on
// the tree alone: no dates, no machine's paths.
package docgen

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/help"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/help/rights"
)

// Flag is one option of a page.
type Flag struct {
	Name, Shorthand string
	// Value names what the flag takes, "" for a switch.
	Value   string
	Default string
	Usage   string
}

// FlagGroup is a titled list of flags, as in the help.
type FlagGroup struct {
	Title string
	Flags []Flag
}

// Page describes one command.
type Page struct {
	// Path is "kubectl mssql create ag".
	Path    string
	Use     string
	Aliases []string
	Short   string
	Long    string
	Example string
	Group   string
	Flags   []FlagGroup
	// Need is nil for commands that only hold others.
	Need     *rights.Need
	Children []string // paths
	Parent   string
}

// Pages lists every documented command, the root first, each before its children.
func Pages(root *cobra.Command) []Page {
	root.InitDefaultHelpCmd()
	isSharedFlag := sharedFlagNames()
	var out []Page
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		out = append(out, newPage(cmd, isSharedFlag))
		for _, child := range documentedChildren(cmd) {
			walk(child)
		}
	}
	walk(root)

	return out
}

// documentedChildren returns the subcommands that get a page, sorted by name. Hidden and deprecated commands and help
// topics get none. The flags of the help topic `options` are on the page of the program.
func documentedChildren(cmd *cobra.Command) []*cobra.Command {
	var out []*cobra.Command
	for _, c := range cmd.Commands() {
		isHidden := c.Hidden || c.Deprecated != ""
		isHelp := c.Name() == "help" || c.IsAdditionalHelpTopicCommand()
		if isHidden || isHelp {
			continue
		}

		out = append(out, c)
	}

	slices.SortFunc(out, func(a, b *cobra.Command) int { return strings.Compare(a.Name(), b.Name()) })

	return out
}

// newPage collects what the documentation says about one command. It leaves out the flags that every verb has.
func newPage(cmd *cobra.Command, isSharedFlag map[string]bool) Page {
	page := Page{
		Path:    cmd.CommandPath(),
		Use:     cmd.UseLine(),
		Aliases: cmd.Aliases,
		Short:   cmd.Short,
		Long:    strings.TrimSpace(cmd.Long),
		Example: dedentExample(cmd.Example),
		Group:   groupTitle(cmd),
	}
	if cmd.HasParent() {
		page.Parent = cmd.Parent().CommandPath()
	}

	for _, g := range help.Groups(cmd, func(f *pflag.Flag) bool { return isSharedFlag[f.Name] }) {
		group := FlagGroup{Title: g.Title}
		for _, f := range g.Flags {
			group.Flags = append(group.Flags, newFlag(f))
		}

		page.Flags = append(page.Flags, group)
	}

	for _, child := range documentedChildren(cmd) {
		page.Children = append(page.Children, child.CommandPath())
	}

	// A command that only groups subcommands needs no permissions.
	if need, ok := rights.Of(cmd); ok && len(page.Children) == 0 {
		page.Need = &need
	}

	return page
}

// SharedFlags returns the flags that every verb has, sorted by name: how to reach the cluster, and how to print.
// Commands declare them separately, so it searches the whole tree and lists each flag once.
func SharedFlags(root *cobra.Command) []Flag {
	isSharedFlag := sharedFlagNames()
	var out []Flag
	seen := map[string]bool{}
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		cmd.PersistentFlags().VisitAll(func(f *pflag.Flag) {
			if isSharedFlag[f.Name] && !seen[f.Name] && !f.Hidden {
				seen[f.Name] = true
				out = append(out, newFlag(f))
			}
		})

		for _, child := range documentedChildren(cmd) {
			walk(child)
		}
	}
	walk(root)
	slices.SortFunc(out, func(a, b Flag) int { return strings.Compare(a.Name, b.Name) })

	return out
}

// sharedFlagNames returns the names of the flags that every verb has: kubectl's connection flags, --color, --ascii and
// --help.
func sharedFlagNames() map[string]bool {
	set := pflag.NewFlagSet("kubeconfig", pflag.ContinueOnError)
	genericclioptions.NewConfigFlags(true).AddFlags(set)
	shared := map[string]bool{"color": true, "ascii": true, "client-log-level": true, "help": true}
	set.VisitAll(func(f *pflag.Flag) { shared[f.Name] = true })

	return shared
}

// newFlag describes a flag for the documentation. It omits a default that says nothing: an empty list, or false for a
// switch.
func newFlag(flag *pflag.Flag) Flag {
	value, usage := pflag.UnquoteUsage(flag)
	defaultValue := flag.DefValue
	switch {
	case flag.Name == "cache-dir":
		defaultValue = "$HOME/.kube/cache" // the library's default contains the current user's home directory
	case defaultValue == "[]" || (value == "" && defaultValue == "false"):
		defaultValue = ""
	}

	// Brackets show that the flag's value may be left out.
	if flag.NoOptDefVal != "" && flag.Value.Type() != "bool" && flag.Value.Type() != "count" {
		value = fmt.Sprintf("[%s]", value)
	}

	return Flag{Name: flag.Name, Shorthand: flag.Shorthand, Value: value, Default: defaultValue, Usage: usage}
}

// groupTitle returns the heading under which the parent's help lists the command, or "" if there is none.
func groupTitle(cmd *cobra.Command) string {
	if !cmd.HasParent() {
		return ""
	}

	for _, g := range cmd.Parent().Groups() {
		if g.ID == cmd.GroupID {
			return strings.TrimSuffix(g.Title, ":")
		}
	}

	return ""
}

// dedentExample removes the indentation of two spaces, and trailing spaces, from each line of a command's example.
func dedentExample(s string) string {
	lines := strings.Split(strings.Trim(s, "\n"), "\n")
	for i, l := range lines {
		lines[i] = strings.TrimRight(strings.TrimPrefix(l, "  "), " ")
	}

	return strings.Join(lines, "\n")
}

// manPageName turns a command's path into the name of its man page, such as "kubectl-mssql-create-ag".
func manPageName(path string) string { return strings.ReplaceAll(path, " ", "-") }

// referencePageName turns a command's path into the name of its reference page: "kubectl mssql create ag" becomes
// "create-ag".
func referencePageName(path string) string {
	return manPageName(strings.TrimPrefix(strings.TrimPrefix(path, "kubectl mssql"), " "))
}
