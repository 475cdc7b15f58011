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

// typeReal is the type with 32 bits, which arrive as 64.
const typeReal = "REAL"

// formatValue of one value as people read it; NULL is for the caller, an empty string is not NULL.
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

// formatFloat writes a number without an exponent where encoding/json does, with the digits that its type has.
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

// timeLayout shows what a type has and nothing that it has not: a date has no time, only
// datetimeoffset has a zone.
func timeLayout(c mssql.Column, between rune) string {
	const date = "2006-01-02"
	switch c.Type {
	case "DATE":
		return date
	case "TIME":
		return timeOfDayLayout(c.Scale)
	case "DATETIMEOFFSET":
		return date + string(between) + timeOfDayLayout(c.Scale) + "-07:00"
	case "DATETIME2", "SMALLDATETIME":
		return date + string(between) + timeOfDayLayout(c.Scale)
	case "DATETIME":
		return date + string(between) + timeOfDayLayout(3)
	}

	return date + string(between) + "15:04:05.9999999" // a sql_variant does not tell its scale
}

func timeOfDayLayout(scale int) string {
	return strings.TrimSuffix("15:04:05."+strings.Repeat("0", scale), ".")
}

// jsonValue is what encoding/json may write for a value.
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
