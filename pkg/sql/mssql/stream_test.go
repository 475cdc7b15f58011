package mssql_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tds"
)

// recordingSink notes an answer in its order. It hands on each notice, where there is a channel for it.
type recordingSink struct {
	all     []string
	notices chan string
}

func (h *recordingSink) add(format string, args ...any) error {
	h.all = append(h.all, fmt.Sprintf(format, args...))
	return nil
}
func (h *recordingSink) Columns(c []mssql.Column) error { return h.add("columns %s", c[0].Name) }
func (h *recordingSink) Row(r []any) error              { return h.add("row %v", r[0]) }
func (h *recordingSink) End() error                     { return h.add("end") }
func (h *recordingSink) Affected(n int64) error         { return h.add("affected %d", n) }
func (h *recordingSink) Notice(n mssql.Notice) error {
	if h.notices != nil {
		h.notices <- n.Text
	}

	return h.add("%s", n.Text)
}

func stream(t *testing.T, c mssql.Conn, batch string, into mssql.Sink) error {
	t.Helper()

	s, ok := c.(mssql.Streamer)
	if !ok {
		t.Fatalf("%T is no Streamer", c)
	}

	return s.Stream(within(t, 5*time.Second), batch, into)
}

// row answers with a row, and with the end of its result set if it is the last.
func row(out *tds.Response, n int32, first, last bool) {
	if first {
		_ = out.Columns([]tds.Column{{Name: "n", Type: sqltypes.TInt}})
	}

	_ = out.Row([]sqltypes.Value{sqltypes.NewInt(n)})
	if last {
		_ = out.Done(tds.Done{Count: int64(n), Counted: true})
	}
}

// sendProgressMessages sends messages.
func sendProgressMessages(out *tds.Response, from, to int) {
	for i := from; i <= to; i++ {
		_ = out.Message(tds.Message{Number: 3211, Text: percent(i)})
	}
}

func percent(i int) string { return fmt.Sprintf("%d percent", i) }

func percents(from, to int) []string {
	var all []string
	for i := from; i <= to; i++ {
		all = append(all, percent(i))
	}

	return all
}

func TestStream_HandsOverWhatComesInTheServersOrder(t *testing.T) {
	t.Parallel()
	shown := make(chan string, 100)
	address, login := serve(t, handler{
		"SELECT; BACKUP": func(ctx context.Context, out *tds.Response) {
			row(out, 1, true, true)
			sendProgressMessages(out, 1, 1)
			_ = out.Flush()

			select { // the rest is sent only when the first message is shown
			case <-shown:
			case <-ctx.Done():
				return
			}

			sendProgressMessages(out, 2, 20)
			_ = out.Done(tds.Done{})
		},
		"STATISTICS": func(_ context.Context, out *tds.Response) {
			row(out, 1, true, false)
			sendProgressMessages(out, 1, 20)
			row(out, 2, false, true)
			sendProgressMessages(out, 21, 40)
			row(out, 1, true, true)
		},
		"INSERT": func(_ context.Context, out *tds.Response) {
			_ = out.Done(tds.Done{Count: 7, Counted: true, Command: 0xC3})
			row(out, 1, true, true)
			_ = out.Done(tds.Done{Count: 8, Counted: true, Command: 0xC3})
		},
		"FAILS": func(_ context.Context, out *tds.Response) {
			row(out, 1, true, true)
			_ = out.Message(tds.Message{Number: 208, Class: 16, Text: "no such table"})
			_ = out.Done(tds.Done{})
			sendProgressMessages(out, 1, 1)
			_ = out.Done(tds.Done{})
		},
		"KILLED": func(_ context.Context, out *tds.Response) {
			row(out, 1, true, true)
			sendProgressMessages(out, 1, 20)
			_ = out.Message(tds.Message{Number: 596, Class: 21, Text: "killed"})
			_ = out.Done(tds.Done{})
		},
	})

	c := dial(t, address, login)
	one := []string{"columns n", "row 1", "end"}
	for _, tc := range []struct {
		batch  string
		want   [][]string
		number int32
	}{
		{batch: "SELECT; BACKUP", want: [][]string{one, percents(1, 20)}, number: 0},
		{
			batch:  "STATISTICS",
			want:   [][]string{{"columns n", "row 1", "row 2", "end"}, percents(1, 40), one},
			number: 0,
		},
		{batch: "INSERT", want: [][]string{{"affected 7"}, one, {"affected 8"}}, number: 0},
		{batch: "FAILS", want: [][]string{one, {"no such table"}, percents(1, 1)}, number: 208},
		{batch: "NOTHING", want: nil, number: 0},
		{batch: "KILLED", want: [][]string{one, percents(1, 20), {"killed"}}, number: 596}, // ends the session
	} {
		got := &recordingSink{notices: shown}

		err := stream(t, c, tc.batch+" it", got)
		if e := mssql.AsError(err); (e == nil) != (tc.number == 0) || (e != nil && e.Number != tc.number) {
			t.Errorf("%s: %v", tc.batch, err)
		}

		var want []string
		for _, w := range tc.want {
			want = append(want, w...)
		}

		if d := cmp.Diff(want, got.all); d != "" {
			t.Errorf("%s (-want +got)\n%s", tc.batch, d)
		}
	}
}

func TestStream_EndsWhenTheConnectionIsLost(t *testing.T) {
	t.Parallel()
	lost := errors.New("the server is gone")

	address, login := serve(t, handler{
		"REBUILD": func(_ context.Context, out *tds.Response) { out.Abort(lost) },
		"SELECT": func(_ context.Context, out *tds.Response) {
			row(out, 1, true, false)
			_ = out.Flush()
			out.Abort(lost)
		},
		"BACKUP": func(_ context.Context, out *tds.Response) {
			row(out, 1, true, true)
			sendProgressMessages(out, 1, 20)
			_ = out.Flush()
			out.Abort(lost)
		},
	})
	for batch, want := range map[string][]string{
		"REBUILD": nil,
		"SELECT":  {"columns n", "row 1"},
		"BACKUP":  append([]string{"columns n", "row 1", "end"}, percents(1, 20)...),
	} {
		got := &recordingSink{}

		err := stream(t, dial(t, address, login), batch+" it", got)
		if e := mssql.AsError(err); e == nil || e.Kind != ag.ErrTimeout || !strings.Contains(e.Message, "lost") {
			t.Errorf("%s: %v", batch, err)
		}

		if d := cmp.Diff(want, got.all); d != "" {
			t.Errorf("%s (-want +got)\n%s", batch, d)
		}
	}
}

func TestStream_LeavesAUsableSessionWhenItEndsEarly(t *testing.T) {
	t.Parallel()
	address, login := serve(t, handler{"BACKUP": func(ctx context.Context, out *tds.Response) {
		row(out, 1, true, true)
		sendProgressMessages(out, 1, 1)
		_ = out.Flush()
		<-ctx.Done() // only an attention ends it
	}})

	c := dial(t, address, login)
	full := errors.New("the disk is full")
	if err := stream(t, c, "BACKUP it", &failingSink{err: full}); !errors.Is(err, full) {
		t.Errorf("the sink failed: %v", err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	if err := c.(mssql.Streamer).Stream(ctx, "BACKUP it", &failingSink{end: cancel}); mssql.AsError(err) == nil ||
		errors.Is(err, full) {
		t.Errorf("interrupted: %v", err)
	}

	if err := stream(t, c, "SELECT it", &recordingSink{}); err != nil {
		t.Errorf("the session is of no use: %v", err)
	}
}

// failingSink fails or interrupts at the first notice.
type failingSink struct {
	recordingSink
	err error
	end func()
}

func (b *failingSink) Notice(mssql.Notice) error {
	if b.end != nil {
		b.end()
	}

	return b.err
}
