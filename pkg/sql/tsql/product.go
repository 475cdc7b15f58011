package tsql

// CompatibilityLevel is a column of [Product].
const CompatibilityLevel = "compatibility_level"

// Product reads two result sets. The first has the server's version and edition. The second has the name, compatibility
// level, AUTO_CLOSE setting and size of each user database. It opens no database.
func Product() string {
	return namedBatch("Product", `SELECT CONVERT(nvarchar(128), SERVERPROPERTY('ProductVersion')) AS `+TargetVersion+`,
  CONVERT(nvarchar(128), SERVERPROPERTY('Edition')) AS `+TargetEdition,
		`SELECT d.name, CONVERT(int, d.compatibility_level) AS `+CompatibilityLevel+`, d.is_auto_close_on AS `+
			DatabaseAutoClose+`,
  `+dataPages+` AS `+DatabasePages+`
FROM sys.databases AS d WHERE d.database_id > 4 ORDER BY d.name`)
}

// dataPages is the size of the data files of database d, in pages of 8 KiB.
const dataPages = "(SELECT SUM(CONVERT(bigint, m.size)) FROM sys.master_files AS m WHERE m.database_id = " +
	"d.database_id AND m.type = 0)"
