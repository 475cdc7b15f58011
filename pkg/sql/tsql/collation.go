package tsql

// ServerCollation reads the collation of the server, as [DatabaseCollation].
func ServerCollation() string {
	return batch("SELECT CONVERT(nvarchar(128), SERVERPROPERTY('Collation')) AS collation")
}
