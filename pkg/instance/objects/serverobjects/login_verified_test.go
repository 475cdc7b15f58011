//go:build linux

package serverobjects

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestVerifiedPasswords_HashesAgainOnlyAfterAChange(t *testing.T) {
	t.Parallel()
	var v verifiedPasswords
	for i, c := range []struct {
		sid, hash, password string
		matches, hashes     bool
	}{
		{"A", "one", "one", true, true},
		{"A", "one", "one", true, false},
		{"A", "one", "two", false, true}, // the Secret has changed
		{"A", "one", "two", false, true},
		{"A", "two", "one", false, true}, // a person has changed the password on the server
		{"B", "two", "two", true, true},
		{"A", "one", "one", true, false},
		{"A", "on", "eone", false, true},
	} {
		hashed := false
		got := v.match(ag.Login{SID: c.sid, Hash: ag.PasswordHash(c.hash)}, ag.Password(c.password), func(password string) bool {
			hashed = true
			return password == c.hash
		})
		if got != c.matches || hashed != c.hashes {
			t.Errorf("step %d, %+v: matches %t, hashed %t", i, c, got, hashed)
		}
	}
}
