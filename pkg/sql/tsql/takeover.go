package tsql

// EndpointNames reads the name of the mirroring endpoint, if the server has one (FG 2.1).
func EndpointNames() string {
	return namedBatch("EndpointNames", "SELECT e.name FROM sys.database_mirroring_endpoints AS e")
}

// DropEndpoint drops the mirroring endpoint. Without one, a server neither accepts nor opens connections to other
// replicas (FG 2.1).
func DropEndpoint(name string) string {
	return namedBatch("DropEndpoint", "DROP ENDPOINT "+Ident(name))
}

// GroupNames reads the names of the availability groups that the server has a replica of (FG 1.7).
func GroupNames() string {
	return namedBatch("GroupNames", "SELECT g.name FROM sys.availability_groups AS g")
}

// RecoverCopy opens a database that DROP AVAILABILITY GROUP has left RESTORING, and does nothing in any other state
// (FG 1.7). KEEP_CDC keeps the tables of change data capture, which another server may have created.
func RecoverCopy(database string) string {
	isLeftCopy := "EXISTS (SELECT 1 FROM sys.databases AS d WHERE d.database_id = DB_ID(" + Literal(database) +
		") AND d.replica_id IS NULL AND d.state = 1)"

	return named("RecoverCopy", sqlIf(isLeftCopy, "RESTORE DATABASE "+Ident(database)+" WITH RECOVERY, KEEP_CDC")+";")
}
