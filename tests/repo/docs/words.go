package docs

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// plain has what to write instead of each phrase: the worst ones of docs/contributing/style.md.
var plain = map[string]string{
	"nobody":       "name the component",
	"somebody":     "name the component",
	"whoever":      "name the component",
	"anew":         "again; recreate, reseed",
	"ordered by":   "requested by",
	"goes on":      "continues, keeps running",
	"in step":      "synchronized",
	"by hand":      "manually",
	"for ever":     "forever, or the limit",
	"without loss": "without data loss",
}

var phrases = func() *regexp.Regexp {
	var all []string
	for p := range plain {
		all = append(all, strings.ReplaceAll(p, " ", `\s+`))
	}

	return regexp.MustCompile(`(?i)\b(` + strings.Join(all, "|") + `)\b`)
}()

// Finding is one phrase that readers stumble over.
type Finding struct {
	File   string // from the root
	Line   int
	Phrase string
}

func (f Finding) String() string {
	return fmt.Sprintf("%s:%d: %q; write: %s", f.File, f.Line, f.Phrase, plain[f.Phrase])
}

func find(file string, line int, text string) []Finding {
	var out []Finding
	for _, at := range phrases.FindAllStringIndex(text, -1) {
		phrase := strings.Join(strings.Fields(strings.ToLower(text[at[0]:at[1]])), " ")
		out = append(out, Finding{File: file, Line: line + strings.Count(text[:at[0]], "\n"), Phrase: phrase})
	}

	return out
}

// stylePage lists the phrases for people.
const stylePage = "docs/contributing/style.md"

var tag = regexp.MustCompile(`<[^>]*>`)

// InPage looks at a page without its code.
func InPage(p *Page) []Finding {
	if p.Name == stylePage {
		return nil
	}

	lines := make([]string, len(p.Lines))
	for i, l := range p.Lines {
		lines[i] = tag.ReplaceAllString(code.ReplaceAllString(l, "``"), "")
	}

	return find(p.Name, 1, strings.Join(lines, "\n"))
}

// InCode looks at the string literals and comments of a Go file: what users and
// other developers read.
func InCode(name string) ([]Finding, error) {
	src, err := os.ReadFile(filepath.Join(Root, name))
	if err != nil {
		return nil, err
	}

	return inSource(name, string(src))
}

// sourceText is a string literal, or several that are joined with +.
type sourceText struct {
	first *ast.BasicLit
	value string
}

// stringLiterals returns the strings of a file. One that is wrapped over several lines counts as one text.
func stringLiterals(set *token.FileSet, file *ast.File, src string) (texts []sourceText) {
	previousEnd := 0

	ast.Inspect(file, func(n ast.Node) bool {
		if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING {
			between := src[previousEnd:set.Position(lit.Pos()).Offset]
			previousEnd = set.Position(lit.End()).Offset

			if strings.TrimSpace(between) == "+" {
				last := &texts[len(texts)-1]
				last.value = last.value[:len(last.value)-1] + lit.Value[1:]
			} else {
				texts = append(texts, sourceText{first: lit, value: lit.Value})
			}
		}

		_, isImport := n.(*ast.ImportSpec)

		return !isImport
	})

	return texts
}

func inSource(name, src string) ([]Finding, error) {
	set := token.NewFileSet()

	file, err := parser.ParseFile(set, name, src, parser.ParseComments)
	if err != nil {
		return nil, err
	}

	var out []Finding

	look := func(n ast.Node, text string) {
		out = append(out, find(name, set.Position(n.Pos()).Line, text)...)
	}
	for _, c := range file.Comments {
		look(c, c.Text())
	}

	for _, text := range stringLiterals(set, file, src) {
		look(text.first, text.value)
	}

	slices.SortStableFunc(out, func(a, b Finding) int { return a.Line - b.Line })

	return out, nil
}

// Findings of all pages, and of the code that users meet.
func Findings() ([]Finding, error) {
	pages, err := Pages()
	if err != nil {
		return nil, err
	}

	var out []Finding
	for _, p := range pages {
		out = append(out, InPage(p)...)
	}

	files, err := Files(".go")
	if err != nil {
		return nil, err
	}

	for _, name := range files {
		if strings.HasPrefix(name, "tests/") || strings.HasSuffix(name, "_test.go") {
			continue
		}

		found, err := InCode(name)
		if err != nil {
			return nil, err
		}

		out = append(out, found...)
	}

	return out, nil
}
