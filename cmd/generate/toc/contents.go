// Package toc puts a list of contents into generated pages.
package toc

import (
	"fmt"
	"regexp"
	"strings"
)

var (
	section = regexp.MustCompile(`(?m)^## +(.*)$`)
	linked  = regexp.MustCompile(`\[([^\]]*)\]\([^)]*\)`)
	dropped = regexp.MustCompile(`[^\p{L}\p{N}\p{M} _-]`)
)

// Anchor is what a link to a heading ends with, as GitHub makes it of the heading's text.
func Anchor(heading string) string {
	heading = linked.ReplaceAllString(heading, "$1")
	return strings.ReplaceAll(dropped.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
}

// Add puts links to all sections of a page before the first one. Fenced code with
// lines that look like sections is not expected.
func Add(page string) string {
	found := section.FindAllStringSubmatchIndex(page, -1)
	if len(found) == 0 {
		return page
	}

	links := make([]string, len(found))
	for i, at := range found {
		title := page[at[2]:at[3]]
		links[i] = fmt.Sprintf("[%s](#%s)", title, Anchor(title))
	}

	first := found[0][0]

	return page[:first] + "**Contents:** " + strings.Join(links, " ·\n") + "\n\n" + page[first:]
}
