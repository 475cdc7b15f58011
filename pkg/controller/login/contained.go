package login

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// whySystemDatabaseRefused returns why a login must not have a user in one of its databases, or "". Rights in the
// master or msdb of a contained group are a way to sysadmin.
func whySystemDatabaseRefused(login *v1alpha1.SQLServerLogin, server declared.Server) string {
	for _, d := range login.Spec.Databases {
		if ag.Contained(server.Group.Contained()).IsSystemDatabase(d.Name) {
			return d.Name + " is a system database of the contained group, in which no object can give rights. " +
				"Remove it from spec.databases"
		}
	}

	return ""
}

// connectionDatabase returns the database for connection strings. SQL Server knows a login of a contained group only if
// the connection names one of the group's databases, so system databases are replaced with those of the group.
func connectionDatabase(server declared.Server, database string) string {
	group := ag.Contained(server.Group.Contained())
	switch name := strings.ToLower(database); {
	case group == "": // not a contained group
	case name == "msdb":
		return group.MSDB()
	case name == "", name == "master", name == "model", name == "tempdb":
		return group.Master()
	}

	return database
}

// describeDatabaseLocation returns the end of the message "waiting for database X ...", which names the server.
func describeDatabaseLocation(server declared.Server) string {
	if server.Group.Contained() != "" {
		return "in " + server.Key.Name + ": a login of a contained group can use only databases that have joined it"
	}

	return "on " + server.Key.Name
}
