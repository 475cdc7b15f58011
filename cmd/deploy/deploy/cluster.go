package deploy

import (
	"cmp"
	"io"

	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// cluster is the one that the plugin will install into.
type cluster struct {
	client client.Client
	// context of the kubeconfig, and the name of its cluster there.
	context, name string
	// operatorNamespace gets the operator. userNamespace is that of the context, where create puts a group by default.
	operatorNamespace, userNamespace string
	// isNamespaceExplicit is true when the user has named the operator's namespace.
	isNamespaceExplicit bool
}

// connectToCluster reads the plugin's flags as the plugin will, so that both mean the same cluster.
func connectToCluster(args []string) (cluster, error) {
	config := genericclioptions.NewConfigFlags(true)
	*config.Timeout = "15s"
	flags := pflag.NewFlagSet("ARGS", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	config.AddFlags(flags)

	refused := []struct{ name, hint string }{
		{
			name: "image",
			hint: "make deploy builds the image; to install another one, run kubectl mssql install --image IMAGE",
		},
		{name: "registry", hint: "use REGISTRY=registry.example.com/team"},
		{
			name: "dry-run",
			hint: "make deploy would still push the image; run kubectl mssql upgrade --dry-run=server",
		},
	}
	for _, flag := range refused {
		flags.String(flag.name, "", "")
		flags.Lookup(flag.name).NoOptDefVal = "given"
	}

	if err := flags.Parse(args); err != nil {
		return cluster{}, exit.Errorf(exit.Usage, "ARGS takes the flags of kubectl mssql install",
			"cannot read ARGS: %w", err)
	}

	for _, flag := range refused {
		if flags.Changed(flag.name) {
			return cluster{}, exit.Errorf(exit.Usage, flag.hint, "ARGS cannot contain --%s", flag.name)
		}
	}

	target := cluster{
		operatorNamespace:   cmp.Or(*config.Namespace, manifests.DefaultNamespace),
		isNamespaceExplicit: *config.Namespace != "",
	}
	*config.Namespace = ""

	clients := factory.New(config, "kubectl mssql")
	var err error
	if target.client, err = clients.Client(); err != nil {
		return target, err
	}

	if target.userNamespace, _, err = clients.Namespace(); err != nil {
		return target, err
	}

	raw, err := config.ToRawKubeConfigLoader().RawConfig()
	if err != nil {
		return target, err
	}

	target.context = cmp.Or(*config.Context, raw.CurrentContext)
	target.name = *config.ClusterName
	if context := raw.Contexts[target.context]; context != nil {
		target.name = cmp.Or(target.name, context.Cluster)
	}

	return target, nil
}
