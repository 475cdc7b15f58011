package web

import (
	"crypto/rand"
	"crypto/subtle"
	"net/http"
	"strconv"
	"sync/atomic"
)

// contentSecurityPolicy allows the server's own script and style, and nothing inline.
const contentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; " +
	"connect-src 'self'; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// guard admits only the browser of the user who started the server.
type guard struct {
	port string
	// token is in the printed address. oneTimeToken is in the address that is passed to the browser's
	// process, where other users of the machine can read it, so it works only once. Both are exchanged
	// for session, the value of the cookie.
	token, oneTimeToken, session string
	oneTimeTokenUsed             atomic.Bool
}

func newGuard(port int) *guard {
	return &guard{port: strconv.Itoa(port), token: rand.Text(), oneTimeToken: rand.Text(), session: rand.Text()}
}

// cookieName returns the name of the session cookie. It includes the port, so that two dashboards do not overwrite each
// other's session.
func (g *guard) cookieName() string { return "kubectl-mssql-" + g.port }

// admitRequest sets the security headers, and reports whether a request may be served. It admits only a GET for the
// local address that has the session cookie. A request with a valid token gets that cookie and a redirect. If the
// result is false, the response is already written.
func (g *guard) admitRequest(w http.ResponseWriter, r *http.Request) bool {
	for name, value := range map[string]string{
		"Content-Security-Policy":      contentSecurityPolicy,
		"X-Content-Type-Options":       "nosniff",
		"Referrer-Policy":              "no-referrer",
		"Cache-Control":                "no-store",
		"Cross-Origin-Resource-Policy": "same-origin",
		"Cross-Origin-Opener-Policy":   "same-origin",
	} {
		w.Header().Set(name, value)
	}

	switch {
	case r.Host != "127.0.0.1:"+g.port && r.Host != "localhost:"+g.port:
		http.Error(w,
			"The dashboard responds only at 127.0.0.1:"+g.port+". A forwarded port must have the same number.",
			http.StatusForbidden)
	case r.Method != http.MethodGet:
		w.Header().Set("Allow", http.MethodGet)
		http.Error(w, "The dashboard only shows. It changes nothing.", http.StatusMethodNotAllowed)
	case g.redeemToken(r.URL.Query().Get("token")):
		http.SetCookie(w, &http.Cookie{
			Name:     g.cookieName(),
			Value:    g.session,
			Path:     Root,
			HttpOnly: true,
			SameSite: http.SameSiteLaxMode,
		})
		http.Redirect(w, r, withoutToken(r), http.StatusSeeOther)
	case !g.hasSession(r):
		http.Error(w,
			"Open the address that the dashboard printed in your terminal. Its token changes with each start. "+
				"After that, your bookmarks work in this browser.", http.StatusForbidden)
	default:
		return true
	}

	return false
}

// redeemToken reports whether a token from a URL grants a session. The printed token always does, and the one-time
// token only at its first use.
func (g *guard) redeemToken(token string) bool {
	return equalInConstantTime(token, g.token) ||
		(equalInConstantTime(token, g.oneTimeToken) && g.oneTimeTokenUsed.CompareAndSwap(false, true))
}

func (g *guard) hasSession(r *http.Request) bool {
	for _, c := range r.CookiesNamed(g.cookieName()) {
		if equalInConstantTime(c.Value, g.session) {
			return true
		}
	}

	return false
}

func equalInConstantTime(a, b string) bool {
	return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1
}

// withoutToken returns the address of a request without its token. It names the host, so it cannot lead to another one.
func withoutToken(r *http.Request) string {
	query := r.URL.Query()
	query.Del("token")

	address := *r.URL
	address.Scheme = "http"
	address.Host = r.Host
	address.User = nil
	address.RawQuery = query.Encode()

	return address.String()
}
