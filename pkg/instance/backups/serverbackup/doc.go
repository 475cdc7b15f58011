// Package serverbackup saves what a server has outside its databases to the archive's folder server/:
// logins, SQL Server Agent jobs, messages, certificates and the list of databases. The instance manager
// of an instance or of the primary does it.
package serverbackup
