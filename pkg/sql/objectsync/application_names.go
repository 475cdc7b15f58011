package objectsync

import (
	"slices"
	"strings"
	"unicode"
)

// normalizeName removes from a name what the usual collations ignore: case, the width of letters, invisible characters
// and trailing spaces. It lets the operator refuse a reserved name such as "SA " without asking a server. The result is
// an estimate, because only the server knows its collation's exact rules.
func normalizeName(name string) string {
	return strings.TrimRight(strings.Map(normalizeRune, name), " ")
}

// normalizeRune returns a character in the form in which names are compared: in lower case, with normal width, and with
// any white space as a plain space. For an invisible character it returns -1, which makes strings.Map remove it.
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

// IsReservedLogin reports whether a login name belongs to SQL Server or to the operator, however it is spelled.
// These are sa and the logins that are never copied between servers, such as NT AUTHORITY\SYSTEM.
func IsReservedLogin(name string) bool {
	name = normalizeName(name)
	return name == "sa" || !IsCopiedLogin(name)
}

// ownerEquivalentRoles can do what the owner of their database can: db_securityadmin gives itself every right, and
// db_ddladmin changes code that runs as the owner.
var ownerEquivalentRoles = []string{"db_owner", "db_securityadmin", "db_ddladmin"}

// PlainRole returns the usual spelling of a role that has the powers of a database's owner, such as "db_owner" for
// "DB_Owner ". Any other role is returned unchanged. The stored records of granted rights have this spelling.
func PlainRole(role string) string {
	if normalized := normalizeName(role); slices.Contains(ownerEquivalentRoles, normalized) {
		return normalized
	}

	return role
}
