package serverset

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/savedtext"
)

func newIdentity(t testing.TB) *age.X25519Identity {
	t.Helper()

	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	return identity
}

func TestParseKey_ReadsEachSavedForm(t *testing.T) {
	t.Parallel()

	key := newIdentity(t).String()

	forms := savedtext.Pasted(key)
	forms["with a blank, and a comment below"] = key + " \n# production\n"
	forms["with a comment behind it"] = key + " # production\n"
	forms["with a comment in Windows-1252"] = "# M\xfcller\n" + key
	forms["in quotes with its comment"] = "\"# created today\n" + key + "\"\n"
	forms["as UTF-16 without a mark"] = savedtext.UTF16(key+"\r\n", binary.LittleEndian)

	for name, content := range forms {
		if got, err := ParseKey(content); got.Text() != key {
			t.Errorf("%s: got another key, or %v", name, err)
		}
	}
}

// Text around a key never changes or hides it, and no error quotes it.
func FuzzParseKey(f *testing.F) {
	key := newIdentity(f).String()

	f.Add("# created today\r\n“", "” \n# production", "Müller")
	f.Add("key: ", "", "\u0a0a")
	f.Add("", "Q", "")

	f.Fuzz(func(t *testing.T, before, after, comment string) {
		got, err := ParseKey("\n" + before + "\n" + key + after)

		if err != nil && strings.Contains(err.Error(), key[20:30]) {
			t.Fatalf("the error quotes the key: %v", err)
		}

		if err == nil && !strings.Contains(got.Text(), key) {
			t.Fatalf("the key is lost between %q and %q", before, after)
		}

		if !utf8.ValidString(comment) || strings.ContainsFunc(comment, unicode.IsControl) {
			return
		}

		for name, content := range savedtext.Padded("#" + comment + "\n" + key + "\n#" + comment + "\n") {
			if got, err := ParseKey(content); got.Text() != key {
				t.Fatalf("%s, with the comment %q: got another key, or %v", name, comment, err)
			}
		}
	})
}
