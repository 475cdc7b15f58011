package objectsync

import (
	"slices"
	"strings"
	"unicode"
)

// normalizeName removes from a name what the usual collations ignore: case, the width of letters, invisible characters
// and trailing spaces. Only the server knows for certain whether two names are equal, so this serves to refuse early.
func normalizeName(name string) string {
	return strings.TrimRight(strings.Map(normalizeRune, name), " ")
}

// normalizeRune maps one character for normalizeName. It returns -1 for a character to be removed.
func normalizeRune(char rune) rune {
	switch {
	case char >= '！' && char <= '～':
		char -= '！' - '!' // A full-width form becomes its ASCII character.
	case unicode.In(char, unicode.Cc, unicode.Cf):
		return -1
	case unicode.IsSpace(char):
		return ' '
	}

	return unicode.ToLower(char)
}

// ReservedLogin reports whether the name of a login belongs to SQL Server or to the operator, however it is spelled.
func ReservedLogin(name string) bool {
	name = normalizeName(name)
	return name == "sa" || !IsCopiedLogin(name)
}

// ownerEquivalentRoles can do what the owner of their database can: db_securityadmin gives itself every right, and
// db_ddladmin changes code that runs as the owner.
var ownerEquivalentRoles = []string{"db_owner", "db_securityadmin", "db_ddladmin"}

// PlainRole returns the usual spelling of one of the ownerEquivalentRoles, and any other role unchanged. Instance
// managers of release 0.2.0 recognize these roles by their usual spelling only.
func PlainRole(role string) string {
	if plain := normalizeName(role); slices.Contains(ownerEquivalentRoles, plain) {
		return plain
	}

	return role
}
