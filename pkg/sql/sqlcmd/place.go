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
	runs  []lineRun
	lines int
	// first is the first line that is not blank.
	first Place
}

// lineRun is a sequence of lines that follow each other both in the batch and in one file.
type lineRun struct {
	firstBatchLine int
	// place is where the first of these lines stands in its file.
	place Place
}

// addLine notes the place of the batch's next line. It begins a new run unless the line continues the last one.
func (p *Places) addLine(place Place) {
	p.lines++

	continuesLastRun := len(p.runs) > 0 && p.runs[len(p.runs)-1].placeOf(p.lines) == place
	if !continuesLastRun {
		p.runs = append(p.runs, lineRun{firstBatchLine: p.lines, place: place})
	}
}

// placeOf returns the place that a line of the batch has if it belongs to this run.
func (r lineRun) placeOf(batchLine int) Place {
	return Place{File: r.place.File, Line: r.place.Line + batchLine - r.firstBatchLine}
}

// First returns the first line of the batch that is not blank.
func (p Places) First() Place { return p.first }

// Last returns the last line of the batch.
func (p Places) Last() Place { return p.Of(p.lines) }

// Of returns the place of a line of the batch, counted from 1. For a line that the batch does not have, it returns
// [Places.First].
func (p Places) Of(line int) Place {
	if line < 1 || line > p.lines {
		return p.first
	}

	nextRun := sort.Search(len(p.runs), func(i int) bool { return p.runs[i].firstBatchLine > line })

	return p.runs[nextRun-1].placeOf(line)
}
