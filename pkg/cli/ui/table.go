package ui

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/olekukonko/tablewriter"
	"github.com/olekukonko/tablewriter/pkg/twwidth"
	"github.com/olekukonko/tablewriter/renderer"
	"github.com/olekukonko/tablewriter/tw"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Table renders aligned columns, two spaces apart and indented by two. If Width is set, cells are truncated in the
// middle until the rows fit.
type Table struct {
	Header []string
	Rows   [][]string
	// Right names the columns that are right-aligned, and Whole those that are never truncated.
	Right, Whole []string
	Width        int // 0 cuts nothing
	// Paint adds color to a cell after it was cut; row counts from 0.
	Paint func(column, cell string, row int) string
}

// Keep returns a copy with only the columns for which the function returns true.
func (t Table) Keep(columns func(string) bool) Table {
	out := t

	out.Header = nil
	out.Rows = make([][]string, len(t.Rows))
	for i, h := range t.Header {
		if !columns(h) {
			continue
		}

		out.Header = append(out.Header, h)
		for j := range t.Rows {
			out.Rows[j] = append(out.Rows[j], t.Rows[j][i])
		}
	}

	return out
}

// withEscapedCells returns a copy in which no cell can leave its row or its column.
func (t Table) withEscapedCells() Table {
	rows := make([][]string, len(t.Rows))
	for i, row := range t.Rows {
		for _, cell := range row {
			rows[i] = append(rows[i], strings.ReplaceAll(iostreams.EscapeLine(cell), "\t", `\t`))
		}
	}

	t.Rows = rows

	return t
}

// fitToWidth truncates cells, in the widest column first, until the rows fit the width.
func (t Table) fitToWidth() Table {
	if t.Width == 0 {
		return t
	}

	const least = 6

	width := make([]int, len(t.Header))
	for i, h := range t.Header {
		width[i] = utf8.RuneCountInString(h)
		for _, r := range t.Rows {
			width[i] = max(width[i], utf8.RuneCountInString(r[i]))
		}
	}

	total := func() int {
		n := 0
		for _, w := range width {
			n += w + 2 // the last column has no gap, but the indent has the same width
		}

		return n
	}
	for total() > t.Width {
		widest := -1
		for i, h := range t.Header {
			if !slices.Contains(t.Whole, h) &&
				width[i] > max(least, utf8.RuneCountInString(h)) &&
				(widest < 0 || width[i] > width[widest]) {
				widest = i
			}
		}

		if widest < 0 {
			break
		}

		width[widest]--
	}

	out := t
	out.Rows = make([][]string, len(t.Rows))
	for j, r := range t.Rows {
		for i, cell := range r {
			out.Rows[j] = append(out.Rows[j], humanize.CutMiddle(cell, width[i]))
		}
	}

	return out
}

// String renders the table.
func (t Table) String() string {
	t = t.withEscapedCells().fitToWidth()
	align := make([]tw.Align, 0, len(t.Header))
	for _, h := range t.Header {
		if slices.Contains(t.Right, h) {
			align = append(align, tw.AlignRight)
		} else {
			align = append(align, tw.AlignLeft)
		}
	}

	var b strings.Builder
	padding := tw.CellPadding{Global: tw.Padding{Left: "", Right: "  ", Overwrite: true}}
	table := tablewriter.NewTable(&b,
		tablewriter.WithRenderer(renderer.NewBlueprint(tw.Rendition{
			Borders:  tw.BorderNone,
			Settings: tw.Settings{Lines: tw.LinesNone, Separators: tw.SeparatorsNone},
		})),
		tablewriter.WithConfig(tablewriter.Config{
			Header: tw.CellConfig{
				Formatting: tw.CellFormatting{AutoFormat: tw.Off, AutoWrap: tw.WrapNone},
				Alignment:  tw.CellAlignment{PerColumn: align},
				Padding:    padding,
			},
			Row: tw.CellConfig{
				Formatting: tw.CellFormatting{AutoWrap: tw.WrapNone},
				Alignment:  tw.CellAlignment{PerColumn: align},
				Padding:    padding,
			},
		}))
	table.Header(t.Header)

	for i, r := range t.Rows {
		cells := slices.Clone(r)
		if t.Paint != nil {
			for j := range cells {
				cells[j] = t.Paint(t.Header[j], cells[j], i)
			}
		}

		if err := table.Append(cells); err != nil {
			return strings.Join(r, "  ") + "\n"
		}
	}

	if err := table.Render(); err != nil {
		return err.Error() + "\n"
	}

	var out strings.Builder
	for _, l := range strings.Split(strings.TrimRight(b.String(), "\n"), "\n") {
		out.WriteString("  " + trimTrailingSpaces(l) + "\n")
	}

	return out.String()
}

// trimTrailingSpaces removes the trailing spaces of a line, including those before a final color reset.
func trimTrailingSpaces(l string) string {
	const reset = "\x1b[0m"
	l = strings.TrimRight(l, " ")
	if body, ok := strings.CutSuffix(l, reset); ok {
		return strings.TrimRight(body, " ") + reset
	}

	return l
}

// WriteTable writes a plain table that is not indented; an empty cell shows as a dash.
func WriteTable(w io.Writer, header []string, rows [][]string) error {
	t := Table{Header: header}
	for _, r := range rows {
		cells := slices.Clone(r)
		for i := range cells {
			if cells[i] == "" {
				cells[i] = "-"
			}
		}

		t.Rows = append(t.Rows, cells)
	}

	for l := range strings.Lines(t.String()) {
		if _, err := fmt.Fprint(w, strings.TrimPrefix(l, "  ")); err != nil {
			return fmt.Errorf("write a table: %w", err)
		}
	}

	return nil
}

// DropTableCache frees the 640 KiB that the library for tables allocates at the start of every process.
func DropTableCache() { twwidth.SetCacheCapacity(0) }
