package tsql

// DropRestoredCopy drops a copy that was restored for inspection. It is refused for a database that is in a group or no
// longer has [RestoredMark], and fails with error 3702 while the database is in use (DROP DATABASE and
// sys.extended_properties in Microsoft's documentation).
func DropRestoredCopy(name string) string {
	return named(
		"DropRestoredCopy",
		runOrRefuse("EXISTS (SELECT 1 FROM sys.databases AS d WHERE d.database_id = DB_ID("+Literal(name)+
			") AND d.replica_id IS NULL)"+
			" AND EXISTS (SELECT 1 FROM "+Ident(name)+".sys.extended_properties AS p WHERE p.class = 0 AND p.name = "+
			Literal(RestoredMark)+")",
			DropManually(name)),
	)
}

// DropKeptDatabase drops the database that a replacement has kept. It is refused unless the database has this GUID, is
// online and read-only, and is in no group. It fails with error 3702 while the database is in use.
func DropKeptDatabase(name, guid string) string {
	isStillKept := isOnlineWithGUID(name, guid, " AND d.replica_id IS NULL AND d.is_read_only = 1")

	return named("DropKeptDatabase", runOrRefuse(isStillKept, DropManually(name)))
}

// DropManually is the statement with which a person drops a database.
func DropManually(name string) string { return "DROP DATABASE " + Ident(name) }

// RecoverManually is the statement with which a person opens the copy that a database has left on a secondary.
func RecoverManually(name string) string { return "RESTORE DATABASE " + Ident(name) + " WITH RECOVERY" }

// SetOnlineManually is the statement with which a person has SQL Server open a database again.
func SetOnlineManually(name string) string { return "ALTER DATABASE " + Ident(name) + " SET ONLINE" }
