package mssql

import (
	"context"
	"time"
)

// Conn is one session with SQL Server. It is never pooled or reset without the caller's knowledge, so its session
// context and SET options persist, and all of its readings of the clock come from one server. It is not safe for
// concurrent use.
type Conn interface {
	// Query runs one batch and reads its whole response, so that the session can be used again after an error. The
	// error has all error messages of the batch. The result sets that came before the first one are returned with it.
	Query(ctx context.Context, batch string) ([]Result, error)
	// Exec runs one batch and drops its results.
	Exec(ctx context.Context, batch string) error
	// Close ends the session.
	Close() error
}

// Result is one result set.
type Result struct {
	Columns []string
	Rows    [][]any
}

// Row gives access to the values of one row by column name. A missing column and NULL read as the zero value.
type Row struct {
	columns []string
	values  []any
}

// Row returns row i.
func (r Result) Row(i int) Row { return Row{columns: r.Columns, values: r.Rows[i]} }

// All lists the rows.
func (r Result) All() []Row {
	rows := make([]Row, len(r.Rows))
	for i := range r.Rows {
		rows[i] = r.Row(i)
	}

	return rows
}

// Rows returns the rows of the first result set, or none after an error. It is made to wrap a query, as in
// Rows(conn.Query(ctx, batch)).
func Rows(results []Result, err error) ([]Row, error) {
	if err != nil || len(results) == 0 {
		return nil, err
	}

	return results[0].All(), nil
}

// FirstRow returns the first row of the first result set, or nil if there is none or the query has failed. It is made
// to wrap a query, as in FirstRow(conn.Query(ctx, batch)).
func FirstRow(results []Result, err error) (*Row, error) {
	if err != nil || len(results) == 0 || len(results[0].Rows) == 0 {
		return nil, err
	}

	return new(results[0].Row(0)), nil
}

// valueOf returns the value in the named column, or nil for NULL and for a missing column.
func (r Row) valueOf(column string) any {
	for i, name := range r.columns {
		if name == column && i < len(r.values) {
			return r.values[i]
		}
	}

	return nil
}

// Null reports whether the value is NULL or the column is missing.
func (r Row) Null(column string) bool { return r.valueOf(column) == nil }

// Text returns the value of a character column.
func (r Row) Text(column string) string {
	switch v := r.valueOf(column).(type) {
	case string:
		return v
	case []byte:
		return string(v)
	}

	return ""
}

// Int returns the value of an integer or bit column.
func (r Row) Int(column string) int64 {
	switch v := r.valueOf(column).(type) {
	case int64:
		return v
	case int:
		return int64(v)
	case int32:
		return int64(v)
	case bool:
		if v {
			return 1
		}
	}

	return 0
}

// Bool reports whether the value of a bit or integer column is not zero.
func (r Row) Bool(column string) bool { return r.Int(column) != 0 }

// Bytes returns the value of a binary column.
func (r Row) Bytes(column string) []byte {
	b, _ := r.valueOf(column).([]byte)
	return b
}

// Time returns the value of a date column, in UTC.
func (r Row) Time(column string) time.Time {
	t, _ := r.valueOf(column).(time.Time)
	return t
}

// EnumValue translates a numeric code in a column to its name, by using the code as an index into names
// (such as ag.Roles).
// For NULL and for a code that is not in the list it returns "", which means unknown.
func EnumValue[T ~string](row Row, column string, names []T) T {
	code := row.Int(column)
	if row.Null(column) || code < 0 || code >= int64(len(names)) {
		return ""
	}

	return names[code]
}
