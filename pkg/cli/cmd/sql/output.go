package sql

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// format of the results.
type format string

const (
	formatText format = "text"
	formatCSV  format = "csv"
	formatJSON format = "json"
	// formatSpreadsheet is CSV with --for-spreadsheet.
	formatSpreadsheet format = "spreadsheet"
)

// resultWriter shows the answers of one run. Close ends the document.
type resultWriter interface {
	mssql.Sink
	Close() error
}

func newWriter(f format, s *iostreams.IOStreams) resultWriter {
	talk := noticePrinter{streams: s}

	// The buffer can split a character, so the text writer escapes its cells itself.
	out := bufio.NewWriter(iostreams.Verbatim(s.Out))

	switch f {
	case formatCSV, formatSpreadsheet:
		return &csvWriter{noticePrinter: talk, out: out, forSpreadsheet: f == formatSpreadsheet}
	case formatJSON:
		return &jsonWriter{noticePrinter: talk, out: out}
	case formatText:
	}

	return &textWriter{noticePrinter: talk, out: out}
}

// noticePrinter writes what is no data to standard error.
type noticePrinter struct{ streams *iostreams.IOStreams }

// Numbers of the messages that a change of database or language brings.
const (
	msgChangedDatabase = 5701
	msgChangedLanguage = 5703
)

// Notice of the server: an error with its numbers, or a text.
func (t noticePrinter) Notice(n mssql.Notice) error {
	switch {
	case n.Number == msgChangedDatabase || n.Number == msgChangedLanguage:
		return nil
	case n.Class > 10:
		head := fmt.Sprintf("Msg %d, Level %d, State %d, ", n.Number, n.Class, n.State)
		if n.Procedure != "" {
			head += "Procedure " + n.Procedure + ", "
		}

		head += fmt.Sprintf("Line %d:", n.Line)
		head = iostreams.Paint(t.streams.ColorErr(), iostreams.StyleRed, iostreams.EscapeLine(head))
		fmt.Fprintf(t.streams.ErrOut, "%s %s\n", head, iostreams.EscapeText(n.Text))
	default:
		fmt.Fprintln(t.streams.ErrOut, iostreams.EscapeText(n.Text))
	}

	return nil
}

// csvWriter writes RFC 4180; an empty line stands between result sets. NULL is
// nothing between the commas, an empty text is "".
type csvWriter struct {
	noticePrinter
	out        *bufio.Writer
	resultSets int
	columns    []mssql.Column

	// forSpreadsheet defuses formulas. Without it they stay, and the first one brings a warning.
	forSpreadsheet bool
	warned         bool
}

func (c *csvWriter) Columns(cols []mssql.Column) error {
	if c.resultSets++; c.resultSets > 1 {
		if _, err := c.out.WriteString("\n"); err != nil {
			return err
		}
	}

	c.columns = cols
	names := make([]any, len(cols))
	for i, col := range cols {
		names[i] = col.Name
	}

	return c.writeLine(names)
}

func (c *csvWriter) Row(row []any) error { return c.writeLine(row) }

func (c *csvWriter) writeLine(row []any) error {
	for i, v := range row {
		if i > 0 {
			if err := c.out.WriteByte(','); err != nil {
				return err
			}
		}

		if v == nil {
			continue
		}

		if _, err := c.out.WriteString(csvCell(c.checkFormula(formatValue(v, c.columns[i]), i))); err != nil {
			return err
		}
	}

	return c.out.WriteByte('\n')
}

// csvCell quotes what needs it.
func csvCell(s string) string {
	if s != "" && !strings.ContainsAny(s, ",\"\r\n") && strings.TrimSpace(s) == s {
		return s
	}

	return `"` + strings.ReplaceAll(s, `"`, `""`) + `"`
}

func (c *csvWriter) End() error           { return c.out.Flush() }
func (c *csvWriter) Affected(int64) error { return nil }
func (c *csvWriter) Close() error         { return c.out.Flush() }

// jsonWriter writes one document a run:
// {"apiVersion":…,"kind":"QueryResult","results":[{"columns":[…],"rows":[{…}]}]}.
// Rows keep the order of the columns; a name that comes twice gets a number.
type jsonWriter struct {
	noticePrinter
	out         *bufio.Writer
	resultSets  int
	rows        int
	inResultSet bool
	columns     []mssql.Column
	names       []string
}

func (j *jsonWriter) beginDocument() error {
	_, err := j.out.WriteString(`{"apiVersion":"cli.kubectl-mssql.io/v1","kind":"QueryResult","results":[`)
	return err
}

func (j *jsonWriter) Columns(cols []mssql.Column) error {
	var err error
	if j.inResultSet {
		if err := j.End(); err != nil {
			return err
		}
	}

	if j.resultSets == 0 {
		err = j.beginDocument()
	} else {
		err = j.out.WriteByte(',')
	}

	if err != nil {
		return err
	}

	j.resultSets, j.rows, j.columns, j.names = j.resultSets+1, 0, cols, uniqueColumnNames(cols)

	type column struct {
		Name string `json:"name"`
		Type string `json:"type"`
	}
	list := make([]column, 0, len(cols))
	for i, c := range cols {
		list = append(list, column{Name: j.names[i], Type: strings.ToLower(c.Type)})
	}

	text, err := json.Marshal(list)
	if err != nil {
		return err
	}

	j.inResultSet = true
	_, err = fmt.Fprintf(j.out, `{"columns":%s,"rows":[`, text)

	return err
}

// uniqueColumnNames names: a column without one is called after its place.
func uniqueColumnNames(cols []mssql.Column) []string {
	used := map[string]bool{}
	out := make([]string, 0, len(cols))
	for i, c := range cols {
		base := c.Name
		if base == "" {
			base = fmt.Sprintf("column%d", i+1)
		}

		name := base
		for n := 2; used[name]; n++ {
			name = fmt.Sprintf("%s_%d", base, n)
		}

		used[name] = true
		out = append(out, name)
	}

	return out
}

func (j *jsonWriter) Row(row []any) error {
	var b strings.Builder
	if j.rows > 0 {
		b.WriteByte(',')
	}

	j.rows++
	b.WriteString("\n{")

	for i, v := range row {
		if i > 0 {
			b.WriteByte(',')
		}

		name, err := json.Marshal(j.names[i])
		if err != nil {
			return err
		}

		value, err := json.Marshal(jsonValue(v, j.columns[i]))
		if err != nil {
			return fmt.Errorf("column %s: %w", j.names[i], err)
		}

		b.Write(name)
		b.WriteByte(':')
		b.Write(value)
	}

	b.WriteByte('}')
	_, err := io.WriteString(j.out, b.String())

	return err
}

func (j *jsonWriter) End() error {
	j.inResultSet = false
	_, err := j.out.WriteString("]}")

	return err
}

func (j *jsonWriter) Affected(int64) error { return nil }

// Close ends the document, also one that an error cut short within a result set.
func (j *jsonWriter) Close() error {
	if j.resultSets == 0 {
		if err := j.beginDocument(); err != nil {
			return err
		}
	}

	if j.inResultSet {
		if err := j.End(); err != nil {
			return err
		}
	}

	if _, err := j.out.WriteString("]}\n"); err != nil {
		return err
	}

	return j.out.Flush()
}
