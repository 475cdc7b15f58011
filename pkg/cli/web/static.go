package web

import (
	_ "embed" // for the template
	"html/template"
	"time"
)

//go:embed static.html
var staticText string

var static = MustParse(staticText, nil)

// Section is the view of one page in a static file.
type Section struct {
	Title, Style string
	View         View
}

// Static renders the views of several pages as one self-contained HTML file, which needs no script and no server.
func Static(target Target, takenAt time.Time, sections ...Section) (template.HTML, error) {
	var pages []Page
	for _, s := range sections {
		pages = append(pages, Page{Style: s.Style})
	}

	return static.Render(struct {
		Target
		At       time.Time
		Style    template.CSS
		Sections []Section
	}{Target: target, At: takenAt, Style: template.CSS(Stylesheet(pages...)), Sections: sections})
}
