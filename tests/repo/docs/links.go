package docs

import (
	"fmt"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

var (
	inline    = regexp.MustCompile(`\]\(<?([^)\s>]+)>?(?: "[^"]*")?\)`)
	reference = regexp.MustCompile(`^\[[^\]]+\]: +<?(\S+?)>?$`)
)

// Broken names each link of the pages that leads to no file, or to no heading of its page.
// Addresses of other sites are not visited.
func Broken(pages map[string]*Page) []string {
	var out []string
	for _, p := range pages {
		for i, l := range p.Lines {
			l = code.ReplaceAllString(l, "")
			for _, m := range append(inline.FindAllStringSubmatch(l, -1), reference.FindAllStringSubmatch(l, -1)...) {
				if why := broken(pages, p, m[1]); why != "" {
					out = append(out, fmt.Sprintf("%s:%d: %s: %s", p.Name, i+1, m[1], why))
				}
			}
		}
	}

	return out
}

func broken(pages map[string]*Page, from *Page, link string) string {
	u, err := url.Parse(link)
	switch {
	case err != nil:
		return err.Error()
	case u.Scheme != "":
		return ""
	case strings.HasPrefix(u.Path, "/"):
		return "begin with the folder of this page, not with /"
	}

	target := from.Name
	if u.Path != "" {
		target = path.Join(path.Dir(from.Name), u.Path)
	}

	if _, err := os.Stat(filepath.Join(Root, target)); err != nil {
		return "there is no such file"
	}

	if u.Fragment == "" {
		return ""
	}

	page := pages[target]
	if page == nil {
		return "only Markdown pages have headings to link to"
	}

	if !page.Anchors[u.Fragment] {
		return "the page has no such heading"
	}

	return ""
}
