//go:build linux

package monitor

import (
	"crypto/subtle"
	"net/http"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

// requireViewToken passes on only the requests that have the token of the configuration file. If that file has none,
// it refuses all.
func (m *Monitor) requireViewToken(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		want, got := m.CurrentConfig().ViewToken, r.Header.Get(managerapi.HeaderViewToken)
		if want != "" && subtle.ConstantTimeCompare([]byte(got), []byte(want)) == 1 {
			next.ServeHTTP(w, r)
			return
		}

		w.Header().Set(managerapi.HeaderServer, m.Config.Kind+"/"+m.Config.Name)
		http.Error(w, "the header "+managerapi.HeaderViewToken+" must have status.viewToken of "+m.Config.Name,
			http.StatusForbidden)
	})
}
