package serverplan

import (
	"crypto/sha512"
	"encoding/hex"
	"maps"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestGeneratedPasswords_LeavesOutOneThatWasReplaced(t *testing.T) {
	t.Parallel()

	// A hash is its version, a salt, and the digest of the password in UTF-16 and the salt.
	digest := sha512.Sum512([]byte("a\x00salt"))
	hashOfA := hex.EncodeToString(append([]byte("\x02\x00salt"), digest[:]...))

	objects := Objects{
		Set: serverset.Set{Objects: map[string]string{"01": "kept", "02": "replaced", "03": "inside"}},
		Secrets: serverset.Secrets{
			Passwords: map[string]ag.Password{"01": "a", "02": "b", "03": "a"},
			Hashes:    map[string]string{"01": hashOfA, "02": hashOfA},
			Inside:    serverset.InsideSecrets{Hashes: map[string]string{"03": hashOfA}},
		},
	}

	if got := objects.GeneratedPasswords(); !maps.Equal(got, map[string]ag.Password{"kept": "a", "inside": "a"}) {
		t.Errorf("got %v", got)
	}
}
