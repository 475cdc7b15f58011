// Package serverobjects copies what an availability group does not replicate from the primary to the secondaries:
// logins, SQL Server Agent jobs and messages. It also creates the logins and users of applications. Package
// objectsync plans the changes; this package reads the server and applies them. Begin reading at [Copier.CopyLoop]
// and [Copier.LoginTaskLoop].
package serverobjects
