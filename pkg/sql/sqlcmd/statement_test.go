package sqlcmd

import (
	"strings"
	"testing"
)

func TestIncomplete_KnowsWhatEndsOnlyPartOfAStatement(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]bool{
		"SELECT 1;":                                                  false,
		"BEGIN\nDELETE a;":                                           true,
		"BEGIN DELETE a; END;":                                       false,
		"BEGIN TRY\nDELETE a;":                                       true,
		"BEGIN\nBEGIN DELETE a; END;":                                true,
		"BEGIN TRANSACTION;":                                         false,
		"BEGIN DISTRIBUTED TRAN;":                                    false,
		"BEGIN DIALOG @h FROM SERVICE a TO SERVICE 'b';":             false,
		"BEGIN\nEND CONVERSATION @h;":                                true,
		"END CONVERSATION @h;":                                       false,
		"SELECT CASE 1 WHEN 1 THEN 2 END;":                           false,
		"SELECT @begin, [begin], 'begin' /* begin */;":               false,
		"-- a comment\nALTER PROC p AS DELETE a;":                    true,
		"CREATE OR ALTER TRIGGER t ON a FOR INSERT AS DELETE b;":     true,
		"CREATE PARTITION FUNCTION f (int) AS RANGE FOR VALUES (1);": false,
		"DROP PROCEDURE p;":                                          false,
	} {
		if got := IsIncompleteStatement(text); got != want {
			t.Errorf("%q: %v", text, got)
		}
	}
}

// The shape chooses the statements, so that the open blocks are known. The noise goes where it must not count.
func FuzzIncomplete_CountsOnlyTheBlocksOfTheCode(f *testing.F) {
	f.Add([]byte{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}, "END")
	f.Add([]byte{0, 2, 3, 4, 5, 6, 7, 8, 9}, "' ] \" END END\n*/ END")
	f.Add([]byte{3, 4, 5, 6, 7, 8, 9}, "BEGIN")

	f.Fuzz(func(t *testing.T, shape []byte, noise string) {
		inComment := strings.NewReplacer("*", " ", "\n", " ").Replace(noise)
		statements := []struct {
			text  string
			opens int
		}{
			{text: "IF 1 = 1 begin", opens: 1},
			{text: "END", opens: -1},
			{text: "SELECT CASE WHEN 1 = 1 THEN 1 END;"},
			{text: "BEGIN /**/ TRAN;"},
			{text: "END CONVERSATION @end;"},
			{text: "PRINT N'" + strings.ReplaceAll(noise, "'", "''") + "';"},
			{text: "SELECT 1 AS [" + strings.ReplaceAll(noise, "]", "]]") + "];"},
			{text: `SELECT 1 AS "` + strings.ReplaceAll(noise, `"`, `""`) + `";`},
			{text: "/* /* nested */ " + inComment + " */"},
			{text: "-- " + inComment},
		}

		text := ""
		open := 0
		for _, choice := range shape {
			if s := statements[int(choice)%len(statements)]; open+s.opens >= 0 {
				text += s.text + "\n"
				open += s.opens
			}
		}

		if got := IsIncompleteStatement(text); got != (open > 0) {
			t.Errorf("%q has %d open blocks, and Incomplete is %t", text, open, got)
		}

		if !IsIncompleteStatement("/* " + inComment + " */ CREATE OR ALTER PROC p AS " + noise) {
			t.Errorf("a procedure with the body %q is complete before GO", noise)
		}
	})
}
