package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/help/rights"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

// linesWithSQLName returns a command line for each argument and flag that takes a database or a login.
func linesWithSQLName(cmd *cobra.Command, name string) (lines [][]string) {
	placeholders := strings.Fields(cmd.Use)[1:]
	line := append(strings.Fields(rights.Path(cmd)), "demo")

	if len(placeholders) > 1 && (placeholders[1] == "DATABASE" || strings.Contains(placeholders[1], "LOGIN")) {
		lines = append(lines, slices.Concat(line, []string{name}))
	}

	if len(placeholders) > 1 && !strings.HasPrefix(placeholders[1], "[") {
		line = append(line, "short")
	}

	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		firstWord, _, _ := strings.Cut(flag.Usage, " ")
		takesName := slices.Contains([]string{"Database", "Databases", "Login"}, firstWord) ||
			strings.HasSuffix(flag.Name, "database") || flag.Name == "new-name"

		if takesName && strings.HasPrefix(flag.Value.Type(), "string") {
			lines = append(lines, slices.Concat(line, []string{"--" + flag.Name, name}))
		}
	})

	for _, subcommand := range cmd.Commands() {
		lines = append(lines, linesWithSQLName(subcommand, name)...)
	}

	return lines
}

func TestANamePastTheLimitOfSQLServerIsRefusedAtOnce(t *testing.T) {
	t.Parallel()

	api := clitest.Start(t)
	kubeconfig := api.Kubeconfig(t, t.TempDir(), "prod")
	streams, _, _, _ := iostreams.Test()

	// The emoji counts twice.
	lines := linesWithSQLName(NewRoot("kubectl-mssql", streams), strings.Repeat("x", 127)+"🙂")
	if len(lines) < 30 {
		t.Errorf("only %d places take a name", len(lines))
	}

	for _, line := range lines {
		streams, _, _, errOut := iostreams.Test()

		code := Execute(
			t.Context(),
			NewRoot("kubectl-mssql", streams),
			streams,
			append(line, "--kubeconfig", kubeconfig),
		)
		if code != exit.Usage || !strings.Contains(errOut.String(), "has 129 characters") || len(api.Requests()) > 0 {
			t.Errorf("%.30q: exit %d: %s", line, code, errOut)
		}
	}
}

func TestANameAtTheLimitOfSQLServerIsAccepted(t *testing.T) {
	t.Parallel()

	if err := checkSQLNames(&cobra.Command{Use: "add NAME DATABASE"},
		[]string{"demo", strings.Repeat("ü", 128)}); err != nil {
		t.Error(err)
	}
}
