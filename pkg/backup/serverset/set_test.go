package serverset

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func example(t testing.TB) (data []byte, key *age.X25519Identity, secrets Secrets) {
	t.Helper()
	key, _ = age.GenerateX25519Identity()
	secrets = Secrets{
		Hashes:       map[string]string{"A1": "0200HUSH"},
		Jobs:         []ag.Job{{Name: "HUSH"}},
		Certificates: []Certificate{{Name: "tde", Private: "HUSH", Password: "HUSH"}},
	}

	data, err := Encode(Set{
		Recipient: key.Recipient().String(),
		Logins:    []ag.Login{{Name: "we]b 😀", SID: "A1", Hash: ag.PasswordHash("HUSH")}},
	}, secrets)
	if err != nil {
		t.Fatal(err)
	}

	return data, key, secrets
}

func TestOnlyTheKeyOpensTheSecrets(t *testing.T) {
	t.Parallel()

	data, key, secrets := example(t)
	s, err := Decode(data)
	if err != nil {
		t.Fatalf("%v in %s", err, data)
	}

	if s.Logins[0].Name != "we]b 😀" {
		t.Fatalf("the name of the login has changed to %q", s.Logins[0].Name)
	}

	if s.Logins[0].Hash != nil {
		t.Fatal("the password hash can be read without the key")
	}

	if s.Jobs != 1 {
		t.Fatalf("%d jobs are counted, want 1", s.Jobs)
	}

	if strings.Contains(string(data)+fmt.Sprintf("%+v", secrets), "HUSH") {
		t.Fatalf("a secret shows in the printed secrets or in %s", data)
	}

	if got, err := s.Open(Key{key}); err != nil || !reflect.DeepEqual(got, secrets) {
		t.Errorf("the secrets differ: %v", err)
	}

	other, _ := age.GenerateX25519Identity()
	if _, err := s.Open(Key{other}); !errors.Is(err, ErrWrongKey) {
		t.Errorf("with another key: %v", err)
	}

	s.Sealed = s.Sealed[:len(s.Sealed)-60]
	if _, err := s.Open(Key{key}); !errors.Is(err, ErrDamaged) {
		t.Errorf("cut short: %v", err)
	}
}

func TestDecodeRefusesWhatItCannotRead(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]error{
		`{"formatVersion":2,"logins":"other"}`: ErrNewerFormat,
		`{"formatVersion":1,"logins":7}`:       ErrDamaged,
		`{}`:                                   ErrDamaged,
		`{"formatV`:                            ErrDamaged,
		`{"formatVersion":1,"later":true}`:     nil,
	} {
		if _, err := Decode([]byte(text)); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", text, err, want)
		}
	}
}

func TestParseKeyReadsWhatPeoplePaste(t *testing.T) {
	t.Parallel()

	key, _ := age.GenerateX25519Identity()
	for _, form := range []string{"%s", "%s\r\n", "'%s'\n", "\ufeff# created today\r\n# public key: age1\r\n%s\r\n"} {
		if got, err := ParseKey(fmt.Sprintf(form, key)); err != nil || got.Text() != key.String() {
			t.Errorf("%q: %v", form, err)
		}
	}

	for text, says := range map[string]string{
		key.Recipient().String(): "only the public half",
		key.String()[:70]:        "not a recovery key",
		"":                       "not a recovery key",
	} {
		if _, err := ParseKey(text); err == nil ||
			!strings.Contains(err.Error(), says) ||
			strings.Contains(err.Error(), key.String()[20:40]) {
			t.Errorf("got %v, want %s", err, says)
		}
	}
}

func FuzzDecode(f *testing.F) {
	data, key, _ := example(f)
	f.Add(data)
	f.Fuzz(func(t *testing.T, data []byte) {
		s, err := Decode(data)
		if err == nil {
			_, err = s.Open(Key{key})
		}

		isKnownError := errors.Is(err, ErrDamaged) || errors.Is(err, ErrNewerFormat) || errors.Is(err, ErrWrongKey)
		if err != nil && !isKnownError {
			t.Errorf("an error that can quote a secret: %v", err)
		}
	})
}
