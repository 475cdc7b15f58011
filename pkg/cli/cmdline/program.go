// Package cmdline holds the parts of the plugin's interface that need no terminal: the command lines that hints
// suggest, and the API version of the documents. It imports the standard library only.
package cmdline

import (
	"fmt"
	"slices"
)

// Program writes the commands of hints. Pasted into a shell, they lead to the cluster and the namespace of this call.
type Program struct {
	// Name is how the user calls us: "kubectl mssql", or the file's name.
	Name string
	// Namespace that was set with -n, or empty.
	Namespace string
	// Cluster are the other flags that were set, as a shell takes them: " --context prod". Secrets are never among them.
	Cluster string
}

// Command is a call of a verb. The arguments may be any names.
func (p Program) Command(verb string, args ...string) string {
	if p.Namespace != "" {
		args = slices.Concat(args, []string{"-n", p.Namespace})
	}
	return p.Name + " " + verb + QuoteAll(args) + p.Cluster
}

// Place are the flags that each command ends with, or empty. -n is not with those of the operator.
func (p Program) Place() string {
	if p.Cluster == "" && p.Namespace != "" {
		return QuoteAll([]string{"-n", p.Namespace})
	}
	return p.Cluster
}

// In is the program for a resource of another namespace.
func (p Program) In(namespace string) Program {
	p.Namespace = namespace
	return p
}

// Elsewhere is a call of a verb whose -n means another namespace than that of this call: install, upgrade and uninstall take
// the operator's, all others that of groups and instances.
func (p Program) Elsewhere(verb string, args ...string) string {
	return p.In("").Command(verb, args...)
}

// Kubectl is a call of kubectl itself.
func (p Program) Kubectl(format string, args ...any) string {
	return "kubectl " + fmt.Sprintf(format, args...) + p.Cluster
}

// QuoteAll quotes the arguments for a shell and puts a space before each.
func QuoteAll(args []string) string {
	text := ""
	for _, a := range args {
		text += " " + Quote(a)
	}
	return text
}
