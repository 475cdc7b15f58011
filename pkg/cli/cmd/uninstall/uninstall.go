// Package uninstall is `kubectl mssql uninstall`: it takes the operator away and
// leaves what belongs to the user.
package uninstall

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// Options of uninstall.
type Options struct {
	Namespace       string
	WatchNamespaces []string
	DryRun          bool
	Yes             bool
	DeleteCRDs      bool
	Confirm         string
	Quiet           bool
	Verbose         bool

	Factory factory.Factory
	Streams *iostreams.IOStreams
}

// New is the command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Namespace: manifests.DefaultNamespace, Factory: f, Streams: s}
	cmd := &cobra.Command{
		Use:   "uninstall",
		Short: "Remove the operator; CRDs, groups, data and running servers are kept",
		Long: `Remove the operator: its Deployment, roles and ServiceAccount.

CRDs, availability groups, instances, Secrets, volumes and the namespace are kept, and SQL Server keeps running,
without automatic failover.`,
		Example: fmt.Sprintf(`  # show what would be removed and what would be kept
  %[1]s uninstall --dry-run

  # without a confirmation prompt
  %[1]s uninstall --yes`, f.Name()),
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if ns := cmd.Flag("namespace"); ns != nil && ns.Changed {
				o.Namespace = ns.Value.String()
			}

			return o.Run(cmd.Context())
		},
	}
	fl := cmd.Flags()
	fl.BoolVar(&o.DryRun, "dry-run", false, "Show what would be removed; change nothing")
	fl.BoolVarP(&o.Yes, "yes", "y", false, "Skip the confirmation prompt")
	fl.StringSliceVar(&o.WatchNamespaces, "watch-namespaces", nil,
		"Namespaces in which the operator has Roles; by default those of the last installation")
	fl.BoolVar(&o.DeleteCRDs, "delete-crds", false,
		"Also remove the CRDs; refused while a group, an instance, a database or a login exists")
	fl.StringVar(&o.Confirm, "confirm", "",
		"With --delete-crds: name of the operator's namespace, instead of typing it")
	fl.BoolVarP(&o.Quiet, "quiet", "q", false, "Suppress progress output")
	fl.BoolVarP(&o.Verbose, "verbose", "v", false, "List every object in the plan")

	return cmd
}

// Run asks, removes and lists what stays.
func (o *Options) Run(ctx context.Context) error {
	c, err := o.Factory.Client()
	if err != nil {
		return err
	}

	present, err := listCustomResources(ctx, c)
	if err != nil {
		return err
	}

	if all := slices.Concat(present.servers, present.declared); o.DeleteCRDs && len(all) > 0 {
		return exit.Errorf(exit.Refused, "delete them first, or leave out --delete-crds",
			"cannot remove the CRDs: they are in use by %s", strings.Join(all, ", "))
	}

	targets, err := o.findObjectsToRemove(ctx, c)
	if err != nil {
		return err
	}

	o.printPlan(targets, present)

	if o.DryRun {
		return nil
	}

	if err := o.askForConfirmation(); err != nil {
		return err
	}

	report := ui.NewProgress(o.Streams, o.Factory.Clock(), o.Quiet)
	defer report.Stop()
	report.Step("removing the operator")

	if err := installation.Remove(ctx, c, targets, func(u *unstructured.Unstructured, result string) {
		fmt.Fprint(o.Streams.Out, installation.Line(u, result))
	}); err != nil {
		return installation.Explain(err)
	}

	waiting, cancel := context.WithTimeout(ctx, goneTimeout)
	defer cancel()

	if left := waitUntilGone(waiting, c, targets); left != nil {
		report.Warn("%s is still being deleted; wait until it is gone before you install again",
			manifests.Describe(left))
	}

	report.Done("operator removed; %s", describeKeptServers(present.servers))

	return nil
}

// findObjectsToRemove are what is to be removed, in the reverse order of installation: what is
// rendered with the options of the last install, and what earlier ones have left.
// The CRDs are included only if the user asked for that and no other operator uses them.
func (o *Options) findObjectsToRemove(ctx context.Context, c client.Client) ([]*unstructured.Unstructured, error) {
	present, err := installation.Get(ctx, c, o.Namespace)
	if err != nil {
		return nil, installation.Explain(err)
	}

	if present != nil && present.Owner != nil {
		return nil, exit.Errorf(exit.Refused, "remove it with that tool, which would otherwise recreate it",
			"the operator in namespace %s is managed by %s", o.Namespace, present.Owner)
	}

	render := manifests.Default()
	if present != nil && present.Settings != nil {
		render = present.Settings.Options
		render.Patches = nil // names and namespaces are what counts
	} else if present != nil {
		render.WatchNamespaces = present.WatchNamespaces()
	}

	render.Namespace = o.Namespace
	if len(o.WatchNamespaces) > 0 {
		render.WatchNamespaces = o.WatchNamespaces
	}

	objects, err := manifests.Render(render)
	if err != nil {
		return nil, err
	}

	if o.DeleteCRDs {
		others, err := installation.Find(ctx, c)
		if err != nil {
			return nil, installation.Explain(err)
		}

		for _, i := range others {
			if i.Namespace != o.Namespace {
				return nil, exit.Errorf(exit.Refused, "leave out --delete-crds",
					"cannot remove the CRDs: the operator in namespace %s uses them too", i.Namespace)
			}
		}
	}

	left, skipped, err := installation.Leftovers(ctx, c, o.Namespace, objects)
	if err != nil {
		return nil, err
	}

	for _, s := range skipped {
		fmt.Fprintf(o.Streams.ErrOut, "cannot be read, so leftovers may remain: %s\n", s)
	}

	if present != nil && !o.Quiet {
		options := ""
		for _, f := range installation.AsFlags(present.Options()) {
			options += " " + f.String()
		}

		if options != "" {
			fmt.Fprintf(o.Streams.ErrOut,
				"The stored options are removed too. To install the operator again, repeat them:%s\n", options)
		}
	}

	var out []*unstructured.Unstructured
	for i := len(objects) - 1; i >= 0; i-- {
		switch objects[i].GetKind() {
		case "Namespace":
		case "CustomResourceDefinition":
			if o.DeleteCRDs {
				out = append(out, objects[i])
			}
		default:
			out = append(out, objects[i])
		}
	}

	if o.DeleteCRDs { // the operator first, the definitions last
		slices.SortStableFunc(out, func(a, b *unstructured.Unstructured) int {
			return boolInt(a.GetKind() ==
				"CustomResourceDefinition") - boolInt(b.GetKind() == "CustomResourceDefinition")
		})
	}

	return append(left, out...), nil
}

func boolInt(b bool) int {
	if b {
		return 1
	}

	return 0
}

func describeKeptServers(servers []string) string {
	if len(servers) == 0 {
		return "there were no groups or instances"
	}

	return fmt.Sprintf("%s keep running without automatic failover", strings.Join(servers, ", "))
}

func (o *Options) printPlan(targets []*unstructured.Unstructured, present customResources) {
	var names []string
	for _, u := range targets {
		if o.Verbose || u.GetKind() == "CustomResourceDefinition" {
			names = append(names, manifests.Describe(u))
		}
	}

	if more := len(targets) - len(names); more > 0 {
		names = slices.Insert(names, 0,
			fmt.Sprintf("its Deployment, roles and other objects, %d in all   (-v lists them)", more))
	}

	fmt.Fprintf(o.Streams.ErrOut, "Remove the operator from namespace %s\n  remove %s\n",
		o.Namespace, strings.Join(names, "\n         "))

	stays := "CRDs, Secrets, volumes, the namespace"
	if o.DeleteCRDs {
		stays = "Secrets, volumes, the namespace"
	}

	fmt.Fprintf(o.Streams.ErrOut, "  keep   %s\n", stays)

	if len(present.servers) > 0 {
		fmt.Fprintf(o.Streams.ErrOut, "  runs   %s: without automatic failover until the operator is back\n",
			strings.Join(present.servers, ", "))
	}

	if len(present.backedUp) > 0 {
		fmt.Fprintf(o.Streams.ErrOut,
			"  backup %s: the store and the recovery keys stay, and a running primary continues its schedule; "+
				"a changed policy or store key does not reach it\n", strings.Join(present.backedUp, ", "))
	}

	if len(present.withFinalizer) > 0 {
		fmt.Fprintf(o.Streams.ErrOut, "  held   %s: cannot be deleted until the operator is back\n",
			strings.Join(present.withFinalizer, ", "))
	}
}

// askForConfirmation asks for y, or for the namespace's name when resource definitions go.
func (o *Options) askForConfirmation() error {
	if o.DeleteCRDs {
		return ui.ConfirmTyped(o.Streams, o.Yes, o.Confirm, o.Namespace,
			fmt.Sprintf("Type the namespace %s to remove the CRDs too: ", o.Namespace),
			fmt.Sprintf("--delete-crds --yes --confirm=%s", o.Namespace))
	}

	return ui.ConfirmYesNo(o.Streams, o.Yes, "--yes")
}

// customResources are what needs the CRDs, as "sqlag/ns/name".
type customResources struct {
	// servers are groups and instances, declared are databases and logins. Those of them that are held have a
	// finalizer, which only the operator takes away.
	servers, declared, withFinalizer []string
	// backedUp are the servers whose backups the operator manages.
	backedUp []string
}

// policyOf returns the backup policy of a group or an instance, and nil for any other object.
func policyOf(o runtime.Object) *v1alpha1.BackupSpec {
	switch x := o.(type) {
	case *v1alpha1.SQLServerAvailabilityGroup:
		return x.Spec.Backup
	case *v1alpha1.SQLServerInstance:
		return x.Spec.Backup
	}

	return nil
}

func listCustomResources(ctx context.Context, c client.Client) (u customResources, err error) {
	for _, x := range []struct {
		short, what string
		list        client.ObjectList
		names       *[]string
	}{
		{
			short: "sqlag",
			what:  "availability groups",
			list:  &v1alpha1.SQLServerAvailabilityGroupList{},
			names: &u.servers,
		},
		{short: "sqli", what: "instances", list: &v1alpha1.SQLServerInstanceList{}, names: &u.servers},
		{short: "sqldb", what: "databases", list: &v1alpha1.SQLServerDatabaseList{}, names: &u.declared},
		{short: "sqllogin", what: "logins", list: &v1alpha1.SQLServerLoginList{}, names: &u.declared},
	} {
		if err := c.List(ctx, x.list); err != nil && !manifests.NoSuchKind(err) {
			return u, fmt.Errorf("list %s: %w", x.what, err)
		}

		err := meta.EachListItem(x.list, func(item runtime.Object) error {
			o, err := meta.Accessor(item)
			if err != nil {
				return err
			}

			name := x.short + "/" + o.GetNamespace() + "/" + o.GetName()
			*x.names = append(*x.names, name)
			if policyOf(item).Managed() {
				u.backedUp = append(u.backedUp, name)
			}

			if slices.ContainsFunc(o.GetFinalizers(), func(f string) bool {
				return f == v1alpha1.FinalizerDatabase || f == v1alpha1.FinalizerLogin
			}) {
				u.withFinalizer = append(u.withFinalizer, name)
			}

			return nil
		})
		if err != nil {
			return u, fmt.Errorf("read the list of %s: %w", x.what, err)
		}
	}

	return u, nil
}
