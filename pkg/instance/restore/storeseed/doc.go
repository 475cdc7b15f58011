// Package storeseed brings a large database to the secondaries through the backup store, before it joins the group.
//
// A group cannot fail over while a database is in it that no secondary has (41142). So the database stays outside while
// the secondaries restore it WITH NORECOVERY, and is added when they lack only the last seconds of its log.
//
// The primary only says which copies it wants, and up to which log backup. It keeps that in memory, for as long as the
// task for the database keeps arriving. Each secondary reads that list, and restores, joins or drops its own copy. It
// drops only what its own restore has created and what has never been in the group.
//
// A copy is restored only from backups whose manifests have a right MAC, and whose files have the right hashes.
//
// A replica that lacks a large database of the group rebuilds its copy in the same way. The operator
// names the databases, the replica notes them on its volume, and the group may create no database there
// until each has joined or was left to seeding.
//
// Begin reading at [Seeder.CatchUp] for the primary, and at job.runRound for a secondary.
package storeseed
