package tsql

// During an encryption scan, SQL Server refuses to drop a database, to take it offline and to make it read-only.

// unfinishedScan is true for a key that is in none of the three lasting states: absent, unencrypted and encrypted.
const unfinishedScan = "k.encryption_state NOT IN (0, 1, 3)"

// UnfinishedScan has a row while a database is being encrypted, decrypted or given another key, also if that is
// suspended. Its columns are [EncryptionScan] and [EncryptionPercent].
func UnfinishedScan(database string) string {
	return namedBatch("UnfinishedScan", setLockTimeout,
		"SELECT k.encryption_scan_state, CONVERT(int, k.percent_complete) AS percent_complete\n"+
			fromUnfinishedScan(database))
}

// hasNoEncryptionScan returns the T-SQL condition that SQL Server is not in the middle of encrypting or decrypting a
// database.
func hasNoEncryptionScan(database string) string {
	return "NOT EXISTS (SELECT 1 " + fromUnfinishedScan(database) + ")"
}

// fromUnfinishedScan returns the FROM and WHERE clauses that find an unfinished encryption scan of a database. They
// leave out a database that is not online, because no scan works on it.
func fromUnfinishedScan(database string) string {
	return "FROM sys.dm_database_encryption_keys AS k JOIN sys.databases AS d ON d.database_id = k.database_id" +
		" WHERE d.database_id = DB_ID(" + Literal(database) + ") AND d.state = 0 AND " + unfinishedScan
}
