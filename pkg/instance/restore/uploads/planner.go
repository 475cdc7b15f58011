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

// Planner answers [upload.PathPlan], one request at a time. Callers may only view the server, so one that knows no
// upload's ID causes no statement and learns nothing.
type Planner struct {
	Disk spool.Disk
	Plan func(ctx context.Context, u *Upload, name, database string) (backup.RestorePlan, error)
	// Asked is called for each request that names an upload.
	Asked func()

	mu sync.Mutex
}

// ServeHTTP answers with the plan for importing an upload, as JSON.
func (p *Planner) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	const maxNameBytes = 4 * 128

	query := upload.ParsePlanQuery(req.URL.Query())
	found, _ := ByID(p.Disk, query.ID)
	if found == nil || max(len(query.Name), len(query.Database)) > maxNameBytes {
		http.Error(w, "expected an upload of this pod, and names of at most 128 characters", http.StatusBadRequest)
		return
	}

	// Tell the instance manager that an upload is in progress.
	p.Asked()

	if !p.mu.TryLock() {
		http.Error(w, "another plan is being made", http.StatusTooManyRequests)
		return
	}

	defer p.mu.Unlock()
	ctx, cancel := context.WithTimeout(req.Context(), upload.PlanTimeout)
	defer cancel()
	deadline, _ := ctx.Deadline()

	// If this fails, only a slow plan fails.
	_ = http.NewResponseController(w).SetWriteDeadline(deadline.Add(time.Minute))
	plan, err := p.Plan(ctx, found, query.Name, query.Database)
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}

	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(plan) // the connection is gone when this fails
}
