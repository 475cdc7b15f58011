package sql

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd"
)

// msgCannotOpenDatabase is SQL Server's error for a login that names a database that cannot be opened.
const msgCannotOpenDatabase = 4060

// loginDatabase returns the database to name at login, or "" for none. A session is inside a contained group only if
// its login names a database of that group. So "" means a session with the server itself.
func (o *Options) loginDatabase() string {
	if o.contained == "" || o.Outside {
		return ""
	}

	isUserDatabase := !slices.Contains([]string{"", "master", "model", "msdb", "tempdb"}, strings.ToLower(o.Database))
	if isUserDatabase {
		return o.Database
	}

	// A user who names a replica and no database of the group means that server itself.
	if o.Replica != "" {
		return ""
	}

	return o.contained.Master()
}

// containedLoginHint returns the hint for a login that failed on a server with a contained group, or "".
// The group and the server have separate logins, so the user may have tried the wrong one of the two.
func (o *Options) containedLoginHint(loginErr *ag.Error) string {
	switch {
	case o.contained == "" || loginErr.Kind != ag.ErrLogin || o.Outside:
		return ""
	case loginErr.Has(msgCannotOpenDatabase):
		return "the database must exist, be open to this login, and be readable on this replica; " +
			"the group's own master is " + o.contained.Master()
	case o.loginDatabase() == "":
		return "with --replica the login is one of that server; for a login of the contained group, add -d " +
			o.contained.Master()
	}

	return "a contained group has logins of its own; for a login of the server, add --outside"
}

// outsideOnlyHint returns the hint for a failed batch with a statement that SQL Server refuses inside a contained
// group, or "". It searches the text of the batch, because the numbers of these errors are not documented.
func (o *Options) outsideOnlyHint(batch string) string {
	if o.loginDatabase() == "" {
		return ""
	}

	databaseVerbs := []string{"create", "alter", "drop", "restore"}

	var previous sqlcmd.Word
	for word := range sqlcmd.Words(batch) {
		changesDatabase := word.Is("database") && slices.ContainsFunc(databaseVerbs, previous.Is)
		if word.Is("sp_configure") || changesDatabase {
			return "a contained group refuses most changes of databases and of the server's options; " +
				"for those, add --outside"
		}

		previous = word
	}

	return ""
}
