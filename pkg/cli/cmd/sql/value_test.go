package sql

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

func TestValue_FloatsAreReadable(t *testing.T) {
	t.Parallel()

	for _, tc := range []struct {
		v            float64
		typ          string
		text, inJSON string
	}{
		{v: 1234567.5, typ: "FLOAT", text: "1234567.5", inJSON: "1234567.5"},
		{v: -1e20, typ: "FLOAT", text: "-100000000000000000000", inJSON: "-100000000000000000000"},
		{v: 0.1, typ: "FLOAT", text: "0.1", inJSON: "0.1"},
		{v: 0, typ: "FLOAT", text: "0", inJSON: "0"},
		{v: 1.5e-7, typ: "FLOAT", text: "1.5e-07", inJSON: "1.5e-7"},
		{v: 2e21, typ: "FLOAT", text: "2e+21", inJSON: "2e+21"},
		{v: float64(float32(0.1)), typ: "REAL", text: "0.1", inJSON: "0.1"},
		{v: float64(float32(16777216)), typ: "REAL", text: "16777216", inJSON: "16777216"},
		{v: float64(float32(3.4e38)), typ: "REAL", text: "3.4e+38", inJSON: "3.4e+38"},
	} {
		if got := formatValue(tc.v, col("", tc.typ)); got != tc.text {
			t.Errorf("%s %g as text: %s, want %s", tc.typ, tc.v, got, tc.text)
		}

		if got, err := json.Marshal(jsonValue(tc.v, col("", tc.typ))); err != nil || string(got) != tc.inJSON {
			t.Errorf("%s %g in JSON: %s, %v, want %s", tc.typ, tc.v, got, err, tc.inJSON)
		}
	}
}

func TestValue_TimesHaveTheDigitsOfTheirColumn(t *testing.T) {
	t.Parallel()

	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for c, want := range map[mssql.Column]string{
		{Type: "DATETIME2", Scale: 3}:      "2026-01-02 03:04:05.000",
		{Type: "DATETIME2"}:                "2026-01-02 03:04:05",
		{Type: "DATETIME"}:                 "2026-01-02 03:04:05.000",
		{Type: "SMALLDATETIME"}:            "2026-01-02 03:04:05",
		{Type: "TIME", Scale: 7}:           "03:04:05.0000000",
		{Type: "DATETIMEOFFSET", Scale: 1}: "2026-01-02 03:04:05.0+00:00",
	} {
		if got := formatValue(at, c); got != want {
			t.Errorf("%v: %s", c, got)
		}
	}
}
