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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/rights"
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
	shared := sharedFlags()
	var out []Page
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		out = append(out, newPage(cmd, shared))
		for _, c := range documentedChildren(cmd) {
			walk(c)
		}
	}
	walk(root)

	return out
}

// documentedChildren are the commands that the help shows, in the order of their names. The help topic
// `options` has no page:
// the page of the program lists its flags.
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

func newPage(cmd *cobra.Command, shared map[string]bool) Page {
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

	for _, g := range help.Groups(cmd, func(f *pflag.Flag) bool { return shared[f.Name] }) {
		group := FlagGroup{Title: g.Title}
		for _, f := range g.Flags {
			group.Flags = append(group.Flags, newFlag(f))
		}

		page.Flags = append(page.Flags, group)
	}

	for _, c := range documentedChildren(cmd) {
		page.Children = append(page.Children, c.CommandPath())
	}

	if need, ok := rights.Of(cmd); ok && len(page.Children) == 0 {
		page.Need = &need
	}

	return page
}

// SharedFlags are the flags that every verb has: how to reach the cluster, and how to print.
func SharedFlags(root *cobra.Command) []Flag {
	shared := sharedFlags()
	var out []Flag
	seen := map[string]bool{}
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		cmd.PersistentFlags().VisitAll(func(f *pflag.Flag) {
			if shared[f.Name] && !seen[f.Name] && !f.Hidden {
				seen[f.Name] = true
				out = append(out, newFlag(f))
			}
		})

		for _, c := range documentedChildren(cmd) {
			walk(c)
		}
	}
	walk(root)
	slices.SortFunc(out, func(a, b Flag) int { return strings.Compare(a.Name, b.Name) })

	return out
}

func sharedFlags() map[string]bool {
	set := pflag.NewFlagSet("kubeconfig", pflag.ContinueOnError)
	genericclioptions.NewConfigFlags(true).AddFlags(set)
	shared := map[string]bool{"color": true, "ascii": true, "help": true}
	set.VisitAll(func(f *pflag.Flag) { shared[f.Name] = true })

	return shared
}

func newFlag(flag *pflag.Flag) Flag {
	value, usage := pflag.UnquoteUsage(flag)
	defaultValue := flag.DefValue
	switch {
	case flag.Name == "cache-dir":
		defaultValue = "$HOME/.kube/cache" // the library's default contains the current user's home directory
	case defaultValue == "[]" || (value == "" && defaultValue == "false"):
		defaultValue = ""
	}

	if flag.NoOptDefVal != "" && flag.Value.Type() != "bool" && flag.Value.Type() != "count" {
		value = fmt.Sprintf("[%s]", value)
	}

	return Flag{Name: flag.Name, Shorthand: flag.Shorthand, Value: value, Default: defaultValue, Usage: usage}
}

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

// dedentExample takes the two spaces of cobra's examples away.
func dedentExample(s string) string {
	lines := strings.Split(strings.Trim(s, "\n"), "\n")
	for i, l := range lines {
		lines[i] = strings.TrimRight(strings.TrimPrefix(l, "  "), " ")
	}

	return strings.Join(lines, "\n")
}

// manPageName is the page's name without its ending: "kubectl-mssql-create-ag".
func manPageName(path string) string { return strings.ReplaceAll(path, " ", "-") }

// referencePageName is the name that the reference's files have: "create-ag".
func referencePageName(path string) string {
	return manPageName(strings.TrimPrefix(strings.TrimPrefix(path, "kubectl mssql"), " "))
}
