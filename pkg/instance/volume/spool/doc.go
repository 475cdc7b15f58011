// Package spool has what taking and restoring backups share: the directory through which backup files
// pass between SQL Server and the store, and the way to that store. Each part is replaceable, so that the
// simulation can run without a disk and a network.
package spool
