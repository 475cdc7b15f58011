// Package replace puts a database that is restored from backups in the place of the live one.
//
// The new database is restored beside the old one and backed up. One batch then takes the old one out of
// the group and exchanges the names. The new one is read-only until the secondaries have dropped their
// old copies, and is then added to the group and seeded. SQL Server promotes no replica that lacks it
// (41142), so no failover loses one of its commits.
//
// Each round reads the server, and next chooses one step from that. The old database is never dropped, and the new one
// only while it has never been open to applications.
package replace
