// Package serverrestore gives a new server the databases, logins and jobs in a store: the task recover. Package
// pkg/backup/serverplan makes the plan, and the task restore brings back each database.
// A standby is such a recovery whose databases follow the archive until a cutover.
//
// The source's logins, jobs, certificates and settings come from a server set: a snapshot of them that the source
// writes to its archive.
//
// The plan and the finished steps are in a record on the data volume, so a recovery happens once and continues after a
// restart. The store's credentials and the recovery key are only in memory.
//
// Begin reading at Recoverer.dispatchTask, and then at Recoverer.advanceRestore.
package serverrestore
