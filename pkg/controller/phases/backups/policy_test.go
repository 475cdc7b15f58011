package backups

import (
	"errors"
	"strings"
	"testing"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

func TestEveryFaultOfAPolicyIsNamed(t *testing.T) {
	t.Parallel()

	err := errors.Join(checkPolicy(&backup.Policy{
		Full:         "daily",
		Differential: "0 1 31 2 *",
		Zone:         "Mars/Olympus",
	}, "@weekly")...)
	for _, field := range []string{"fullSchedule", "differentialSchedule", "restoreTest.schedule", "spec.timezone"} {
		if err == nil || !strings.Contains(err.Error(), field) {
			t.Errorf("%s is not in: %v", field, err)
		}
	}
}

func TestARecoveryKeyThatAUserPutsBackIsUsed(t *testing.T) {
	t.Parallel()

	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	public := key.Recipient().String()
	for name, c := range map[string]struct{ private, public, want string }{
		"as age-keygen prints it":   {private: "# created: today\n" + key.String() + "\n", public: "", want: public},
		"beside a stale public key": {private: key.String(), public: "age1stale", want: public},
		"only the public half":      {private: "", public: public + "\n", want: public},
		"cut short":                 {private: key.String()[:40], public: public, want: ""},
	} {
		secret := &corev1.Secret{Data: map[string][]byte{"publicKey": []byte(c.public)}}
		if c.private != "" {
			secret.Data["key"] = []byte(c.private)
		}

		got, err := publicKeyOf(secret)
		if got != c.want {
			t.Errorf("%s: the public key is %q, want %q", name, got, c.want)
		}

		if wantError := c.want == ""; (err != nil) != wantError {
			t.Errorf("%s: the error is %v, want one: %v", name, err, wantError)
		}

		if err != nil && strings.Contains(err.Error(), "AGE-SECRET") {
			t.Errorf("%s: the error quotes the private key: %v", name, err)
		}
	}
}
