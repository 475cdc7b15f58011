// Package docs holds the documentation to its promises: links lead somewhere, words are
// plain, and what the code cites is there.
package docs

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/cmd/generate/toc"
)

// Root of the repository, from this package.
const Root = "../../.."

// Page is one Markdown file with its fenced code removed, line by line.
type Page struct {
	Name    string // from the root, with slashes
	Lines   []string
	Anchors map[string]bool // what a link to the page may end with, as GitHub makes it of headings
}

// Pages reads every Markdown file of the repository.
func Pages() (map[string]*Page, error) {
	names, err := Files(".md")
	if err != nil {
		return nil, err
	}

	out := map[string]*Page{}
	for _, name := range names {
		b, err := os.ReadFile(filepath.Join(Root, name))
		if err != nil {
			return nil, err
		}

		out[name] = Parse(name, string(b))
	}

	return out, nil
}

// Files lists the files with an ending, but for those that a build has left.
func Files(ending string) ([]string, error) {
	var out []string
	err := fs.WalkDir(os.DirFS(Root), ".", func(name string, d fs.DirEntry, err error) error {
		if d != nil && d.IsDir() && slices.Contains([]string{".git", "bin", "dist"}, name) {
			return fs.SkipDir
		}

		if err == nil && !d.IsDir() && strings.HasSuffix(name, ending) {
			out = append(out, name)
		}

		return err
	})

	return out, err
}

// Parse blanks fenced code, so that line numbers stay.
func Parse(name, text string) *Page {
	p := &Page{Name: name}
	fence := ""
	for l := range strings.SplitSeq(text, "\n") {
		mark := strings.TrimLeft(l, " ")
		switch {
		case fence == "" && (strings.HasPrefix(mark, "```") || strings.HasPrefix(mark, "~~~")):
			fence = mark[:3]
			l = ""
		case fence != "":
			if strings.HasPrefix(mark, fence) {
				fence = ""
			}

			l = ""
		}

		p.Lines = append(p.Lines, l)
	}

	p.Anchors = anchors(p.Lines)

	return p
}

var (
	code    = regexp.MustCompile("`[^`]*`")
	heading = regexp.MustCompile(`^#{1,6} +(.*?) *#*$`)
	named   = regexp.MustCompile(`<a (?:id|name)="([^"]+)"`)
)

func anchors(lines []string) map[string]bool {
	out := map[string]bool{}
	for _, l := range lines {
		if !strings.HasPrefix(l, "#") && !strings.Contains(l, "<a ") {
			continue
		}

		for _, m := range named.FindAllStringSubmatch(l, -1) {
			out[m[1]] = true
		}

		m := heading.FindStringSubmatch(l)
		if m == nil {
			continue
		}

		name := toc.Anchor(m[1])
		for n, first := 1, name; out[name]; n++ {
			name = fmt.Sprintf("%s-%d", first, n)
		}

		out[name] = true
	}

	return out
}
