package web

import (
	"html/template"
	"io"
	"net/http"
	"net/url"
)

// answer renders the reply to a question of a page's script. It is the type of View.Answer.
type answer func(url.Values) (template.HTML, error)

// serveAnswer responds to a request from a page's script with the HTML that the function a renders for the query. a is
// nil if the page has not been rendered yet, or takes no such requests.
func (a answer) serveAnswer(w http.ResponseWriter, r *http.Request) {
	if a == nil {
		http.Error(w, "The page has no picture to answer from.", http.StatusServiceUnavailable)
		return
	}

	html, err := a(r.URL.Query())
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}

	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = io.WriteString(w, string(html)) // a write fails only if the tab was closed
}
