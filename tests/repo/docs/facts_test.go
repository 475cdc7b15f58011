package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const factsPage = "docs/contributing/sqlserver-facts.md"

// unpublished matches a section of a document that has no address. Our own sections are cited without the sign.
var unpublished = regexp.MustCompile(`§ ?\d+`)

// TestFacts_HaveASectionForEachCitation: comments cite the page as "FG 4.7", or "FG 11 no. 9"
// for a row of its open points.
func TestFacts_HaveASectionForEachCitation(t *testing.T) {
	t.Parallel()

	b, err := os.ReadFile(filepath.Join(Root, factsPage))
	if err != nil {
		t.Fatal(err)
	}

	page := string(b)
	sections := map[string]bool{}
	for _, m := range regexp.MustCompile(`(?m)^##+ (\d+(?:\.\d+)?) `).FindAllStringSubmatch(page, -1) {
		sections[m[1]] = true
	}

	files, err := Files(".go")
	if err != nil {
		t.Fatal(err)
	}

	cited := regexp.MustCompile(`\bFG (\d+(?:\.\d+)?)(?: no\. (\d+))?`)
	for _, name := range files {
		if strings.HasPrefix(name, "tests/repo/docs/") {
			continue
		}

		b, err := os.ReadFile(filepath.Join(Root, name))
		if err != nil {
			t.Fatal(err)
		}

		if found := unpublished.FindString(string(b)); found != "" {
			t.Errorf("%s cites %q, which no reader can open; cite a section of %s", name, found, factsPage)
		}

		// This search is much faster than the expression's.
		if !strings.Contains(string(b), "FG ") {
			continue
		}

		for _, m := range cited.FindAllStringSubmatch(string(b), -1) {
			if !sections[m[1]] {
				t.Errorf("%s cites %q, and %s has no such section", name, m[0], factsPage)
			}

			if m[1] == "11" && m[2] != "" && !strings.Contains(page, "\n| "+m[2]+" | ") {
				t.Errorf("%s cites %q, and %s has no such row", name, m[0], factsPage)
			}
		}
	}
}
