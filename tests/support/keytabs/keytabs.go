// Package keytabs writes keytabs for tests, with another library than the one under test.
package keytabs

import (
	"testing"
	"time"

	"github.com/jcmturner/gokrb5/v8/keytab"
)

// Encryption types.
const (
	AES256 = 18
	RC4    = 23
)

// Key is one entry of a keytab for the realm CORP.TEST.
type Key struct {
	Name    string
	Version uint8
	Type    int32
}

// File returns a keytab with these entries.
func File(t testing.TB, keys ...Key) []byte {
	t.Helper()

	kt := keytab.New()
	for _, k := range keys {
		if err := kt.AddEntry(
			k.Name, "CORP.TEST", "Any-passw0rd", time.Unix(1800000000, 0), k.Version, k.Type,
		); err != nil {
			t.Fatal(err)
		}
	}

	file, err := kt.Marshal()
	if err != nil {
		t.Fatal(err)
	}

	return file
}

// Usable returns a keytab of the account sqluser with one service principal name.
func Usable(t testing.TB, service string, version uint8) []byte {
	t.Helper()

	return File(t, Key{Name: "sqluser", Version: version, Type: AES256}, Key{
		Name:    service,
		Version: version,
		Type:    AES256,
	})
}
