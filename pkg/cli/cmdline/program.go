// Package cmdline holds the parts of the plugin's interface that need no terminal: the command lines that hints
// suggest, and the API version of the documents.
package cmdline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// Program formats the commands that hints suggest. Pasted into a shell, they address the same cluster and
// namespace as the current run.
type Program struct {
	// Name is how the user invoked the plugin: "kubectl mssql", or the name of the executable.
	Name string
	// Namespace is the value of -n, or empty.
	Namespace string
	// Default is the context's namespace if -n is not set. Commands name it, because they may be pasted
	// into another shell.
	Default string
	// Cluster holds the other connection flags that were set, quoted for a shell: " --context prod". It
	// never contains secrets.
	Cluster string
}

// Command returns the command line for a verb. The arguments are quoted, so they may contain any character.
func (p Program) Command(verb string, args ...string) string {
	// For a verb about the operator, -n is the operator's namespace, so the context's namespace would be wrong.
	isAboutOperator := slices.Contains([]string{"install", "upgrade", "uninstall"}, verb)
	coversAllNamespaces := slices.Contains(args, "-A")

	namespace := p.Namespace
	if namespace == "" && !isAboutOperator && !coversAllNamespaces {
		namespace = p.Default
	}

	if namespace != "" {
		args = slices.Concat(args, []string{"-n", namespace})
	}

	return p.Name + " " + verb + QuoteAll(args) + p.Cluster
}

// TrailingFlags returns the flags that every command ends with, or "", so that line wrapping can keep such a command
// whole. It has -n only if no other flag is set, because commands about the operator leave -n out.
func (p Program) TrailingFlags() string {
	if namespace := cmp.Or(p.Namespace, p.Default); p.Cluster == "" && namespace != "" {
		return QuoteAll([]string{"-n", namespace})
	}

	return p.Cluster
}

// In returns a copy whose commands address another namespace.
func (p Program) In(namespace string) Program {
	p.Namespace = namespace
	return p
}

// CommandWithoutNamespace is Command without the -n of the current run, for a verb whose -n means
// something else. For install, upgrade and uninstall, -n is the operator's namespace; for all other verbs
// it is that of the groups and instances.
func (p Program) CommandWithoutNamespace(verb string, args ...string) string {
	return p.In("").Command(verb, args...)
}

// Install says how to install the operator into the program's namespace. A bare install would not do: no
// image is published.
func (p Program) Install() string {
	deploy := "make deploy REGISTRY=YOUR-REGISTRY"

	flags := p.Cluster
	if p.Namespace != "" {
		flags += " -n " + p.Namespace
	}

	if flags != "" {
		deploy += " ARGS=" + advice.Quote(strings.TrimSpace(flags))
	}

	return "run " + deploy + " in a checkout, or " + p.Command("install", "--image", "IMAGE")
}

// Kubectl returns a kubectl command line for the same cluster. It does not quote the arguments.
func (p Program) Kubectl(format string, args ...any) string {
	return "kubectl " + fmt.Sprintf(format, args...) + p.Cluster
}

// QuoteAll quotes the arguments for a shell and puts a space before each.
func QuoteAll(args []string) string {
	text := ""
	for _, a := range args {
		text += " " + advice.Quote(a)
	}

	return text
}
