package tsql

import "strconv"

// ErrorLog reads one whole error log of SQL Server: 0 is the current one, and 1 the one before. The columns are
// LogDate, ProcessInfo and Text. It needs securityadmin or, from 2022 on, VIEW ANY ERROR LOG (FG 3.10).
func ErrorLog(archive int) string {
	return named("ErrorLog", "EXEC sp_readerrorlog "+strconv.Itoa(max(archive, 0))+", 1;")
}
