package tsql

// Checkpoint writes to the transaction log of a database. The copies of an idle database need that to become
// SYNCHRONIZED. The session stays in the database.
func Checkpoint(name string) string { return named("Checkpoint", Open(name)+"\nCHECKPOINT;") }

// Open makes a database the current one. If the database cannot be used, the error says why; it is 983 on a replica
// that is neither primary nor secondary.
func Open(name string) string { return named("Open", "USE "+Ident(name)+";") }

// ResumeDatabase resumes data movement of one copy (FG 4.8). On a former primary, that discards the commits that the
// new primary does not have (FG 4.9).
func ResumeDatabase(name string) string {
	return namedBatch("ResumeDatabase", "ALTER DATABASE "+Ident(name)+" SET HADR RESUME")
}

// ResumeManually returns the statements of [ResumeDatabase] or, if held is true, of [ResumeHeldDatabase] in one line,
// for a person to run.
func ResumeManually(name string, held bool) string {
	alter := "ALTER DATABASE " + Ident(name)
	if held {
		return alter + " SET HADR SUSPEND; " + alter + " SET HADR RESUME"
	}

	return alter + " SET HADR RESUME"
}

// ResumeHeldDatabase resumes a copy that the primary reports as suspended, although its own replica does not. RESUME
// alone does nothing for such a copy, so SUSPEND comes first. Both are in one batch, so that an interruption cannot
// leave the copy as if a user had suspended it.
func ResumeHeldDatabase(name string) string {
	return named("ResumeHeldDatabase", SuspendDatabase(name)+"\n"+WithoutName(ResumeDatabase(name)))
}

// OwnCopies lists the group's databases with the state of this server's copies. The state is NULL until the copy
// exists.
func OwnCopies(group string) string {
	return namedBatch("OwnCopies", "SET NOCOUNT ON", `SELECT a.database_name,
  s.is_suspended,
  s.synchronization_state
FROM sys.availability_groups AS g
JOIN sys.availability_databases_cluster AS a ON a.group_id = g.group_id
LEFT JOIN sys.dm_hadr_database_replica_states AS s ON s.group_database_id = a.group_database_id AND s.is_local = 1
WHERE g.name = `+Literal(group)+`
ORDER BY a.database_name`)
}

// SuspendDatabase suspends data movement of this server's copy of a database. On the primary, it suspends all copies.
func SuspendDatabase(name string) string {
	return namedBatch("SuspendDatabase", "ALTER DATABASE "+Ident(name)+" SET HADR SUSPEND")
}
