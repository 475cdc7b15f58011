//go:build linux

package monitor

import (
	"cmp"
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
)

const (
	lookUpTimeout = 5 * time.Second
	// directoryCheckLifetime is how long a result is served again. Everyone who may view the server can ask, and
	// failed logins can lock the account.
	directoryCheckLifetime = 15 * time.Second
)

// directoryCheck caches the last result of checkDirectory.
type directoryCheck struct {
	mu      sync.Mutex
	until   time.Duration
	problem string
}

// serveDirectory checks on request that Active Directory works, and responds with status 424 and the problem if it does
// not. No loop runs this check.
func (m *Monitor) serveDirectory(w http.ResponseWriter, r *http.Request) {
	cached := &m.directoryCheck
	cached.mu.Lock()
	defer cached.mu.Unlock()

	if m.Clock.Now().Mono >= cached.until {
		cached.problem = m.checkDirectory(context.WithoutCancel(r.Context()))
		cached.until = m.Clock.Now().Mono + directoryCheckLifetime
	}

	if cached.problem != "" {
		http.Error(w, cached.problem, http.StatusFailedDependency)
	}
}

// checkDirectory returns why Active Directory does not work from this pod, or "". It asks DNS and SQL Server at the
// same time, because the plugin waits little longer than one of them may take.
func (m *Monitor) checkDirectory(ctx context.Context) (problem string) {
	domain := directory.Mounted(m.Options.DirectoryDir)
	if domain == nil {
		return "the pod has no keytab yet"
	}

	controllerProblem := make(chan string, 1)
	go func() { controllerProblem <- m.whyNoDomainController(ctx, domain) }()
	accountProblem := m.whyAccountIsNotFound(ctx, domain)

	return cmp.Or(<-controllerProblem, accountProblem)
}

// whyAccountIsNotFound has SQL Server look up its own account in the domain. It returns why that fails, or "".
func (m *Monitor) whyAccountIsNotFound(ctx context.Context, domain *directory.Domain) (problem string) {
	name := domain.AccountName()
	rows, err := m.SysadminRows(ctx, lookUpTimeout, tsql.AccountSID(name))

	switch {
	case err != nil:
		return "SQL Server cannot look up " + name + ": " + err.Error()
	case len(rows) > 0 && len(rows[0].Bytes("sid")) > 0:
		return ""
	case domain.ShortName == "":
		return "SQL Server does not find " + name +
			"; if the domain has another short name, set spec.activeDirectory.shortName"
	}

	return "SQL Server does not find " + name
}
