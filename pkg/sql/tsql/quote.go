package tsql

import (
	"encoding/hex"
	"strings"
	"time"
)

// Ident quotes a name as a bracketed identifier: ] is doubled (FG 1.3).
func Ident(name string) string {
	return "[" + strings.ReplaceAll(name, "]", "]]") + "]"
}

// Literal quotes text as a Unicode string literal, in which ' is doubled. SQL Server removes a backslash and a
// following line break from a literal, so such a pair is doubled as well.
func Literal(text string) string { return "N'" + literalEscaper.Replace(text) + "'" }

var literalEscaper = strings.NewReplacer("'", "''", "\\\n", "\\\\\n\n", "\\\r\n", "\\\\\r\n\r\n")

// inServerCollation returns an expression that converts a text column to the server's collation. Columns of different
// collations cannot be joined or compared (Msg 468), and the catalog mixes them. For example, names have the server's
// collation, while type and state have another, and that of the views about groups is not documented.
func inServerCollation(column string) string { return column + " COLLATE DATABASE_DEFAULT" }

// isUserDatabase is the condition that the database d is a user database. It excludes database snapshots, which can
// neither join a group nor be backed up.
const isUserDatabase = "d.database_id > 4 AND d.source_database_id IS NULL"

// recoveryStatusColumn returns a T-SQL expression that reads one column of sys.database_recovery_status. It is for a
// query that has sys.databases under the alias d. Reading that view can open a database or wait for it. So the
// expression reads it only for databases that meet the condition, and is NULL for the others.
func recoveryStatusColumn(column, condition string) string {
	return "CASE WHEN " + condition + " THEN (SELECT f." + column +
		" FROM sys.database_recovery_status AS f WHERE f.database_id = d.database_id) END"
}

// Conditions for [recoveryStatusColumn].
const (
	// notAutoClose excludes databases with AUTO_CLOSE. Reading opens such a database, and closing it again clears all
	// cached plans of the server. No database in a group has the option.
	notAutoClose = "d.is_auto_close_on = 0"
	// notRestoring excludes databases that a RESTORE may have locked. A reader would wait for the restore to end, or
	// make it fail by a deadlock. A database in a group cannot be restored, so it is included.
	notRestoring = "(d.state <> 1 OR d.replica_id IS NOT NULL)"
	// notRestoringOnPrimary is like notRestoring, but excludes nothing on a replica that is not the primary. Such a
	// replica also has copies that are RESTORING because their database has left the group.
	notRestoringOnPrimary = "(d.state <> 1 OR d.replica_id IS NOT NULL OR EXISTS (SELECT 1 FROM " +
		"sys.dm_hadr_availability_replica_states AS rs WHERE rs.is_local = 1 AND rs.role <> 1))"
)

// setLockTimeout makes each later statement of the session fail with error 1222 after it has waited five seconds for a
// lock. It begins the batches of sessions that stay open for days, which a user's forgotten transaction would otherwise
// block indefinitely.
const setLockTimeout = "SET LOCK_TIMEOUT 5000"

// Binary returns bytes as a hexadecimal constant. For no bytes, that is 0x.
func Binary(b []byte) string {
	return "0x" + strings.ToUpper(hex.EncodeToString(b))
}

// timeLayout is ISO 8601 with the seven digits of datetime2(7); it does not depend on SET LANGUAGE or DATEFORMAT.
const timeLayout = "2006-01-02T15:04:05.0000000"

// Time writes an instant as the text of a datetime2(7), in UTC, to compare with SYSUTCDATETIME().
func Time(t time.Time) string {
	return "'" + t.UTC().Format(timeLayout) + "'"
}

// dateLiteral returns a date in the form 'yyyymmdd', which the options of a certificate take (FG 2.1).
func dateLiteral(t time.Time) string {
	return "'" + t.UTC().Format("20060102") + "'"
}

// batch joins statements into one batch, each on its own line and with a semicolon. It skips empty statements, and
// drops the name of one that is a batch itself.
func batch(statements ...string) string {
	size := 0
	for _, statement := range statements {
		size += len(statement) + len(";\n")
	}

	var b strings.Builder
	b.Grow(size)

	for _, statement := range statements {
		if statement == "" {
			continue
		}

		b.WriteString(WithoutName(statement))
		b.WriteString(";\n")
	}

	return strings.TrimSuffix(b.String(), "\n")
}

// sqlIf returns an IF … BEGIN … END block that runs the statements if the condition holds. ALTER and DROP AVAILABILITY
// GROUP work inside such a block, but CREATE does not (FG 1.3).
func sqlIf(condition string, statements ...string) string {
	return "IF " + condition + "\nBEGIN\n" + indentBatch(batch(statements...)) + "\nEND"
}

// indentBatch indents each line of a batch by two spaces. A line break inside a literal or a bracketed name is part of
// a user's text, and is not changed.
func indentBatch(text string) string {
	var b strings.Builder
	b.WriteString("  ")

	var closing byte // the character that ends the open literal or name, or 0 outside of one
	for i := 0; i < len(text); i++ {
		char := text[i]
		b.WriteByte(char)

		switch {
		case closing == 0 && char == '\n':
			b.WriteString("  ")
		case closing == 0 && char == '\'':
			closing = '\''
		case closing == 0 && char == '[':
			closing = ']'
		case closing == 0 || char != closing: // an ordinary character
		case i+1 < len(text) && text[i+1] == closing: // a doubled quote or bracket ends nothing
			b.WriteByte(char)
			i++
		default:
			closing = 0
		}
	}

	return b.String()
}
