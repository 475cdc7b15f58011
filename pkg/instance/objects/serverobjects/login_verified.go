//go:build linux

package serverobjects

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// verifiedPasswords remembers which password was last found to belong to each login's hash. A hash of SQL Server 2025
// takes 100,000 rounds, and the operator checks every declared login again and again.
type verifiedPasswords struct {
	mu sync.Mutex
	// key keeps the digests from being of use outside this process.
	key string
	// digests cover the hash and the password, by SID.
	digests map[string][]byte
}

// isPasswordOf reports whether candidate is the password of the login. verify is slow, so each login's last match is
// cached as a keyed digest of the hash and the password.
func (v *verifiedPasswords) isPasswordOf(
	login ag.Login,
	candidate ag.Password,
	verify func(password string) bool,
) bool {
	v.mu.Lock()
	defer v.mu.Unlock()

	if v.digests == nil {
		v.key = rand.Text()
		v.digests = map[string][]byte{}
	}

	mac := hmac.New(sha256.New, []byte(v.key))
	hash := sha256.Sum256(login.Hash)
	mac.Write(hash[:])
	mac.Write([]byte(candidate))

	digest := mac.Sum(nil)
	if hmac.Equal(digest, v.digests[login.SID]) {
		return true
	}

	if !verify(string(candidate)) {
		return false
	}

	v.digests[login.SID] = digest

	return true
}
