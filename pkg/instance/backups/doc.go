// Package backups takes the backups of one server, moves them from the spool to the store, and deletes those that have
// expired. docs/internals/backups.md describes it and defines the rules B1 to B10. Package rules decides which backup
// is due. Begin reading at [Scheduler.Loop] and archiver.startDueWork.
//
// One goroutine, the loop, owns all state and never waits for the server or the store. Each SQL statement and store
// request runs in a worker goroutine, which hands its result back as a function that the loop calls. Other goroutines
// read a published report.
//
// The package uses these words:
//   - A set is one backup, and its manifest is the JSON document that describes it.
//   - A survey is one reading of the server's databases.
//   - A term is the time in which one server is the primary. Its term document tells a restore where the log of that
//     primary continues the log of the previous one.
//   - The tail of a database is its newest full, differential and log backup in the archive.
//   - A foreign backup is one that other software has taken.
//
// Its subfolders save what a server has outside its databases, and read the headers of backups. All may import objects,
// local and task.
package backups
