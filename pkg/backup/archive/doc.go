// Package archive reads and writes the backups of one server in an object store, in the format of
// docs/internals/backup-format.md. Begin reading at [Archive.PutSet] and [Archive.Plan].
//
// A backup, called a set, consists of its files and a manifest. It counts only once the manifest exists, which is
// written last, and no backup is ever changed (B1). The name of a manifest carries what pkg/backup/chain needs to
// choose a restore, so that a listing shows a database's history and few manifests are read.
//
// Nothing in the store is trusted. An object that is damaged becomes a [Problem] and is avoided, while a failure of the
// store ends the call.
//
// Package chain explains the words term (the period of one primary), epoch, fork and line. This package adds these:
//   - A folder has the sets of one database under one name. A family is the folders of one database under all names.
//   - A listed set is the parsed name of a manifest. An outline is a family's history as built from listed sets.
//   - A stem is the start of the names of a set's manifest and files. Stems sort by the end of their backups.
//   - A tag is a short hash that stands for a GUID or a run in a name. A run is one process of an instance manager.
//   - A data backup is a full or differential backup.
package archive
