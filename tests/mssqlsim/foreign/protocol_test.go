package foreign_test

import (
	"context"
	"math/big"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tds"
)

// echo is a server whose statements test the protocol alone.
type echo struct{ transaction uint64 }

func (echo) Login(_ context.Context, _ *tds.Conn, l tds.Login) (tds.Session, tds.LoginResult, error) {
	if l.Password != "Pässwörd1{}" {
		return nil, tds.LoginResult{}, &tds.LoginError{
			Messages: []tds.Message{{
				Number: 18456,
				Class:  14,
				State:  1,
				Line:   1,
				Text:   "Login failed for user '" + l.User + "'.",
			}},
		}
	}

	return &echo{}, tds.LoginResult{
		Database: "master",
		Language: "us_english",
		Messages: []tds.Message{
			{Number: 5701, State: 2, Line: 1, Text: "Changed database context to 'master'."},
		},
	}, nil
}

func (e *echo) State() tds.SessionState {
	return tds.SessionState{Database: "master", Transaction: e.transaction}
}
func (e *echo) Reset(context.Context, bool) { e.transaction = 0 }
func (e *echo) Close()                      {}

var at = time.Date(2026, 11, 29, 23, 5, 7, 123_000_000, time.UTC)

func everyType() ([]tds.Column, []sqltypes.Value, []any) {
	lsn, _ := sqltypes.NewDecimal(sqltypes.TLSN, new(big.Int).SetUint64(37_000_000_008_000_001))
	long := strings.Repeat("ä€", 9000)
	rows := []struct {
		name string
		typ  sqltypes.Type
		v    sqltypes.Value
		want any
	}{
		{name: "bit", typ: sqltypes.TBit, v: sqltypes.NewBit(true), want: true},
		{name: "tinyint", typ: sqltypes.TTinyInt, v: sqltypes.NewTinyInt(9), want: 9.0},
		{name: "smallint", typ: sqltypes.TSmallInt, v: sqltypes.NewSmallInt(-9), want: -9.0},
		{name: "int", typ: sqltypes.TInt, v: sqltypes.NewInt(-70000), want: -70000.0},
		{name: "bigint", typ: sqltypes.TBigInt, v: sqltypes.NewBigInt(1 << 40), want: "1099511627776"},
		{name: "float", typ: sqltypes.TFloat, v: sqltypes.NewFloat(1.5), want: 1.5},
		{name: "numeric", typ: sqltypes.TNumeric(9, 2), v: mustDecimal(-1234), want: -12.34},
		{name: "lsn", typ: sqltypes.TLSN, v: lsn, want: 37_000_000_008_000_001.0},
		{
			name: "nvarchar",
			typ:  sqltypes.TNVarChar(60),
			v:    sqltypes.NewNVarChar("NOT SYNCHRONIZING ä"),
			want: "NOT SYNCHRONIZING ä",
		},
		{name: "varchar", typ: sqltypes.TVarChar(60), v: sqltypes.NewVarChar("ä€"), want: "ä€"},
		{name: "max", typ: sqltypes.TNVarCharMax, v: sqltypes.NewNVarChar(long), want: long},
		{name: "xml", typ: sqltypes.TXML, v: sqltypes.NewText(sqltypes.TXML, "<a/>"), want: "<a/>"},
		{name: "varbinary", typ: sqltypes.TVarBinary(4), v: sqltypes.NewBinary([]byte{0, 255}), want: "0x00ff"},
		{
			name: "guid",
			typ:  sqltypes.TGUID,
			v:    sqltypes.NewGUID([16]byte{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16}),
			want: "01020304-0506-0708-090A-0B0C0D0E0F10",
		},
		{name: "datetime", typ: sqltypes.TDateTime, v: sqltypes.NewDateTime(at), want: "2026-11-29T23:05:07.123Z"},
		{name: "datetime2", typ: sqltypes.TDateTime2, v: sqltypes.NewDateTime2(at), want: "2026-11-29T23:05:07.123Z"},
		{name: "date", typ: sqltypes.TDate, v: sqltypes.NewTime(sqltypes.TDate, at), want: "2026-11-29T00:00:00.000Z"},
		{
			name: "datetimeoffset",
			typ:  sqltypes.TDateTimeOffset,
			v:    sqltypes.NewTime(sqltypes.TDateTimeOffset, at.In(time.FixedZone("", 3600))),
			want: "2026-11-29T23:05:07.123Z",
		},
		{
			name: "variant of text",
			typ:  sqltypes.TVariant,
			v:    sqltypes.NewNVarChar("Developer").AsVariant(),
			want: "Developer",
		},
		{name: "variant of int", typ: sqltypes.TVariant, v: sqltypes.NewInt(1).AsVariant(), want: 1.0},
		{name: "null", typ: sqltypes.TNVarChar(9), v: sqltypes.Null(sqltypes.TNVarChar(9)), want: nil},
		{name: "null of max", typ: sqltypes.TNVarCharMax, v: sqltypes.Null(sqltypes.TNVarCharMax), want: nil},
		{name: "null variant", typ: sqltypes.TVariant, v: sqltypes.Null(sqltypes.TVariant), want: nil},
	}
	var columns []tds.Column

	var values []sqltypes.Value
	var want []any
	for _, r := range rows {
		columns = append(columns, tds.Column{Name: r.name, Type: r.typ, Nullable: true})
		values = append(values, r.v)
		want = append(want, r.want)
	}

	return columns, values, want
}

func mustDecimal(n int64) sqltypes.Value {
	v, err := sqltypes.NewDecimal(sqltypes.TNumeric(9, 2), big.NewInt(n))
	if err != nil {
		panic(err) // the test's own constant
	}

	return v
}

func (e *echo) Execute(ctx context.Context, r tds.Request, out *tds.Response) {
	text := strings.TrimSpace(r.SQL + r.Proc)
	switch {
	case text == "SELECT types":
		columns, values, _ := everyType()
		_ = out.Columns(columns)
		_ = out.Row(values)
		_ = out.Row(values)
		_ = out.Done(tds.Done{Count: 2, Counted: true, Command: 0xC1})
	case strings.HasPrefix(text, "SELECT params"):
		var columns []tds.Column
		var values []sqltypes.Value
		for _, p := range r.Params {
			columns = append(columns, tds.Column{Name: p.Name, Type: p.Type, Nullable: true})
			values = append(values, p.Value)
		}

		_ = out.Columns(columns)
		_ = out.Row(values)
		_ = out.Done(tds.Done{Count: 1, Counted: true, Command: 0xC1})
	case text == "sp_out":
		_ = out.Done(tds.Done{})
		_ = out.ReturnStatus(0)
		_ = out.ReturnValue(tds.Param{Name: "@o", Type: sqltypes.TInt, Value: sqltypes.NewInt(42)})
	case strings.Contains(text, "BEGIN TRAN"):
		e.transaction = 7
	case strings.Contains(text, "COMMIT"), strings.Contains(text, "ROLLBACK"):
		e.transaction = 0
	case text == "SELECT transaction":
		_ = out.Columns([]tds.Column{{Name: "n", Type: sqltypes.TInt}})
		_ = out.Row([]sqltypes.Value{sqltypes.NewInt(int32(e.transaction))})
		_ = out.Done(tds.Done{Count: 1, Counted: true, Command: 0xC1})
	case text == "WAIT":
		<-ctx.Done()
	case strings.HasPrefix(text, "set "): // tedious sets its options after the login
		_ = out.Done(tds.Done{})
	default:
		_ = out.Message(tds.Message{Number: 41145, Class: 10, State: 1, Line: 1, Text: "informational"})
		_ = out.Message(tds.Message{
			Number: 102,
			Class:  15,
			State:  1,
			Line:   1,
			Text:   "Incorrect syntax near '" + text + "'.",
		})
		_ = out.Done(tds.Done{})
	}
}

func startEcho(t *testing.T) target {
	t.Helper()

	cert, err := tds.SelfSigned(time.Now(), "localhost", "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() {
		done <- tds.NewServer(echo{}, tds.Config{
			Certificate: cert,
			ServerName:  func() string { return "mssql-0" },
			Version:     [4]byte{16, 0, 0x10, 0x45},
			Log:         func(s string) { t.Log(s) },
		}).Serve(ctx, l)
	}()
	t.Cleanup(func() { cancel(); <-done })

	return targetOf(t, l.Addr().String(), "sa", "Pässwörd1{}")
}

func TestTedious_Protocol(t *testing.T) {
	t.Parallel()
	to := startEcho(t)

	answers := node(t, to,
		step{How: "batch", SQL: "SELECT types"},
		step{
			SQL: "SELECT params",
			Params: []param{
				{Name: "a", Type: "Int", Value: 7, Output: false},
				{Name: "b", Type: "NVarChar", Value: "ä€", Output: false},
				{Name: "c", Type: "Bit", Value: true, Output: false},
				{Name: "d", Type: "Float", Value: 2.5, Output: false},
				{Name: "e", Type: "DateTime2", Value: "2026-11-29T23:05:07.123Z", Output: false},
				{Name: "f", Type: "VarChar", Value: nil, Output: false},
				{Name: "g", Type: "UniqueIdentifier", Value: "01020304-0506-0708-090A-0B0C0D0E0F10", Output: false},
			},
		},
		step{How: "prepared", SQL: "SELECT params", Params: []param{{Name: "a", Type: "Int", Value: 8, Output: false}}},
		step{How: "proc", Proc: "sp_out", Params: []param{{Name: "o", Type: "Int", Value: nil, Output: true}}},
		step{How: "begin"},
		step{SQL: "SELECT transaction"},
		step{How: "commit"},
		step{SQL: "SELECT transaction"},
		step{How: "begin"},
		step{How: "reset"},
		step{SQL: "SELECT transaction"},
		step{How: "batch", SQL: "nonsense"},
		step{How: "cancel", SQL: "WAIT"},
		step{How: "batch", SQL: "SELECT transaction"},
	)
	_, _, want := everyType()
	if diff := cmp.Diff([][]any{want, want}, answers[0].Rows); diff != "" {
		t.Errorf("types (-want +got):\n%.2000s", diff)
	}

	if diff := cmp.Diff([]any{
		7.0, "ä€", true, 2.5, "2026-11-29T23:05:07.123Z", nil, "01020304-0506-0708-090A-0B0C0D0E0F10",
	}, answers[1].Rows[0]); diff != "" {
		t.Errorf("parameters (-want +got):\n%s", diff)
	}

	if diff := cmp.Diff([][]any{{8.0}}, answers[2].Rows); diff != "" {
		t.Errorf("prepared (-want +got):\n%s", diff)
	}

	if diff := cmp.Diff(map[string]any{"o": 42.0}, answers[3].Outputs); diff != "" {
		t.Errorf("outputs (-want +got):\n%s", diff)
	}

	for i, want := range map[int]float64{5: 7, 7: 0, 10: 0, 13: 0} {
		if diff := cmp.Diff([][]any{{want}}, answers[i].Rows); diff != "" {
			t.Errorf("transaction at step %d (-want +got):\n%s", i, diff)
		}
	}

	e := answers[11]
	switch {
	case len(e.Errors) != 1:
		t.Errorf("want one error, got %+v", e.Errors)
	case e.Errors[0].Number != 102:
		t.Errorf("want error 102, got %+v", e.Errors)
	case e.Errors[0].Class != 15:
		t.Errorf("want class 15, got %+v", e.Errors)
	case len(e.Infos) != 1:
		t.Errorf("want one message, got %+v", e.Infos)
	case e.Infos[0].Number != 41145:
		t.Errorf("want message 41145, got %+v", e.Infos)
	}

	if e := answers[12]; len(e.Errors) != 1 || e.Errors[0].Code != "ECANCEL" {
		t.Errorf("a cancelled request ended in %+v", e.Errors)
	}
}

func TestFreeTDS_Protocol(t *testing.T) {
	t.Parallel()

	for _, encrypt := range []bool{true, false} {
		name := "plain"
		if encrypt {
			name = "over TLS"
		}

		t.Run(name, func(t *testing.T) {
			t.Parallel()
			to := startEcho(t)
			to.Encrypt = encrypt

			out := tsql(t, to, "SELECT types\nGO\nnonsense\nGO\nSELECT transaction\nGO\n")
			for _, want := range []string{
				"1\t9\t-9\t-70000\t1099511627776\t1.5\t-12.34\t37000000008000001\tNOT SYNCHRONIZING ä\tä€\t",
				"01020304-0506-0708-090A-0B0C0D0E0F10",
				"Developer\t1\tNULL\tNULL\tNULL",
				"Msg 102 (severity 15, state 1) from mssql-0 Line 1:",
				"Incorrect syntax near 'nonsense'.",
			} {
				if !strings.Contains(out, want) {
					t.Errorf("%q is missing from the output:\n%.3000s", want, out)
				}
			}
		})
	}
}
