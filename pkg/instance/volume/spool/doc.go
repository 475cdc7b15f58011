// Package spool holds what taking and restoring backups share: the directory through which backup files pass between
// SQL Server and the store, and the connection to that store. Begin with [Site], which combines both, and with [Disk].
// Each part is replaceable, so that the simulation can run without a disk and a network.
package spool
