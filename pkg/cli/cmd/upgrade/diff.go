package upgrade

import (
	"fmt"
	"strings"
)

const (
	// contextLines is the number of unchanged lines that are shown around a change.
	contextLines = 3
	// maxTableCells bounds the memory of the comparison. Texts that need a larger table are shown as replaced.
	maxTableCells = 16 << 20
)

type diffLine struct {
	kind byte // ' ' for unchanged, '-' for removed, '+' for added
	text string
}

// unifiedDiff returns the difference of two texts in the unified format, or "" if they are equal.
func unifiedDiff(name, before, after string) string {
	if before == after {
		return ""
	}

	diff := diffLines(splitLines(before), splitLines(after))
	var out strings.Builder
	fmt.Fprintf(&out, "--- %s (in the cluster)\n+++ %s (new)\n", name, name)

	for _, h := range groupIntoHunks(diff) {
		h.writeTo(&out, diff)
	}

	return out.String()
}

func splitLines(text string) []string {
	if text == "" {
		return nil
	}

	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}

// diffLines returns the lines of both texts, each marked as unchanged, removed or added. It sets the common beginning
// and end aside, so that the costly comparison sees only the middle.
func diffLines(before, after []string) []diffLine {
	var head, tail []diffLine
	for len(before) > 0 && len(after) > 0 && before[0] == after[0] {
		head = append(head, diffLine{kind: ' ', text: before[0]})
		before = before[1:]
		after = after[1:]
	}

	for len(before) > 0 && len(after) > 0 && before[len(before)-1] == after[len(after)-1] {
		tail = append(tail, diffLine{kind: ' ', text: before[len(before)-1]})
		before = before[:len(before)-1]
		after = after[:len(after)-1]
	}

	diff := append(head, diffBySubsequence(before, after)...)
	for i := len(tail) - 1; i >= 0; i-- {
		diff = append(diff, tail[i])
	}

	return diff
}

// diffBySubsequence returns the lines of both texts, each marked as unchanged, removed or added. The unchanged lines
// are the texts' longest common subsequence. Texts that are too large to compare are shown as replaced entirely.
func diffBySubsequence(before, after []string) []diffLine {
	var diff []diffLine
	if len(before)*len(after) > maxTableCells {
		for _, line := range before {
			diff = append(diff, diffLine{kind: '-', text: line})
		}

		for _, line := range after {
			diff = append(diff, diffLine{kind: '+', text: line})
		}

		return diff
	}

	// common[i*width+j] is the length of the longest common subsequence of before[i:] and after[j:].
	width := len(after) + 1
	common := commonSubsequenceLengths(before, after)

	// Walk through both texts, and at each difference skip the line that keeps the common subsequence longest.
	i := 0
	j := 0
	for i < len(before) || j < len(after) {
		switch {
		case i < len(before) && j < len(after) && before[i] == after[j]:
			diff = append(diff, diffLine{kind: ' ', text: before[i]})
			i++
			j++
		case j == len(after) || (i < len(before) && common[(i+1)*width+j] >= common[i*width+j+1]):
			diff = append(diff, diffLine{kind: '-', text: before[i]})
			i++
		default:
			diff = append(diff, diffLine{kind: '+', text: after[j]})
			j++
		}
	}

	return diff
}

// commonSubsequenceLengths returns a table with len(after)+1 columns, as one slice. The cell in row i and column j is
// the length of the longest common subsequence of before[i:] and after[j:].
func commonSubsequenceLengths(before, after []string) []int32 {
	width := len(after) + 1
	common := make([]int32, (len(before)+1)*width)
	for i := len(before) - 1; i >= 0; i-- {
		for j := len(after) - 1; j >= 0; j-- {
			if before[i] == after[j] {
				common[i*width+j] = common[(i+1)*width+j+1] + 1
			} else {
				common[i*width+j] = max(common[(i+1)*width+j], common[i*width+j+1])
			}
		}
	}

	return common
}

// hunk is a range of a diff's lines that is printed together, from inclusive and to exclusive.
type hunk struct{ from, to int }

// groupIntoHunks returns the changed lines with their context. Ranges that touch are merged.
func groupIntoHunks(diff []diffLine) []hunk {
	var hunks []hunk
	for i, line := range diff {
		if line.kind == ' ' {
			continue
		}

		from := max(0, i-contextLines)
		to := min(len(diff), i+contextLines+1)
		if n := len(hunks); n > 0 && from <= hunks[n-1].to {
			hunks[n-1].to = to
		} else {
			hunks = append(hunks, hunk{from: from, to: to})
		}
	}

	return hunks
}

// countLines returns how many of the lines belong to the old text, and how many to the new one.
func countLines(lines []diffLine) (oldCount, newCount int) {
	for _, line := range lines {
		if line.kind != '+' {
			oldCount++
		}

		if line.kind != '-' {
			newCount++
		}
	}

	return oldCount, newCount
}

// writeTo writes the hunk in the unified format: a header with its line ranges in the old and the new text, and then
// its lines.
func (h hunk) writeTo(out *strings.Builder, diff []diffLine) {
	oldSkipped, newSkipped := countLines(diff[:h.from])
	oldCount, newCount := countLines(diff[h.from:h.to])
	fmt.Fprintf(out, "@@ -%d,%d +%d,%d @@\n", oldSkipped+1, oldCount, newSkipped+1, newCount)

	for _, line := range diff[h.from:h.to] {
		fmt.Fprintf(out, "%c%s\n", line.kind, line.text)
	}
}
