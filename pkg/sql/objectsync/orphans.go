package objectsync

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxOrphansNamed bounds the users that a manager names for one database.
const maxOrphansNamed = 5

// Orphans returns the report about the orphaned users of a database, those whose login does not exist on this server.
// It counts all of them, and names the first few.
func Orphans(database string, users []ag.Orphan) ag.DatabaseOrphans {
	// Users for which a login of the same name exists come first, because that login is locked out of the database.
	// The others are mostly leftovers.
	lockedOut := slices.DeleteFunc(slices.Clone(users), func(user ag.Orphan) bool { return user.Login == "" })
	leftovers := slices.DeleteFunc(slices.Clone(users), func(user ag.Orphan) bool { return user.Login != "" })

	ordered := slices.Concat(lockedOut, leftovers)

	return ag.DatabaseOrphans{
		Database: database,
		Users:    ordered[:min(len(users), maxOrphansNamed)],
		Count:    len(users),
	}
}
