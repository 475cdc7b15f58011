package tsql

// Columns of [TempDBFiles].
const (
	TempFileID    = "file_id"
	TempFileIsLog = "is_log"
	TempFileName  = "name"
	TempFilePath  = "physical_name"
	TempFilePages = "pages"
)

// TempDBFiles reads where, and how large, the server creates the files of tempdb at its next start.
func TempDBFiles() string {
	return namedBatch(
		"TempDBFiles",
		`SELECT file_id, CASE WHEN type = 1 THEN 1 ELSE 0 END AS is_log, name, physical_name, CONVERT(bigint, size) AS pages
FROM sys.master_files WHERE database_id = 2 ORDER BY file_id`,
	)
}

// MoveTempDBFile gives a file of tempdb another path, from the next start on. The folder must exist.
func MoveTempDBFile(name, path string) string {
	return namedBatch(
		"MoveTempDBFile",
		"ALTER DATABASE tempdb MODIFY FILE (NAME = "+Literal(name)+", FILENAME = "+Literal(path)+")",
	)
}
