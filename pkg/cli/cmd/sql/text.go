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

// widthSampleRows is how many rows decide the widths of the columns, and widest how long a value may be that counts. Later and
// longer ones shift their own line only.
const (
	widthSampleRows = 1000
	maxColumnWidth  = 256
)

// textWriter aligns the columns under their names.
type textWriter struct {
	noticePrinter
	out          *bufio.Writer
	columns      []mssql.Column
	bufferedRows [][]any
	widths       []int
	rowCount     int
}

func (t *textWriter) Columns(c []mssql.Column) error {
	if err := t.writeIncompleteResult(); err != nil {
		return err
	}

	t.columns = c
	t.bufferedRows = nil
	t.widths = nil
	t.rowCount = 0

	return nil
}

func (t *textWriter) Row(row []any) error {
	t.rowCount++
	if t.widths != nil {
		return t.writeLine(row)
	}

	t.bufferedRows = append(t.bufferedRows, row)
	if len(t.bufferedRows) == widthSampleRows {
		return t.writeHeaderAndBufferedRows()
	}

	return nil
}

// writeHeaderAndBufferedRows decides the widths and writes the head and the rows seen so far.
func (t *textWriter) writeHeaderAndBufferedRows() error {
	t.widths = make([]int, len(t.columns))

	head := make([]any, len(t.columns))
	rule := make([]any, len(t.columns))
	for i, c := range t.columns {
		t.widths[i] = utf8.RuneCountInString(formatCell(c.Name, c))
		head[i] = c.Name
		for _, row := range t.bufferedRows {
			if n := utf8.RuneCountInString(formatCell(row[i], c)); n <= maxColumnWidth {
				t.widths[i] = max(t.widths[i], n)
			}
		}

		rule[i] = strings.Repeat("-", max(t.widths[i], 1))
	}

	for _, row := range append([][]any{head, rule}, t.bufferedRows...) {
		if err := t.writeLine(row); err != nil {
			return err
		}
	}

	t.bufferedRows = nil

	return nil
}

// writeIncompleteResult writes the rows of a result set that did not come to its end.
func (t *textWriter) writeIncompleteResult() error {
	if len(t.bufferedRows) == 0 {
		return nil
	}

	return t.writeHeaderAndBufferedRows()
}

var breaksAsSpaces = strings.NewReplacer("\r\n", " ", "\n", " ", "\r", " ", "\t", " ")

func formatCell(v any, c mssql.Column) string {
	return iostreams.EscapeLine(breaksAsSpaces.Replace(formatValue(v, c)))
}

func (t *textWriter) writeLine(row []any) error {
	for i, v := range row {
		cell := formatCell(v, t.columns[i])
		fill := ""
		if i < len(row)-1 {
			fill = strings.Repeat(" ", max(t.widths[i]-utf8.RuneCountInString(cell), 0)) + "  "
		}

		if v == nil { // NULL is no text that reads NULL
			cell = iostreams.Paint(t.streams.ColorOut(), iostreams.StyleDim, cell)
		}

		if _, err := t.out.WriteString(cell + fill); err != nil {
			return err
		}
	}

	return t.out.WriteByte('\n')
}

func (t *textWriter) End() error {
	if t.widths == nil {
		if err := t.writeHeaderAndBufferedRows(); err != nil {
			return err
		}
	}

	return t.writeRowCount(t.rowCount, "")
}

func (t *textWriter) Affected(n int64) error { return t.writeRowCount(int(n), " affected") }

func (t *textWriter) writeRowCount(n int, what string) error {
	plural := "s"
	if n == 1 {
		plural = ""
	}

	fmt.Fprintf(t.out, "(%d row%s%s)\n", n, plural, what)

	return t.out.Flush()
}

// Notice keeps its place among the results: PRINT is output in a text.
func (t *textWriter) Notice(n mssql.Notice) error {
	if err := errors.Join(t.writeIncompleteResult(), t.out.Flush()); err != nil {
		return err
	}

	if n.Class > 10 || n.Number == msgChangedDatabase || n.Number == msgChangedLanguage {
		return t.noticePrinter.Notice(n)
	}

	_, err := fmt.Fprintln(t.streams.Out, iostreams.EscapeText(n.Text))

	return err
}

func (t *textWriter) Close() error { return errors.Join(t.writeIncompleteResult(), t.out.Flush()) }
