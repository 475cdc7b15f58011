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

// writer shows the answers of one run. Close ends the document.
type writer interface {
	mssql.Sink
	Close() error
}

func newWriter(f format, s *iostreams.IOStreams) writer {
	talk := talk{s: s}

	// The buffer can split a character, so the text writer escapes its cells itself.
	out := bufio.NewWriter(iostreams.Verbatim(s.Out))

	switch f {
	case formatCSV, formatSpreadsheet:
		return &csvWriter{talk: talk, w: out, forSpreadsheet: f == formatSpreadsheet}
	case formatJSON:
		return &jsonWriter{talk: talk, w: out}
	case formatText:
	}

	return &textWriter{talk: talk, w: out}
}

// talk writes what is no data to standard error.
type talk struct{ s *iostreams.IOStreams }

// Numbers of the messages that a change of database or language brings.
const (
	changedDatabase = 5701
	changedLanguage = 5703
)

// Notice of the server: an error with its numbers, or a text.
func (t talk) Notice(n mssql.Notice) error {
	switch {
	case n.Number == changedDatabase || n.Number == changedLanguage:
		return nil
	case n.Class > 10:
		head := fmt.Sprintf("Msg %d, Level %d, State %d, ", n.Number, n.Class, n.State)
		if n.Procedure != "" {
			head += "Procedure " + n.Procedure + ", "
		}

		head += fmt.Sprintf("Line %d:", n.Line)
		head = iostreams.Paint(t.s.ColorErr(), iostreams.StyleRed, iostreams.EscapeLine(head))
		fmt.Fprintf(t.s.ErrOut, "%s %s\n", head, iostreams.EscapeText(n.Text))
	default:
		fmt.Fprintln(t.s.ErrOut, iostreams.EscapeText(n.Text))
	}

	return nil
}

// csvWriter writes RFC 4180; an empty line stands between result sets. NULL is
// nothing between the commas, an empty text is "".
type csvWriter struct {
	talk
	w    *bufio.Writer
	sets int
	cols []mssql.Column

	// forSpreadsheet defuses formulas. Without it they stay, and the first one brings a warning.
	forSpreadsheet bool
	warned         bool
}

func (c *csvWriter) Columns(cols []mssql.Column) error {
	if c.sets++; c.sets > 1 {
		if _, err := c.w.WriteString("\n"); err != nil {
			return err
		}
	}

	c.cols = cols
	names := make([]any, len(cols))
	for i, col := range cols {
		names[i] = col.Name
	}

	return c.line(names)
}

func (c *csvWriter) Row(row []any) error { return c.line(row) }

func (c *csvWriter) line(row []any) error {
	for i, v := range row {
		if i > 0 {
			if err := c.w.WriteByte(','); err != nil {
				return err
			}
		}

		if v == nil {
			continue
		}

		if _, err := c.w.WriteString(csvCell(c.checkFormula(text(v, c.cols[i]), i))); err != nil {
			return err
		}
	}

	return c.w.WriteByte('\n')
}

// csvCell quotes what needs it.
func csvCell(s string) string {
	if s != "" && !strings.ContainsAny(s, ",\"\r\n") && strings.TrimSpace(s) == s {
		return s
	}

	return `"` + strings.ReplaceAll(s, `"`, `""`) + `"`
}

func (c *csvWriter) End() error           { return c.w.Flush() }
func (c *csvWriter) Affected(int64) error { return nil }
func (c *csvWriter) Close() error         { return c.w.Flush() }

// jsonWriter writes one document a run:
// {"apiVersion":…,"kind":"QueryResult","results":[{"columns":[…],"rows":[{…}]}]}.
// Rows keep the order of the columns; a name that comes twice gets a number.
type jsonWriter struct {
	talk
	w     *bufio.Writer
	sets  int
	rows  int
	inSet bool
	cols  []mssql.Column
	names []string
}

func (j *jsonWriter) open() error {
	_, err := j.w.WriteString(`{"apiVersion":"cli.kubectl-mssql.io/v1","kind":"QueryResult","results":[`)
	return err
}

func (j *jsonWriter) Columns(cols []mssql.Column) error {
	var err error
	if j.inSet {
		if err := j.End(); err != nil {
			return err
		}
	}

	if j.sets == 0 {
		err = j.open()
	} else {
		err = j.w.WriteByte(',')
	}

	if err != nil {
		return err
	}

	j.sets, j.rows, j.cols, j.names = j.sets+1, 0, cols, unique(cols)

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

	j.inSet = true
	_, err = fmt.Fprintf(j.w, `{"columns":%s,"rows":[`, text)

	return err
}

// unique names: a column without one is called after its place.
func unique(cols []mssql.Column) []string {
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

		value, err := json.Marshal(jsonValue(v, j.cols[i]))
		if err != nil {
			return fmt.Errorf("column %s: %w", j.names[i], err)
		}

		b.Write(name)
		b.WriteByte(':')
		b.Write(value)
	}

	b.WriteByte('}')
	_, err := io.WriteString(j.w, b.String())

	return err
}

func (j *jsonWriter) End() error {
	j.inSet = false
	_, err := j.w.WriteString("]}")

	return err
}

func (j *jsonWriter) Affected(int64) error { return nil }

// Close ends the document, also one that an error cut short within a result set.
func (j *jsonWriter) Close() error {
	if j.sets == 0 {
		if err := j.open(); err != nil {
			return err
		}
	}

	if j.inSet {
		if err := j.End(); err != nil {
			return err
		}
	}

	if _, err := j.w.WriteString("]}\n"); err != nil {
		return err
	}

	return j.w.Flush()
}
