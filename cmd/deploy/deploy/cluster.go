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

	refused := [][2]string{
		{"image", "make deploy builds the image; to install another one, run kubectl mssql install --image IMAGE"},
		{"registry", "use REGISTRY=registry.example.com/team"},
		{"dry-run", "make deploy would still push the image; run kubectl mssql upgrade --dry-run=server"},
	}
	for _, r := range refused {
		flags.String(r[0], "", "")
		flags.Lookup(r[0]).NoOptDefVal = "given"
	}

	if err := flags.Parse(args); err != nil {
		return cluster{}, exit.Errorf(exit.Usage, "ARGS takes the flags of kubectl mssql install",
			"cannot read ARGS: %w", err)
	}

	for _, r := range refused {
		if flags.Changed(r[0]) {
			return cluster{}, exit.Errorf(exit.Usage, r[1], "ARGS cannot contain --%s", r[0])
		}
	}

	c := cluster{
		operatorNamespace:   cmp.Or(*config.Namespace, manifests.DefaultNamespace),
		isNamespaceExplicit: *config.Namespace != "",
	}
	*config.Namespace = ""

	f := factory.New(config, "kubectl mssql")
	var err error
	if c.client, err = f.Client(); err != nil {
		return c, err
	}

	if c.userNamespace, _, err = f.Namespace(); err != nil {
		return c, err
	}

	raw, err := config.ToRawKubeConfigLoader().RawConfig()
	if err != nil {
		return c, err
	}

	c.context, c.name = cmp.Or(*config.Context, raw.CurrentContext), *config.ClusterName
	if context := raw.Contexts[c.context]; context != nil {
		c.name = cmp.Or(c.name, context.Cluster)
	}

	return c, nil
}
