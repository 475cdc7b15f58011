// Package restoretest is the instance manager's part in a restore test. On the source it writes a marker into the
// databases and backs up their logs. On the temporary server it compares the markers, and runs DBCC CHECKDB.
package restoretest
