package productkey

import (
	"strings"
	"testing"
	"testing/iotest"
)

const key = "AAAAA-22222-bbbbb-33333-CCCCC"

func TestParse_AcceptsOnlyAWholeKey(t *testing.T) {
	t.Parallel()

	for value, want := range map[string]string{
		key:                key,
		" " + key + "\r\n": key,
		key[1:]:            "",
		key + "D":          "",
		"pid=" + key:       "",
		"Enterprise":       "",
		"":                 "",
	} {
		if got := Parse([]byte(value)); got != want {
			t.Errorf("Parse(%q) = %q, want %q", value, got, want)
		}
	}
}

func FuzzCopy_LeavesNoKey(f *testing.F) {
	f.Add("starting\nInvalid PID specified: ", ".\nlast words")
	f.Add("x", "x")
	f.Fuzz(func(t *testing.T, before, after string) {
		var out strings.Builder
		Copy(&out, iotest.OneByteReader(strings.NewReader(before+key+after)))

		if got := out.String(); strings.Contains(got, key) || got != Redact(before+key+after) {
			t.Errorf("copied %q", got)
		}
	})
}
