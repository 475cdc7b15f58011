//go:build linux

package uploads

import (
	"context"
	"encoding/json"
	"net/http"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

// Planner answers [upload.PathPlan], one request at a time. Callers are not authenticated, so one that knows no
// upload's ID causes no statement and learns nothing.
type Planner struct {
	Disk spool.Disk
	Plan func(ctx context.Context, u *Upload, name, database string) (backup.RestorePlan, error)
	// Asked is called for each request that names an upload.
	Asked func()

	mu sync.Mutex
}

// ServeHTTP implements [http.Handler].
func (p *Planner) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	const mostName = 4 * 128

	q := upload.PlanQueryIn(req.URL.Query())
	u, _ := ByID(p.Disk, q.ID)
	if u == nil || max(len(q.Name), len(q.Database)) > mostName {
		http.Error(w, "expected an upload of this pod, and names of at most 128 characters", http.StatusBadRequest)
		return
	}

	p.Asked()

	if !p.mu.TryLock() {
		http.Error(w, "another plan is being made", http.StatusTooManyRequests)
		return
	}

	defer p.mu.Unlock()
	ctx, cancel := context.WithTimeout(req.Context(), upload.PlanTimeout)
	defer cancel()
	deadline, _ := ctx.Deadline()

	_ = http.NewResponseController(w).SetWriteDeadline(deadline.Add(time.Minute)) // without it, only a slow plan fails
	plan, err := p.Plan(ctx, u, q.Name, q.Database)
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}

	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(plan) // the connection is gone when this fails
}
