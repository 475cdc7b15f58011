package ag

import (
	"crypto/pbkdf2"
	"crypto/sha512"
	"crypto/subtle"
	"encoding/binary"
	"fmt"
	"io"
	"unicode/utf16"
)

// PasswordHash is what a server stores of a password: two bytes of version, four of salt, and the digest. It is printed
// as "…".
type PasswordHash []byte

// Format prints "…" in place of the hash, to keep it out of messages and logs.
func (PasswordHash) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "…") }

const (
	// A hash begins with a header of two bytes of version and four bytes of salt.
	hashSaltOffset = 2
	hashHeaderSize = 6

	// hashVersionSHA512 is used from SQL Server 2012 on, and hashVersionPBKDF2 from SQL Server 2025 on.
	hashVersionSHA512 = 2
	hashVersionPBKDF2 = 3
	// hashIterations is the number of iterations of PBKDF2.
	hashIterations = 100_000
)

// Known reports whether the hash has a format that [PasswordHash.Matches] can check. Servers before 2012 used another
// version, and a future server may use a new one.
func (h PasswordHash) Known() bool {
	return len(h) == hashHeaderSize+sha512.Size && (h[0] == hashVersionSHA512 || h[0] == hashVersionPBKDF2)
}

// Matches reports whether this is a hash of the password. Comparing two hashes cannot tell that, because
// their salts differ.
func (h PasswordHash) Matches(password string) bool {
	if !h.Known() {
		return false
	}

	var encoded []byte
	for _, unit := range utf16.Encode([]rune(password)) {
		encoded = binary.LittleEndian.AppendUint16(encoded, unit)
	}

	salt := h[hashSaltOffset:hashHeaderSize]

	var digest []byte
	switch h[0] {
	case hashVersionSHA512:
		sum := sha512.Sum512(append(encoded, salt...))
		digest = sum[:]
	case hashVersionPBKDF2:
		// Key does not fail for this length.
		digest, _ = pbkdf2.Key(sha512.New, string(encoded), salt, hashIterations, sha512.Size)
	}

	return subtle.ConstantTimeCompare(digest, h[hashHeaderSize:]) == 1
}
