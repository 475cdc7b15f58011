package upgrade

import (
	"fmt"
	"strings"
)

const (
	// around a change, this many lines are shown.
	contextLines = 3
	// maxTableCells bounds the comparison; texts that differ more are shown as replaced.
	maxTableCells = 16 << 20
)

type diffLine struct {
	kind byte // ' ', '-', '+'
	text string
}

// unifiedDiff is the difference of two texts in the usual form; empty when they are equal.
func unifiedDiff(name, before, after string) string {
	if before == after {
		return ""
	}

	ops := diffLines(splitLines(before), splitLines(after))
	var b strings.Builder
	fmt.Fprintf(&b, "--- %s (in the cluster)\n+++ %s (new)\n", name, name)

	for _, h := range groupIntoHunks(ops) {
		h.writeTo(&b, ops)
	}

	return b.String()
}

func splitLines(text string) []string {
	if text == "" {
		return nil
	}

	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}

// diffLines finds the lines that both have, by the longest common subsequence.
func diffLines(a, b []string) []diffLine {
	var head, tail []diffLine
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		head = append(head, diffLine{kind: ' ', text: a[0]})
		a = a[1:]
		b = b[1:]
	}

	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		tail = append(tail, diffLine{kind: ' ', text: a[len(a)-1]})
		a = a[:len(a)-1]
		b = b[:len(b)-1]
	}

	ops := append(head, diffBySubsequence(a, b)...)
	for i := len(tail) - 1; i >= 0; i-- {
		ops = append(ops, tail[i])
	}

	return ops
}

func diffBySubsequence(a, b []string) []diffLine {
	var ops []diffLine
	if len(a)*len(b) > maxTableCells {
		for _, l := range a {
			ops = append(ops, diffLine{kind: '-', text: l})
		}

		for _, l := range b {
			ops = append(ops, diffLine{kind: '+', text: l})
		}

		return ops
	}

	width := len(b) + 1
	common := make([]int32, (len(a)+1)*width)
	for i := len(a) - 1; i >= 0; i-- {
		for j := len(b) - 1; j >= 0; j-- {
			if a[i] == b[j] {
				common[i*width+j] = common[(i+1)*width+j+1] + 1
			} else {
				common[i*width+j] = max(common[(i+1)*width+j], common[i*width+j+1])
			}
		}
	}

	i := 0
	j := 0
	for i < len(a) || j < len(b) {
		switch {
		case i < len(a) && j < len(b) && a[i] == b[j]:
			ops = append(ops, diffLine{kind: ' ', text: a[i]})
			i = i + 1
			j = j + 1
		case j == len(b) || (i < len(a) && common[(i+1)*width+j] >= common[i*width+j+1]):
			ops = append(ops, diffLine{kind: '-', text: a[i]})
			i++
		default:
			ops = append(ops, diffLine{kind: '+', text: b[j]})
			j++
		}
	}

	return ops
}

// hunk is a range of operations.
type hunk struct{ from, to int }

func groupIntoHunks(ops []diffLine) []hunk {
	var out []hunk
	for i, o := range ops {
		if o.kind == ' ' {
			continue
		}

		from := max(0, i-contextLines)
		to := min(len(ops), i+contextLines+1)
		if n := len(out); n > 0 && from <= out[n-1].to {
			out[n-1].to = to
		} else {
			out = append(out, hunk{from: from, to: to})
		}
	}

	return out
}

func (h hunk) writeTo(b *strings.Builder, ops []diffLine) {
	oldLine := 1
	newLine := 1
	for _, o := range ops[:h.from] {
		if o.kind != '+' {
			oldLine++
		}

		if o.kind != '-' {
			newLine++
		}
	}

	oldCount := 0
	newCount := 0
	for _, o := range ops[h.from:h.to] {
		if o.kind != '+' {
			oldCount++
		}

		if o.kind != '-' {
			newCount++
		}
	}

	fmt.Fprintf(b, "@@ -%d,%d +%d,%d @@\n", oldLine, oldCount, newLine, newCount)

	for _, o := range ops[h.from:h.to] {
		fmt.Fprintf(b, "%c%s\n", o.kind, o.text)
	}
}
