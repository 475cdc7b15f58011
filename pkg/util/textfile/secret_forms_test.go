package textfile_test

import (
	"encoding/binary"
	"encoding/pem"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/savedtext"
)

func TestSecretPEM_FindsEachBlockOfJoinedFiles(t *testing.T) {
	t.Parallel()

	one := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte("certificate")}))

	forms := savedtext.Padded(one + one)
	forms["each with a mark"] = "\ufeff" + one + "\ufeff" + one
	forms["without a break between them"] = strings.TrimSpace(one) + one
	forms["the second as UTF-16"] = one + savedtext.UTF16("\ufeff"+one, binary.LittleEndian)
	forms["with a comment in Windows-1252"] = "# M\xfcller\n" + one + one

	for name, content := range forms {
		text, err := textfile.SecretPEM([]byte(content))
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}

		var found string
		for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
			found += string(pem.EncodeToMemory(block))
		}

		if found != one+one {
			t.Errorf("%s: found %q", name, found)
		}
	}
}

// releasedMasterKeyPassword is how 0.4.0 has read the password of a master key.
func releasedMasterKeyPassword(content string) (password string, accepted bool) {
	password = strings.TrimPrefix(strings.TrimRight(content, "\r\n"), "\ufeff")

	return password, password != "" && utf8.ValidString(password) && !strings.ContainsFunc(password, unicode.IsControl)
}

// A password that 0.4.0 has accepted stays the same in each saved form, and no other bytes become a password unless
// they are UTF-16.
func FuzzSecretLine(f *testing.F) {
	seeds := []string{"pä1", " \"p\" \r\n", "\ufeff\ufeffp", "p\ufffd😀", "\xff\xfep\x00", "p\x00", "a\rb", "\xe4"}
	for _, seed := range seeds {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, content string) {
		got, err := textfile.SecretLine([]byte(content))
		want, accepted := releasedMasterKeyPassword(content)

		if !accepted {
			if err == nil && !textfile.HasUTF16Mark([]byte(content)) {
				t.Fatalf("%q gives %q", content, got)
			}

			return
		}

		if got != want {
			t.Fatalf("%q gives %q and %v, but was %q", content, got, err, want)
		}

		if strings.HasPrefix(want, "\ufeff") {
			return // No file without a mark can hold this password.
		}

		for name, saved := range savedtext.Forms(want + "\n") {
			if again, err := textfile.SecretLine([]byte(saved)); again != want {
				t.Fatalf("%q %s gives %q and %v", want, name, again, err)
			}
		}
	})
}
