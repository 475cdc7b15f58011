// Package restore creates a database from backups on the local server.
//
// The work has three parts that know little of each other: [Backups] chooses the sets and fetches their
// files, [Check] says what keeps a server from restoring them, and a job applies them. A [Restorer] runs
// the jobs on a queue of its own (B5).
// With [Restorer.Follow], a job stays RESTORING and takes each new backup until its caller ends that.
//
// A job never changes a database that it did not create. A note on the data volume names the files of its
// database before the first RESTORE statement, and each later statement is refused unless the database of
// that name has those files.
//
// Its subfolders are the uses of a restore, such as an import, a replacement and the recovery of a whole server. All
// may import backups, objects, local and task.
package restore
