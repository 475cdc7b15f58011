package tsql

// Statements about contained groups. The instance manager also logs in with the database GROUP_master, and there sends
// ManagerLogin, ServerLogins, CreateLogin, ChangeLogin, ServerJobs, WriteJob and the statements about an
// application's login.

// containmentOptions returns the options of CREATE AVAILABILITY GROUP for a contained group, or nil for an ordinary
// one.
func containmentOptions(group Group) []string {
	switch {
	case group.Contained && group.Reuse:
		return []string{"CONTAINED", "REUSE_SYSTEM_DATABASES"}
	case group.Contained:
		return []string{"CONTAINED"}
	}

	return nil
}

// InsideColumn is the column of [IsInsideContainedGroup].
const InsideColumn = "inside"

// IsInsideContainedGroup reads whether the session is inside a contained group. It fails before SQL Server 2022, whose
// view lacks the column.
func IsInsideContainedGroup() string {
	return namedBatch(
		"IsInsideContainedGroup",
		"SELECT CASE WHEN s.contained_availability_group_id IS NULL THEN 0 ELSE 1 END AS inside FROM "+
			"sys.dm_exec_sessions AS s WHERE s.session_id = @@SPID",
	)
}

// UserSIDs lists the SIDs of a database's users, including its owner. A user has the SID of the login that it belongs
// to. The query reads only the catalog, so that no code of the database runs.
func UserSIDs(database string) string {
	return namedBatch("UserSIDs", "SET NOCOUNT ON",
		"SELECT p.sid FROM "+Ident(database)+".sys.database_principals AS p WHERE p.type <> 'R' AND p.sid IS NOT NULL")
}
