package cli

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// kindCheckTimeout limits the check that a server is of the kind that the user has typed.
const kindCheckTimeout = 30 * time.Second

// resolveNames replaces qualified names, such as sqlag/demo, prod/demo and pod/demo-1, with plain ones, so that no verb
// needs to know them. It edits the flags, and also args, which cobra then passes to the verb.
func resolveNames(cmd *cobra.Command, args []string, f factory.Factory) error {
	if err := resolveNamesInFlags(cmd); err != nil {
		return err
	}

	if hasArgument(cmd, args, 1, "REPLICA") {
		args[1] = arguments.ReplicaName(args[1])
	}

	// The NAME of create is a new one, and with --store that of backup list is an archive.
	namesOtherThing := cmd.Parent().Name() == "create" || cmd.Flags().Changed("store")
	if !hasArgument(cmd, args, 0, "NAME") || namesOtherThing {
		return nil
	}

	server, err := resolveServerName(cmd, args[0], "namespace")
	if err != nil {
		return err
	}

	if confirm := cmd.Flag("confirm"); cmd.Flags().Changed("confirm") && confirm.Value.String() == args[0] {
		if err := replaceValue(confirm, server.Name); err != nil {
			return err
		}
	}

	args[0] = server.Name

	if server.Kind == "" {
		return nil
	}

	return checkKind(cmd.Context(), f, server)
}

// hasArgument reports whether the user has given the argument at an index, and the usage line has the placeholder
// there.
func hasArgument(cmd *cobra.Command, args []string, index int, placeholder string) bool {
	placeholders := strings.Fields(cmd.Use)[1:]
	return index < min(len(args), len(placeholders)) && strings.Trim(placeholders[index], "[]") == placeholder
}

// resolveNamesInFlags replaces qualified names in the flags that name a replica or a server.
func resolveNamesInFlags(cmd *cobra.Command) error {
	resolvers := []struct {
		flag    string
		resolve func(text string) (string, error)
	}{
		{flag: "to", resolve: resolveReplicaName},
		{flag: "replica", resolve: resolveReplicaName},
		{flag: "restore-server", resolve: resolveArchivedServerName},
		{
			flag: "source-name",
			resolve: func(text string) (string, error) {
				source, err := resolveServerName(cmd, text, "source-namespace")
				return source.Name, err
			},
		},
	}
	for _, resolver := range resolvers {
		if !cmd.Flags().Changed(resolver.flag) {
			continue
		}

		flag := cmd.Flag(resolver.flag)
		if _, isFolder := flag.Annotations[cobra.BashCompSubdirsInDir]; isFolder {
			continue
		}

		if err := resolveValues(flag, resolver.resolve); err != nil {
			return err
		}
	}

	return nil
}

// resolveValues replaces each value of a flag with what resolve makes of it.
func resolveValues(flag *pflag.Flag, resolve func(text string) (string, error)) (err error) {
	values := arguments.ValuesOf(flag)
	for i := range values {
		if values[i], err = resolve(values[i]); err != nil {
			return err
		}
	}

	if list, ok := flag.Value.(pflag.SliceValue); ok {
		return list.Replace(values)
	}

	return replaceValue(flag, values[0])
}

// replaceValue replaces the value that the user has given to a flag, even if the flag refuses a second value.
func replaceValue(flag *pflag.Flag, text string) error {
	flag.Changed = false
	defer func() { flag.Changed = true }()

	return flag.Value.Set(text)
}

func resolveReplicaName(text string) (string, error) { return arguments.ReplicaName(text), nil }

// resolveArchivedServerName removes the type from the value of --restore-server. That flag takes NAMESPACE/NAME, so
// only a type with its API group counts, which no namespace can be mistaken for.
func resolveArchivedServerName(text string) (string, error) {
	if !strings.Contains(text, "."+v1alpha1.Group+"/") {
		return text, nil
	}

	server, err := arguments.ParseServer(text)

	return server.Name, err
}

// resolveServerName parses the name of a server. If the name has a namespace, it sets the flag namespaceFlag to it.
func resolveServerName(cmd *cobra.Command, text, namespaceFlag string) (arguments.Server, error) {
	server, err := arguments.ParseServer(text)
	if err != nil || server.Namespace == "" {
		return server, err
	}

	if given := cmd.Flag(namespaceFlag).Value.String(); given != "" && given != server.Namespace {
		return server, exit.Errorf(exit.Usage, "use only one of them, or sqlag/NAME or sqli/NAME to name a type",
			"%s names the namespace %s, and --%s names %s", text, server.Namespace, namespaceFlag, given)
	}

	return server, cmd.Flags().Set(namespaceFlag, server.Namespace)
}

// checkKind refuses a name such as sqli/demo if a verb would find a server of the other kind under it.
func checkKind(ctx context.Context, f factory.Factory, server arguments.Server) error {
	found, err := findKind(ctx, f, server.Name)
	if err != nil || found == "" || found == server.Kind {
		return err
	}

	nouns := map[arguments.ServerKind]string{
		arguments.KindGroup:    "an availability group",
		arguments.KindInstance: "an instance",
	}

	return exit.Errorf(exit.NotFound, fmt.Sprintf("use %s/%s if you mean that one", found, server.Name),
		"%s names %s, not %s", server.Name, nouns[found], nouns[server.Kind])
}

// findKind returns the kind of the server that verbs find under a name: like them, it looks for a group first. It
// returns "" if the user can see no such server, which is for the verb to report.
func findKind(ctx context.Context, f factory.Factory, name string) (arguments.ServerKind, error) {
	namespace, _, err := f.Namespace()
	if err != nil {
		return "", err
	}

	kube, err := f.Client()
	if err != nil {
		return "", err
	}

	ctx, cancel := context.WithTimeout(ctx, kindCheckTimeout)
	defer cancel()

	key := client.ObjectKey{Namespace: namespace, Name: name}
	kind := arguments.KindGroup

	err = kube.Get(ctx, key, &v1alpha1.SQLServerAvailabilityGroup{})
	if apierrors.IsNotFound(err) {
		kind = arguments.KindInstance
		err = kube.Get(ctx, key, &v1alpha1.SQLServerInstance{})
	}

	switch {
	case err == nil:
		return kind, nil
	case apierrors.IsNotFound(err), apierrors.IsForbidden(err), meta.IsNoMatchError(err):
		return "", nil
	}

	return "", fmt.Errorf("read %s: %w", name, err)
}
