package objectsync

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxOrphansNamed bounds the users that a manager names for one database.
const maxOrphansNamed = 5

// Orphans is what a manager reports of the users without a login in one database.
func Orphans(database string, users []ag.Orphan) ag.DatabaseOrphans {
	// A login of the same name is locked out now. The others are mostly leftovers.
	locked := slices.DeleteFunc(slices.Clone(users), func(u ag.Orphan) bool { return u.Login == "" })
	rest := slices.DeleteFunc(slices.Clone(users), func(u ag.Orphan) bool { return u.Login != "" })

	return ag.DatabaseOrphans{
		Database: database,
		Users:    slices.Concat(locked, rest)[:min(len(users), maxOrphansNamed)],
		Count:    len(users),
	}
}
