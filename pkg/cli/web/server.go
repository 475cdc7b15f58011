package web

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
)

// firstLook is how long the request for a document waits for a first picture. A later one arrives through the stream.
const firstLook = 2 * time.Second

// Site is what a Server shows.
type Site struct {
	Fleet Page
	// Pages are those of a group or an instance, in the order of the navigation.
	Pages []Page
	// Namespace is the only namespace that is served. If it is empty, all are.
	Namespace string
	// Context is the name of the kubeconfig's context, for the header.
	Context string
	Self    cmdline.Program
}

// Server is the handler of a Site.
type Server struct {
	ctx   context.Context
	site  Site
	guard *guard
	feeds feeds
	mux   *http.ServeMux
}

// NewServer creates the server for a port of 127.0.0.1. It reads nothing until a page is requested, and
// stops when ctx ends.
func NewServer(ctx context.Context, site Site, port int) *Server {
	s := &Server{
		ctx:   ctx,
		site:  site,
		guard: newGuard(port),
		feeds: feeds{byPath: map[string]*feed{}},
		mux:   http.NewServeMux(),
	}
	all := append([]Page{site.Fleet}, site.Pages...)
	s.asset("app.css", "text/css; charset=utf-8", Stylesheet(all...))
	s.asset("app.js", "text/javascript; charset=utf-8", scripts(all...))
	s.asset("icon.svg", "image/svg+xml", icon)
	s.mux.HandleFunc(Root+"{$}", func(w http.ResponseWriter, r *http.Request) {
		s.show(w, r, site.Fleet, s.target(site.Namespace, ""))
	})
	s.mux.HandleFunc(Root+"{namespace}/{name}/{slug...}", s.group)
	s.mux.HandleFunc(Root, s.notFound)

	return s
}

// Address returns the address of a path with the token, for the user to open.
func (s *Server) Address(path string) string { return s.address(path, s.guard.token) }

// AddressOnce is Address with a token that works only once, for the arguments of a process.
func (s *Server) AddressOnce(path string) string { return s.address(path, s.guard.ticket) }

func (s *Server) address(path, token string) string {
	return "http://127.0.0.1:" + s.guard.port + path + "?token=" + token
}

// Serve responds on the listener until the server's context ends, and then returns nil.
func (s *Server) Serve(l net.Listener) error {
	h := &http.Server{Handler: s, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute}
	defer context.AfterFunc(s.ctx, func() { _ = h.Close() })()

	if err := h.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("cannot serve the dashboard: %w", err)
	}

	return nil
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/" { // the cookie is not sent here
		http.Redirect(w, r, Root, http.StatusSeeOther)
	} else if s.guard.admit(w, r) {
		s.mux.ServeHTTP(w, r)
	}
}

func (s *Server) asset(name, kind, text string) {
	s.mux.HandleFunc(Root+name, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", kind)
		_, _ = io.WriteString(w, text) // the tab has gone
	})
}

func (s *Server) target(namespace, name string) Target {
	return Target{Namespace: namespace, Name: name, Self: s.site.Self.In(namespace)}
}

func (s *Server) group(w http.ResponseWriter, r *http.Request) {
	t := s.target(r.PathValue("namespace"), r.PathValue("name"))
	i := slices.IndexFunc(s.site.Pages, func(p Page) bool { return p.Slug == r.PathValue("slug") })
	switch {
	case i < 0 || len(validation.IsDNS1123Label(t.Namespace)) > 0 || len(validation.IsDNS1123Subdomain(t.Name)) > 0:
		s.notFound(w, r)
	case s.site.Namespace != "" && t.Namespace != s.site.Namespace:
		http.Error(w, "This dashboard shows only namespace "+s.site.Namespace+". To see all namespaces, run: "+
			s.site.Self.Elsewhere("dashboard", "-A"), http.StatusNotFound)
	default:
		s.show(w, r, s.site.Pages[i], t)
	}
}

func (s *Server) notFound(w http.ResponseWriter, _ *http.Request) {
	http.Error(w, "There is no such page. The groups and instances are at http://127.0.0.1:"+s.guard.port+Root,
		http.StatusNotFound)
}

// show responds with the document of a page or, with the parameter "stream", with its updates.
func (s *Server) show(w http.ResponseWriter, r *http.Request, p Page, t Target) {
	f, leave := s.feeds.join(s.ctx, p, t)
	defer leave()

	if r.URL.Query().Has("stream") {
		stream(r.Context(), w, f, p.Every)
		return
	}

	if fr := f.current(); fr.seen.IsZero() && fr.trouble == "" {
		wait, cancel := context.WithTimeout(r.Context(), firstLook)
		defer cancel()

		select {
		case <-fr.next:
		case <-wait.Done():
		}
	}

	if r.URL.Query().Has("ask") {
		f.current().answer.serve(w, r)
		return
	}

	html, err := s.document(p, t, f.current())
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}

	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = io.WriteString(w, string(html)) // the tab has gone
}
