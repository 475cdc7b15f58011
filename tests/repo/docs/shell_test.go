package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// manual is the text of each page that describes today's product.
func manual(t *testing.T) map[string]string {
	t.Helper()

	names, err := Files(".md")
	if err != nil {
		t.Fatal(err)
	}

	out := map[string]string{}
	for _, name := range names {
		if strings.HasPrefix(name, "docs/adr/") || name == "CHANGELOG.md" {
			continue // both tell of their own time
		}

		b, err := os.ReadFile(filepath.Join(Root, name))
		if err != nil {
			t.Fatal(err)
		}

		out[name] = string(b)
	}

	return out
}

// snippet is a code block, or a piece of code in a sentence.
type snippet struct {
	line           int
	language, text string
	inline         bool
}

var (
	fenced   = regexp.MustCompile("(?ms)^ *(?:```|~~~)(\\w*)[^\n]*\n(.*?)^ *(?:```|~~~)")
	indented = regexp.MustCompile(`\n\n((?: {4,}.*\n)+)`)
	span     = regexp.MustCompile("`([^`\n]*(?:\n[^`\n]+)?)`")
)

func snippets(page string) []snippet {
	var out []snippet
	line := func(at int) int { return strings.Count(page[:at], "\n") + 1 }
	for _, m := range fenced.FindAllStringSubmatchIndex(page, -1) {
		out = append(out, snippet{line: line(m[4]), language: page[m[2]:m[3]], text: page[m[4]:m[5]]})
	}

	page = strings.Join(Parse("", page).Lines, "\n")
	for _, m := range indented.FindAllStringSubmatchIndex(page, -1) {
		if text := page[m[2]:m[3]]; !strings.Contains(text, "`") { // else it is a paragraph of a list
			out = append(out, snippet{line: line(m[2]), text: text})
		}
	}

	for _, m := range span.FindAllStringSubmatchIndex(page, -1) {
		out = append(out, snippet{
			line:   line(m[2]),
			text:   strings.NewReplacer("\n", " ", `\|`, "|").Replace(page[m[2]:m[3]]),
			inline: true,
		})
	}

	return out
}

// call is a use of a program in a page.
type call struct {
	line int
	args []string
	// complete: a reader runs it as it stands. The others are in sentences, comments or usage lines.
	complete bool
}

var (
	// commandStart matches what can stand before a command in its line.
	commandStart = regexp.MustCompile(
		`(^\s*(\$ |- )?|[|;&({]\s*|\b(if|then|else|while|until|do|time|watch|sudo) +|-c )(\w+=\S* +|! )*['"]?$`,
	)
	comment = regexp.MustCompile(`(^|\s)# `)
	prompt  = regexp.MustCompile(`^\s*\$ `)
)

// calls finds a program in the code of a page. A name of one word counts only where a command can start.
func calls(page, program string) []call {
	var out []call
	name := regexp.MustCompile(`\b` + strings.ReplaceAll(program, " ", " +") + ` `)
	for _, s := range snippets(page) {
		joined := strings.ReplaceAll(s.text, "\\\n", "  ") // of the same length
		for _, m := range name.FindAllStringIndex(joined, -1) {
			before := joined[strings.LastIndex(joined[:m[0]], "\n")+1 : m[0]]
			rest := joined[m[1]:]
			starts := commandStart.MatchString(before)

			shell := slices.Contains([]string{"sh", "bash", "shell"}, s.language) || prompt.MatchString(before)
			runs := !s.inline && !comment.MatchString(before) && (shell || starts)
			if !strings.Contains(program, " ") && (!starts || (!runs && !s.inline)) {
				continue
			}

			if strings.HasSuffix(before, `'`) || strings.HasSuffix(before, `"`) {
				rest, _, _ = strings.Cut(rest, before[len(before)-1:])
			}

			if !runs {
				rest, _, _ = strings.Cut(rest, "\n")
			}

			args := words(rest)
			out = append(out, call{
				line:     s.line + strings.Count(s.text[:m[0]], "\n"),
				args:     args,
				complete: runs && !slices.Contains(args, "…") && !slices.Contains(args, "[flags]"),
			})
		}
	}

	return out
}

var (
	// shellWord is one word: substitutions, quoted texts, escaped and plain characters.
	shellWord = regexp.MustCompile(
		`^(?s:[$<]\((?:[^()]|\([^()]*\))*\)|'[^']*'|"(?:\$\([^()]*\)|\\.|[^"\\])*"|\\.|[^\s|&;<>()'"\\` + "`" + `])+`,
	)
	redirection = regexp.MustCompile(`^\d?(?:>>?|<<?<?-?)&? *`)
	quoted      = regexp.MustCompile(`(?s)'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)`)
)

// words splits as a shell does, up to a comment or the end of the command. It leaves redirections out and
// expands nothing.
func words(text string) []string {
	var out []string
	for text = strings.ReplaceAll(text, "\\\n", ""); ; {
		text = strings.TrimLeft(text, " \t")
		operator := ""
		if !strings.HasPrefix(text, "<(") {
			operator = redirection.FindString(text)
		}

		word := shellWord.FindString(text[len(operator):])
		if word == "" || word[0] == '#' {
			return out
		}

		text = text[len(operator)+len(word):]
		if operator == "" {
			out = append(out, quoted.ReplaceAllString(word, "$1$2$3"))
		}
	}
}

func TestWords(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]string{
		`a  'b c' "d 'e'" f\ g # h`:    `a|b c|d 'e'|f g`,
		"a \\\n  b\nc":                 "a|b",
		"a 'b\nc' d":                   "a|b\nc|d",
		`a >b c 2>&1 <d e | f`:         "a|c|e",
		`a $(b c) <(d e) "$(f g)") h`:  "a|$(b c)|<(d e)|$(f g)",
		`a --b='' "" c#d && e`:         "a|--b=||c#d",
		"a <<'END' --b\nSELECT 1\nEND": "a|--b",
	} {
		if got := strings.Join(words(text), "|"); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}
