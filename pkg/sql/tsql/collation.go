package tsql

// ServerCollation reads the server's collation, in the column collation.
func ServerCollation() string {
	return namedBatch("ServerCollation", "SELECT CONVERT(nvarchar(128), SERVERPROPERTY('Collation')) AS collation")
}
