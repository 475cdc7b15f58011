package tsql

import (
	"strings"
	"time"
)

// A replacement identifies its two databases by database_guid, which RESTORE generates for each new database
// and a rename keeps.

// Columns of [DatabaseIdentities]. It also has [DatabaseName], [DatabaseFamily], [DatabaseGrouped], [DatabaseModel],
// [DatabaseLogChain], [DatabaseOwner], [DatabaseTrustworthy] and [DatabaseChaining].
const (
	// IdentityAsked is the name as the caller spelled it.
	IdentityAsked = "asked"
	// IdentityGUID is NULL unless the database is online.
	IdentityGUID = "guid"
	// IdentityShared is the same on all replicas for a database in a group, and otherwise [IdentityGUID].
	IdentityShared    = "shared_guid"
	IdentityReadOnly  = "read_only"
	IdentityMultiUser = "multi_user"
)

// DatabaseIdentities reads the GUIDs and settings of the user databases with the given names, in one statement.
func DatabaseIdentities(names ...string) string {
	var asked string
	ids := make([]string, len(names))
	for i, name := range names {
		ids[i] = "DB_ID(" + Literal(name) + ")"
		asked += " WHEN d.database_id = " + ids[i] + " THEN " + Literal(name)
	}

	const online = "d.state = 0"

	return batch(setLockTimeout, `SELECT CASE`+asked+` END AS asked, d.name, d.recovery_model, d.owner_sid,
  CONVERT(nvarchar(36), `+recoveryStatusColumn("database_guid", online)+`) AS guid,
  CONVERT(nvarchar(36), COALESCE(d.group_database_id, `+recoveryStatusColumn("database_guid", online)+
		`)) AS shared_guid,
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

// Replacement builds the statements that replace a database with a restored one by renaming both.
type Replacement struct {
	// Group is empty for a database outside a group.
	Group string
	// Name is the name that applications use. The old database is renamed from Name to Kept, and the new one from
	// Staged to Name.
	Name, Staged, Kept string
	// Old and New are the GUIDs of the two databases. Old is empty if this server does not have the old database.
	Old, New string
	// Broker moves Service Broker to the new database just before that opens. Both databases have the same broker
	// identifier, so only one can have it on.
	Broker bool
}

// Prepare gives the new database the settings that a rename and a group need.
func (r Replacement) Prepare() string {
	statements := []string{
		setDatabaseOption(r.Staged, "MULTI_USER"+withRollbackImmediate),
		setDatabaseOption(r.Staged, "READ_WRITE"+withRollbackImmediate),
	}
	if r.Group != "" {
		statements = append(statements, SetAutoCloseOff(r.Staged), SetRecoveryFull(r.Staged))
	}

	return runOrRefuse(isOutsideGroup(r.Staged, r.New), stopAtFirstError(statements...))
}

// Swap takes the old database out of the group and renames both databases. It continues a swap that was interrupted.
// Afterwards the old database is read-only, and so is a new one that belongs in the group. The batch is refused after
// until (R5), and during an encryption scan of either database, which would make it fail halfway.
func (r Replacement) Swap(until time.Time) string {
	allowed := isOutsideGroup(r.Staged, r.New) + " AND " + hasNoScan(r.Staged)
	var statements []string

	if r.Old != "" {
		oldIsSetAside := isOutsideGroup(r.Kept, r.Old)
		oldCanBeSetAside := hasNameAndGUID(r.Name, r.Old, "") + " AND " + isNameFree(r.Kept)
		allowed += " AND " + hasNoScan(r.Name) + " AND (" + oldIsSetAside + " OR " + oldCanBeSetAside + ")"

		if r.Group != "" {
			oldIsInGroup := hasNameAndGUID(r.Name, r.Old, " AND d.replica_id IS NOT NULL")
			statements = append(statements, sqlIf(oldIsInGroup, alterGroup(r.Group, "REMOVE DATABASE "+Ident(r.Name))))
		}

		statements = append(statements, r.setAside())
	}

	statements = append(statements, sqlIf(isNameFree(r.Name), r.putInPlace(r.Staged)))

	return r.primaryGuard(until).Wrap(refuseUnless(allowed), stopAtFirstError(statements...))
}

// putInPlace returns the statement that renames the new database from its current name to r.Name. A database that
// belongs in a group stays read-only until [Replacement.Join].
func (r Replacement) putInPlace(from string) string {
	if r.Group != "" {
		return renameInSingleUserMode(from, r.Name, makeReadOnly)
	}

	return renameInSingleUserMode(from, r.Name, keepAccessMode, r.switchBroker(r.Name, true))
}

// SetAside renames the old database to r.Kept and makes it read-only. It does nothing while the database is in the
// group, or if that name is taken.
func (r Replacement) SetAside() string { return Guard{}.Wrap(stopAtFirstError(r.setAside())) }

// setAside returns the statement of [Replacement.SetAside], for use inside a batch.
func (r Replacement) setAside() string {
	canSetAside := isOutsideGroup(r.Name, r.Old) + " AND " + isNameFree(r.Kept)

	return sqlIf(canSetAside, r.retireOld(r.Name))
}

// retireOld returns the statement that renames the old database from its current name to r.Kept, turns its Service
// Broker off if that moves, and makes the database read-only.
func (r Replacement) retireOld(from string) string {
	return renameInSingleUserMode(from, r.Kept, makeReadOnly, r.switchBroker(r.Kept, false))
}

// FinishOld finishes a swap that was interrupted after it renamed the old database: it makes that database read-only
// and ends its single-user mode.
func (r Replacement) FinishOld() string {
	return runOrRefuse(isOutsideGroup(r.Kept, r.Old), stopAtFirstError(r.retireOld(r.Kept)))
}

// FinishNew finishes a swap that was interrupted after it renamed the new database: it ends the single-user mode, and
// makes the database read-only if it belongs in a group.
func (r Replacement) FinishNew() string {
	return runOrRefuse(isOutsideGroup(r.Name, r.New), stopAtFirstError(r.putInPlace(r.Name)))
}

// Join adds the new database to the group. A read-only database cannot join (error 1466), so the database accepts
// writes from just before ADD DATABASE. If it fails to join, the batch makes it read-only again.
func (r Replacement) Join(until time.Time) string {
	hasNotJoined := isOutsideGroup(r.Name, r.New)
	join := batch(
		setDatabaseOption(r.Name, "READ_WRITE"+withRollbackImmediate),
		r.switchBroker(r.Name, true),
		alterGroup(r.Group, "ADD DATABASE "+Ident(r.Name)),
	)
	undo := sqlIf(hasNotJoined, setDatabaseOption(r.Name, "READ_ONLY"+withRollbackImmediate))

	return r.primaryGuard(until).Wrap(refuseUnless(hasNotJoined), tryAndRethrow(join, undo))
}

// DropNew drops the new database, which currently has the given name. The caller must know that it has never been open
// to applications.
func (r Replacement) DropNew(name string) string {
	endSessions := setDatabaseOption(name, "RESTRICTED_USER"+withRollbackImmediate)

	return runOrRefuse(isOutsideGroup(name, r.New), stopAtFirstError(endSessions, "DROP DATABASE "+Ident(name)))
}

// primaryGuard returns a guard that expires at until and, in a group, requires the primary role.
func (r Replacement) primaryGuard(until time.Time) Guard {
	g := onPrimaryOf(r.Group)
	g.Until = until

	return g
}

const withRollbackImmediate = " WITH ROLLBACK IMMEDIATE"

func setDatabaseOption(name, option string) string {
	return "ALTER DATABASE " + Ident(name) + " SET " + option
}

// These are the values for the parameter readOnly of [renameInSingleUserMode].
const (
	makeReadOnly   = true
	keepAccessMode = false
)

// renameInSingleUserMode returns the statement that ends all other sessions in a database, renames it unless the names
// are equal, runs afterRename, and lets other sessions in again. The statement enters the database first, so that no
// application can take the only connection meanwhile.
func renameInSingleUserMode(from, to string, readOnly bool, afterRename ...string) string {
	statements := []string{Open(from), setDatabaseOption(from, "SINGLE_USER"+withRollbackImmediate)}
	if to != from {
		statements = append(statements, "ALTER DATABASE "+Ident(from)+" MODIFY NAME = "+Ident(to))
	}

	statements = append(statements, afterRename...)
	if readOnly {
		statements = append(statements, setDatabaseOption(to, "READ_ONLY"))
	}

	statements = append(statements, setDatabaseOption(to, "MULTI_USER"))

	return "EXEC (" + Literal(batch(statements...)) + ")"
}

func isNameFree(name string) string { return "DB_ID(" + Literal(name) + ") IS NULL" }

// isOutsideGroup returns the condition that the database with this name is online, has this GUID, and is in no group.
func isOutsideGroup(name, guid string) string {
	return hasNameAndGUID(name, guid, " AND d.replica_id IS NULL")
}

// hasNameAndGUID returns the condition that the database d with this name is online and has this GUID. andCondition is
// empty, or a further condition that begins with " AND ".
func hasNameAndGUID(name, guid, andCondition string) string {
	hasName := "d.database_id = DB_ID(" + Literal(name) + ")"
	actualGUID := guidText(recoveryStatusColumn("database_guid", "d.state = 0 AND "+hasName))

	return "EXISTS (SELECT 1 FROM sys.databases AS d WHERE " + hasName +
		" AND " + actualGUID + " = " + Literal(guid) + andCondition + ")"
}

// refuseUnless returns the statement that ends the batch with a refusal, like a [Guard], unless the condition holds.
func refuseUnless(condition string) string {
	return sqlIf("NOT ("+condition+")", "SELECT N'"+RefusedGuard+"' AS "+RefusedColumn, "RETURN")
}

// stopAtFirstError wraps statements so that the batch ends at the first error. Otherwise SQL Server continues with the
// next statement.
func stopAtFirstError(statements ...string) string { return tryAndRethrow(batch(statements...), "") }

// tryAndRethrow wraps statements in TRY … CATCH. After an error it runs onError, which can be empty, and raises the
// error again.
func tryAndRethrow(statements, onError string) string {
	return "BEGIN TRY\n" + indentBatch(statements) + "\nEND TRY\nBEGIN CATCH\n" + indentBatch(batch(onError, "THROW")) +
		"\nEND CATCH"
}
