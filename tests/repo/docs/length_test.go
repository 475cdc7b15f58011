package docs

import (
	"regexp"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/cmd/generate/toc"
)

// screens is how many lines a page may have without a list of contents: two screens.
const screens = 120

// TestLongPages_HaveContents: a page that does not fit on two screens links to each of its sections.
func TestLongPages_HaveContents(t *testing.T) {
	t.Parallel()

	pages, err := Pages()
	if err != nil {
		t.Fatal(err)
	}

	section := regexp.MustCompile(`^## +(.*)$`)
	for _, p := range pages {
		if !strings.HasPrefix(p.Name, "docs/") || len(p.Lines) <= screens {
			continue
		}

		text := strings.Join(p.Lines, "\n")
		for _, l := range p.Lines {
			if m := section.FindStringSubmatch(l); m != nil && !strings.Contains(text, "](#"+toc.Anchor(m[1])) {
				t.Errorf("%s has %d lines and no link to its section %q", p.Name, len(p.Lines), m[1])
			}
		}
	}
}
