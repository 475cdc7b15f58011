package objectsync

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// settledAfterMinutes is how old a database must be before it joins the group without a declaration. The delay is for
// installers, which create, drop and restore databases in their first minutes.
const settledAfterMinutes = 10

// ageTolerance is how much older a database can be than its age says, which is counted in whole minutes.
const ageTolerance = 2 * time.Minute

// UndeclaredOutsideGroup returns the primary's databases that are outside the group for no known reason. It leaves out
// those that are declared, ignored or being restored, and the system databases of a contained group. The declared names
// in the policy must be spelled as the primary spells them.
func UndeclaredOutsideGroup(policy ag.Policy, primary *ag.Replica) []ag.UserDatabase {
	var undeclared []ag.UserDatabase
	for _, db := range primary.Local.UserDatabases {
		if db.InGroup ||
			slices.Contains(policy.Databases, db.Name) ||
			ag.NameList(policy.IgnoredDatabases).Matches(db.Name) {
			continue
		}

		if primary.Manager.Restores.Has(db.Name) || policy.Containment().IsSystemDatabase(db.Name) {
			continue
		}

		undeclared = append(undeclared, db)
	}

	return undeclared
}

// CountNotJoined counts the databases on the primary that a failover would leave behind, except for the ignored ones.
func CountNotJoined(seen []ag.SeenDatabase, ignored []string) int {
	count := 0
	for _, db := range seen {
		if !db.Grouped && !ag.NameList(ignored).Matches(db.Name) {
			count++
		}
	}

	return count
}

// UndeclaredInGroup returns the databases in the group that neither spec.databases nor a SQLServerDatabase declares.
// They stay in the group. If the policy lets undeclared databases join, such databases are expected, and it returns
// none.
func UndeclaredInGroup(policy ag.Policy, primary *ag.Replica) []string {
	var names []string
	for _, db := range primary.Local.UserDatabases {
		if !db.InGroup || policy.JoinUndeclared || policy.Containment().IsSystemDatabase(db.Name) {
			continue
		}

		if !HasDatabaseObject(policy, db.Name) && !containsFold(policy.Databases, db.Name) {
			names = append(names, db.Name)
		}
	}

	return names
}

// WithDatabaseObjects returns the policy with the names of the databases that a SQLServerDatabase object declares. Such
// an object takes precedence over an entry in spec.databases, so these names are removed from policy.Databases.
func WithDatabaseObjects(policy ag.Policy, names []string) ag.Policy {
	policy.DatabasesWithObjects = names
	policy.Databases = slices.DeleteFunc(slices.Clone(policy.Databases), func(name string) bool {
		return HasDatabaseObject(policy, name)
	})

	return policy
}

// HasDatabaseObject reports whether a database has a SQLServerDatabase of its own.
func HasDatabaseObject(policy ag.Policy, name string) bool {
	return containsFold(policy.DatabasesWithObjects, name)
}

// JoinsUndeclared reports whether a database that nothing declares should join the group automatically now. The policy
// must allow that. The database must also be some minutes old, because installers create, drop and restore databases in
// their first minutes. readAt is when the server reported the database's age.
func JoinsUndeclared(policy ag.Policy, db ag.UserDatabase, readAt time.Time) bool {
	if !policy.JoinUndeclared || HasDatabaseObject(policy, db.Name) {
		return false
	}

	earliestCreation := readAt.Add(-time.Duration(db.AgeMinutes)*time.Minute - ageTolerance)
	if !policy.JoinCreatedAfter.IsZero() && earliestCreation.Before(policy.JoinCreatedAfter) {
		return false
	}

	// SQL Server adds only a database that is online, in multi-user mode, and in the full recovery model.
	canJoin := db.State == ag.DatabaseOnline && db.MultiUser && db.FullRecovery

	return canJoin && db.AgeMinutes >= settledAfterMinutes
}
