package sqlcmd

import (
	"fmt"
	"sort"
)

// Place is a line of a file.
type Place struct {
	File string
	Line int
}

func (p Place) String() string { return fmt.Sprintf("%s, line %d", p.File, p.Line) }

// Places maps each line of a batch to its file and line. The server's errors count the lines of the batch, which lacks
// the script's sqlcmd commands and can have parts of several files.
type Places struct {
	runs      []lineRun
	lineCount int
	// firstNonBlank is the first line that is not blank.
	firstNonBlank Place
}

// lineRun is a sequence of lines that follow each other both in the batch and in one file.
type lineRun struct {
	firstBatchLine int
	// place is where the first of these lines stands in its file.
	place Place
}

// addLine notes from which file and line the batch's next line comes. Consecutive lines of one file share one entry, a
// run, so a new run begins only after a jump.
func (p *Places) addLine(place Place) {
	p.lineCount++

	continuesLastRun := len(p.runs) > 0 && p.runs[len(p.runs)-1].placeOf(p.lineCount) == place
	if !continuesLastRun {
		p.runs = append(p.runs, lineRun{firstBatchLine: p.lineCount, place: place})
	}
}

// placeOf converts a line number of the batch to a file and a line in it. A run is a stretch of consecutive lines from
// one file, so the offset from its first line is the same in both.
func (r lineRun) placeOf(batchLine int) Place {
	return Place{File: r.place.File, Line: r.place.Line + batchLine - r.firstBatchLine}
}

// First returns the first line of the batch that is not blank.
func (p Places) First() Place { return p.firstNonBlank }

// Last returns the last line of the batch.
func (p Places) Last() Place { return p.Of(p.lineCount) }

// Of returns the file and line from which a line of the batch comes. Lines are counted from 1. For a number outside the
// batch, it returns the batch's first line that is not blank.
func (p Places) Of(line int) Place {
	if line < 1 || line > p.lineCount {
		return p.firstNonBlank
	}

	// Each run is a stretch of consecutive lines from one file. The line is in the last run that begins at or before
	// it.
	nextRun := sort.Search(len(p.runs), func(i int) bool { return p.runs[i].firstBatchLine > line })

	return p.runs[nextRun-1].placeOf(line)
}
