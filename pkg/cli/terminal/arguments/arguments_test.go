package arguments

import (
	"errors"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

func TestOneName_SaysHowAFlagTakesAnOptionalValue(t *testing.T) {
	t.Parallel()

	const help = "see failover --help"

	for line, want := range map[string]string{
		"demo --limit 5":       "if a value was meant for --limit, write --limit=VALUE; " + help,
		"demo --limit=5 other": help,
		"demo --yes other":     help,
		"--limit":              help,
	} {
		cmd := &cobra.Command{Use: "failover"}
		cmd.Flags().Bool("yes", false, "")
		cmd.Flags().String("limit", "", "")
		cmd.Flags().Lookup("limit").NoOptDefVal = "unlimited"

		if err := cmd.ParseFlags(strings.Fields(line)); err != nil {
			t.Fatal(err)
		}

		failure, hasFailed := errors.AsType[*exit.Error](OneName("group")(cmd, cmd.Flags().Args()))
		if !hasFailed {
			t.Fatalf("%s: the arguments were accepted", line)
		}

		if failure.Hint != want {
			t.Errorf("%s: the hint is %q, want %q", line, failure.Hint, want)
		}
	}
}
