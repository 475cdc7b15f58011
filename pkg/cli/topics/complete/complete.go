// Package complete provides shell completion for names, replicas, databases, namespaces, contexts and flag values.
// It waits for the cluster for at most two seconds, and tells the user why if it has nothing to offer. Begin with Tree.
package complete

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Timeout limits one completion.
const Timeout = 2 * time.Second

// Kinds selects the kinds of resources whose names are completed.
type Kinds int

const (
	Any Kinds = iota
	Groups
	Instances
)

// Names completes the first argument with the names of groups, instances, or both.
func Names(f factory.Factory, kinds Kinds) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}

		return completeFrom(cmd, prefix, func(ctx context.Context) ([]cobra.Completion, error) {
			return listServerNames(ctx, f, kinds)
		})
	}
}

// completeFrom completes a word from the cluster. It gets the candidates from source, which has [Timeout] to respond,
// and returns those that begin with the typed prefix. If source fails, the shell also shows the reason.
func completeFrom(
	cmd *cobra.Command,
	prefix string,
	source func(context.Context) ([]cobra.Completion, error),
) ([]cobra.Completion, cobra.ShellCompDirective) {
	parent := cmd.Context()
	if parent == nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}

	ctx, cancel := context.WithTimeout(parent, Timeout)
	defer cancel()

	words, err := source(ctx)
	matches := []cobra.Completion{}
	for _, word := range words {
		if strings.HasPrefix(word, prefix) {
			matches = append(matches, word)
		}
	}

	if err != nil {
		matches = cobra.AppendActiveHelp(matches, "no names: "+describeFailure(err))
	}

	return matches, cobra.ShellCompDirectiveNoFileComp
}

// describeFailure returns one line that tells the user why a completion has nothing to offer.
func describeFailure(err error) string {
	switch {
	case apierrors.IsForbidden(err):
		return "you are not allowed to list them (" + firstLine(err) + ")"
	case strings.Contains(err.Error(), context.DeadlineExceeded.Error()):
		return "no response from the cluster within " + humanize.Duration(Timeout)
	}

	return firstLine(err)
}

func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}

// listServerNames returns the names of the groups and instances in the namespace, each with its state. If a list fails,
// it returns the names that it has, and the first error.
func listServerNames(ctx context.Context, f factory.Factory, kinds Kinds) ([]cobra.Completion, error) {
	c, namespace, err := clientAndNamespace(f)
	if err != nil {
		return nil, err
	}

	var names []cobra.Completion
	var firstErr error

	if kinds != Instances {
		var groups v1alpha1.SQLServerAvailabilityGroupList
		firstErr = c.List(ctx, &groups, client.InNamespace(namespace))

		for i := range groups.Items {
			names = append(names, groupCompletion(&groups.Items[i]))
		}
	}

	if kinds != Groups {
		var instances v1alpha1.SQLServerInstanceList
		if err := c.List(ctx, &instances, client.InNamespace(namespace)); err != nil && firstErr == nil {
			firstErr = err
		}

		for i := range instances.Items {
			names = append(names, instanceCompletion(&instances.Items[i]))
		}
	}

	slices.Sort(names)

	return names, firstErr
}

// groupCompletion returns the name of a group, with its phase and primary for the shell to show next to it.
func groupCompletion(group *v1alpha1.SQLServerAvailabilityGroup) cobra.Completion {
	description := "group, " + strings.ToLower(string(group.Status.Phase))
	if group.Status.PrimaryReplica != "" {
		description += ", primary " + group.Status.PrimaryReplica
	}

	return cobra.CompletionWithDesc(group.Name, strings.TrimSuffix(description, ", "))
}

// instanceCompletion returns the name of an instance, with its phase for the shell to show next to it.
func instanceCompletion(instance *v1alpha1.SQLServerInstance) cobra.Completion {
	description := "instance, " + strings.ToLower(string(instance.Status.Phase))

	return cobra.CompletionWithDesc(instance.Name, strings.TrimSuffix(description, ", "))
}

func clientAndNamespace(f factory.Factory) (client.Client, string, error) {
	c, err := f.Client()
	if err != nil {
		return nil, "", err
	}

	ns, _, err := f.Namespace()

	return c, ns, err
}

// Flag completes the value of a flag with fixed words.
func Flag(cmd *cobra.Command, flag string, words ...cobra.Completion) {
	// An error means that the flag does not exist or already has a completion.
	_ = cmd.RegisterFlagCompletionFunc(flag, completeFixedWords(words))
}

// completeFixedWords returns a completion that offers the words that begin with what the user has typed.
func completeFixedWords(words []cobra.Completion) cobra.CompletionFunc {
	return func(_ *cobra.Command, _ []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		out := []cobra.Completion{}
		for _, w := range words {
			if strings.HasPrefix(w, prefix) {
				out = append(out, w)
			}
		}

		return out, cobra.ShellCompDirectiveNoFileComp
	}
}

// Tree adds completions to every command below root that has none of its own. They follow from the placeholders in the
// usage line, such as NAME and REPLICA, and from the names of the flags, so a new verb needs no code for completion.
func Tree(root *cobra.Command, f factory.Factory, flags *genericclioptions.ConfigFlags) {
	for _, cmd := range root.Commands() {
		Tree(cmd, f, flags)
		addCompletions(cmd, f, flags)
	}
}

// addCompletions adds the completions for the arguments and flags of one command.
func addCompletions(cmd *cobra.Command, f factory.Factory, kubeconfigFlags *genericclioptions.ConfigFlags) {
	placeholders := usagePlaceholders(cmd.Use)

	hasOwnCompletion := cmd.ValidArgsFunction != nil || len(cmd.ValidArgs) > 0
	if !hasOwnCompletion && len(placeholders) > 0 && !isCreateCommand(cmd) {
		cmd.ValidArgsFunction = completeArguments(f, placeholders)
	}

	addServerFlagCompletions(cmd, f, placeholders)
	addClassFlagCompletions(cmd, f)
	addKubeconfigFlagCompletions(cmd, f, kubeconfigFlags)

	addFixedFlagCompletions(cmd)
}

// addFixedFlagCompletions completes the values of --color and --dry-run.
func addFixedFlagCompletions(cmd *cobra.Command) {
	fixedValues := map[string][]cobra.Completion{
		"color":   {"auto", "always", "never"},
		"dry-run": {"none", "client", "server"},
	}
	for name, values := range fixedValues {
		// Some commands have a --dry-run that takes no value.
		if flag := cmd.Flags().Lookup(name); flag != nil && flag.Value.Type() == "bool" {
			continue
		}

		registerIfDefined(cmd, name, completeFixedWords(values))
	}
}

// completeArguments completes each argument according to its placeholder in the usage line.
func completeArguments(f factory.Factory, placeholders []string) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) >= len(placeholders) {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}

		placeholder := placeholders[len(args)]
		serverName := typedServerName(placeholders, args)

		switch placeholder {
		case "NAME":
			return completeFrom(cmd, prefix, func(ctx context.Context) ([]cobra.Completion, error) {
				return listServerNames(ctx, f, kindsOf(cmd))
			})
		case "ID":
			return completeFrom(cmd, prefix, func(ctx context.Context) ([]cobra.Completion, error) {
				return listPendingRequests(ctx, f)
			})
		case "DATABASE":
			return completeFrom(cmd, prefix, func(ctx context.Context) ([]cobra.Completion, error) {
				return listOutsideDatabases(ctx, f, serverName)
			})
		case "LOGIN":
			return completeFrom(cmd, prefix, func(ctx context.Context) ([]cobra.Completion, error) {
				return listLogins(ctx, f, serverName)
			})
		case "REPLICA":
			return completeFrom(cmd, prefix, func(ctx context.Context) ([]cobra.Completion, error) {
				return listReplicas(ctx, f, serverName, replicaFilterFor(cmd))
			})
		}

		if choices := strings.Split(placeholder, "|"); len(choices) > 1 {
			return completeFixedWords(choices)(cmd, args, prefix)
		}

		return nil, cobra.ShellCompDirectiveDefault
	}
}

// addServerFlagCompletions adds completion for --to, --replica, --database and --login. Their values are looked up in
// the group or instance that the user has typed for the usage line's placeholder NAME.
func addServerFlagCompletions(cmd *cobra.Command, f factory.Factory, placeholders []string) {
	register := func(flag string, list func(ctx context.Context, serverName string) ([]cobra.Completion, error)) {
		registerIfDefined(cmd, flag,
			func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
				return completeFrom(cmd, prefix, func(ctx context.Context) ([]cobra.Completion, error) {
					return list(ctx, typedServerName(placeholders, args))
				})
			})
	}

	for _, flag := range []string{"to", "replica"} {
		register(flag, func(ctx context.Context, serverName string) ([]cobra.Completion, error) {
			return listReplicas(ctx, f, serverName, replicaFilterFor(cmd))
		})
	}

	register("database", func(ctx context.Context, serverName string) ([]cobra.Completion, error) {
		return listDatabases(ctx, f, serverName)
	})
	register("login", func(ctx context.Context, serverName string) ([]cobra.Completion, error) {
		return listLogins(ctx, f, serverName)
	})
}

// addKubeconfigFlagCompletions completes --namespace, --context, --cluster and --user.
func addKubeconfigFlagCompletions(cmd *cobra.Command, f factory.Factory, flags *genericclioptions.ConfigFlags) {
	registerIfDefined(cmd, "namespace",
		func(cmd *cobra.Command, _ []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return completeFrom(cmd, prefix, func(ctx context.Context) ([]cobra.Completion, error) {
				return listNamespaces(ctx, f, flags)
			})
		})

	namesByFlag := map[string]func(kubeconfig) []string{
		"context": kubeconfig.contextNames,
		"cluster": kubeconfig.clusterNames,
		"user":    kubeconfig.userNames,
	}
	for flag, namesIn := range namesByFlag {
		registerIfDefined(cmd, flag,
			func(cmd *cobra.Command, _ []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
				return completeFrom(cmd, prefix, func(context.Context) ([]cobra.Completion, error) {
					config, err := readKubeconfig(flags)
					if err != nil {
						return nil, err
					}

					return namesIn(config), nil
				})
			})
	}
}

// registerIfDefined sets the completion of a flag, if the command has the flag and has not set a completion itself.
func registerIfDefined(cmd *cobra.Command, flag string, completion cobra.CompletionFunc) {
	if cmd.Flags().Lookup(flag) != nil || cmd.PersistentFlags().Lookup(flag) != nil {
		_ = cmd.RegisterFlagCompletionFunc(flag, completion) // It fails if the flag already has a completion.
	}
}

// usagePlaceholders returns the words of a usage line between the verb and the first flag, without brackets and dots.
// For "off NAME [REPLICA] --force" it returns NAME and REPLICA.
func usagePlaceholders(use string) []string {
	words := strings.Fields(use)
	if len(words) == 0 {
		return nil
	}

	placeholders := words[1:]
	for i, word := range placeholders {
		placeholders[i] = strings.Trim(word, "[].…")
	}

	firstFlag := slices.IndexFunc(placeholders, func(word string) bool {
		return strings.HasPrefix(word, "-") || strings.EqualFold(word, "flags")
	})
	if firstFlag >= 0 {
		return placeholders[:firstFlag]
	}

	return placeholders
}

// isCreateCommand reports whether cmd is the verb create or one of its subcommands. Their NAME is new, so
// it cannot be completed.
func isCreateCommand(cmd *cobra.Command) bool {
	for cmd.HasParent() && cmd.Parent().HasParent() {
		cmd = cmd.Parent()
	}

	return cmd.Name() == "create"
}

// kindsOf returns whether a verb's NAME can only be a group, or an instance too.
func kindsOf(cmd *cobra.Command) Kinds {
	switch cmd.Name() {
	case "failover", "switchover", "cancel", "scale", "reinit":
		return Groups
	}

	return Any
}

// typedServerName returns the argument that the user has typed for the placeholder NAME, or "".
func typedServerName(placeholders, args []string) string {
	for i, placeholder := range placeholders {
		if placeholder == "NAME" && i < len(args) {
			if server, err := arguments.ParseServer(args[i]); err == nil && server.Kind != "" {
				return server.Name
			}

			return args[i]
		}
	}

	return ""
}

// listNamespaces returns the sorted names of the cluster's namespaces. If they cannot be listed, it returns those that
// the kubeconfig's contexts name.
func listNamespaces(
	ctx context.Context,
	f factory.Factory,
	flags *genericclioptions.ConfigFlags,
) ([]cobra.Completion, error) {
	c, err := f.Client()
	if err != nil {
		return nil, err
	}

	var list corev1.NamespaceList
	if err := c.List(ctx, &list); err != nil {
		// A user who may not list namespaces gets those that the kubeconfig names.
		config, configErr := readKubeconfig(flags)
		if configErr != nil {
			return nil, err
		}

		return config.contextNamespaces(), nil
	}

	var names []cobra.Completion
	for i := range list.Items {
		names = append(names, list.Items[i].Name)
	}

	slices.Sort(names)

	return names, nil
}
