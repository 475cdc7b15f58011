// Package uploads keeps the backup files that the plugin sends to this pod.
//
// An upload is the folder upload-ID of the spool, with index.json and the files 0.bak, 1.bak and so on.
// Only `instance receive` writes there, a process that the plugin starts through pods/exec, so no byte
// passes through process 1 (B5). The order is:
//
//  1. The plugin sends the first [upload.HeadBytes] of each file, and asks the instance manager for the
//     plan ([Planner]).
//     No object exists yet, because the database's name is in the headers. If SQL Server needs the whole files for
//     these, they are sent now, and only [Watcher] tells other changes of that work.
//  2. It creates the SQLServerDatabase with importFrom.upload, and makes that object's UID the owner of the upload.
//  3. It sends the rest. The import waits until [OwnedBy] returns a complete upload, and calls [RemoveOwnedBy] when it
//     has ended or was canceled.
//
// After a failover the new primary has no upload. The import then waits again, and the plugin sends the files there.
// An upload that was not used for a day is deleted.
package uploads
