package tsql

import (
	"strings"
	"time"
)

// A replacement knows its two databases by database_guid, which RESTORE generates for each new database
// and a rename keeps.

// Columns of [Identities]. It also has [DatabaseName], [DatabaseFamily], [DatabaseGrouped], [DatabaseModel],
// [DatabaseLogChain], [DatabaseOwner], [DatabaseTrustworthy] and [DatabaseChaining].
const (
	// IdentityAsked is the name as it was asked for.
	IdentityAsked = "asked"
	// IdentityGUID is NULL unless the database is online.
	IdentityGUID = "guid"
	// IdentityShared is the same on all replicas for a database in a group, and otherwise [IdentityGUID].
	IdentityShared    = "shared_guid"
	IdentityReadOnly  = "read_only"
	IdentityMultiUser = "multi_user"
)

// Identities reads which user databases have some names, in one statement.
func Identities(names ...string) string {
	var asked string
	ids := make([]string, len(names))
	for i, name := range names {
		ids[i] = "DB_ID(" + Literal(name) + ")"
		asked += " WHEN d.database_id = " + ids[i] + " THEN " + Literal(name)
	}

	const online = "d.state = 0"

	return batch(boundedWaits, `SELECT CASE`+asked+` END AS asked, d.name, d.recovery_model, d.owner_sid,
  CONVERT(nvarchar(36), `+recovery("database_guid", online)+`) AS guid,
  CONVERT(nvarchar(36), COALESCE(d.group_database_id, `+recovery("database_guid", online)+`)) AS shared_guid,
  CONVERT(nvarchar(36), `+recovery("family_guid", online)+`) AS family,
  CASE WHEN `+recovery("last_log_backup_lsn", online)+` IS NULL THEN 0 ELSE 1 END AS log_chain,
  CASE WHEN d.replica_id IS NULL THEN 0 ELSE 1 END AS grouped,
  d.is_read_only AS read_only,
  d.is_broker_enabled AS broker,
  CASE WHEN d.user_access = 0 THEN 1 ELSE 0 END AS multi_user,
  d.is_trustworthy_on AS trustworthy,
  d.is_db_chaining_on AS chaining
FROM sys.databases AS d
WHERE `+userDatabases+` AND d.database_id IN (`+strings.Join(ids, ", ")+`)`, "SET LOCK_TIMEOUT -1")
}

// Replacement names the databases of one.
type Replacement struct {
	// Group is empty for a database outside a group.
	Group string
	// The old database goes from Name to Kept, and the new one from Staged to Name.
	Name, Staged, Kept string
	// Old and New are their GUIDs. Old is empty if this server does not have the old one.
	Old, New string
	// Broker moves Service Broker to the new database just before that opens. The two have one identifier for it.
	Broker bool
}

// Prepare gives the new database the settings that a rename and a group need.
func (r Replacement) Prepare() string {
	statements := []string{set(r.Staged, "MULTI_USER"+endingSessions), set(r.Staged, "READ_WRITE"+endingSessions)}
	if r.Group != "" {
		statements = append(statements, SetAutoCloseOff(r.Staged), SetRecoveryFull(r.Staged))
	}

	return onlyIf(outside(r.Staged, r.New), untilError(statements...))
}

// Swap takes the old database out of the group and exchanges the names, unless until has passed (R5). It continues a
// swap that was interrupted. The old database is read-only afterwards, and so is a new one that belongs in the group.
// It is refused during an encryption scan of either, which would make it fail halfway.
func (r Replacement) Swap(until time.Time) string {
	allowed := outside(r.Staged, r.New) + " AND " + hasNoScan(r.Staged)
	statements := []string{}
	if r.Old != "" {
		allowed += " AND " + hasNoScan(r.Name)
		allowed += " AND (" + outside(r.Kept, r.Old) + " OR " + named(r.Name, r.Old, "") + " AND " + free(r.Kept) + ")"
		if r.Group != "" {
			statements = append(statements, when(
				named(r.Name, r.Old, " AND d.replica_id IS NOT NULL"),
				alter(r.Group, "REMOVE DATABASE "+Ident(r.Name)),
			))
		}

		statements = append(statements, r.setAside())
	}

	statements = append(statements, when(free(r.Name), r.putInPlace(r.Staged)))

	return r.guard(until).Wrap(refuseUnless(allowed), untilError(statements...))
}

// putInPlace gives the new database its name. One that belongs in a group opens only with [Replacement.Join].
func (r Replacement) putInPlace(from string) string {
	if r.Group != "" {
		return alone(from, r.Name, true)
	}

	return alone(from, r.Name, false, r.switchBroker(r.Name, true))
}

// SetAside renames the old database and makes it read-only, if it is outside the group.
func (r Replacement) SetAside() string { return Guard{}.Wrap(untilError(r.setAside())) }

func (r Replacement) setAside() string {
	return when(outside(r.Name, r.Old)+" AND "+free(r.Kept), alone(r.Name, r.Kept, true, r.switchBroker(r.Kept, false)))
}

// SettleOld gives the old database the access that an interrupted swap has not.
func (r Replacement) SettleOld() string {
	return onlyIf(outside(r.Kept, r.Old), untilError(alone(r.Kept, r.Kept, true, r.switchBroker(r.Kept, false))))
}

// SettleNew is SettleOld for the new database.
func (r Replacement) SettleNew() string {
	return onlyIf(outside(r.Name, r.New), untilError(r.putInPlace(r.Name)))
}

// Join adds the new database to the group. A group takes no read-only database (1466), so it accepts writes from just
// before that statement on. If it has not joined, it is read-only again.
func (r Replacement) Join(until time.Time) string {
	return r.guard(until).Wrap(refuseUnless(outside(r.Name, r.New)),
		try(batch(
			set(r.Name, "READ_WRITE"+endingSessions),
			r.switchBroker(r.Name, true),
			alter(r.Group, "ADD DATABASE "+Ident(r.Name)),
		),
			when(outside(r.Name, r.New), set(r.Name, "READ_ONLY"+endingSessions))))
}

// DropNew drops the new database, which has a name and has never been open to applications.
func (r Replacement) DropNew(name string) string {
	return onlyIf(outside(name, r.New),
		untilError(set(name, "RESTRICTED_USER"+endingSessions), "DROP DATABASE "+Ident(name)))
}

func (r Replacement) guard(until time.Time) Guard {
	g := onPrimaryOf(r.Group)
	g.Until = until

	return g
}

const endingSessions = " WITH ROLLBACK IMMEDIATE"

func set(name, option string) string { return "ALTER DATABASE " + Ident(name) + " SET " + option }

// alone ends all other sessions in a database and changes it. It works from inside, so that no application takes the
// only connection meanwhile.
func alone(name, to string, readOnly bool, afterRename ...string) string {
	statements := []string{Open(name), set(name, "SINGLE_USER"+endingSessions)}
	if to != name {
		statements = append(statements, "ALTER DATABASE "+Ident(name)+" MODIFY NAME = "+Ident(to))
	}

	statements = append(statements, afterRename...)
	if readOnly {
		statements = append(statements, set(to, "READ_ONLY"))
	}

	return "EXEC (" + Literal(batch(append(statements, set(to, "MULTI_USER"))...)) + ")"
}

func free(name string) string { return "DB_ID(" + Literal(name) + ") IS NULL" }

func outside(name, guid string) string { return named(name, guid, " AND d.replica_id IS NULL") }

func named(name, guid, more string) string {
	return "EXISTS (SELECT 1 FROM sys.databases AS d WHERE d.database_id = DB_ID(" + Literal(name) +
		") AND CONVERT(nvarchar(36), " +
		recovery("database_guid", "d.state = 0 AND d.database_id = DB_ID("+Literal(name)+")") + ") = " + Literal(guid) +
		more + ")"
}

func refuseUnless(condition string) string {
	return when("NOT ("+condition+")", "SELECT N'"+RefusedGuard+"' AS "+RefusedColumn, "RETURN")
}

// untilError ends the batch at the first error. Without it, SQL Server continues with the next statement.
func untilError(statements ...string) string { return try(batch(statements...), "") }

func try(statements, onError string) string {
	return "BEGIN TRY\n" + indent(statements) + "\nEND TRY\nBEGIN CATCH\n" + indent(batch(onError, "THROW")) +
		"\nEND CATCH"
}
