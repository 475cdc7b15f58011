package tsql

// EndpointNames reads the name of the mirroring endpoint, if the server has one (FG 2.1).
func EndpointNames() string {
	return namedBatch("EndpointNames", "SELECT e.name FROM sys.database_mirroring_endpoints AS e")
}

// DropEndpoint drops the mirroring endpoint. Microsoft says that every connection to another replica uses it. That a
// server without one opens none is not measured on a real server; the contract claim leave-unseen tests it.
func DropEndpoint(name string) string {
	return namedBatch("DropEndpoint", "DROP ENDPOINT "+Ident(name))
}

// GroupNames reads the names of the availability groups that the server has a replica of (FG 1.7).
func GroupNames() string {
	return namedBatch("GroupNames", "SELECT g.name FROM sys.availability_groups AS g")
}

// ClosedDatabases reads the name and the state of each database that is neither ONLINE nor in a group.
func ClosedDatabases() string {
	return namedBatch("ClosedDatabases",
		"SELECT d.name, d.state FROM sys.databases AS d WHERE d.state <> 0 AND d.replica_id IS NULL")
}

// RecoverCopy opens a database that DROP AVAILABILITY GROUP has left RESTORING, and does nothing in any other state
// (FG 1.7). keepCapture keeps the tables of change data capture, which another server may have created.
func RecoverCopy(database string, keepCapture bool) string {
	statement := "RESTORE DATABASE " + Ident(database) + " WITH RECOVERY"
	if keepCapture {
		statement += ", KEEP_CDC"
	}

	isLeftCopy := "EXISTS (SELECT 1 FROM sys.databases AS d WHERE d.database_id = DB_ID(" + Literal(database) +
		") AND d.replica_id IS NULL AND d.state = 1)"

	return named("RecoverCopy", sqlIf(isLeftCopy, statement)+";")
}
