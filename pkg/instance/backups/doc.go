// Package backups takes the backups of one server, moves them from the spool to the store, and deletes
// those that have expired.
// docs/internals/backups.md describes it and defines the rules B1 to B10. The choices are in package rules.
//
// One goroutine, [Scheduler.Rounds], owns all state and never waits for the server or the store. Each
// statement and request runs in a worker, which hands its result back as a function that the loop calls.
// Other goroutines read a published copy.
//
// Its subfolders save what a server has outside its databases, and read the headers of backups. All may import objects,
// local and task.
package backups
