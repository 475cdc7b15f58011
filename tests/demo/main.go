// Command demo is make demo: the operator, a group of three replicas with backups, and a dropped table that comes back.
// docs/getting-started.md describes it.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/sandbox"
)

const group = "demo"

func main() {
	os.Exit(sandbox.Main(sandbox.Options{Name: "demo", Servers: 3}, up))
}

type demo struct{ *sandbox.Sandbox }

func up(ctx context.Context, s *sandbox.Sandbox) error {
	if err := s.Agree(ctx); err != nil {
		return err
	}

	d := demo{s}
	begin := time.Now()
	fmt.Printf("Demo with %s; docs/contributing/trying.md shows the other clusters and servers.\n", s.Describe())

	for _, step := range []struct {
		title string
		run   func(context.Context) error
	}{
		{title: "Preparing the cluster", run: s.Open},
		{title: "Starting a small S3 server for the backups", run: d.startStore},
		{
			title: "Installing the operator with the plugin",
			run:   func(ctx context.Context) error { return s.InstallOperator(ctx, os.Stdout) },
		},
		{title: "Creating the availability group demo: three replicas, one database, backups", run: d.create},
		{title: "Taking the first backup", run: d.backUp},
		{title: "Dropping a table by mistake, and bringing it back", run: d.bringBack},
	} {
		fmt.Printf("\n== %s\n", step.title)

		if err := step.run(ctx); err != nil {
			fmt.Fprintf(os.Stderr, "\nThe demo has stopped. The same command continues it, and %s removes it.\n",
				s.DownCommand())

			return err
		}
	}

	fmt.Printf("\n== Ready after %.0f s\n", time.Since(begin).Seconds())

	if err := d.run(ctx, "status", group); err != nil {
		return err
	}

	d.suggest()

	return nil
}

func (d demo) run(ctx context.Context, args ...string) error {
	if err := d.Plugin(ctx, os.Stdout, args...).Run(); err != nil {
		return exit.Errorf(exit.Unexpected,
			fmt.Sprintf("for a bug report: %s && %s report %s --errorlog", d.export(), d.plugin(), group),
			"%s has failed: %w", args[0], err)
	}

	return nil
}

// typed shows a command as a person types it, and runs it.
func (d demo) typed(ctx context.Context, args ...string) error {
	fmt.Printf("\n$ %s%s\n", d.plugin(), cmdline.QuoteAll(args))
	return d.run(ctx, args...)
}

func (d demo) group(ctx context.Context) (*v1alpha1.SQLServerAvailabilityGroup, error) {
	g := &v1alpha1.SQLServerAvailabilityGroup{}
	return g, d.Client.Get(ctx, client.ObjectKey{Namespace: d.Namespace, Name: group}, g)
}

// startStore lets the store start while the operator is installed. On the user's cluster it waits, to learn whether
// the nodes can pull the images.
func (d demo) startStore(ctx context.Context) error {
	if d.Cluster == nil {
		return d.StartStore(ctx)
	}

	return d.CreateStore(ctx)
}

// create continues with the group of an earlier run, if that has the servers which this run has announced.
func (d demo) create(ctx context.Context) error {
	if err := d.WaitForStore(ctx); err != nil {
		return err
	}

	g, err := d.group(ctx)
	switch {
	case apierrors.IsNotFound(err):
		return d.run(ctx, slices.Concat([]string{
			"create", "ag", group, "--replicas", "3", "--database", "orders",
			"--backup-store", sandbox.StoreURL, "--backup-log-interval", "1m",
		}, d.StoreFlags("--backup"),
			d.ServerFlags())...)
	case err != nil:
		return err
	case g.Spec.Image != d.ServerImage && (d.ServerImage != "" || !strings.Contains(g.Spec.Image, "mssqlsim")):
		return exit.Errorf(exit.Conflict, "remove it first: "+d.DownCommand(),
			"the group of an earlier demo runs %s, not %s", g.Spec.Image, d.Describe())
	case d.PullSecret != "" && len(g.Spec.ImagePullSecrets) == 0,
		d.ServerImage == "" && !strings.HasPrefix(g.Spec.Image, d.Registry):
		return exit.Errorf(exit.Conflict, "remove it first: "+d.DownCommand(),
			"the group of an earlier demo has another REGISTRY or PULL_SECRET")
	}

	return d.run(ctx, "status", group, "-w", "--until=healthy", "--timeout", "20m")
}

// backUp asks for a backup, because the schedule would notice the new database only within half a minute.
func (d demo) backUp(ctx context.Context) error {
	if err := d.typed(ctx, "backup", "create", group, "--database", "orders", "--timeout", "10m"); err != nil {
		return err
	}

	return sandbox.Until(ctx, 5*time.Minute, func(ctx context.Context) error {
		g, err := d.group(ctx)
		if err != nil || meta.IsStatusConditionTrue(g.Status.Conditions, v1alpha1.ConditionBackupsHealthy) {
			return err
		}

		if c := meta.FindStatusCondition(g.Status.Conditions, v1alpha1.ConditionBackupsHealthy); c != nil {
			return errors.New(c.Message)
		}

		return errors.New("the operator has not reported on the backups")
	})
}

func (d demo) bringBack(ctx context.Context) error {
	const table = "CREATE TABLE invoices (id int PRIMARY KEY, total int)"

	sql := func(batch string) []string { return []string{"sql", group, "-d", "orders", "-Q", batch} }
	if err := d.run(ctx, sql("DROP TABLE IF EXISTS invoices")...); err != nil {
		return err
	}

	if err := d.typed(ctx, sql(table+"; INSERT invoices VALUES (1, 120), (2, 75)")...); err != nil {
		return err
	}

	var answer strings.Builder

	cmd := d.Plugin(ctx, os.Stderr, append(sql("SET NOCOUNT ON; "+sandbox.MomentQuery), "-o", "csv")...)
	cmd.Stdout = &answer
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("read the server's clock: %w", err)
	}

	_, value, _ := strings.Cut(strings.TrimSpace(answer.String()), "\n")

	before, err := time.Parse(time.RFC3339, value)
	if err != nil {
		return fmt.Errorf("read the server's clock: %w", err)
	}

	restored := "orders_" + before.Format("150405")
	for _, args := range [][]string{
		sql("DROP TABLE invoices"),
		{"restore", group, "--database", "orders", "--at", value, "--new-name", restored, "--yes", "--timeout", "10m"},
		sql(table + "; INSERT invoices SELECT * FROM " + restored + ".dbo.invoices; SELECT * FROM invoices"),
		{"database", "drop", group, restored, "--yes", "--confirm", restored},
	} {
		if err := d.typed(ctx, args...); err != nil {
			return err
		}
	}

	return nil
}

// plugin is how the user calls the plugin after the export.
func (d demo) plugin() string {
	if d.Cluster != nil {
		return "kubectl-mssql"
	}

	return "kubectl-mssql" + cmdline.QuoteAll([]string{"--context", d.Context, "-n", d.Namespace})
}

func (d demo) export() string {
	line := "export PATH=" + advice.Quote(d.Bin) + `:"$PATH"`
	if local, ok := d.Cluster.(*cluster.Local); ok {
		line += ":" + advice.Quote(filepath.Dir(local.Kubectl()))
		if os.Getenv("HTTPS_PROXY")+os.Getenv("https_proxy") != "" {
			line += ` NO_PROXY="10.0.0.0/8,${NO_PROXY:-$no_proxy}"`
		}
	}

	if d.Cluster != nil {
		line += " KUBECONFIG=" + advice.Quote(d.Cluster.Kubeconfig())
	}

	return line
}

func (d demo) suggest() {
	fmt.Printf(`
Try next
  %[1]s
  %[2]s status demo -w
  %[2]s failover demo --yes
  %[2]s sql demo -Q "SELECT @@SERVERNAME"
  %[2]s backup list demo
  %[2]s dashboard demo
  %[2]s create instance single%[4]s

Remove the demo
  %[3]s
`, d.export(), d.plugin(), d.DownCommand(), cmdline.QuoteAll(d.ServerFlags()))
}
