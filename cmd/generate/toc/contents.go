// Package toc puts a list of contents into generated pages.
package toc

import (
	"fmt"
	"regexp"
	"strings"
)

var (
	sectionHeading = regexp.MustCompile(`(?m)^## +(.*)$`)
	markdownLink   = regexp.MustCompile(`\[([^\]]*)\]\([^)]*\)`)
	notInAnchor    = regexp.MustCompile(`[^\p{L}\p{N}\p{M} _-]`)
)

// Anchor returns the fragment with which GitHub links to a heading: "Flags of every verb" becomes
// "flags-of-every-verb".
func Anchor(heading string) string {
	heading = markdownLink.ReplaceAllString(heading, "$1")
	return strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
}

// Add inserts a list of links to all sections of a Markdown page, before the first section. It takes every line that
// begins with "## " for a section, even in a code block.
func Add(page string) string {
	headings := sectionHeading.FindAllStringSubmatchIndex(page, -1)
	if len(headings) == 0 {
		return page
	}

	links := make([]string, len(headings))
	for i, offsets := range headings {
		title := page[offsets[2]:offsets[3]]
		links[i] = fmt.Sprintf("[%s](#%s)", title, Anchor(title))
	}

	firstHeading := headings[0][0]

	return page[:firstHeading] + "**Contents:** " + strings.Join(links, " ·\n") + "\n\n" + page[firstHeading:]
}
