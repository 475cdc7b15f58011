package tsql

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// AccountSID asks the directory, such as Active Directory, for the SID of a Windows account or group. The account need
// not have a login. The result is NULL for an unknown name. Source: Microsoft, SUSER_SID.
func AccountSID(name string) string {
	return namedBatch("AccountSID", "SELECT SUSER_SID("+Literal(name)+", 0) AS sid")
}

// CreateWindowsLogin creates a login without rights, and fails unless the directory still has this SID for the name.
func CreateWindowsLogin(name, sid string) Secret {
	return CreateLogin(ag.Login{
		Name:        name,
		Kind:        ag.LoginWindows,
		SID:         sid,
		Database:    "master",
		Permissions: []ag.ServerPermission{connectSQL},
	})
}

// OwnedBy lists the databases and jobs that a SID owns, as "database NAME" and "job NAME". An owner need not have a
// login. Source: Microsoft, sys.databases and dbo.sysjobs.
func OwnedBy(sid []byte) string {
	return namedBatch("OwnedBy", "SELECT N'database ' + "+inServerCollation("name")+
		" AS name FROM sys.databases WHERE owner_sid = "+
		Binary(sid)+
		"\nUNION ALL SELECT N'job ' + "+inServerCollation("name")+" FROM msdb.dbo.sysjobs WHERE owner_sid = "+
		Binary(sid))
}

// PowerfulDatabases reads the databases in which a user's rights can reach the server: the system databases, and those
// that are TRUSTWORTHY and online. Source: Microsoft, sys.databases.
func PowerfulDatabases() string {
	return namedBatch(
		"PowerfulDatabases",
		"SELECT name FROM sys.databases WHERE state = 0 AND (database_id <= 4 OR is_trustworthy_on = 1) "+
			"ORDER BY database_id",
	)
}
