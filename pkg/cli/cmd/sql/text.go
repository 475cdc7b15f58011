package sql

import (
	"bufio"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// looked is how many rows decide the widths of the columns, and widest how long a value may be that counts. Later and
// longer ones shift their own line only.
const (
	looked = 1000
	widest = 256
)

// textWriter aligns the columns under their names.
type textWriter struct {
	talk
	w       *bufio.Writer
	columns []mssql.Column
	rows    [][]any
	widths  []int
	count   int
}

func (t *textWriter) Columns(c []mssql.Column) error {
	if err := t.received(); err != nil {
		return err
	}

	t.columns = c
	t.rows = nil
	t.widths = nil
	t.count = 0

	return nil
}

func (t *textWriter) Row(row []any) error {
	t.count++
	if t.widths != nil {
		return t.line(row)
	}

	t.rows = append(t.rows, row)
	if len(t.rows) == looked {
		return t.begin()
	}

	return nil
}

// begin decides the widths and writes the head and the rows seen so far.
func (t *textWriter) begin() error {
	t.widths = make([]int, len(t.columns))

	head := make([]any, len(t.columns))
	rule := make([]any, len(t.columns))
	for i, c := range t.columns {
		t.widths[i] = utf8.RuneCountInString(oneLine(c.Name, c))
		head[i] = c.Name
		for _, row := range t.rows {
			if n := utf8.RuneCountInString(oneLine(row[i], c)); n <= widest {
				t.widths[i] = max(t.widths[i], n)
			}
		}

		rule[i] = strings.Repeat("-", max(t.widths[i], 1))
	}

	for _, row := range append([][]any{head, rule}, t.rows...) {
		if err := t.line(row); err != nil {
			return err
		}
	}

	t.rows = nil

	return nil
}

// received writes the rows of a result set that did not come to its end.
func (t *textWriter) received() error {
	if len(t.rows) == 0 {
		return nil
	}

	return t.begin()
}

var breaksAsSpaces = strings.NewReplacer("\r\n", " ", "\n", " ", "\r", " ", "\t", " ")

func oneLine(v any, c mssql.Column) string {
	return iostreams.EscapeLine(breaksAsSpaces.Replace(text(v, c)))
}

func (t *textWriter) line(row []any) error {
	for i, v := range row {
		cell := oneLine(v, t.columns[i])
		fill := ""
		if i < len(row)-1 {
			fill = strings.Repeat(" ", max(t.widths[i]-utf8.RuneCountInString(cell), 0)) + "  "
		}

		if v == nil { // NULL is no text that reads NULL
			cell = iostreams.Paint(t.s.ColorOut(), iostreams.StyleDim, cell)
		}

		if _, err := t.w.WriteString(cell + fill); err != nil {
			return err
		}
	}

	return t.w.WriteByte('\n')
}

func (t *textWriter) End() error {
	if t.widths == nil {
		if err := t.begin(); err != nil {
			return err
		}
	}

	return t.tail(t.count, "")
}

func (t *textWriter) Affected(n int64) error { return t.tail(int(n), " affected") }

func (t *textWriter) tail(n int, what string) error {
	plural := "s"
	if n == 1 {
		plural = ""
	}

	fmt.Fprintf(t.w, "(%d row%s%s)\n", n, plural, what)

	return t.w.Flush()
}

// Notice keeps its place among the results: PRINT is output in a text.
func (t *textWriter) Notice(n mssql.Notice) error {
	if err := errors.Join(t.received(), t.w.Flush()); err != nil {
		return err
	}

	if n.Class > 10 || n.Number == changedDatabase || n.Number == changedLanguage {
		return t.talk.Notice(n)
	}

	_, err := fmt.Fprintln(t.s.Out, iostreams.EscapeText(n.Text))

	return err
}

func (t *textWriter) Close() error { return errors.Join(t.received(), t.w.Flush()) }
