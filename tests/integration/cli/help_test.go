package cli_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/help/rights"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance"
)

// flagInText finds a flag and the word before it, which may be another verb: `check --pre`.
var flagInText = regexp.MustCompile(`(?:([a-z]+) |^|[^-\w])--([a-z][a-z-]*[a-z])`)

func TestHelp_NamesOnlyFlagsThatExist(t *testing.T) {
	t.Parallel()
	root, _, _, _ := newRoot()
	root.AddCommand(
		instance.NewCommand(genericiooptions.IOStreams{}), controller.NewCommand(genericiooptions.IOStreams{}, nil),
	)
	seen := 0
	var walk func(*cobra.Command)
	walk = func(cmd *cobra.Command) {
		for _, m := range flagInText.FindAllStringSubmatch(cmd.Long+"\n"+cmd.Example, -1) {
			seen++

			if hasFlag(cmd, m[2]) {
				continue
			}

			other, _, err := root.Find([]string{m[1]})
			switch {
			case m[1] == "":
				t.Errorf("the help of %q names --%v, which does not exist", cmd.CommandPath(), m[2])
			case err != nil:
				t.Errorf("the help of %q names --%v, of the verb %v, which is not found: %v",
					cmd.CommandPath(), m[2], m[1], err)
			case other == root:
				t.Errorf("the help of %q names --%v, of %v, which is not a verb", cmd.CommandPath(), m[2], m[1])
			case !hasFlag(other, m[2]):
				t.Errorf("the help of %q names --%v, which the verb %v does not have", cmd.CommandPath(), m[2], m[1])
			}
		}

		for _, c := range cmd.Commands() {
			walk(c)
		}
	}
	walk(root)

	if seen < 50 {
		t.Errorf("only %d flags were found in the texts", seen)
	}
}

// hasFlag looks at a command and everything below it, whose examples it may show.
func hasFlag(cmd *cobra.Command, flag string) bool {
	cmd.InitDefaultHelpFlag()

	return cmd.Flags().Lookup(flag) != nil || cmd.InheritedFlags().Lookup(flag) != nil ||
		slices.ContainsFunc(cmd.Commands(), func(c *cobra.Command) bool { return hasFlag(c, flag) })
}

// helpAt is what the plugin prints on a terminal of that width; 0 is a pipe.
func helpAt(t *testing.T, width int, line string) string {
	t.Helper()

	root, s, out, errOut := newRoot()
	s.Width = width
	if code := cli.Execute(t.Context(), root, s, strings.Fields(line)); code != exit.OK || errOut.Len() > 0 {
		t.Fatalf("%s: exit %d, %s", line, code, errOut)
	}

	return out.String()
}

// screens are the verbs, the commands that hold them, and the root.
func screens(t *testing.T) map[string]*cobra.Command {
	t.Helper()

	out := map[string]*cobra.Command{}
	for _, verb := range verbs(t) {
		for c := verb; c != nil; c = c.Parent() {
			out[rights.Path(c)] = c
		}
	}

	return out
}

// listed counts the rows of a flag in the lists below the usage line.
func listed(text, flag string) int {
	if _, lists, ok := strings.Cut(text, "\nUsage:\n"); ok {
		text = lists
	}

	return len(regexp.MustCompile(`(?m)^  (-\w, |    )--`+flag+`([ \[]|$)`).FindAllString(text, -1))
}

func sharedFlags() *pflag.FlagSet {
	shared := pflag.NewFlagSet("", pflag.ContinueOnError)
	genericclioptions.NewConfigFlags(true).AddFlags(shared)
	shared.String("color", "", "")
	shared.Bool("ascii", false, "")
	shared.Int("client-log-level", 0, "")

	return shared
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func TestHelp_OptionsListsTheSharedFlags(t *testing.T) {
	t.Parallel()

	for _, line := range []string{"options", "help options", "options -n prod"} {
		text := helpAt(t, 0, line)
		sharedFlags().VisitAll(func(f *pflag.Flag) {
			if listed(text, f.Name) != 1 {
				t.Errorf("%s lists --%s %d times", line, f.Name, listed(text, f.Name))
			}
		})
	}
}

func TestHelp_OfAVerbShowsEachOwnFlagOnceAndPointsToTheOthers(t *testing.T) {
	t.Parallel()

	shared := sharedFlags()
	for path, cmd := range verbs(t) {
		text := helpAt(t, 0, path+" --help")
		if other := helpAt(t, 0, "help "+path); other != text {
			t.Errorf("help %s differs from --help:\n%s", path, other)
		}

		cmd.InitDefaultHelpFlag() // also adds the flags of its parents
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			want := 1
			if f.Hidden || shared.Lookup(f.Name) != nil {
				want = 0
			}

			if got := listed(text, f.Name); got != want {
				t.Errorf("%s lists --%s %d times, want %d", path, f.Name, got, want)
			}

			if _, usage := pflag.UnquoteUsage(f); want == 1 && !strings.Contains(oneLine(text), oneLine(usage)) {
				t.Errorf("%s lacks the text of --%s", path, f.Name)
			}
		})

		if strings.HasPrefix(path, "completion") {
			continue // it works without a cluster, and has none of the shared flags
		}

		if lines := strings.Split(strings.TrimSpace(text), "\n"); !strings.Contains(
			lines[len(lines)-1], `"kubectl mssql options"`,
		) {
			t.Errorf("%s: the last line is %q", path, lines[len(lines)-1])
		}

		shared.VisitAll(func(f *pflag.Flag) {
			if got := cmd.Flag(f.Name); got == nil || got.Hidden {
				t.Errorf("%s does not offer --%s", path, f.Name)
			}
		})
	}
}

func TestHelp_HasSummaryExamplesDescriptionAndFlagsInThisOrder(t *testing.T) {
	t.Parallel()

	for path, cmd := range screens(t) {
		text := helpAt(t, 0, path+" --help")
		rest, ok := strings.CutPrefix(text, cmd.Short+".\n\nExamples:\n  ")
		if !ok {
			t.Errorf("%q does not begin with a summary of one line and examples:\n%.300s", path, text)
			continue
		}

		rest = oneLine(rest)
		for _, part := range []string{
			oneLine(strings.TrimPrefix(cmd.Long, cmd.Short+".")),
			"Usage: " + cmd.CommandPath(),
			"-h, --help",
		} {
			if _, rest, ok = strings.Cut(rest, part); !ok {
				t.Errorf("%q lacks %q, or has it too early", path, part)
				break
			}
		}

		for _, c := range cmd.Commands() {
			if strings.Contains(oneLine(text), " "+c.Name()+" "+c.Short) != c.IsAvailableCommand() &&
				c.Name() != "help" {
				t.Errorf("%q must list %s: %t", path, c.Name(), c.IsAvailableCommand())
			}
		}
	}
}

func TestHelp_FitsTheTerminal(t *testing.T) {
	t.Parallel()

	lines := []string{"options", "help --help", "help --permissions"}
	for path := range screens(t) {
		lines = append(lines, path+" --help")
	}

	for terminal, most := range map[int]int{0: 100, 200: 100, 80: 80} {
		for _, line := range lines {
			for l := range strings.SplitSeq(helpAt(t, terminal, line), "\n") {
				// A narrow terminal wraps what must not be broken: one word, or one flag of an example.
				whole := terminal == 80 &&
					(len(strings.Fields(l)) == 1 || (strings.HasPrefix(l, "    -") && strings.Count(l, " -") == 1))
				if utf8.RuneCountInString(l) > most && !whole {
					t.Errorf("%s on %d columns: %q", line, terminal, l)
				}
			}
		}
	}

	helpAt(t, 1, "create ag --help")
}

func TestHelp_ShowsPermissionsOnlyOnRequest(t *testing.T) {
	t.Parallel()

	for path, cmd := range verbs(t) {
		request := "help " + path + " --permissions"
		text := oneLine(helpAt(t, 0, path+" --help"))

		permissions := oneLine(helpAt(t, 0, request))
		need, _ := rights.Of(cmd)
		if strings.Contains(text, `"kubectl mssql `+request+`"`) != (len(need.Rules) > 0) {
			t.Errorf("%s needs %d permissions; its help must name the request only if there are any",
				path, len(need.Rules))
		}

		if len(need.Rules) == 0 && !strings.Contains(permissions, need.None) {
			t.Errorf("%s: %s", request, permissions)
		}

		for _, r := range need.Rules {
			if rule := strings.Join(r.Verbs, ",") + " " + r.Name(); !strings.Contains(permissions, rule) ||
				!strings.Contains(permissions, r.Why) {
				t.Errorf("%s lacks %s", request, rule)
			}

			if strings.Contains(text, r.String()) {
				t.Errorf("%s --help lists the permission %s", path, r)
			}
		}
	}

	if text := helpAt(t, 0, "help fence --permissions"); strings.Count(text,
		"Permissions of kubectl mssql fence ") != 3 {
		t.Errorf("want the permissions of list, off and on:\n%s", text)
	}
}

func TestHelp_RefusesAnUnknownVerb(t *testing.T) {
	t.Parallel()

	for _, verb := range []string{"instal", "fence of", "instal --permissions"} {
		root, s, out, errOut := newRoot()
		if code := cli.Execute(t.Context(), root, s, strings.Fields("help "+verb)); code != exit.Usage ||
			out.Len() > 0 {
			t.Errorf("%s: exit %d, %s%s", verb, code, out, errOut)
		}
	}
}

func TestDryRun_SaysWhereItTakesNoValue(t *testing.T) {
	t.Parallel()

	root, s, _, errOut := newRoot()
	if code := cli.Execute(t.Context(), root, s, []string{"uninstall", "--dry-run=server"}); code != exit.Usage ||
		!strings.Contains(errOut.String(), "takes no value") {
		t.Errorf("exit %d, %s", code, errOut)
	}
}
