package docs

import (
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// citedFile finds the names of pages and Go files in a text. Patterns such as *_test.go and addresses are
// no such names.
var citedFile = regexp.MustCompile(`(?:^|[\s(\x60"])((?:[\w.-]+/)*[A-Za-z0-9][\w-]*\.(?:md|go))\b`)

// missingFiles lists the files that a comment names and that are not among the given paths. A name may
// leave out leading folders.
func missingFiles(comment string, paths []string) []string {
	// These searches are much faster than the expression's.
	if !strings.Contains(comment, ".md") && !strings.Contains(comment, ".go") {
		return nil
	}

	var missing []string
	for _, m := range citedFile.FindAllStringSubmatch(comment, -1) {
		if !slices.ContainsFunc(paths, func(p string) bool { return p == m[1] || strings.HasSuffix(p, "/"+m[1]) }) {
			missing = append(missing, m[1])
		}
	}

	return missing
}

func TestComments_CiteOnlyFilesOfTheRepository(t *testing.T) {
	t.Parallel()

	sources, err := Files(".go")
	if err != nil {
		t.Fatal(err)
	}

	pages, err := Files(".md")
	if err != nil {
		t.Fatal(err)
	}

	paths := slices.Concat(sources, pages)
	for _, name := range sources {
		set := token.NewFileSet()

		file, err := parser.ParseFile(
			set, filepath.Join(Root, name), nil, parser.ParseComments|parser.SkipObjectResolution,
		)
		if err != nil {
			t.Fatal(err)
		}

		for _, c := range file.Comments {
			for _, missing := range missingFiles(c.Text(), paths) {
				t.Errorf("%s:%d cites %s, which is not in the repository", name, set.Position(c.Pos()).Line, missing)
			}
		}
	}
}

func TestMissingFiles(t *testing.T) {
	t.Parallel()

	got := missingFiles(
		"See docs/a.md, a.md and (gone.md §2), b.go or x/b.go; not master.mdf, *_test.go or https://example.com/c.md.",
		[]string{"docs/a.md", "pkg/b.go"},
	)
	if want := []string{"gone.md", "x/b.go"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
