// Package version is `kubectl mssql version`.
package version

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/check"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
)

// New is the command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	var output string
	var clientOnly, short bool
	cmd := &cobra.Command{
		Use:   "version",
		Short: "Show the versions of the plugin, the operators, the instance managers and the servers",
		Long: `Show the versions of the plugin, Kubernetes, the operator in each namespace and the CRDs, and for each group and
instance those of SQL Server and the instance managers.

Without a cluster, only the version of the plugin is shown, and why the others are not; the exit status is 0.`,
		Example: fmt.Sprintf(`  # all versions
  %[1]s version

  # only the plugin, without a cluster
  %[1]s version --client`, f.Name()),
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch output {
			case "", "json", "yaml":
			default:
				return exit.Errorf(exit.Usage, "use -o json or -o yaml", "unknown output format %q", output)
			}

			doc := check.NewVersions()
			if !clientOnly {
				readClusterVersions(cmd, f, doc)
			}

			if short {
				if output != "" {
					return exit.Errorf(exit.Usage, "use only one of them", "--short and -o cannot be combined")
				}

				return writeShort(s, doc)
			}

			return writeVersions(s, output, doc, clientOnly)
		},
	}
	cmd.Flags().BoolVar(&clientOnly, "client", false, "Show only the version of the plugin; needs no cluster")
	cmd.Flags().BoolVar(&short, "short", false, "Show only the numbers of the plugin and of each operator")
	cmd.Flags().StringVarP(&output, "output", "o", "", "Output format: json or yaml")

	return cmd
}

// readClusterVersions never fails: what keeps the cluster from being seen is in the document.
func readClusterVersions(cmd *cobra.Command, f factory.Factory, doc *check.Versions) {
	config, err := f.RESTConfig()
	if err != nil {
		doc.Errors = append(doc.Errors, err.Error())
		return
	}

	ns, _, err := f.Namespace()
	if err != nil {
		doc.Errors = append(doc.Errors, err.Error())
		return
	}

	c, err := f.Client()
	if err != nil {
		doc.Errors = append(doc.Errors, err.Error())
		return
	}

	managers, err := cluster.NewManagers(config)
	if err != nil {
		doc.Errors = append(doc.Errors, err.Error())
		return
	}

	doc.Read(cmd.Context(), c, check.AskServer(config, f.Clock()), managers, ns)
}

// writeShort writes one line for the plugin and for each operator.
func writeShort(s *iostreams.IOStreams, doc *check.Versions) error {
	text := "plugin " + doc.Plugin.Version + "\n"
	for _, op := range doc.Operators {
		v := op.Version
		if v == "" {
			v = op.Image
		}

		text += "operator " + v + " " + op.Namespace + "\n"
	}

	if _, err := fmt.Fprint(s.Out, text); err != nil {
		return fmt.Errorf("write the version: %w", err)
	}

	return nil
}

func writeVersions(s *iostreams.IOStreams, output string, doc *check.Versions, clientOnly bool) error {
	switch output {
	case "json":
		enc := json.NewEncoder(iostreams.Verbatim(s.Out))
		enc.SetIndent("", "  ")

		if err := enc.Encode(doc); err != nil {
			return fmt.Errorf("write the version: %w", err)
		}

		return nil
	case "yaml":
		text, err := yaml.Marshal(doc)
		if err != nil {
			return fmt.Errorf("write the version: %w", err)
		}

		if _, err = iostreams.Verbatim(s.Out).Write(text); err != nil {
			return fmt.Errorf("write the version: %w", err)
		}

		return nil
	}

	if _, err := fmt.Fprint(s.Out, formatVersions(doc)); err != nil {
		return fmt.Errorf("write the version: %w", err)
	}

	if clientOnly {
		return nil
	}

	for _, e := range doc.Errors {
		fmt.Fprintf(s.ErrOut, "unavailable %s\n", e)
	}

	if len(doc.Operators) == 0 && len(doc.Errors) == 0 {
		fmt.Fprintln(s.ErrOut, "operator    not installed")
	}

	for _, op := range doc.Operators {
		if op.Skew != "" {
			fmt.Fprintf(s.ErrOut, "%s %s\n",
				iostreams.Paint(s.ColorErr(), iostreams.StyleYellow, s.Mark(iostreams.MarkWarn)), op.Skew)
		}
	}

	return nil
}

func formatVersions(doc *check.Versions) string {
	var b strings.Builder
	p := doc.Plugin
	fmt.Fprintf(&b, "plugin      %s  %s  %s\n", p.Version, p.Platform, p.GoVersion)

	if doc.Kubernetes != "" {
		fmt.Fprintf(&b, "kubernetes  %s\n", strings.TrimPrefix(doc.Kubernetes, "v"))
	}

	for _, op := range doc.Operators {
		v := op.Version
		if v == "" {
			v = op.Image
		}

		line := fmt.Sprintf("operator    %s  %d/%d ready in namespace %s", v, op.Ready, op.Replicas, op.Namespace)
		if len(op.WatchNamespaces) > 0 {
			line += ", watches " + strings.Join(op.WatchNamespaces, ", ")
		}

		if op.ManagedBy != "" {
			line += ", managed by " + op.ManagedBy
		}

		b.WriteString(line + "\n")
	}

	for _, d := range doc.Definitions {
		fmt.Fprintf(&b, "crd         %s  served %s, stored %s\n",
			d.Name, strings.Join(d.Served, ", "), strings.Join(d.StoredVersions, ", "))
	}

	for _, s := range doc.Servers {
		build := s.SQLServer
		if build == "" {
			build = "?"
		}

		fmt.Fprintf(&b, "server      %s/%s  SQL Server %s  managers %s\n",
			s.Namespace, s.Name, build, describeManagers(s.Managers))
	}

	return b.String()
}

// describeManagers is one version when all agree, else each replica with its own.
func describeManagers(list []check.ManagerVersion) string {
	if len(list) == 0 {
		return "?"
	}

	same := true
	for _, m := range list {
		same = same && m.Version == list[0].Version
	}

	if same {
		return list[0].Version
	}

	texts := make([]string, len(list))
	for i, m := range list {
		texts[i] = m.Replica + " " + m.Version
	}

	return strings.Join(texts, ", ")
}
