package tsql

// ReceivesLogColumn is the column of [GroupHasDatabase]. It is 1 if this replica's copy is SYNCHRONIZING
// or SYNCHRONIZED.
const ReceivesLogColumn = "flowing"

// GroupHasDatabase has a row if the configuration of a group lists a database, whether or not this replica has a copy.
func GroupHasDatabase(group, name string) string {
	return namedBatch("GroupHasDatabase", `SELECT (SELECT COUNT(*) FROM sys.dm_hadr_database_replica_states AS s
    WHERE s.group_database_id = d.group_database_id AND s.is_local = 1 AND s.synchronization_state IN (1, 2)) AS flowing
FROM sys.availability_databases_cluster AS d
JOIN sys.availability_groups AS g ON g.group_id = d.group_id
WHERE g.name = `+Literal(group)+` AND d.database_name = `+Literal(name))
}
