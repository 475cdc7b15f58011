package cli_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// invocation is what a verb is about to work with, after the command line has been interpreted.
type invocation struct {
	cmd    *cobra.Command
	args   []string
	code   exit.Code
	errOut string
}

// flag returns the value of a flag of the verb.
func (i invocation) flag(name string) string { return i.cmd.Flag(name).Value.String() }

// interpret executes a command line up to the point where the verb's own work would begin.
func interpret(t *testing.T, api *clitest.API, path string, words ...string) invocation {
	t.Helper()
	root, streams, _, errOut := newRoot()

	cmd, _, err := root.Find(strings.Fields(path))
	if err != nil {
		t.Fatal(err)
	}

	result := invocation{cmd: cmd}
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		result.args = args
		return nil
	}

	kubeconfig := []string{"--kubeconfig", api.Kubeconfig(t, t.TempDir(), "default")}
	result.code = cli.Execute(t.Context(), root, streams, slices.Concat(strings.Fields(path), words, kubeconfig))
	result.errOut = errOut.String()

	return result
}

// addServer adds a group or an instance with the label team, and with a database, a login, a fence and an event that
// are named after it.
func addServer(t *testing.T, api *clitest.API, kind, namespace, name, team string) {
	t.Helper()

	const objects = `apiVersion: kubectl-mssql.io/v1alpha1
kind: %[1]s
metadata:
  namespace: %[2]s
  name: %[3]s
  labels: {team: %[4]s}
  annotations: {kubectl-mssql.io/fenced: '[{"replica":"%[3]s-0"}]'}
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata: {namespace: %[2]s, name: %[3]s-data}
spec: {serverRef: {name: %[3]s}}
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata: {namespace: %[2]s, name: %[3]s-app}
spec: {serverRef: {name: %[3]s}}
---
apiVersion: v1
kind: Event
metadata: {namespace: %[2]s, name: %[3]s-event}
involvedObject: {kind: %[1]s, name: %[3]s}
reason: Created
`
	if err := api.AddYAML(fmt.Sprintf(objects, kind, namespace, name, team)); err != nil {
		t.Fatal(err)
	}
}

// addServers adds the group sales and the instance wiki to the namespace default, and the group billing to prod.
func addServers(t *testing.T, api *clitest.API) {
	t.Helper()
	addServer(t, api, "SQLServerAvailabilityGroup", "default", "sales", "red")
	addServer(t, api, "SQLServerInstance", "default", "wiki", "blue")
	addServer(t, api, "SQLServerAvailabilityGroup", "prod", "billing", "blue")
}

func TestHabits_DryRunIsWrittenAsForKubectl(t *testing.T) {
	t.Parallel()
	api := clitest.Start(t)

	for path, cmd := range verbs(t) {
		flag := cmd.Flag("dry-run")
		if flag == nil {
			continue
		}

		want := map[string]string{"--dry-run": "true", "--dry-run=client": "true", "--dry-run=none": "false"}
		if flag.Value.Type() != "bool" {
			want = map[string]string{"--dry-run": "client", "--dry-run=server": "server", "--dry-run=none": ""}
		}

		// Where the verb takes one more argument, the word after --dry-run is that argument.
		if !strings.HasSuffix(cmd.Use, "]") && cmd.Flag("init") == nil {
			want["--dry-run client"] = want["--dry-run"]
			if mode, ok := want["--dry-run=server"]; ok {
				want["--dry-run server"] = mode
			}
		}

		for written, mode := range want {
			got := interpret(t, api, path, slices.Concat(arguments(cmd), strings.Fields(written))...)
			if got.code != exit.OK || got.flag("dry-run") != mode {
				t.Errorf("%s %s: the mode is %q, want %q; %s", path, written, got.flag("dry-run"), mode, got.errOut)
			}
		}
	}
}

func TestHabits_AServerMayBeNamedLikeAModeOfDryRun(t *testing.T) {
	t.Parallel()

	got := interpret(t, clitest.Start(t), "restart", "--dry-run", "server", "server-1")
	if !slices.Equal(got.args, []string{"server", "server-1"}) || got.flag("dry-run") != "client" {
		t.Errorf("arguments %q, mode %q; %s", got.args, got.flag("dry-run"), got.errOut)
	}
}

func TestHabits_AMistypedVerbGetsASuggestionWhateverTheFlags(t *testing.T) {
	t.Parallel()

	for path, cmd := range verbs(t) {
		if cmd.Hidden {
			continue
		}

		typo := path + "x"
		for _, typed := range []string{typo + " g -n x", typo + " -A -o json", typo + " --help", "-n x " + typo} {
			root, streams, _, errOut := newRoot()
			code := cli.Execute(t.Context(), root, streams, strings.Fields(typed))

			_, suggestion, _ := strings.Cut(errOut.String(), "did you mean ")
			if code != exit.Usage || !strings.Contains(suggestion, cmd.Name()) {
				t.Errorf("%s: exit %d, %q", typed, code, errOut)
			}
		}
	}
}

func TestHabits_AFlagBeforeTheVerbIsNotBlamedOnTheName(t *testing.T) {
	t.Parallel()
	root, streams, _, errOut := newRoot()

	cli.Execute(t.Context(), root, streams, strings.Fields("--watch status demo"))

	if !strings.Contains(errOut.String(), "--watch") {
		t.Errorf("got %q", errOut)
	}
}

// verbsThatNameAServer returns the verbs whose first argument is an existing group or instance.
func verbsThatNameAServer(t *testing.T) map[string]*cobra.Command {
	t.Helper()

	found := map[string]*cobra.Command{}
	for path, cmd := range verbs(t) {
		if strings.Contains(cmd.Use, "NAME") && !strings.HasPrefix(path, "create ") {
			found[path] = cmd
		}
	}

	if len(found) < 30 {
		t.Fatalf("only %d verbs name a server", len(found))
	}

	return found
}

// argumentsFor returns the required arguments of a verb, with the given text as the name of the server.
func argumentsFor(cmd *cobra.Command, server string) []string {
	required := arguments(cmd)
	return append([]string{server}, required[min(1, len(required)):]...)
}

func TestHabits_EveryVerbTakesTheNamesThatListsPrint(t *testing.T) {
	t.Parallel()

	_, names, _, api := call(t, []string{"list", "-l", "team", "-o", "name"}, func(a *clitest.API) { addServers(t, a) })
	printed := strings.Fields(names)
	slices.Sort(printed)

	if len(printed) != 2 {
		t.Fatalf("list printed %q", names)
	}

	want := map[string]string{
		"sqlag/sales":  "sales in ",
		"sqli/wiki":    "wiki in ",
		printed[0]:     "sales in ",
		printed[1]:     "wiki in ",
		"prod/billing": "billing in prod",
	}
	for path, cmd := range verbsThatNameAServer(t) {
		for typed, server := range want {
			got := interpret(t, api, path, argumentsFor(cmd, typed)...)
			if got.code != exit.OK || got.args[0]+" in "+got.flag("namespace") != server {
				t.Errorf("%s %s: arguments %q, want %q; %s", path, typed, got.args, server, got.errOut)
			}
		}
	}
}

func TestHabits_ANameThatDoesNotFitIsRefused(t *testing.T) {
	t.Parallel()
	api := clitest.Start(t)
	addServers(t, api)

	for typed, want := range map[string]exit.Code{
		"sqli/sales":              exit.NotFound,
		"sqlag/wiki":              exit.NotFound,
		"prod/billing -n default": exit.Usage,
		"prod/billing -n prod":    exit.OK,
		"sqlag/":                  exit.Usage,
		"/sales":                  exit.Usage,
		"prod/sqlag/billing":      exit.Usage,
		"deployment.apps/sales":   exit.Usage,
	} {
		if got := interpret(t, api, "restart", strings.Fields(typed)...); got.code != want {
			t.Errorf("%s: exit %d, want %d; %s", typed, got.code, want, got.errOut)
		}
	}
}

func TestHabits_FlagsAndReplicasTakeQualifiedNames(t *testing.T) {
	t.Parallel()
	api := clitest.Start(t)
	addServers(t, api)

	for _, test := range []struct{ path, typed, flag, want string }{
		{path: "failover", typed: "sales --to pod/sales-1", flag: "to", want: "sales-1"},
		{path: "failover", typed: "sqlag/sales --confirm sqlag/sales", flag: "confirm", want: "sales"},
		{path: "sql", typed: "sales --replica replica/sales-1", flag: "replica", want: "[sales-1]"},
		{path: "cutover", typed: "sales --source-name sqlag/old", flag: "source-name", want: "old"},
		{path: "cutover", typed: "sales --source-name east/old", flag: "source-namespace", want: "east"},
		{path: "create ag", typed: "new --restore-server sqli.kubectl-mssql.io/a", flag: "restore-server", want: "a"},
		{path: "create ag", typed: "new --restore-server sqlag/old", flag: "restore-server", want: "sqlag/old"},
	} {
		got := interpret(t, api, test.path, strings.Fields(test.typed)...)
		if got.flag(test.flag) != test.want {
			t.Errorf("%s %s: --%s is %q; %s", test.path, test.typed, test.flag, got.flag(test.flag), got.errOut)
		}
	}

	got := interpret(t, api, "fence off", "sales", "replica/sales-1")
	if !slices.Equal(got.args, []string{"sales", "sales-1"}) {
		t.Errorf("fence off: arguments %q; %s", got.args, got.errOut)
	}
}

func TestHabits_VerbsAboutManyServersSelectByNamespaceAndLabel(t *testing.T) {
	t.Parallel()

	for path, cmd := range verbs(t) {
		isAboutManyServers := strings.Contains(cmd.Use, "[NAME]") || cmd.Name() == "list" || path == "events"
		// The dashboard does not end, and the list of backups is that of one server or one store.
		if !isAboutManyServers || path == "dashboard" || path == "backup list" {
			continue
		}

		for flags, want := range map[string][]string{
			"":                {"sales", "wiki"},
			"-A":              {"sales", "wiki", "billing"},
			"-l team=blue":    {"wiki"},
			"-A -l team!=red": {"wiki", "billing"},
		} {
			args := strings.Fields(path + " -o json " + flags)
			_, out, errOut, _ := call(t, args, func(a *clitest.API) { addServers(t, a) })

			shown := slices.DeleteFunc([]string{"sales", "wiki", "billing"}, func(name string) bool {
				return !strings.Contains(out, name)
			})
			if !slices.Equal(shown, want) {
				t.Errorf("%s %s shows %q, want %q; %s", path, flags, shown, want, errOut)
			}
		}

		for _, flags := range []string{" -l team=(", " demo -l team=red"} {
			if code, _, errOut, _ := call(t, strings.Fields(path+flags)); code != exit.Usage {
				t.Errorf("%s%s: exit %d, %s", path, flags, code, errOut)
			}
		}
	}
}

func TestHabits_TextOfAllNamespacesSaysWhereEachRowIs(t *testing.T) {
	t.Parallel()

	for path, want := range map[string]string{
		"database list": "prod/billing",
		"login list":    "prod/billing",
		"events":        "prod/sqlag/billing",
	} {
		_, out, errOut, _ := call(t, strings.Fields(path+" -A"), func(a *clitest.API) { addServers(t, a) })
		if !strings.Contains(out, want) {
			t.Errorf("%s -A lacks %q:\n%s%s", path, want, out, errOut)
		}
	}
}

func TestHabits_AnInstanceThatMayNotBeReadIsNotCalledMissing(t *testing.T) {
	t.Parallel()

	for _, typed := range []string{"fence list wiki", "status wiki", "restart wiki", "login list wiki"} {
		code, _, errOut, _ := call(t, strings.Fields(typed), func(a *clitest.API) {
			addServers(t, a)
			a.Forbid("get", "sqlserverinstances")
		})
		if code != exit.NotFound || !strings.Contains(errOut, "you are not allowed to read instances") {
			t.Errorf("%s: exit %d, %s", typed, code, errOut)
		}
	}
}

func TestSQL_RefusesAReplicaThatAnInstanceDoesNotHave(t *testing.T) {
	t.Parallel()

	args := []string{"sql", "wiki", "--replica", "wiki-1", "-Q", "SELECT 1"}
	_, _, errOut, _ := call(t, args, func(a *clitest.API) { addServers(t, a) })

	if !strings.Contains(errOut, "wiki has no replica wiki-1") {
		t.Errorf("got %q", errOut)
	}
}
