package check

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/check"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
)

const (
	formatText  = "text"
	formatShort = "short"
	formatJSON  = "json"
)

// writeReport prints the report. The screen shows the rows as they were found, with the notes among them.
func writeReport(s *iostreams.IOStreams, format string, r check.Report, rows []check.Row, self string) error {
	var text string
	switch format {
	case formatJSON:
		enc := json.NewEncoder(iostreams.Verbatim(s.Out))
		enc.SetIndent("", "  ")

		if err := enc.Encode(r); err != nil {
			return fmt.Errorf("write the report: %w", err)
		}

		return nil
	case formatShort:
		text = formatProblemLines(r)
	default:
		text = formatRows(s, rows) + formatSummary(s, r, len(rows), self)
	}

	if _, err := fmt.Fprint(s.Out, text); err != nil {
		return fmt.Errorf("write the report: %w", err)
	}

	return nil
}

// formatProblemLines is one line a problem, to be pasted into a chat.
func formatProblemLines(r check.Report) string {
	var b strings.Builder
	for _, row := range r.Rows {
		if row.Status != check.OK {
			fmt.Fprintf(&b, "%s %s %s: %s: %s\n", row.Status, row.Code, row.Group, row.Name, oneLine(row.Message))
		}
	}

	return b.String()
}

func formatRows(s *iostreams.IOStreams, rows []check.Row) string {
	var b strings.Builder

	width := 0
	for _, row := range rows {
		width = max(width, len([]rune(row.Name)))
	}

	color := s.ColorOut()
	group := ""
	for _, row := range rows {
		if row.Group != group {
			if group != "" {
				b.WriteString("\n")
			}

			group = row.Group
			b.WriteString(iostreams.Paint(color, iostreams.StyleBold, group) + "\n")
		}

		mark := s.Mark(iostreams.MarkOK)
		style := iostreams.StyleGreen
		switch row.Status {
		case check.Note:
			mark = noteMark(s)
			style = iostreams.StyleNone
		case check.Warn:
			mark = s.Mark(iostreams.MarkWarn)
			style = iostreams.StyleYellow
		case check.Fail:
			mark = s.Mark(iostreams.MarkBad)
			style = iostreams.StyleRed
		case check.OK:
		}

		pad := strings.Repeat(" ", width-len([]rune(row.Name)))
		fmt.Fprintf(
			&b, "  %s %s%s  %s", iostreams.Paint(color, style, mark), row.Name, pad, s.Plain(oneLine(row.Message)),
		)

		if row.Code != "" {
			fmt.Fprintf(&b, "  (%s)", row.Code)
		}

		b.WriteString("\n")

		if row.Hint != "" {
			fmt.Fprintf(&b, "      %s\n", s.Plain("hint: "+oneLine(row.Hint)))
		}
	}

	return b.String()
}

// noteMark is as wide as the other marks.
func noteMark(s *iostreams.IOStreams) string {
	if s.ASCII {
		return "[--]"
	}

	return "·"
}

// formatSummary is the last line. It says that all checks passed only when there is no note either.
func formatSummary(s *iostreams.IOStreams, r check.Report, checks int, self string) string {
	line := func(style iostreams.Style, mark, text string) string {
		return "\n" + iostreams.Paint(s.ColorOut(), style, mark) + " " + text + "\n"
	}
	notes := ""
	details := "; details: " + self + " explain CODE"

	switch n := len(r.Notes); {
	case n == 1:
		notes = "; 1 note to resolve before production"
	case n > 1:
		notes = fmt.Sprintf("; %d notes to resolve before production", n)
	}

	switch {
	case r.Failed > 0:
		return line(iostreams.StyleRed, s.Mark(iostreams.MarkBad),
			fmt.Sprintf("%d failed, %d warnings", r.Failed, r.Warnings)+notes+details)
	case r.Warnings > 0:
		return line(
			iostreams.StyleYellow,
			s.Mark(iostreams.MarkWarn),
			fmt.Sprintf("%d warnings, no failures", r.Warnings)+notes+details,
		)
	case notes != "":
		return line(iostreams.StyleNone, noteMark(s), "no warnings, no failures"+notes+details)
	}

	return line(iostreams.StyleGreen, s.Mark(iostreams.MarkOK), fmt.Sprintf("all %d checks passed", checks))
}

func oneLine(text string) string {
	return iostreams.EscapeLine(strings.Join(strings.Fields(text), " "))
}
