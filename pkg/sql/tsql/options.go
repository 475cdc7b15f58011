package tsql

import "strconv"

// Columns of [Options].
const (
	OptionName     = "name"
	OptionValue    = "configured"
	OptionInUse    = "in_use"
	OptionMinimum  = "lowest"
	OptionMaximum  = "highest"
	OptionDynamic  = "is_dynamic"
	OptionAdvanced = "is_advanced"
)

// Options reads every option of sp_configure, also the advanced ones.
func Options() string {
	return namedBatch(
		"Options",
		`SELECT name, CONVERT(bigint, value) AS configured, CONVERT(bigint, value_in_use) AS in_use,
  CONVERT(bigint, minimum) AS lowest, CONVERT(bigint, maximum) AS highest, is_dynamic, is_advanced
FROM sys.configurations`,
	)
}

// Configure stores a new value for an option of sp_configure. The value takes effect only after [Reconfigure].
func Configure(option string, value int64) string {
	return namedBatch("Configure", "EXEC sp_configure "+Literal(option)+", "+strconv.FormatInt(value, 10))
}

// Reconfigure applies the values that sp_configure has stored, except those that need a restart. If SQL Server refuses
// one value, it applies none. WITH OVERRIDE is left out on purpose, because it turns off the server's checks.
func Reconfigure() string { return namedBatch("Reconfigure", "RECONFIGURE") }

// PersistentFilePath is the column of [PersistentFiles].
const PersistentFilePath = "physical_name"

// PersistentFiles reads the paths of the files of all databases but tempdb, which each start creates again.
func PersistentFiles() string {
	return namedBatch(
		"PersistentFiles",
		"SELECT physical_name FROM sys.master_files WHERE database_id <> 2 ORDER BY database_id, file_id",
	)
}
