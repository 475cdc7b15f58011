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
	// directoryCheckLifetime is how long a result is served again. Everyone who reaches the pod can ask, and failed
	// logins can lock the account.
	directoryCheckLifetime = 15 * time.Second
)

// directoryCheck is the last result of serveDirectory.
type directoryCheck struct {
	mu      sync.Mutex
	until   time.Duration
	problem string
}

// serveDirectory has SQL Server look up its own account. Nothing does so periodically.
func (m *Monitor) serveDirectory(w http.ResponseWriter, r *http.Request) {
	l := &m.directoryCheck
	l.mu.Lock()
	defer l.mu.Unlock()

	if m.Clock.Now().Mono >= l.until {
		l.problem = m.checkDirectory(context.WithoutCancel(r.Context()))
		l.until = m.Clock.Now().Mono + directoryCheckLifetime
	}

	if l.problem != "" {
		http.Error(w, l.problem, http.StatusFailedDependency)
	}
}

// checkDirectory asks DNS and SQL Server at the same time, because the plugin waits little longer than either may take.
func (m *Monitor) checkDirectory(ctx context.Context) (problem string) {
	d := directory.Mounted(m.Options.DirectoryDir)
	if d == nil {
		return "the pod has no keytab yet"
	}

	ofControllers := make(chan string, 1)
	go func() { ofControllers <- m.whyNoDomainController(ctx, d) }()
	ofAccount := m.whyAccountIsNotFound(ctx, d)

	return cmp.Or(<-ofControllers, ofAccount)
}

func (m *Monitor) whyAccountIsNotFound(ctx context.Context, d *directory.Domain) (problem string) {
	name := d.AccountName()
	rows, err := m.SysadminRows(ctx, lookUpTimeout, tsql.AccountSID(name))

	switch {
	case err != nil:
		return "SQL Server cannot look up " + name + ": " + err.Error()
	case len(rows) > 0 && len(rows[0].Bytes("sid")) > 0:
		return ""
	case d.ShortName == "":
		return "SQL Server does not find " + name +
			"; if the domain has another short name, set spec.activeDirectory.shortName"
	}

	return "SQL Server does not find " + name
}
