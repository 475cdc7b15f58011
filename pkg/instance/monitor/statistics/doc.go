// Package statistics reads SQL Server's own figures of load, memory, I/O and transaction logs, and
// exports them as metrics.
//
// A scrape never reaches the server: it gets the last reading, or nothing if that is too old. The names are listed in
// docs/reference/metrics.md.
package statistics
