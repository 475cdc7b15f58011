package sql

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd"
)

// msgCannotOpenDatabase refuses a login whose database cannot be opened.
const msgCannotOpenDatabase = 4060

// loginDatabase returns the database that the login names, which decides whether the session is inside a contained
// group. It is empty for the server's master.
func (o *Options) loginDatabase() string {
	switch {
	case o.contained == "" || o.Outside:
		return ""
	case !slices.Contains([]string{"", "master", "model", "msdb", "tempdb"}, strings.ToLower(o.Database)):
		return o.Database
	case o.Replica != "": // the statement is about that server
		return ""
	}

	return o.contained.Master()
}

// containedLoginHint is the hint for a login that a contained group refuses, or "".
func (o *Options) containedLoginHint(e *ag.Error) string {
	switch {
	case o.contained == "" || e.Kind != ag.ErrLogin || o.Outside:
		return ""
	case e.Has(msgCannotOpenDatabase):
		return "the database must exist, be open to this login, and be readable on this replica; " +
			"the group's own master is " + o.contained.Master()
	case o.loginDatabase() == "":
		return "with --replica the login is one of that server; for a login of the contained group, add -d " +
			o.contained.Master()
	}

	return "a contained group has logins of its own; for a login of the server, add --outside"
}

// outsideOnlyHint is the hint for a failed batch with a statement that SQL Server refuses inside a contained group, or "".
// It reads the batch, because the numbers of these errors are not documented.
func (o *Options) outsideOnlyHint(batch string) string {
	if o.loginDatabase() == "" {
		return ""
	}

	var before sqlcmd.Word
	for w := range sqlcmd.Words(batch) {
		if w.Is("sp_configure") ||
			(w.Is("database") && slices.ContainsFunc([]string{"create", "alter", "drop", "restore"}, before.Is)) {
			return "a contained group refuses most changes of databases and of the server's options; " +
				"for those, add --outside"
		}

		before = w
	}

	return ""
}
