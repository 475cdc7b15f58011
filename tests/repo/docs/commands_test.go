package docs

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/help/rights"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

func newRoot() *cobra.Command {
	streams, _, _, _ := iostreams.Test()
	return cli.NewRoot("kubectl-mssql", streams)
}

// TestCommands_OfThePagesAreParsed parses every command that the pages show. Nothing is run.
func TestCommands_OfThePagesAreParsed(t *testing.T) {
	t.Parallel()

	seen := map[bool]int{}
	for name, page := range manual(t) {
		for _, c := range calls(page, "kubectl mssql") {
			seen[c.complete]++
			if why := refused(c.args, c.complete); why != "" {
				t.Errorf("%s:%d: kubectl mssql %s: %s", name, c.line, strings.Join(c.args, " "), why)
			}
		}
	}

	if seen[true] < 100 || seen[false] < 100 {
		t.Errorf("only %d commands and %d mentions found", seen[true], seen[false])
	}
}

// The examples are taken from the screen, so that a wrong line break is found too.
func TestCommands_OfTheExamplesAreParsed(t *testing.T) {
	t.Parallel()

	examples := func(text string) (out [][]string) {
		for _, c := range calls(
			"```sh\n"+strings.ReplaceAll(text, "kubectl-mssql ", "kubectl mssql ")+"\n```", "kubectl mssql",
		) {
			if c.complete {
				out = append(out, c.args)
			}
		}

		return out
	}
	for todo := []*cobra.Command{newRoot()}; len(todo) > 0; todo = slices.Concat(todo[1:], todo[0].Commands()) {
		cmd, path := todo[0], rights.Path(todo[0])
		want := examples(cmd.Example)
		if len(want) == 0 && cmd.Runnable() {
			t.Errorf("%q has no example", path)
		}

		for _, args := range want {
			if why := refused(args, true); why != "" {
				t.Errorf("%s: the example %q: %s", path, args, why)
			}
		}

		for _, width := range []int{40, 100} {
			streams, _, out, _ := iostreams.Test()
			streams.Width = width
			cli.Execute(
				t.Context(), cli.NewRoot("kubectl-mssql", streams), streams, append(strings.Fields(path), "--help"),
			)

			shown := regexp.MustCompile(`\nExamples:\n(?:(?:  .*)?\n)*`).FindString(out.String())
			if got := examples(shown); !slices.EqualFunc(got, want, slices.Equal) {
				t.Errorf("%s on %d columns shows %q, want %q", path, width, got, want)
			}
		}
	}
}

// placeholder is a word that the reader or the shell replaces.
var placeholder = regexp.MustCompile(`^[A-Z][A-Z_]*$|^\[|[$…]`)

// refused is why the plugin would not take these arguments; empty when it does.
// Of a command that is not complete, only the verb and the flags must exist.
func refused(args []string, complete bool) string {
	if !complete {
		args = slices.Clone(args)
		for i := range args {
			args[i] = strings.TrimRight(args[i], ".,:")
		}
	}

	cmd, rest, err := newRoot().Find(args)
	if err != nil {
		return err.Error()
	}

	cmd.InitDefaultHelpFlag()
	fl := cmd.Flags()

	err = fl.ParseAll(rest, func(f *pflag.Flag, value string) error {
		if err := fl.Set(f.Name, value); err != nil && complete && !placeholder.MatchString(value) {
			return err
		}

		f.Changed = true

		return nil
	})
	if _, open := errors.AsType[*pflag.ValueRequiredError](err); open && !complete {
		err = nil
	}

	switch {
	case err != nil:
		return err.Error()
	case cmd.HasSubCommands() && fl.NArg() > 0 && !placeholder.MatchString(fl.Arg(0)):
		return "there is no such verb"
	case cmd.Name() == "help":
		return refused(fl.Args(), false)
	case !complete || cmd.HasSubCommands() || fl.Changed("help"):
		return ""
	}

	if err := errors.Join(
		cmd.ValidateArgs(fl.Args()), cmd.ValidateRequiredFlags(), cmd.ValidateFlagGroups(),
	); err != nil {
		return err.Error()
	}

	for _, r := range refusals {
		if why := r.applies(cmd); why != "" {
			return why
		}
	}

	return ""
}

// refusal is a rule on flags that a verb checks when it runs, so that the command tree does not know it.
// A command of this verb that has all flags of the sample is refused, unless it has one of the other flags.
type refusal struct{ verb, sample, unless string }

var refusals = []refusal{
	{verb: "backup create", sample: "demo --name=a", unless: "keep-until"},
	{verb: "backup create", sample: "demo --keep-until=2999-01-01", unless: "name"},
	{verb: "backup delete", sample: "demo-k3v9x2", unless: "store"},
	{verb: "backup release", sample: "demo", unless: "name"},
	{verb: "check", sample: "--pre --production", unless: ""},
	{verb: "create ag", sample: "fresh", unless: "accept-eula"},
	{verb: "create ag", sample: "fresh --output=yaml", unless: "dry-run"},
	{verb: "create instance", sample: "fresh", unless: "accept-eula"},
	{verb: "create instance", sample: "fresh --output=yaml", unless: "dry-run"},
	{verb: "create instance", sample: "fresh --accept-eula --restart-window-duration=1h", unless: "restart-window"},
	{verb: "cutover", sample: "demo --allow-data-loss --source-context=east", unless: ""},
	{verb: "cutover", sample: "demo --source-name=a", unless: "source-context"},
	{verb: "cutover", sample: "demo --source-namespace=a", unless: "source-context"},
	{verb: "database add", sample: "demo orders --encoding=utf-8", unless: "init"},
	{verb: "database import", sample: "demo --source=old", unless: "path database"},
	{verb: "database init", sample: "demo orders", unless: "again"},
	{verb: "events", sample: "demo --timeout=1s", unless: "watch"},
	{verb: "failover", sample: "demo --allow-data-loss", unless: "to"},
	{verb: "install", sample: "--output=yaml", unless: "dry-run"},
	{verb: "login add", sample: "demo web --role=db_owner", unless: "database"},
	{verb: "login import", sample: "demo web", unless: "from"},
	{verb: "logs", sample: "demo --follow --previous", unless: ""},
	{verb: "patch", sample: "demo", unless: "image"},
	{
		verb:   "resize",
		sample: "demo",
		unless: "memory cpu storage log-storage tempdb-storage backup-storage max-storage max-log-storage " +
			"max-tempdb-storage max-backup-storage rebuild storage-class log-storage-class tempdb-storage-class " +
			"backup-storage-class",
	},
	{verb: "restore", sample: "demo", unless: "database"},
	{verb: "restore", sample: "demo --database=orders --replace --new-name=a", unless: ""},
	{verb: "restore", sample: "demo --database=orders --at=latest --backup=a", unless: ""},
	{verb: "scale", sample: "demo", unless: "replicas"},
	{verb: "status", sample: "demo --until=healthy", unless: "watch"},
	{verb: "status", sample: "demo --timeout=1s", unless: "watch"},
}

func (r refusal) applies(cmd *cobra.Command) string {
	if rights.Path(cmd) != r.verb || slices.ContainsFunc(strings.Fields(r.unless), cmd.Flags().Changed) {
		return ""
	}

	subject := r.verb
	for _, m := range regexp.MustCompile(`--([a-z-]+)`).FindAllStringSubmatch(r.sample, -1) {
		if !cmd.Flags().Changed(m[1]) || (m[1] == "role" && eachRoleNamesItsDatabase(cmd)) {
			return ""
		}

		subject += " " + m[0]
	}

	if r.unless == "" {
		return subject + " cannot be combined"
	}

	return subject + " needs --" + strings.ReplaceAll(r.unless, " ", " or --")
}

func eachRoleNamesItsDatabase(cmd *cobra.Command) bool {
	roles, _ := cmd.Flags().GetStringArray("role")
	return !slices.ContainsFunc(roles, func(role string) bool { return !strings.Contains(role, ":") })
}

func TestRefusals_AreThoseOfTheVerbs(t *testing.T) {
	t.Parallel()

	objects, err := os.ReadFile("../../integration/cli/testdata/objects/demo.yaml")
	if err != nil {
		t.Fatal(err)
	}

	api := clitest.Start(t)
	if err := api.AddYAML(string(objects)); err != nil {
		t.Fatal(err)
	}

	kubeconfig := api.Kubeconfig(t, t.TempDir(), "default")
	for _, r := range refusals {
		args := words(r.verb + " " + r.sample)
		if refused(args, true) == "" {
			t.Errorf("%q passes its own rule", args)
		}

		streams, _, _, errOut := iostreams.Test()
		code := cli.Execute(
			t.Context(), cli.NewRoot("kubectl-mssql", streams), streams, append(args, "--kubeconfig", kubeconfig),
		)
		if code != exit.Usage || strings.Contains(errOut.String(), "--help") { // the hint after an error of the parser
			t.Errorf("%q: exit %d, %s", args, code, errOut)
		}
	}
}

func TestCommands_MistakesAreFound(t *testing.T) {
	t.Parallel()

	block := func(language, text string) string { return "```" + language + "\n" + text + "\n```\n" }
	for page, want := range map[string]string{
		block("sh", "kubectl mssql failover demo --to demo-1 --yes   # a comment --none"): "",
		block("sh", `kubectl mssql sql demo -Q "SELECT 'a --b'" | head --none`):           "",
		block("sh", "kubectl mssql scale $NAME --replicas N"):                             "",
		block("sh", "kubectl mssql restore --help"):                                       "",
		block("sh", "# see kubectl mssql restore."):                                       "",
		block("sh", "watch 'kubectl mssql status demo'"):                                  "",
		block("console", "hint: kubectl mssql restore"):                                   "",
		"`kubectl mssql failover --to`":                                                   "",
		"`kubectl mssql VERB`":                                                            "",

		block("sh", "kubectl mssql failover demo \\\n  --none"):           "unknown flag",
		block("sh", "cat a | kubectl mssql sql"):                          "expected 1 argument",
		block("sh", `a="$(kubectl mssql history demo demo)"`):             "expected 1 argument",
		block("sh", "true && kubectl mssql restore demo"):                 "needs --database",
		block("sh", "kubectl mssql logs demo -f --previous"):              "cannot be combined",
		block("sh", "kubectl mssql backup key demo >a --none"):            "unknown flag",
		block("sh", "kubectl mssql scale demo --replicas many"):           "invalid argument",
		block("sh", "kubectl mssql failover demo --to"):                   "needs an argument",
		block("sh", "kubectl mssql help none --permissions"):              "no such verb",
		block("console", "$ kubectl mssql create ag demo"):                "needs --accept-eula",
		block("console", "hint: kubectl mssql restore --none"):            "unknown flag",
		block("console", "kubectl mssql history"):                         "expected 1 argument",
		"Run:\n\n    kubectl mssql history\n":                             "expected 1 argument",
		"1. Run:\n   ```sh\n   kubectl mssql history\n   ```\n":           "expected 1 argument",
		"`a` and `kubectl mssql status\n--none`":                          "unknown flag",
		"`kubectl mssql none demo`":                                       "no such verb",
		"| `kubectl mssql backup none` | `kubectl-mssql.io/annotation` |": "no such verb",
	} {
		found := calls(page, "kubectl mssql")
		if len(found) != 1 {
			t.Errorf("%s: found %v", page, found)
		} else if why := refused(found[0].args, found[0].complete); !strings.Contains(why, want) ||
			(want == "" && why != "") {
			t.Errorf("%s: got %q, want %q", page, why, want)
		}
	}
}

// unknownTargets are those that a page gives to make and that the Makefile does not have.
func unknownTargets(page, makefile string) (unknown []string, seen int) {
	for _, c := range calls(page, "make") {
		for i, word := range c.args {
			if placeholder.MatchString(word) ||
				strings.ContainsAny(word, "=*ABCDEFGHIJKLMNOPQRSTUVWXYZ") ||
				strings.HasPrefix(word, "-") ||
				(i > 0 && c.args[i-1] == "-C") {
				continue
			}

			if seen++; !regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(word) + `:`).MatchString(makefile) {
				unknown = append(unknown, fmt.Sprintf("%d: make %s", c.line, word))
			}
		}
	}

	return unknown, seen
}

func TestMake_TargetsOfThePagesExist(t *testing.T) {
	t.Parallel()

	makefile, err := os.ReadFile(filepath.Join(Root, "Makefile"))
	if err != nil {
		t.Fatal(err)
	}

	total := 0
	for name, page := range manual(t) {
		unknown, seen := unknownTargets(page, string(makefile))
		total += seen

		for _, u := range unknown {
			if name == "docs/coming-from-another-operator.md" && strings.HasSuffix(u, "make undeploy") {
				continue // a target of the other operator
			}

			t.Errorf("%s:%s: the Makefile has no such target", name, u)
		}
	}

	if total < 30 {
		t.Errorf("only %d targets found", total)
	}

	got, _ := unknownTargets(
		"We make it: `make one A=b`.\n```sh\nmake -C ../x build && A=b make build two # make sure\n```\n",
		"build: deps\n",
	)
	if want := []string{"3: make two", "1: make one"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A user runs these targets to learn what a real server does, and without an image they run the simulator.
func TestMake_TestsForUsersNameAnImage(t *testing.T) {
	t.Parallel()

	for name, page := range manual(t) {
		if !isForUsers(name) {
			continue
		}

		for _, c := range calls(page, "make") {
			asksServer := slices.Contains(c.args, "smoke") || slices.Contains(c.args, "contract")
			if asksServer && !strings.Contains(strings.Join(c.args, " "), "SQLSERVER_IMAGE=") {
				t.Errorf("%s:%d: make %s would run the simulator", name, c.line, strings.Join(c.args, " "))
			}
		}
	}
}

func isForUsers(page string) bool {
	return !regexp.MustCompile(`^(docs/(contributing|internals)/|tests/|\.|CONTRIBUTING|SECURITY)`).MatchString(page)
}

// No repository is published, so a command that downloads this project fails.
func TestCommands_OfThePagesDownloadNoSourceOfOurs(t *testing.T) {
	t.Parallel()

	download := regexp.MustCompile(`(git clone|go install|go run|curl|wget) .*github.com/kubectl-mssql/`)

	for name, page := range manual(t) {
		if found := download.FindString(page); found != "" {
			t.Errorf("%s: %s", name, found)
		}
	}
}

// Without --build-from, a plugin for macOS tries to download its own source. The help shows every form.
func TestCommands_OfThePagesBuildTheImageFromTheCheckout(t *testing.T) {
	t.Parallel()

	push := regexp.MustCompile(`(?m)^ *kubectl mssql (install|upgrade) .*--push.*`)

	for name, page := range manual(t) {
		for _, command := range push.FindAllString(page, -1) {
			if !strings.Contains(command, "--build-from") && !strings.HasPrefix(name, "docs/reference/cli/") {
				t.Errorf("%s: %s", name, command)
			}
		}
	}
}
