package objectsync

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The functions of this file name what a secondary would not get back from the primary if it lost its volume.

// ownVersion follows the name of an object that the primary has in another form.
const ownVersion = " (its own version)"

// UniqueLogins names the logins and server roles that the primary lacks, and those that are left alone.
func UniqueLogins(local, onPrimary []ag.Login, record Record) (names []string) {
	primaryByID := indexLogins(onPrimary)

	for _, login := range local {
		name := "login " + login.Name
		if login.Kind == ag.LoginRole {
			name = "server role " + login.Name
		}

		switch _, exists := primaryByID[loginIdentity(login)]; {
		case !exists:
			names = append(names, name)
		case containsRef(record.LeftAlone, loginIdentity(login)):
			names = append(names, name+ownVersion)
		}
	}

	return names
}

// Unique names the jobs or messages that the primary lacks, or has in another form. Each name follows the prefix.
func (k ObjectKind[T]) Unique(prefix string, local, onPrimary []T) (names []string) {
	primaryByID := indexByIdentity(onPrimary, k.newRef)

	for _, object := range local {
		switch other, exists := primaryByID[k.newRef(object, 0).identity()]; {
		case !exists:
			names = append(names, prefix+k.Name(object))
		case len(k.Differences(object, other)) > 0:
			names = append(names, prefix+k.Name(object)+ownVersion)
		}
	}

	return names
}

// Unique names the objects that the operator does not copy, and that the primary does not list.
func (u Uncopied) Unique(primary Uncopied) []string {
	return MissingFrom(
		slices.Concat(u.Names, u.Inventory.Names), slices.Concat(primary.Names, primary.Inventory.Names),
	)
}
