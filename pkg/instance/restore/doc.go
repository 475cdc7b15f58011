// Package restore creates a database from backups on the local server.
//
// The work has three parts that know little of each other: [Backups] chooses the backup sets and fetches their
// files, [Check] says what keeps a server from restoring the sets, and a job applies them. A [Restorer] runs
// the jobs on a queue of its own (B5). Begin reading at [Restorer.Ask], and then at job.run.
//
// With [Restorer.Follow], the database stays RESTORING, as in log shipping: its job polls for new backups and applies
// them until the caller asks for the recovery. That part begins at job.followBackups.
//
// A job never changes a database that it did not create. The job's note, a record on the data volume, names the files
// of the database before the first RESTORE statement. Each later statement is refused unless the database of that name
// has those files.
//
// The outcome of a task says what becomes of the database: an ordinary database, a side-by-side copy for inspection
// (RestoreBeside), or a secondary's copy that stays RESTORING until it joins the group (RestoreCopy).
//
// The subfolders are the uses of a restore, such as an import, a replacement and the recovery of a whole server. All
// may import backups, objects, local and task.
package restore
