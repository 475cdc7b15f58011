package agops

import (
	"context"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// describeImportedSettings names what a database has kept from the server that it was imported from. It
// changes nothing.
func (j *Joining) describeImportedSettings(ctx context.Context) (out []string) {
	if !j.Task.Imported || !j.Sysadmin {
		return nil
	}

	var rows []mssql.Row
	err := j.withSession(ctx, statementTimeout, func(ctx context.Context, conn mssql.Conn) (err error) {
		rows, err = mssql.Rows(conn.Query(ctx, tsql.ImportedDatabase(j.Task.Name)))
		return err
	})
	if err != nil || len(rows) == 0 {
		return []string{fmt.Sprintf("the settings that the database has kept from its source are unknown: %v", err)}
	}

	d := rows[0]
	if has, newest := d.Int(tsql.Compatibility), d.Int(tsql.NewestLevel); has < newest {
		out = append(out, fmt.Sprintf("the compatibility level is %d, and this server offers %d; "+
			"after testing the application with that, run: %s",
			has, newest, tsql.SetCompatibilityManually(j.Task.Name, newest)))
	}

	if has, server := d.Text(tsql.OwnCollation), d.Text(tsql.CollationOfServer); has != "" &&
		!strings.EqualFold(has, server) {
		out = append(out, fmt.Sprintf("the collation is %s and the server's is %s, so comparing text with that of a "+
			"temporary table fails (Msg 468); "+
			"declare such columns with COLLATE DATABASE_DEFAULT, or import into a server that is created with "+
			"MSSQL_COLLATION=%[1]s in spec.additionalEnvVars", has, server))
	}

	if d.Int(tsql.FilestreamGroups) > 0 {
		out = append(out, "the database has a FILESTREAM filegroup, which SQL Server on Linux does not support; "+
			"move its data to varbinary(max) columns on the source, and import again")
	}

	if d.Int(tsql.FullTextCatalogs) > 0 && !d.Bool(tsql.HasFullText) {
		out = append(out,
			"the database has full-text catalogs, and the image has no full-text search (Msg 7609); "+
				"use an image with the package mssql-server-fts")
	}

	if n := d.Int(tsql.WindowsPrincipals); n > 0 {
		out = append(out, fmt.Sprintf("users of Windows accounts and groups (%d) need spec.activeDirectory and "+
			"logins of type Windows; otherwise give their applications SQL logins", n))
	}

	return out
}
