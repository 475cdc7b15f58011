package advice_test

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

func TestCommands_PassOnTheNameThatAUserChose(t *testing.T) {
	t.Parallel()

	shop := advice.For("prod", "shop")
	builders := []func(name string) string{
		shop.AddDatabase, shop.InitAgain, shop.CutOverDatabase, shop.BackUpDatabase, shop.RestoreDatabase,
		shop.ReplaceDatabase, shop.RotatePassword, shop.ImportLogin,
		func(name string) string { return shop.FailoverWithout("shop-1", []string{name}) },
		func(name string) string { return shop.CutOverWithout([]string{name}) },
	}

	for _, name := range []string{`CORP\it's "$(HOME)" a]b`, "a\nGO\nb", "-it's", "--again"} {
		for _, build := range builders {
			if values := valuesOf(t, build(name)); !slices.Contains(values, name) {
				t.Errorf("%s passes on %q, want %q among them", build(name), values, name)
			}
		}
	}
}

// valuesOf pastes a command into bash, and returns the arguments and the names of databases that the plugin reads.
func valuesOf(t *testing.T, command string) []string {
	t.Helper()

	const printArguments = `kubectl() { printf '%s\0' "$@"; }; `

	output, err := exec.CommandContext(t.Context(), "bash", "-c", printArguments+command).Output()
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}

	flags := pflag.NewFlagSet("mssql", pflag.ContinueOnError)
	namespace := flags.StringP("namespace", "n", "", "")
	database := flags.String("database", "", "")
	without := flags.String("without", "", "")
	flags.String("source-context", "", "")
	flags.String("from", "", "")
	flags.String("to", "", "")
	flags.String("login", "", "")
	flags.Bool("again", false, "")
	flags.Bool("replace", false, "")

	if err := flags.Parse(strings.Split(string(output), "\x00")); err != nil || *namespace != "prod" {
		t.Errorf("%s: namespace %q, error %v", command, *namespace, err)
	}

	return append(flags.Args(), *database, *without)
}
