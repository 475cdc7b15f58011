package iostreams

import "strings"

// Wrap breaks lines that are wider than the terminal at spaces, indented below
// their own start. Colour codes have no width. Width 0 leaves the text alone. A command with the
// flags in whole, if there are any, is not broken: its first half, pasted, would act elsewhere.
func Wrap(text string, width int, whole string) string {
	if width <= 0 {
		return text
	}

	lines := strings.Split(text, "\n")
	out := make([]string, 0, len(lines))
	for _, l := range lines {
		out = append(out, wrapLine(l, width, whole)...)
	}

	return strings.Join(out, "\n")
}

func wrapLine(l string, width int, whole string) []string {
	indent := len(l) - len(strings.TrimLeft(l, " ")) + 4
	var out []string
	for visibleWidth(l) > width {
		cut := lastSpace(l, width)
		if from := findCommand(l, whole); from >= 0 && cut > from {
			cut = from
		}

		if cut <= indent {
			break // a word longer than the line is not cut
		}

		out = append(out, strings.TrimRight(l[:cut], " "))
		l = strings.Repeat(" ", indent) + strings.TrimLeft(l[cut:], " ")
	}

	return append(out, l)
}

// findCommand is the byte offset of the command with these flags, or -1.
func findCommand(l, flags string) int {
	if flags == "" {
		return -1
	}

	return strings.LastIndex(l[:max(0, strings.Index(l, flags))], "kubectl ")
}

// visibleWidth counts runes outside of colour codes.
func visibleWidth(s string) int {
	n := 0
	esc := false
	for _, r := range s {
		switch {
		case r == '\x1b':
			esc = true
		case esc:
			esc = r != 'm'
		default:
			n++
		}
	}

	return n
}

// lastSpace is the byte offset of the last space within the width.
func lastSpace(s string, width int) int {
	n := 0

	esc := false
	at := 0
	for i, r := range s {
		switch {
		case r == '\x1b':
			esc = true
		case esc:
			esc = r != 'm'
		default:
			if r == ' ' {
				at = i
			}

			if n++; n > width {
				return at
			}
		}
	}

	return at
}

// Rows counts the rows that a text takes on a terminal of that width: a line that is
// wider continues in the next row.
func Rows(text string, width int) int {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")

	rows := len(lines)
	if width <= 0 {
		return rows
	}

	for _, l := range lines {
		if n := visibleWidth(l); n > width {
			rows += (n - 1) / width
		}
	}

	return rows
}
