package sqlcmd

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"unicode"

	"github.com/google/go-cmp/cmp"
)

// split reads a script without variables and files.
func split(t *testing.T, script string) []Batch {
	t.Helper()

	b, err := (&Reader{Variables: &Variables{}}).Read("a.sql", script)
	if err != nil {
		t.Fatal(err)
	}

	return b
}

func TestSplit_CutsAtGoLinesOnly(t *testing.T) {
	t.Parallel()

	for name, tc := range map[string]struct {
		script string
		want   []Batch
	}{
		"one batch without GO": {script: "SELECT 1", want: []Batch{{Text: "SELECT 1", Count: 1}}},
		"two batches": {
			script: "SELECT 1\nGO\nSELECT 2\ngo\n",
			want:   []Batch{{Text: "SELECT 1", Count: 1}, {Text: "SELECT 2", Count: 1}},
		},
		"a count": {
			script: "INSERT t DEFAULT VALUES\nGO 3\n",
			want:   []Batch{{Text: "INSERT t DEFAULT VALUES", Count: 3}},
		},
		"GO inside a string": {
			script: "SELECT 'a\nGO\nb'",
			want:   []Batch{{Text: "SELECT 'a\nGO\nb'", Count: 1}},
		},
		"GO inside a nested comment": {
			script: "/* a /* b\nGO\n*/ c\nGO\n*/SELECT 1",
			want:   []Batch{{Text: "/* a /* b\nGO\n*/ c\nGO\n*/SELECT 1", Count: 1}},
		},
		"a quote in a line comment": {
			script: "SELECT 1 -- it's\nGO\nSELECT 2",
			want:   []Batch{{Text: "SELECT 1 -- it's", Count: 1}, {Text: "SELECT 2", Count: 1}},
		},
		"a doubled quote": {
			script: "SELECT 'it''s'\nGO\n",
			want:   []Batch{{Text: "SELECT 'it''s'", Count: 1}},
		},
		"GO as the start of a word": {script: "GOTO x", want: []Batch{{Text: "GOTO x", Count: 1}}},
		"nothing":                   {script: "\nGO\n\nGO\n", want: nil},
		"a bracketed name with a quote": {
			script: "SELECT [it's]\nGO\nSELECT 2",
			want:   []Batch{{Text: "SELECT [it's]", Count: 1}, {Text: "SELECT 2", Count: 1}},
		},
		"windows line ends": {script: "SELECT 1\r\nGO\r\n", want: []Batch{{Text: "SELECT 1", Count: 1}}},
		"a comment behind GO": {
			script: "SELECT 1\n go -- it's done\r\nSELECT 2\nGO--x\nSELECT 3",
			want:   []Batch{{Text: "SELECT 1", Count: 1}, {Text: "SELECT 2", Count: 1}, {Text: "SELECT 3", Count: 1}},
		},
		"comments around a count": {
			script: "SELECT 1\nGO/* a /* b */ c */ 3 -- d\nSELECT 2\nGO 2/**/",
			want:   []Batch{{Text: "SELECT 1", Count: 3}, {Text: "SELECT 2", Count: 2}},
		},
		"comments before GO": {
			script: "A\n/* a */ /**/GO 2\nB /*\n*/ go\n/**/ GOTO x",
			want: []Batch{
				{Text: "A\n/* a */ /**/", Count: 2},
				{Text: "B /*\n*/", Count: 1},
				{Text: "/**/ GOTO x", Count: 1},
			},
		},
		"names that begin with GO": {
			script: "SELECT 1 AS\nGO_TIME,\n2 AS\ngo, 3 AS\nGO1\nGO",
			want:   []Batch{{Text: "SELECT 1 AS\nGO_TIME,\n2 AS\ngo, 3 AS\nGO1", Count: 1}},
		},
		"a bad GO line in a comment": {
			script: "/*\nGO SELECT 1\n*/SELECT '\nGO 0\n'",
			want:   []Batch{{Text: "/*\nGO SELECT 1\n*/SELECT '\nGO 0\n'", Count: 1}},
		},
	} {
		if diff := cmp.Diff(tc.want, split(t, tc.script)); diff != "" {
			t.Errorf("%s:\n%s", name, diff)
		}
	}
}

// folder is some files by name.
type folder map[string]string

func (f folder) open(file, _ string) (Source, error) {
	text, ok := f[file]
	if !ok {
		return Source{}, errors.New("no file " + file)
	}

	return Text(file, text), nil
}

func TestRead_KnowsTheCommandsOfSqlcmd(t *testing.T) {
	t.Parallel()

	files := folder{
		"t.sql":       "CREATE TABLE $(T) (a int)", // without a line end
		"two.sql":     ":setvar T u\nSELECT 1\nGO\nSELECT 2\n",
		"nested.sql":  ":r t.sql\nGO 2\n",
		"a file.sql":  "SELECT 3\n",
		"comment.sql": "/*\n",
	}
	for name, tc := range map[string]struct {
		script string
		given  string // of -v
		want   []Batch
	}{
		"a variable": {
			script: ":setvar Db orders\nUSE [$(db)];\nGO\nSELECT N'$(Db)'",
			given:  "",
			want:   []Batch{{Text: "USE [orders];", Count: 1}, {Text: "SELECT N'orders'", Count: 1}},
		},
		"a value with blanks": {
			script: ":setvar a  \"x \"\"y\"\"\tz\" \r\nPRINT '$(a)'",
			given:  "",
			want:   []Batch{{Text: "PRINT 'x \"y\"\tz'", Count: 1}},
		},
		"an empty value": {
			script: ":setvar a \"\"\nPRINT '$(a)'",
			given:  "",
			want:   []Batch{{Text: "PRINT ''", Count: 1}},
		},
		"a value made of another": {
			script: ":setvar a x\n:setvar b $(a)y\nPRINT '$(b)'",
			given:  "",
			want:   []Batch{{Text: "PRINT 'xy'", Count: 1}},
		},
		"the script's value wins": {
			script: ":setvar a x\nPRINT '$(a)'",
			given:  "a=y",
			want:   []Batch{{Text: "PRINT 'x'", Count: 1}},
		},
		"a value of the call": {
			script: "PRINT '$(a)'",
			given:  "a=y=z",
			want:   []Batch{{Text: "PRINT 'y=z'", Count: 1}},
		},
		"no variable defined: plain text": {
			script: "PRINT '$(a)'",
			given:  "",
			want:   []Batch{{Text: "PRINT '$(a)'", Count: 1}},
		},
		"no name: plain text": {
			script: ":setvar a x\nPRINT '$(#id) $( a) $(a'",
			given:  "",
			want:   []Batch{{Text: "PRINT '$(#id) $( a) $(a'", Count: 1}},
		},
		"an undefined one in comments": {
			script: ":setvar a x\n-- $(b)\n/*\n$(b) */ PRINT 1",
			given:  "",
			want:   []Batch{{Text: "-- $(b)\n/*\n$(b) */ PRINT 1", Count: 1}},
		},
		"a quote in a value": {
			script: ":setvar a \"O'Neill\"\nPRINT \"$(a)\"\nGO\nPRINT 2",
			given:  "",
			want:   []Batch{{Text: "PRINT \"O'Neill\"", Count: 1}, {Text: "PRINT 2", Count: 1}},
		},
		"a file": {
			script: ":setvar T x\n:r t.sql\nSELECT 1",
			given:  "",
			want:   []Batch{{Text: "CREATE TABLE x (a int)\nSELECT 1", Count: 1}},
		},
		"a file with GO and a variable": {
			script: "PRINT 0\n:R two.sql\nSELECT '$(T)'",
			given:  "",
			want:   []Batch{{Text: "PRINT 0\nSELECT 1", Count: 1}, {Text: "SELECT 2\nSELECT 'u'", Count: 1}},
		},
		"a file in a file, twice": {
			script: ":r nested.sql\n:r nested.sql",
			given:  "T=x",
			want:   []Batch{{Text: "CREATE TABLE x (a int)", Count: 2}, {Text: "CREATE TABLE x (a int)", Count: 2}},
		},
		"a file with a blank, named by one": {
			script: ":setvar f \"a file\"\n:r \"$(f).sql\"",
			given:  "",
			want:   []Batch{{Text: "SELECT 3", Count: 1}},
		},
		"a blank without quotes": {
			script: ":setvar f \"a file\"\n:r $(f).sql\n:r a file.sql -- b",
			given:  "",
			want:   []Batch{{Text: "SELECT 3\nSELECT 3", Count: 1}},
		},
		"quotes around a part of a name": {
			script: ":r $(f)\" file.sql\" -- b\n:r \"a \"file.sql",
			given:  "f=a",
			want:   []Batch{{Text: "SELECT 3\nSELECT 3", Count: 1}},
		},
		"joined files with their marks": {
			script: "A\n\ufeffGO\n\ufeff:setvar a 1\n\ufeff$(a) '\n\ufeff'",
			given:  "",
			want:   []Batch{{Text: "A", Count: 1}, {Text: "1 '\n\ufeff'", Count: 1}},
		},
		"a comment that a file opens": {
			script: ":r comment.sql\nGO\n*/\nGO\nSELECT 1",
			given:  "",
			want:   []Batch{{Text: "/*\nGO\n*/", Count: 1}, {Text: "SELECT 1", Count: 1}},
		},
		"errors": {
			script: "A\nGO\n:On Error  Ignore\nB\nGO\n:on error exit\nC",
			given:  "",
			want:   []Batch{{Text: "A", Count: 1}, {Text: "B", Count: 1, ContinueOnError: true}, {Text: "C", Count: 1}},
		},
		"the end": {
			script: "A\nGO\nB\n:quit\nC\nGO\n:connect x",
			given:  "",
			want:   []Batch{{Text: "A", Count: 1}},
		},
		"comments behind values": {
			script: ":setvar a \"x -- y\"-- it's $(no)\n:setvar b z /* c */\n:setvar c --\n:setvar d a--b -- e\n" +
				"$(a)$(b)$(c)$(d)",
			given: "",
			want:  []Batch{{Text: "x -- yz--a--b", Count: 1}},
		},
		"comments behind other commands": {
			script: ":on error ignore -- a\nA\n:reset -- b\n:r \"a file.sql\" -- c\nGO\nexit -- d\nB",
			given:  "",
			want:   []Batch{{Text: "SELECT 3", Count: 1, ContinueOnError: true}},
		},
		"a name that begins with exit": {
			script: "SELECT 1 AS\nexit_code -- a",
			given:  "",
			want:   []Batch{{Text: "SELECT 1 AS\nexit_code -- a", Count: 1}},
		},
		":reset": {script: "A\n:reset\nB", given: "", want: []Batch{{Text: "B", Count: 1}}},
		"a command in a text or comment": {
			script: "PRINT '\n:connect x\n!!\n'/*\n:r y\n*/",
			given:  "",
			want:   []Batch{{Text: "PRINT '\n:connect x\n!!\n'/*\n:r y\n*/", Count: 1}},
		},
		"a class of GRANT": {
			script: "GRANT CONTROL ON SCHEMA\n::x TO y",
			given:  "",
			want:   []Batch{{Text: "GRANT CONTROL ON SCHEMA\n::x TO y", Count: 1}},
		},
	} {
		r := &Reader{Variables: &Variables{}, Open: files.open}
		if tc.given != "" {
			if err := r.Variables.Parse(tc.given); err != nil {
				t.Fatal(err)
			}
		}

		got, err := r.Read("a.sql", tc.script)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}

		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s:\n%s", name, diff)
		}
	}
}

func TestRead_NamesTheLineThatItRefuses(t *testing.T) {
	t.Parallel()

	files := folder{
		"b.sql":    "SELECT 1\n:out x\n",
		"self.sql": ":r self.sql",
		"ok.sql":   "SELECT 1\n",
		"v.sql":    "\nSELECT $(w)",
	}
	for script, want := range map[string]string{
		"SELECT 1\n:connect other":         "a.sql, line 2: :connect is not supported",
		"SELECT 1\n  !! dir":               "a.sql, line 2: !! is not supported",
		":r b.sql":                         "b.sql, line 2: :out is not supported",
		":r none.sql":                      "a.sql, line 1: no file none.sql",
		":r":                               "a.sql, line 1: expected :r FILE",
		":r a b":                           "a.sql, line 1: no file a b",
		":r \"ok.sql":                      "a.sql, line 1: expected a closing double quote",
		":r self.sql":                      "self.sql, line 1: self.sql includes itself",
		":r ok.sql\n:on error resume":      "a.sql, line 2: expected :on error exit or :on error ignore",
		":setvar 1a x":                     "a.sql, line 1: \"1a\" is no name",
		":setvar a x y":                    "a.sql, line 1: expected one word, or a text in double quotes",
		":setvar a \"x\" y":                "a.sql, line 1: expected one text in double quotes",
		"SELECT $(b)\nGO\n:setvar a x":     "a.sql, line 1: variable b is not defined",
		":r v.sql\n:setvar a x":            "v.sql, line 2: variable w is not defined",
		":setvar a x\n:setvar a\n$(a)":     "a.sql, line 3: variable a is not defined",
		":exit(SELECT 1)":                  "a.sql, line 1: :exit with a statement is not supported",
		"SELECT 'x\n' -- it's\n:nothing x": "a.sql, line 3: :nothing is not supported",
		"SELECT 1\nGO\nSELECT 2\nGO 0": "a.sql, line 4: expected GO, or GO with a number from 1 to " +
			"100000, got GO 0",
		"SELECT 1\nGO 100001\n": "a.sql, line 2: expected GO,",
		"SELECT 1\nGO SELECT 2 -- x\n": "a.sql, line 2: expected GO, or GO with a number from 1 to 100000, " +
			"got GO SELECT 2 -- x",
		"SELECT 1\n/* a */ GO;":          "a.sql, line 2: expected GO,",
		":setvar a b /* c\n*/":           "a.sql, line 1: expected one word",
		"SELECT 1\nGO;":                  "a.sql, line 2: expected GO,",
		"SELECT 1\nGO 2 3":               "a.sql, line 2: expected GO,",
		"SELECT 1\nGO /* x\n*/":          "a.sql, line 2: end the comment behind GO on the same line",
		":setvar a 2\nSELECT 1\nGO $(b)": "a.sql, line 3: variable b is not defined",
	} {
		got, err := (&Reader{Variables: &Variables{}, Open: files.open}).Read("a.sql", script)
		if err == nil || !strings.HasPrefix(err.Error(), want) || got != nil {
			t.Errorf("%q: %v, %v; want %s", script, got, err, want)
		}
	}
}

func TestEach_RefusesABatchAboveTheLimitInUTF16(t *testing.T) {
	t.Parallel()

	for script, want := range map[string]string{
		"äää\nGO\nabc\n":       "",
		"a\nGO\n\na\nb\n":      "a.sql, line 4: the batch that begins here is larger",
		"😀😀\n":                 "a.sql, line 1: the batch that begins here is larger",
		":setvar a 1234\n$(a)": "a.sql, line 2: the batch that begins here is larger",
	} {
		err := (&Reader{Variables: &Variables{}, MaxBatch: 8}).ForEachBatch(nil, Text("a.sql", script))
		if (err == nil) != (want == "") || (err != nil && !strings.HasPrefix(err.Error(), want)) {
			t.Errorf("%q: %v", script, err)
		}
	}
}

func FuzzRead_NeverLosesText(f *testing.F) {
	f.Add("SELECT 1\nGO\nSELECT '", "x")
	f.Add("/*", "")
	f.Add(":setvar a \"b\"\n$(a)", "'")
	f.Add("SELECT 1\r\n/* a */ go 2 -- b\r\nSELECT 2\n:on error ignore\nGOTO x\nGO\nSELECT 3", "")
	f.Add("SELECT 1\n:reset\nSELECT 2\nGO\nSELECT 3\nexit\nSELECT 4", "")
	f.Fuzz(func(t *testing.T, script, value string) {
		r := &Reader{Variables: &Variables{}, Open: folder{}.open}

		batches, err := r.Read("a.sql", script)
		if err != nil {
			return
		}

		total := 0
		for _, b := range batches {
			if b.Count < 1 || strings.TrimSpace(b.Text) == "" {
				t.Errorf("batch %q × %d", b.Text, b.Count)
			}

			total += len(b.Text)
		}

		if !r.Variables.hasDefinitions && total > len(script) {
			t.Errorf("%d bytes out of %d", total, len(script))
		}

		if line := firstLostLine(script, batches); line != "" && !r.Variables.hasDefinitions {
			t.Errorf("line %q of %q is in no batch", line, script)
		}

		v := &Variables{}
		if err := v.Set("a", value); err != nil {
			t.Fatal(err)
		}

		plain := strings.ReplaceAll(script, "(", "")
		if got, _ := v.Expand("$(A)"+plain, State{}); !strings.HasPrefix(got, value) ||
			len(got) != len(value)+len(plain) {
			t.Errorf("%q in %q became %q", value, script, got)
		}
	})
}

// These patterns know less than the reader, so that they cannot share its mistakes. Each matches too much.
var (
	mayBeGoOrCommand = regexp.MustCompile(`(?i)^:|(^|\*/\s*)go([^a-z]|$)`)
	mayDropBatch     = regexp.MustCompile(`(?i)^:reset`)
	mayEndScript     = regexp.MustCompile(`(?i)^:?(exit|quit)`)
)

// firstLostLine returns the first line of T-SQL that the batches lack, or have out of order, or "".
func firstLostLine(script string, batches []Batch) string {
	var sent string
	for _, b := range batches {
		sent += b.Text + "\n"
	}

	for _, line := range linesToSend(script) {
		_, rest, found := strings.Cut(sent, line)
		if !found {
			return line
		}

		sent = rest
	}

	return ""
}

// linesToSend returns the lines that are certainly T-SQL, and that no command can have discarded.
func linesToSend(script string) (lines []string) {
	for line := range strings.Lines(script) {
		line = strings.TrimFunc(line, func(r rune) bool { return unicode.IsSpace(r) || r == '\ufeff' })

		switch {
		case mayEndScript.MatchString(line):
			return nil
		case mayDropBatch.MatchString(line):
			lines = nil
		case line != "" && !mayBeGoOrCommand.MatchString(line):
			lines = append(lines, line)
		}
	}

	return lines
}
