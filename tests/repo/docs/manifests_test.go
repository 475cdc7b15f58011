package docs

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

var (
	// separator divides the documents of a block, and a here-document from its command.
	separator = regexp.MustCompile(`(?m)^ *(?:---|[A-Z]+)$|^.*<<-? *['"]?[A-Z]+\b.*$`)
	ours      = regexp.MustCompile(`(?m)^(?:apiVersion: kubectl-mssql\.io/|kind: SQLServer)`)
	// elided marks a manifest that leaves something out.
	elided = regexp.MustCompile(`(?m)^[^#\n]*(?:…|\.\.\.)[ }\]]*$`)
)

// completeManifests returns the documents of a page that have an apiVersion and leave nothing out.
func completeManifests(page string) (manifests []snippet) {
	for _, s := range snippets(page) {
		isPatch := strings.HasPrefix(s.text, "# patch.yaml")
		if s.inline || s.language == "text" || isPatch {
			continue
		}

		for _, text := range separator.Split(s.text, -1) {
			text = "\n" + strings.TrimLeft(text, "\n")
			// removes the indent
			text = strings.ReplaceAll(text, text[:len(text)-len(strings.TrimLeft(text[1:], " "))], "\n")
			if strings.Contains(text, "\napiVersion:") && !elided.MatchString(text) {
				manifests = append(manifests, snippet{line: s.line, text: text})
			}
		}
	}

	return manifests
}

// undecodable decodes the complete manifests of our kinds as strictly as the API server does.
func undecodable(t *testing.T, page string) (problems []string, seen int) {
	t.Helper()

	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}

	decoder := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()
	for _, manifest := range completeManifests(page) {
		if !ours.MatchString(manifest.text) {
			continue
		}

		seen++

		if _, _, err := decoder.Decode([]byte(manifest.text), nil, nil); err != nil {
			problems = append(problems, fmt.Sprintf("%d: %v", manifest.line, err))
		}
	}

	return problems, seen
}

func TestManifests_OfThePagesDecodeStrictly(t *testing.T) {
	t.Parallel()

	total := 0
	for name, page := range manual(t) {
		problems, seen := undecodable(t, page)
		total += seen

		for _, p := range problems {
			t.Errorf("%s:%s", name, p)
		}
	}

	if total < 5 {
		t.Errorf("only %d manifests found", total)
	}
}

func TestManifests_MistakesAreFound(t *testing.T) {
	t.Parallel()

	const good = "apiVersion: kubectl-mssql.io/v1alpha1\nkind: SQLServerDatabase\nspec: {serverRef: {name: demo}}\n"
	for _, mistake := range [][2]string{
		{"", ""},
		{"serverRef", "serverref"},
		{"demo", "[demo]"},
		{"v1alpha1", "v2"},
		{"mssql.io", "sql.io"},
		{"Database", "Base"},
		{"spec", "spec: {}\nspec"},
	} {
		text := strings.Replace(good, mistake[0], mistake[1], 1)
		for _, page := range []string{
			"```yaml\napiVersion: v1\nkind: Secret\n---\n" + text + "```\n",
			"```sh\nkubectl apply -f - <<'END'\n" + text + "END\nkubectl get pods\n```\n",
			strings.ReplaceAll("1. Apply:\n```yaml\n"+text+"```", "\n", "\n   "),
		} {
			if problems, seen := undecodable(t, page); seen != 1 || (len(problems) == 0) != (text == good) {
				t.Errorf("%s: %d manifests, problems %q", page, seen, problems)
			}
		}
	}
}

// The image and the memory limit are choices that a reader should see, as in the output of create.
func TestManifests_OfTheTasksSetWhatCreateSets(t *testing.T) {
	t.Parallel()

	wanted := map[string][]string{
		"SQLServerInstance":          {`\bimage:`, `limits: \{memory:`},
		"SQLServerAvailabilityGroup": {`\bimage:`, `limits: \{memory:`},
	}

	for name, page := range manual(t) {
		if name != "README.md" && !strings.HasPrefix(name, "docs/tasks/") {
			continue
		}

		for _, manifest := range completeManifests(page) {
			for kind, fields := range wanted {
				for _, field := range fields {
					isKind := strings.Contains(manifest.text, "\nkind: "+kind+"\n")
					if isKind && !regexp.MustCompile(field).MatchString(manifest.text) {
						t.Errorf("%s:%d: the manifest lacks %s", name, manifest.line, field)
					}
				}
			}
		}
	}
}
