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
		{sid: "A", hash: "one", password: "one", matches: true, hashes: true},
		{sid: "A", hash: "one", password: "one", matches: true, hashes: false},
		{sid: "A", hash: "one", password: "two", matches: false, hashes: true}, // the Secret has changed
		{sid: "A", hash: "one", password: "two", matches: false, hashes: true},
		// a person has changed the password on the server
		{sid: "A", hash: "two", password: "one", matches: false, hashes: true},
		{sid: "B", hash: "two", password: "two", matches: true, hashes: true},
		{sid: "A", hash: "one", password: "one", matches: true, hashes: false},
		{sid: "A", hash: "on", password: "eone", matches: false, hashes: true},
	} {
		hashed := false
		got := v.isPasswordOf(ag.Login{SID: c.sid, Hash: ag.PasswordHash(c.hash)}, ag.Password(c.password),
			func(password string) bool {
				hashed = true
				return password == c.hash
			})
		if got != c.matches || hashed != c.hashes {
			t.Errorf("step %d, %+v: matches %t, hashed %t", i, c, got, hashed)
		}
	}
}
