package objectsync

import (
	"slices"
	"strings"
	"unicode"
)

// normalizeName is a name without what the usual collations ignore: case, the width of letters, invisible characters and
// blanks at the end. Only the server knows for certain whether two names are one; this is for refusing early.
func normalizeName(name string) string {
	return strings.TrimRight(strings.Map(func(r rune) rune {
		switch {
		case r >= '！' && r <= '～':
			r -= '！' - '!'
		case unicode.In(r, unicode.Cc, unicode.Cf):
			return -1
		case unicode.IsSpace(r):
			return ' '
		}

		return unicode.ToLower(r)
	}, name), " ")
}

// ReservedLogin tells whether the name of a login belongs to SQL Server or to the operator, however it is spelled.
func ReservedLogin(name string) bool {
	name = normalizeName(name)
	return name == "sa" || !Copied(name)
}

// ownerEquivalentRoles can do what the owner of their database can: db_securityadmin gives itself every right, and db_ddladmin
// changes code that runs as the owner.
var ownerEquivalentRoles = []string{"db_owner", "db_securityadmin", "db_ddladmin"}

// PlainRole is the usual spelling of a role that rules its database, and any other role as it is. Instance managers of
// release 0.2.0 recognize these roles by their usual spelling only.
func PlainRole(role string) string {
	if plain := normalizeName(role); slices.Contains(ownerEquivalentRoles, plain) {
		return plain
	}

	return role
}
