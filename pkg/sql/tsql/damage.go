package tsql

// DamagedPagesColumn is the number of pages in the result of [DamagedPages].
const DamagedPagesColumn = "pages"

// DamagedPages counts, for each [DatabaseName], the pages that SQL Server could not read. Event types above 3 are pages
// that have been restored, repaired or deallocated since (docs/contributing/sqlserver-facts.md).
func DamagedPages() string {
	return namedBatch("DamagedPages", "SELECT d.name AS "+DatabaseName+", COUNT(*) AS "+DamagedPagesColumn+
		" FROM msdb.dbo.suspect_pages AS p JOIN sys.databases AS d ON d.database_id = p.database_id"+
		" WHERE p.event_type IN (1, 2, 3) GROUP BY d.name ORDER BY d.name")
}

// CheckDatabaseManually returns the statement that checks the pages of a database, for a person to type.
func CheckDatabaseManually(name string) string {
	return "DBCC CHECKDB (" + Ident(name) + ") WITH NO_INFOMSGS"
}

// RestartLogChainManually returns the statements that discard the transaction log that no backup has taken, in one line
// for a person to type. The next full or differential backup begins a new log chain. SQL Server refuses them for a
// database in a group.
func RestartLogChainManually(name string) string {
	setRecovery := "ALTER DATABASE " + Ident(name) + " SET RECOVERY "

	return setRecovery + "SIMPLE; USE " + Ident(name) + "; CHECKPOINT; " + setRecovery + "FULL"
}
