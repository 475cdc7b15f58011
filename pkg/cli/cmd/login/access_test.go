package login_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

func TestAdd_GivesEachRoleOnlyWhereItIsMeant(t *testing.T) {
	t.Parallel()

	for flags, want := range map[string]string{
		"--role a:owner --role b:reader":                         "a[owner] b[reader] ",
		"--database a --role a:owner --database b --role b:x":    "a[owner] b[x] ",
		"--database a --role reader --role b:owner":              "a[reader] b[owner] ",
		"--database a --database b --role reader --role b:owner": "a[reader] b[reader owner] ",
		"--role reader --database a --database b":                "a[reader] b[reader] ",
		"--database a --role reader --database a --role owner":   "a[reader owner] ",
		"--role a:b:owner": "a:b[owner] ",
	} {
		api := clitest.Start(t)
		code, out, errOut := run(t, api, strings.Fields("login add sales web --dry-run=client -o yaml "+flags)...)

		var login v1alpha1.SQLServerLogin
		if err := yaml.Unmarshal([]byte(out), &login); err != nil || code != exit.OK {
			t.Fatalf("%s: exit %d, %v: %s", flags, code, err, errOut)
		}

		var got strings.Builder
		for _, database := range login.Spec.Databases {
			fmt.Fprintf(&got, "%s%v ", database.Name, database.Roles)
		}

		if got.String() != want {
			t.Errorf("%s gives %s, want %s", flags, &got, want)
		}
	}
}

func TestAdd_RefusesRightsWhoseDatabaseIsUnclear(t *testing.T) {
	t.Parallel()

	for flags, want := range map[string]string{
		"--database a --role owner --database b --role reader": "between two databases",
		"--role owner --database a --role reader --database b": "between two databases",
		"--database a --grant EXECUTE --database b":            "between two databases",
		"--role a:owner --role reader":                         "needs --database",
		"--role a:owner --grant EXECUTE":                       "needs --database",
		"--database a --role :owner":                           "DATABASE:ROLE",
		"--role a:":                                            "DATABASE:ROLE",
		"--role " + strings.Repeat("x", 129) + ":owner":        "allows 128",
	} {
		api := clitest.Start(t)

		code, _, errOut := run(t, api, strings.Fields("login add sales web "+flags)...)
		if code != exit.Usage || !strings.Contains(errOut, want) || len(api.Writes()) > 0 {
			t.Errorf("%s: exit %d: %s", flags, code, errOut)
		}
	}
}
