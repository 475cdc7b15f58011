package initscript

import (
	"errors"
	"strings"
	"testing"
)

func TestRead_RefusesWithALineAndWithoutTheText(t *testing.T) {
	t.Parallel()

	for script, line := range map[string]int{
		"/* header */\nUSE [master]\nGO\n":                2,
		"SELECT 1\nGO\n\nCREATE /**/ DATABASE [hidden]\n": 4,
		"use\n\"hidden\"":                                 1,
		"SELECT 1\n:r hidden.sql\n":                       2,
		"!! hidden\n":                                     1,
		":connect hidden\n":                               1,
		":out hidden\n":                                   1,
		":setvar a b\nSELECT '$(hidden)'\n":               2,
		"SELECT 1\nGO hidden\n":                           2,
		"SELECT 1\nSELECT 'hidden\xe9'":                   2,

		":setvar a xx\n" + strings.Repeat(":setvar a $(a)$(a)\n", 40): 23,
	} {
		_, err := Read("shop", []byte(script))
		if r, ok := errors.AsType[*Refusal](err); !ok || r.Line != line || strings.Contains(err.Error(), "hidden") {
			t.Errorf("%.60q: %v, want line %d", script, err, line)
		}
	}
}

func TestRead_TakesWhatStaysInside(t *testing.T) {
	t.Setenv("HOME", "/hidden")

	s, err := Read("My ]Shop", []byte("USE [my ]]shop]\n-- USE master\n"+
		"SELECT 'USE x', [use], a.reuse, '$(HOME)' OPTION (USE HINT ('x'))\n"+
		"CREATE DATABASE SCOPED CREDENTIAL c\nGO 5\n"))
	if err != nil {
		t.Fatalf("the script is refused: %v", err)
	}

	if len(s.Batches) != 1 {
		t.Fatalf("got the batches %+v, want one", s.Batches)
	}

	if s.Batches[0].Count != 5 {
		t.Errorf("the batch runs %d times, want 5", s.Batches[0].Count)
	}

	if strings.Contains(s.Batches[0].Text, "hidden") {
		t.Errorf("the batch has a value from the environment: %s", s.Batches[0].Text)
	}
}

func TestDigest_IgnoresEncodingAndLineEnds(t *testing.T) {
	t.Parallel()

	digest := func(text string) string {
		s, err := Read("d", []byte(text))
		if err != nil {
			t.Fatal(err)
		}

		return s.Digest
	}
	if digest("a\n") != digest("\xff\xfea\x00\r\x00\n\x00") || digest("a\n") == digest("b\n") {
		t.Error("the digests do not follow the text")
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte("USE [d]]\n:setvar a \"b\"\n:reset\n'$(a)\nGO 2\n/*"))
	f.Fuzz(func(t *testing.T, content []byte) {
		s, _ := Read("d", content)
		for _, b := range s.Batches {
			if b.Line(0) < 1 {
				t.Errorf("batch %q has no line", b.Text)
			}
		}
	})
}
