package directory

import (
	"os"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/jcmturner/gokrb5/v8/config"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/keytabs"
)

const service = "MSSQLSvc/db.corp.test:11433"

// rotated was exported by Samba in version 2, for a domain that no longer exists. MIT's ktutil has added version 3.
func rotated(t testing.TB) []byte {
	file, err := os.ReadFile("testdata/rotated.keytab")
	if err != nil {
		t.Fatal(err)
	}

	return file
}

func TestReadKeytab_TakesTheNewestVersion(t *testing.T) {
	t.Parallel()

	hole := []byte{0xff, 0xff, 0xff, 0xfd, 1, 2, 3}
	for name, file := range map[string][]byte{
		"as written":           rotated(t),
		"with a deleted entry": slices.Concat(rotated(t)[:2], hole, rotated(t)[2:]),
		"with an end mark":     append(rotated(t), 0, 0, 0, 0, 0, 0),
		"with an old name":     slices.Concat(rotated(t), keytabs.Usable(t, "MSSQLSvc/old:1433", 2)[2:]),
	} {
		if version, services, err := ReadKeytab(file, "CORP.TEST", "sqluser"); version != 3 ||
			!slices.Equal(services, []string{service}) {
			t.Errorf("%s: version %d, %v, %v", name, version, services, err)
		}
	}
}

func TestReadKeytab_SaysWhatToDo(t *testing.T) {
	t.Parallel()
	key := func(name string, version uint8, kind int32) keytabs.Key {
		return keytabs.Key{Name: name, Version: version, Type: kind}
	}

	const aes, rc4, damaged = keytabs.AES256, keytabs.RC4, "not a whole keytab"
	whole := rotated(t)
	for name, c := range map[string]struct {
		file        []byte
		realm, says string
	}{
		"base64":               {file: []byte("BQIAAABHAAEACUNPUlAuVEVTVA=="), realm: "CORP.TEST", says: "in base64"},
		"cut short":            {file: whole[:len(whole)-9], realm: "CORP.TEST", says: damaged},
		"a line feed after it": {file: append(slices.Clone(whole), '\n'), realm: "CORP.TEST", says: damaged},
		"no entries":           {file: whole[:2], realm: "CORP.TEST", says: "(it has none)"},
		"another realm":        {file: whole, realm: "OTHER.TEST", says: `"sqluser@CORP.TEST"`},
		"another case": {
			file:  keytabs.File(t, key("SQLUser", 2, aes), key(service, 2, aes)),
			realm: "CORP.TEST",
			says:  "spell account",
		},
		"RC4 only": {
			file:  keytabs.File(t, key("sqluser", 2, aes), key("sqluser", 3, rc4), key(service, 3, aes)),
			realm: "CORP.TEST",
			says:  "no AES key of sqluser in version 3",
		},
		"RC4 for the service": {
			file:  keytabs.File(t, key("sqluser", 2, aes), key(service, 2, rc4)),
			realm: "CORP.TEST",
			says:  "MSSQLSvc/HOST:PORT",
		},
		"the service is behind": {
			file:  keytabs.File(t, key("sqluser", 3, aes), key(service, 2, aes)),
			realm: "CORP.TEST",
			says:  "MSSQLSvc/HOST:PORT in version 3",
		},
	} {
		if _, _, err := ReadKeytab(c.file, c.realm, "sqluser"); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func FuzzReadKeytab_GivesShortText(f *testing.F) {
	f.Add(rotated(f))
	f.Add([]byte{5, 2, 0x80, 0, 0, 0})
	f.Fuzz(func(t *testing.T, file []byte) {
		if _, _, err := ReadKeytab(file, "CORP.TEST", "sqluser"); err != nil &&
			(len(err.Error()) > 500 || !utf8.ValidString(err.Error())) {
			t.Errorf("%q", err)
		}
	})
}

func TestKrb5Conf_IsReadByAKerberosLibrary(t *testing.T) {
	t.Parallel()
	d := Domain{Realm: "CORP.TEST", Account: "sqluser", Controllers: []string{"dc1.corp.test", "dc2.corp.test"}}

	c, err := config.NewFromString(d.Krb5Conf())
	if err != nil {
		t.Fatal(err)
	}

	if c.LibDefaults.DefaultRealm != d.Realm ||
		c.ResolveRealm("db.corp.test") != d.Realm ||
		!slices.Equal(c.Realms[0].KDC, []string{"dc1.corp.test:88", "dc2.corp.test:88"}) {
		t.Errorf("%+v", c)
	}
}
