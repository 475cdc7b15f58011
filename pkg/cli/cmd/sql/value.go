package sql

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// typeReal is SQL Server's 32-bit floating-point type. The driver returns its values as float64.
const typeReal = "REAL"

// formatValue returns a value as text for people to read. It returns "NULL" for nil, so a caller that must tell NULL
// from that text checks for nil itself.
func formatValue(v any, c mssql.Column) string {
	switch v := v.(type) {
	case nil:
		return "NULL"
	case []byte:
		return "0x" + strings.ToUpper(hex.EncodeToString(v))
	case time.Time:
		return v.Format(timeLayout(c, ' '))
	case bool:
		if v {
			return "1"
		}

		return "0"
	case float64:
		return formatFloat(v, c.Type)
	case json.Number:
		return v.String()
	}

	return fmt.Sprint(v)
}

// formatFloat formats a number with the precision of its SQL type. Like encoding/json, it uses an exponent only for
// very small and very large numbers.
func formatFloat(v float64, typ string) string {
	bits := 64
	format := byte('f')

	if typ == typeReal {
		bits = 32
	}

	if size := math.Abs(v); size != 0 && (size < 1e-6 || size >= 1e21) {
		format = 'e'
	}

	return strconv.FormatFloat(v, format, -1, bits)
}

// timeLayout returns the layout that shows exactly the parts that the column's type has: a date has no time, and only
// datetimeoffset has a zone. The separator stands between date and time.
func timeLayout(c mssql.Column, separator rune) string {
	const date = "2006-01-02"
	switch c.Type {
	case "DATE":
		return date
	case "TIME":
		return timeOfDayLayout(c.Scale)
	case "DATETIMEOFFSET":
		return date + string(separator) + timeOfDayLayout(c.Scale) + "-07:00"
	case "DATETIME2", "SMALLDATETIME":
		return date + string(separator) + timeOfDayLayout(c.Scale)
	case "DATETIME":
		return date + string(separator) + timeOfDayLayout(3)
	}

	return date + string(separator) + "15:04:05.9999999" // a sql_variant does not tell its scale
}

// timeOfDayLayout returns the layout of a time of day with scale digits after the seconds.
func timeOfDayLayout(scale int) string {
	return strings.TrimSuffix("15:04:05."+strings.Repeat("0", scale), ".")
}

// jsonValue converts a value of a column to the value that encoding/json is to write for it.
func jsonValue(v any, c mssql.Column) any {
	switch v := v.(type) {
	case []byte:
		return formatValue(v, c)
	case time.Time:
		return v.Format(timeLayout(c, 'T'))
	case float64:
		if c.Type == typeReal {
			return float32(v)
		}
	}

	return v
}
