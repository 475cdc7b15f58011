package docs

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

// sameAs matches a sentence that calls the next block the same as the commands before it.
var sameAs = regexp.MustCompile(`(?i)\bthe same (\w+ )?(as YAML|in YAML|(as|in) a manifest)`)

// changesSpec matches the commands that a manifest can replace.
var changesSpec = regexp.MustCompile(`(?m)^kubectl (mssql (create|resize|database add|login add)|patch) .*`)

// checkSameAs compares each manifest that a page calls the same as a command with what that command would send.
func checkSameAs(t *testing.T, cluster client.Client) {
	compared := 0

	for name, page := range manual(t) {
		prose := Parse(name, page).Lines
		blocks := slices.DeleteFunc(snippets(page), func(s snippet) bool { return s.inline })

		for i, block := range blocks {
			const linesBelowSentence = 2
			if block.language != "yaml" || !sameAs.MatchString(prose[block.line-linesBelowSentence-1]) {
				continue
			}

			compared++

			command := changesSpec.FindString(strings.ReplaceAll(blocks[i-1].text, "\\\n", ""))
			if command == "" {
				t.Errorf("%s:%d: no command that changes a spec stands before this manifest", name, block.line)
				continue
			}

			sent, shown := withDefaults(t, cluster, sentBy(t, words(command))), withDefaults(t, cluster, block.text)
			if diff := cmp.Diff(sent, shown); diff != "" {
				t.Errorf("%s:%d: (-command +manifest)\n%s", name, block.line, diff)
			}
		}
	}

	if compared < 8 {
		t.Errorf("only %d manifests were compared", compared)
	}
}

// sentBy returns the manifest or the patch that a command of kubectl sends.
func sentBy(t *testing.T, command []string) string {
	t.Helper()

	if command[1] == "patch" {
		return command[slices.Index(command, "-p")+1]
	}

	api := clitest.Start(t)
	args := slices.Concat(command[2:], []string{
		"--dry-run=client", "-o", "yaml", "--kubeconfig", api.Kubeconfig(t, t.TempDir(), "default"),
	})

	// The dry run of resize needs the group, and prints a plan around its patch.
	if args[0] == "resize" {
		args = append(args, "-o", "jsonpath={.request}")

		objects, err := os.ReadFile("../../integration/cli/testdata/objects/demo.yaml")
		if err != nil {
			t.Fatal(err)
		}

		if err := api.AddYAML(string(objects)); err != nil {
			t.Fatal(err)
		}
	}

	streams, _, out, errOut := iostreams.Test()
	if code := cli.Execute(t.Context(), cli.NewRoot("kubectl-mssql", streams), streams, args); code != exit.OK {
		t.Fatalf("%q: exit %d, %s", command, code, errOut)
	}

	return out.String()
}

// withDefaults returns the kind, name and spec of a manifest as the API server would store them. A patch has no kind,
// and stays as it is.
func withDefaults(t *testing.T, cluster client.Client, manifest string) []any {
	t.Helper()

	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(manifest), &object.Object); err != nil {
		t.Fatal(err)
	}

	if object.GetKind() != "" {
		object.SetNamespace("default")

		if err := cluster.Create(t.Context(), object, client.DryRunAll); err != nil {
			t.Fatal(err)
		}
	}

	return []any{object.GetKind(), object.GetName(), object.Object["spec"]}
}
