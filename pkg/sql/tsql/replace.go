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

	return batch(setLockTimeout, `SELECT CASE`+asked+` END AS asked, d.name, d.recovery_model, d.owner_sid,
  CONVERT(nvarchar(36), `+recoveryStatusColumn("database_guid", online)+`) AS guid,
  CONVERT(nvarchar(36), COALESCE(d.group_database_id, `+recoveryStatusColumn("database_guid", online)+`)) AS shared_guid,
  CONVERT(nvarchar(36), `+recoveryStatusColumn("family_guid", online)+`) AS family,
  CASE WHEN `+recoveryStatusColumn("last_log_backup_lsn", online)+` IS NULL THEN 0 ELSE 1 END AS log_chain,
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
	statements := []string{setDatabaseOption(r.Staged, "MULTI_USER"+withRollbackImmediate), setDatabaseOption(r.Staged, "READ_WRITE"+withRollbackImmediate)}
	if r.Group != "" {
		statements = append(statements, SetAutoCloseOff(r.Staged), SetRecoveryFull(r.Staged))
	}

	return runOrRefuse(isOutsideGroup(r.Staged, r.New), stopAtFirstError(statements...))
}

// Swap takes the old database out of the group and exchanges the names, unless until has passed (R5). It continues a
// swap that was interrupted. The old database is read-only afterwards, and so is a new one that belongs in the group.
// It is refused during an encryption scan of either, which would make it fail halfway.
func (r Replacement) Swap(until time.Time) string {
	allowed := isOutsideGroup(r.Staged, r.New) + " AND " + hasNoScan(r.Staged)
	statements := []string{}
	if r.Old != "" {
		allowed += " AND " + hasNoScan(r.Name)
		allowed += " AND (" + isOutsideGroup(r.Kept, r.Old) + " OR " + hasNameAndGUID(r.Name, r.Old, "") + " AND " + isNameFree(r.Kept) + ")"
		if r.Group != "" {
			statements = append(statements, sqlIf(
				hasNameAndGUID(r.Name, r.Old, " AND d.replica_id IS NOT NULL"),
				alterGroup(r.Group, "REMOVE DATABASE "+Ident(r.Name)),
			))
		}

		statements = append(statements, r.setAside())
	}

	statements = append(statements, sqlIf(isNameFree(r.Name), r.putInPlace(r.Staged)))

	return r.primaryGuard(until).Wrap(refuseUnless(allowed), stopAtFirstError(statements...))
}

// putInPlace gives the new database its name. One that belongs in a group opens only with [Replacement.Join].
func (r Replacement) putInPlace(from string) string {
	if r.Group != "" {
		return renameInSingleUserMode(from, r.Name, true)
	}

	return renameInSingleUserMode(from, r.Name, false, r.switchBroker(r.Name, true))
}

// SetAside renames the old database and makes it read-only, if it is outside the group.
func (r Replacement) SetAside() string { return Guard{}.Wrap(stopAtFirstError(r.setAside())) }

func (r Replacement) setAside() string {
	return sqlIf(isOutsideGroup(r.Name, r.Old)+" AND "+isNameFree(r.Kept), renameInSingleUserMode(r.Name, r.Kept, true, r.switchBroker(r.Kept, false)))
}

// SettleOld gives the old database the access that an interrupted swap has not.
func (r Replacement) SettleOld() string {
	return runOrRefuse(isOutsideGroup(r.Kept, r.Old), stopAtFirstError(renameInSingleUserMode(r.Kept, r.Kept, true, r.switchBroker(r.Kept, false))))
}

// SettleNew is SettleOld for the new database.
func (r Replacement) SettleNew() string {
	return runOrRefuse(isOutsideGroup(r.Name, r.New), stopAtFirstError(r.putInPlace(r.Name)))
}

// Join adds the new database to the group. A group takes no read-only database (1466), so it accepts writes from just
// before that statement on. If it has not joined, it is read-only again.
func (r Replacement) Join(until time.Time) string {
	return r.primaryGuard(until).Wrap(refuseUnless(isOutsideGroup(r.Name, r.New)),
		tryAndRethrow(batch(
			setDatabaseOption(r.Name, "READ_WRITE"+withRollbackImmediate),
			r.switchBroker(r.Name, true),
			alterGroup(r.Group, "ADD DATABASE "+Ident(r.Name)),
		),
			sqlIf(isOutsideGroup(r.Name, r.New), setDatabaseOption(r.Name, "READ_ONLY"+withRollbackImmediate))))
}

// DropNew drops the new database, which has a name and has never been open to applications.
func (r Replacement) DropNew(name string) string {
	return runOrRefuse(isOutsideGroup(name, r.New),
		stopAtFirstError(setDatabaseOption(name, "RESTRICTED_USER"+withRollbackImmediate), "DROP DATABASE "+Ident(name)))
}

func (r Replacement) primaryGuard(until time.Time) Guard {
	g := onPrimaryOf(r.Group)
	g.Until = until

	return g
}

const withRollbackImmediate = " WITH ROLLBACK IMMEDIATE"

func setDatabaseOption(name, option string) string {
	return "ALTER DATABASE " + Ident(name) + " SET " + option
}

// renameInSingleUserMode ends all other sessions in a database and changes it. It works from inside, so that no application takes the
// only connection meanwhile.
func renameInSingleUserMode(name, to string, readOnly bool, afterRename ...string) string {
	statements := []string{Open(name), setDatabaseOption(name, "SINGLE_USER"+withRollbackImmediate)}
	if to != name {
		statements = append(statements, "ALTER DATABASE "+Ident(name)+" MODIFY NAME = "+Ident(to))
	}

	statements = append(statements, afterRename...)
	if readOnly {
		statements = append(statements, setDatabaseOption(to, "READ_ONLY"))
	}

	return "EXEC (" + Literal(batch(append(statements, setDatabaseOption(to, "MULTI_USER"))...)) + ")"
}

func isNameFree(name string) string { return "DB_ID(" + Literal(name) + ") IS NULL" }

func isOutsideGroup(name, guid string) string {
	return hasNameAndGUID(name, guid, " AND d.replica_id IS NULL")
}

func hasNameAndGUID(name, guid, more string) string {
	return "EXISTS (SELECT 1 FROM sys.databases AS d WHERE d.database_id = DB_ID(" + Literal(name) +
		") AND CONVERT(nvarchar(36), " +
		recoveryStatusColumn("database_guid", "d.state = 0 AND d.database_id = DB_ID("+Literal(name)+")") + ") = " + Literal(guid) +
		more + ")"
}

func refuseUnless(condition string) string {
	return sqlIf("NOT ("+condition+")", "SELECT N'"+RefusedGuard+"' AS "+RefusedColumn, "RETURN")
}

// stopAtFirstError ends the batch at the first error. Without it, SQL Server continues with the next statement.
func stopAtFirstError(statements ...string) string { return tryAndRethrow(batch(statements...), "") }

func tryAndRethrow(statements, onError string) string {
	return "BEGIN TRY\n" + indentBatch(statements) + "\nEND TRY\nBEGIN CATCH\n" + indentBatch(batch(onError, "THROW")) +
		"\nEND CATCH"
}
