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

// PasswordHash is what a server keeps of a password: two bytes of version, four of salt, and the digest. It is
// printed as ….
type PasswordHash []byte

// Format implements fmt.Formatter.
func (PasswordHash) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "…") }

const (
	hashHeaderSize = 6
	// hashIterations are those of version 3, which servers from 2025 on make.
	hashIterations = 100_000
)

// Known tells whether [PasswordHash.Of] can say anything of it: servers before 2012 had another version, and a later
// one may have a new one.
func (h PasswordHash) Known() bool {
	return len(h) == hashHeaderSize+sha512.Size && (h[0] == 2 || h[0] == 3)
}

// Of tells whether the hash is that of a password. Two of one password differ in their salt.
func (h PasswordHash) Of(password string) bool {
	if !h.Known() {
		return false
	}

	var text []byte
	for _, unit := range utf16.Encode([]rune(password)) {
		text = binary.LittleEndian.AppendUint16(text, unit)
	}

	salt := h[2:hashHeaderSize]
	var digest []byte
	switch h[0] {
	case 2:
		sum := sha512.Sum512(append(text, salt...))
		digest = sum[:]
	case 3:
		digest, _ = pbkdf2.Key(sha512.New, string(text), salt, hashIterations, sha512.Size) // fails for no such length
	}

	return subtle.ConstantTimeCompare(digest, h[hashHeaderSize:]) == 1
}
