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

// Places says where each line of a batch stands. The server counts the lines of the batch, which lacks the script's
// commands and can have parts of several files.
type Places struct {
	runs  []lineRun
	lines int
	// first is the first line that is not blank.
	first Place
}

// lineRun is a sequence of lines that follow each other in a file.
type lineRun struct {
	firstBatchLine int // line of the batch
	place          Place
}

func (p *Places) addLine(place Place) {
	p.lines++
	if n := len(p.runs); n == 0 || p.runs[n-1].placeOf(p.lines) != place {
		p.runs = append(p.runs, lineRun{firstBatchLine: p.lines, place: place})
	}
}

func (r lineRun) placeOf(line int) Place {
	return Place{File: r.place.File, Line: r.place.Line + line - r.firstBatchLine}
}

// First returns the first line of the batch that is not blank.
func (p Places) First() Place { return p.first }

// Last returns the last line of the batch.
func (p Places) Last() Place { return p.Of(p.lines) }

// Of returns the place of a line of the batch, counted from 1. For a line that the batch does not have,
// it returns the first.
func (p Places) Of(line int) Place {
	if line < 1 || line > p.lines {
		return p.first
	}

	return p.runs[sort.Search(len(p.runs), func(i int) bool { return p.runs[i].firstBatchLine > line })-1].placeOf(line)
}
