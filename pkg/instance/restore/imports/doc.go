// Package imports creates a database from the backup files of another server, which are in a store or were uploaded.
//
// A library has SQL Server read the headers of the files, package foreign makes manifests of them, and package restore
// does the rest. Every import is a restore that follows its backups, that is, it polls for new ones. An import without
// follow ends as soon as it has them all. Sources are only read.
//
// Begin reading at [Importer.Ask], and then at the methods of importBackups, which package restore calls.
package imports
