package web

import (
	_ "embed" // for the layout and the assets
	"html/template"
	"strings"
)

var (
	//go:embed layout.html
	layoutText string
	//go:embed assets/app.css
	style string
	//go:embed assets/app.js
	script string
	//go:embed assets/icon.svg
	icon string

	layout  = MustParse(layoutText, nil)
	content = MustParse(`{{template "view" .}}`, nil)
)

// Stylesheet returns the shared style, followed by that of the pages.
func Stylesheet(pages ...Page) string {
	all := []string{style}
	for _, p := range pages {
		all = append(all, p.Style)
	}

	return strings.Join(all, "\n")
}

func joinScripts(pages ...Page) string {
	all := []string{script}
	for _, p := range pages {
		all = append(all, p.Script)
	}

	return strings.Join(all, "\n")
}

// HTML renders the view's body, followed by the list of sources that could not be read.
func (v View) HTML() (template.HTML, error) { return content.Render(v) }

// document is the data of layout.html.
type document struct {
	Root, Title, Context, Trouble string
	Target                        Target
	Links                         []link
	Content                       template.HTML
}

type link struct {
	Path, Title string
	Current     bool
}

// renderDocument returns the complete HTML document of a page: the layout around the current content. The page of a
// group or an instance also gets links to its other pages.
func (s *Server) renderDocument(page Page, target Target, current frame) (template.HTML, error) {
	data := document{
		Root:    Root,
		Title:   page.Title,
		Context: s.site.Context,
		Trouble: current.failure,
		Target:  target,
		Content: current.HTML,
	}
	if target.Name != "" {
		data.Title = target.Name + " · " + page.Title
		for _, other := range s.site.Pages {
			data.Links = append(data.Links, link{
				Path:    target.Path(other.Slug),
				Title:   other.Title,
				Current: other.Slug == page.Slug,
			})
		}
	}

	return layout.Render(data)
}
