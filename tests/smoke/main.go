// Command smoke is make smoke: it takes the product through its features with the plugin, as a user would, and checks
// the rows after each. It uses nothing that only the simulated server has. docs/contributing/trying.md describes it.
package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/sandbox"
)

func main() {
	os.Exit(sandbox.Main(sandbox.Options{Name: "smoke", ClusterName: "kmssmoke", Servers: 4, Fresh: true}, up))
}

func up(ctx context.Context, s *sandbox.Sandbox) (err error) {
	r := &run{Sandbox: s}
	if r.writers, err = count("WRITERS", 8, 100); err != nil {
		return err
	}

	if r.commits, err = count("COMMITS", 250, 100_000); err != nil {
		return err
	}

	chosen, err := choose(steps(), os.Getenv("STEPS"))
	if err != nil {
		return err
	}

	r.report.file = filepath.Join(cmp.Or(os.Getenv("REPORT"), "bin/smoke"), "smoke-report.tar.gz")

	r.report.title = fmt.Sprintf("Smoke test of kubectl-mssql %s (%s) with %s on CLUSTER=%s",
		version.Get().Version, version.Get().Commit, s.Describe(), s.Mode)
	fmt.Println(r.report.title)

	if err := s.Agree(ctx); err != nil {
		return err
	}

	if r.scratch, err = os.MkdirTemp("", "kubectl-mssql-smoke-"); err != nil {
		return err
	}

	defer os.RemoveAll(r.scratch)

	if err := r.all(ctx, chosen); err != nil {
		return err
	}

	fmt.Printf("\n%s\nThe report, without secrets: %s\n", r.report.table(), r.report.file)

	if n := r.report.count(passed); n+r.report.count(skipped) < len(chosen) {
		if s.Cluster != nil {
			fmt.Printf("The cluster's kubeconfig: %s\n", s.Cluster.Kubeconfig())
		}

		return exit.Errorf(exit.Unexpected,
			"attach the report to a bug report; to remove what is left: "+s.DownCommand(),
			"only %d of %d steps passed", n, len(chosen))
	}

	return s.Remove(ctx)
}

func count(variable string, usual, most int) (int, error) {
	text := strings.TrimSpace(os.Getenv(variable))
	n, err := strconv.Atoi(cmp.Or(text, strconv.Itoa(usual)))
	if err != nil || n < 1 || n > most {
		return 0, exit.Errorf(exit.Usage, fmt.Sprintf("leave it out for %d", usual),
			"%s is %q; it must be a number from 1 to %d", variable, text, most)
	}

	return n, nil
}
