package agops

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// describeImportedSettings returns a warning for each setting that an imported database has kept from its source and
// that may cause trouble here. It changes nothing.
func (j *Joining) describeImportedSettings(ctx context.Context) (warnings []string) {
	if !j.Task.Imported || !j.IsSysadmin {
		return nil
	}

	var rows []mssql.Row
	err := j.withSession(ctx, statementTimeout, func(ctx context.Context, conn mssql.Conn) (err error) {
		rows, err = mssql.Rows(conn.Query(ctx, tsql.ImportedDatabase(j.Task.Name)))
		return err
	})
	if err == nil && len(rows) == 0 {
		err = errors.New("SQL Server does not list the database")
	}

	if err != nil {
		return []string{fmt.Sprintf("the settings that the database has kept from its source are unknown: %v", err)}
	}

	settings := rows[0]

	level := settings.Int(tsql.Compatibility)
	newestLevel := settings.Int(tsql.NewestLevel)
	if level < newestLevel {
		warnings = append(warnings, fmt.Sprintf("the compatibility level is %d, and this server offers %d; "+
			"after testing the application with that, run: %s",
			level, newestLevel, tsql.SetCompatibilityManually(j.Task.Name, newestLevel)))
	}

	collation := settings.Text(tsql.OwnCollation)
	serverCollation := settings.Text(tsql.CollationOfServer)
	if collation != "" && !strings.EqualFold(collation, serverCollation) {
		warnings = append(warnings,
			fmt.Sprintf("the collation is %s and the server's is %s, so comparing text with that of a "+
				"temporary table fails (Msg 468); "+
				"declare such columns with COLLATE DATABASE_DEFAULT, or import into a server that is created with "+
				"MSSQL_COLLATION=%[1]s in spec.additionalEnvVars", collation, serverCollation))
	}

	if settings.Int(tsql.FilestreamGroups) > 0 {
		warnings = append(warnings,
			"the database has a FILESTREAM filegroup, which SQL Server on Linux does not support; "+
				"move its data to varbinary(max) columns on the source, and import again")
	}

	if settings.Int(tsql.FullTextCatalogs) > 0 && !settings.Bool(tsql.HasFullText) {
		warnings = append(warnings,
			"the database has full-text catalogs, and the image has no full-text search (Msg 7609); "+
				"use an image with the package mssql-server-fts")
	}

	if count := settings.Int(tsql.WindowsPrincipals); count > 0 {
		warnings = append(warnings,
			fmt.Sprintf("users of Windows accounts and groups (%d) need spec.activeDirectory and "+
				"logins of type Windows; otherwise give their applications SQL logins", count))
	}

	return warnings
}
