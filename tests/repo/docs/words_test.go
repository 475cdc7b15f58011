package docs

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestWords_ArePlain: no page, string or comment has a phrase of the list.
func TestWords_ArePlain(t *testing.T) {
	t.Parallel()

	found, err := Findings()
	if err != nil {
		t.Fatal(err)
	}

	for _, f := range found {
		t.Error(f)
	}
}

func TestFind(t *testing.T) {
	t.Parallel()
	src := `// Package x is made anew.
package x

import "by hand"

// Run goes
// on.
func Run() { say("Nobody knows") }

// run goes on.
func run() {
	// It goes on here.
	say(` + "`all replicas are\nin  step`" + `)
}

// T is a type.
type T struct {
	// A is ordered by somebody.
	A int ` + "`json:\"a\"`" + `
	// b is anew.
	b int
}
`

	found, err := inSource("x.go", src)
	if err != nil {
		t.Fatal(err)
	}

	page := Parse("x.md", "# Nobody\n`by hand` and by\nhand\n```\nanew\n```\nmanually, in steps\n")

	var got []string
	for _, f := range slices.Concat(found, InPage(page)) {
		got = append(got, f.String())
	}

	want := []string{
		`x.go:1: "anew"; write: again; recreate, reseed`,
		`x.go:6: "goes on"; write: continues, keeps running`,
		`x.go:8: "nobody"; write: name the component`,
		`x.go:10: "goes on"; write: continues, keeps running`,
		`x.go:12: "goes on"; write: continues, keeps running`,
		`x.go:14: "in step"; write: synchronized`,
		`x.go:19: "ordered by"; write: requested by`,
		`x.go:19: "somebody"; write: name the component`,
		`x.go:21: "anew"; write: again; recreate, reseed`,
		`x.md:1: "nobody"; write: name the component`,
		`x.md:2: "by hand"; write: manually`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestWords_AreFoundInAStringThatIsWrapped(t *testing.T) {
	t.Parallel()

	found, err := inSource("x.go", "package x\n\nconst text = \"it was done by \" +\n\t\"hand\"\n")
	if err != nil || len(found) != 1 {
		t.Errorf("found %v, %v", found, err)
	}
}

func TestChangelog_TellsNoBeforeAndAfter(t *testing.T) {
	t.Parallel()

	pages, err := Pages()
	if err != nil {
		t.Fatal(err)
	}

	contrast := regexp.MustCompile(`\b(now|no longer|used to)\b`)

	for i, line := range pages["CHANGELOG.md"].Lines {
		if found := contrast.FindString(line); found != "" {
			t.Errorf("CHANGELOG.md:%d: %q; say what the product does", i+1, found)
		}
	}
}
