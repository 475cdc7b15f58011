package directory

import (
	"bytes"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/keytabs"
)

// asText is what a shell makes of a program's output: invalid bytes are replaced, and a line end is added.
func asText(file []byte) []byte { return []byte(string([]rune(string(file))) + "\r\n") }

func inUTF16(text []byte) []byte {
	encoded, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(text)
	return encoded
}

func inBase64(file []byte) []byte { return []byte(base64.StdEncoding.EncodeToString(file) + "\n") }

// mishaps are ways in which people spoil a keytab, each with what the message must name.
var mishaps = []struct {
	name  string
	spoil func(file []byte) []byte
	says  string
}{
	{
		name: "the > of Windows PowerShell",
		says: "PowerShell",
		spoil: func(file []byte) []byte {
			return inUTF16(asText(file))
		},
	},
	{name: "the > of PowerShell 7", says: "PowerShell", spoil: asText},
	{
		name: "Out-File -Encoding utf8",
		says: "PowerShell",
		spoil: func(file []byte) []byte {
			return slices.Concat([]byte("\ufeff"), asText(file))
		},
	},
	{name: "left in base64", says: "base64", spoil: inBase64},
	{name: "base64 in UTF-16", says: "base64", spoil: func(file []byte) []byte { return inUTF16(inBase64(file)) }},
	{
		name: "certutil -encode",
		says: "base64",
		spoil: func(file []byte) []byte {
			return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: file})
		},
	},
	{name: "joined with cat", says: "ktutil", spoil: func(file []byte) []byte { return slices.Concat(file, file) }},
}

func TestReadKeytab_NamesHowAFileWasSpoiled(t *testing.T) {
	t.Parallel()

	for _, m := range mishaps {
		_, _, err := ReadKeytab(m.spoil(rotated(t)), "CORP.TEST", "sqluser")
		if err == nil || !strings.Contains(err.Error(), m.says) {
			t.Errorf("%s: got %v, want %q", m.name, err, m.says)
		}
	}
}

func TestReadKeytab_ListsTheServiceNamesThatDoNotFit(t *testing.T) {
	t.Parallel()

	account := keytabs.File(t, keytabs.Key{Name: "sqluser", Version: 2, Type: keytabs.AES256})
	ofService := keytabs.File(t, keytabs.Key{Name: service, Version: 2, Type: keytabs.AES256})[2:]
	inLowerRealm := bytes.ReplaceAll(ofService, []byte("CORP.TEST"), []byte("corp.test"))

	for want, file := range map[string][]byte{
		`"mssqlsvc/db:1433@CORP.TEST"`: keytabs.Usable(t, "mssqlsvc/db:1433", 2),
		`"` + service + `@corp.test"`:  slices.Concat(account, inLowerRealm),
	} {
		if _, _, err := ReadKeytab(file, "CORP.TEST", "sqluser"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// Another library writes the keytab. It is read as written, and never accepted after a mishap.
func FuzzReadKeytab_ReadsWhatWasWrittenOrRefuses(f *testing.F) {
	f.Add(uint16(1433), uint8(2))
	f.Add(uint16(11433), uint8(0))

	f.Fuzz(func(t *testing.T, port uint16, version uint8) {
		name := fmt.Sprint(Service, "db:", port)
		file := keytabs.Usable(t, name, version)

		got, services, err := ReadKeytab(file, "CORP.TEST", "sqluser")
		if got != int64(version) || !slices.Equal(services, []string{name}) {
			t.Errorf("got version %d, %q, %v", got, services, err)
		}

		for _, m := range mishaps {
			if _, _, err := ReadKeytab(m.spoil(file), "CORP.TEST", "sqluser"); err == nil {
				t.Errorf("%s: it is accepted", m.name)
			}
		}
	})
}
