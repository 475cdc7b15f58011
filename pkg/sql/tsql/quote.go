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

// Literal quotes text as a Unicode string literal: ' is doubled. SQL Server takes a backslash before a line break out
// of a literal, together with the break, so these two are doubled as well.
func Literal(text string) string { return "N'" + literalEscaper.Replace(text) + "'" }

var literalEscaper = strings.NewReplacer("'", "''", "\\\n", "\\\\\n\n", "\\\r\n", "\\\\\r\n\r\n")

// inServerCollation gives a text column the server's collation. Names have that collation, and catalog words such
// as type and state have another. That of the groups' views is not documented. Columns of different
// collations cannot be joined or compared (Msg 468).
func inServerCollation(column string) string { return column + " COLLATE DATABASE_DEFAULT" }

// userDatabases are those of people. A database snapshot has a row of its own, and can neither join a
// group nor be backed up.
const userDatabases = "d.database_id > 4 AND d.source_database_id IS NULL"

// recoveryStatusColumn reads a column of sys.database_recovery_status for the database d where the condition holds; CASE keeps the
// view from looking at others.
func recoveryStatusColumn(column, condition string) string {
	return "CASE WHEN " + condition + " THEN (SELECT f." + column +
		" FROM sys.database_recovery_status AS f WHERE f.database_id = d.database_id) END"
}

// Conditions for [recovery].
const (
	// notAutoClose: reading opens a database with AUTO_CLOSE, which clears all cached plans of the server
	// when it closes again.
	// A group has none.
	notAutoClose = "d.is_auto_close_on = 0"
	// notRestoring: a RESTORE locks its database. A reader waits for its end, or makes it fail by a deadlock. What
	// belongs to a group cannot be restored.
	notRestoring = "(d.state <> 1 OR d.replica_id IS NOT NULL)"
	// notRestoringOnPrimary: a secondary also has copies that are RESTORING because their database has left the group.
	notRestoringOnPrimary = "(d.state <> 1 OR d.replica_id IS NOT NULL OR EXISTS (SELECT 1 FROM " +
		"sys.dm_hadr_availability_replica_states AS rs WHERE rs.is_local = 1 AND rs.role <> 1))"
)

// setLockTimeout begins what is read in sessions that stay open for days: each statement from there on
// waits for a lock for five seconds and then fails with 1222. A transaction that a person has forgotten
// would hold up such a session for as long.
const setLockTimeout = "SET LOCK_TIMEOUT 5000"

// Binary writes bytes as a hexadecimal constant; no bytes are 0x.
func Binary(b []byte) string {
	return "0x" + strings.ToUpper(hex.EncodeToString(b))
}

// timeLayout is ISO 8601 with the seven digits of datetime2(7); it does not depend on SET LANGUAGE or DATEFORMAT.
const timeLayout = "2006-01-02T15:04:05.0000000"

// Time writes an instant as the text of a datetime2(7), in UTC, to compare with SYSUTCDATETIME().
func Time(t time.Time) string {
	return "'" + t.UTC().Format(timeLayout) + "'"
}

// dateLiteral writes the yyyymmdd that certificate options take (FG 2.1).
func dateLiteral(t time.Time) string {
	return "'" + t.UTC().Format("20060102") + "'"
}

// batch joins statements, one a line, each with its semicolon.
func batch(statements ...string) string {
	size := 0
	for _, s := range statements {
		size += len(s) + len(";\n")
	}

	var b strings.Builder
	b.Grow(size)

	for _, s := range statements {
		if s == "" {
			continue
		}

		b.WriteString(s)
		b.WriteString(";\n")
	}

	return strings.TrimSuffix(b.String(), "\n")
}

// sqlIf guards one statement by a condition: IF … BEGIN … END works around ALTER and
// DROP AVAILABILITY GROUP (FG 1.3), not around CREATE.
func sqlIf(condition string, statements ...string) string {
	return "IF " + condition + "\nBEGIN\n" + indentBatch(batch(statements...)) + "\nEND"
}

// indentBatch moves the lines of a batch to the right. A line break in a literal or in a name is a user's
// text, and stays as it is.
func indentBatch(text string) string {
	var b strings.Builder
	b.WriteString("  ")

	var closing byte // of the literal or the name that is open
	for i := 0; i < len(text); i++ {
		c := text[i]
		b.WriteByte(c)

		switch {
		case closing == 0 && c == '\n':
			b.WriteString("  ")
		case closing == 0 && c == '\'':
			closing = '\''
		case closing == 0 && c == '[':
			closing = ']'
		case closing == 0 || c != closing:
		case i+1 < len(text) && text[i+1] == closing: // doubled
			b.WriteByte(c)
			i++
		default:
			closing = 0
		}
	}

	return b.String()
}
