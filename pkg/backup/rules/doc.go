// Package rules decides which backups an instance manager takes, and what it reports about them. It is pure: the time
// is a parameter. Begin reading at [Database.NextLogBackup], [Database.NextDataBackup] and [Summarize].
//
// docs/internals/backups.md defines the rules B1 to B10, and these words:
//   - A data backup is a full or differential backup.
//   - The spool is the directory in which backups wait for their upload to the store.
//   - A hole is a gap in the log chain: a span of time to which a database cannot be restored.
//   - A slot is a moment at which a schedule asks for a backup.
//   - A term is the period during which one replica was the primary, and its epoch is the number of that period.
package rules
