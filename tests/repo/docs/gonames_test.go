package docs

import (
	"go/scanner"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// goName matches a name with a capital inside it, and a qualified name such as ag.Omit or Engine.Step().
	goName = regexp.MustCompile(`^(\w*[a-z][A-Z]\w*|\w+(\.\w+)*\.[A-Z][a-z]\w*)(\(\))?$`)
	// sourcePath matches a Go file, and a folder below the top of the repository.
	sourcePath = regexp.MustCompile(`^(([\w.-]+/)*\w+\.go|(api|cmd|pkg|tests)(/[\w.-]+)+)$`)
	word       = regexp.MustCompile(`\w+`)
)

// notGoNames look like Go names: a value of PART, and fields of Kubernetes that no code of ours spells so.
var notGoNames = []string{"RepeatedCrashes", "preemptionPolicy", "volumesAttached", "volumesInUse"}

// codeIndex has what the pages can name. Comments do not count, because they can be as old as a page.
type codeIndex struct {
	paths []string
	// words has the identifiers and the words of strings by the name of their folder, and all of them under "".
	words map[string]map[string]bool
}

func (c *codeIndex) add(file string, source []byte) {
	var tokens scanner.Scanner
	tokens.Init(token.NewFileSet().AddFile(file, -1, len(source)), source, nil, 0)

	for _, kind, text := tokens.Scan(); kind != token.EOF; _, kind, text = tokens.Scan() {
		switch {
		case kind == token.IDENT:
			c.addWord("", text)
			c.addWord(path.Base(path.Dir(file)), text)
		case kind == token.STRING:
			for _, w := range word.FindAllString(text, -1) {
				c.addWord("", w)
			}
		}
	}
}

func (c *codeIndex) addWord(folder, text string) {
	if c.words[folder] == nil {
		c.words[folder] = map[string]bool{}
	}

	c.words[folder][text] = true
}

// lacks reports whether a piece of code in a page looks like a name or a path of ours, and is none.
func (c *codeIndex) lacks(text string) bool {
	if sourcePath.MatchString(text) {
		return !slices.ContainsFunc(c.paths, func(p string) bool { return strings.Contains("/"+p+"/", "/"+text+"/") })
	}

	if !goName.MatchString(text) {
		return false
	}

	parts := word.FindAllString(text, -1)
	if inPackage := c.words[parts[0]]; inPackage != nil && len(parts) > 1 && !inPackage[parts[1]] {
		return true
	}

	return slices.ContainsFunc(parts, func(part string) bool { return !c.words[""][part] })
}

func TestGoNames_OfThePagesForContributorsExist(t *testing.T) {
	t.Parallel()

	files, err := Files("")
	if err != nil {
		t.Fatal(err)
	}

	index := codeIndex{paths: files, words: map[string]map[string]bool{}}

	for _, file := range files {
		if strings.HasSuffix(file, ".go") && file != "tests/repo/docs/gonames_test.go" {
			source, err := os.ReadFile(filepath.Join(Root, file))
			if err != nil {
				t.Fatal(err)
			}

			index.add(file, source)
		}
	}

	for name, page := range manual(t) {
		if isForUsers(name) || name == factsPage {
			continue
		}

		for _, s := range snippets(page) {
			if s.inline && index.lacks(s.text) && !slices.Contains(notGoNames, s.text) {
				t.Errorf("%s:%d: the code has no %s", name, s.line, s.text)
			}
		}
	}
}

func TestGoNames_MistakesAreFound(t *testing.T) {
	t.Parallel()

	index := codeIndex{paths: []string{"pkg/ag/action.go"}, words: map[string]map[string]bool{}}
	index.add("pkg/ag/action.go", []byte("package ag\n// oldName\ntype Action struct{ newName int `json:\"inJSON\"` }"))
	index.add("pkg/lease/stop.go", []byte("package lease\nfunc Stop() {}"))

	for text, want := range map[string]bool{
		"newName": false, "inJSON": false, "ag.Action": false, "Action.newName": false, "lease.Stop()": false,
		"pkg/ag": false, "action.go": false, "make test": false,
		"oldName": true, "ag.Stop": true, "Action.Gone": true, "pkg/a": true, "ag/gone.go": true,
	} {
		if got := index.lacks(text); got != want {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}
