//go:build linux

package restore

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// serveTimeout bounds one plan for a person.
	serveTimeout = 2 * time.Minute
	// minPauseBetweenPlans is the shortest pause between two plans.
	minPauseBetweenPlans = 500 * time.Millisecond
)

// planLimiter limits the plans for callers that are not authenticated: one at a time, and after each a pause
// as long as it took.
type planLimiter struct {
	mu sync.Mutex
	// next is the monotonic time before which no plan begins.
	next time.Duration
}

// ServePlan answers [managerapi.PathRestorePlan].
func (r *Restorer) ServePlan(w http.ResponseWriter, req *http.Request) {
	q, err := managerapi.ParsePlanQuery(req.URL.Query())
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	locked := r.planLimiter.mu.TryLock()
	began := r.Clock.Now().Mono
	if locked {
		defer r.planLimiter.mu.Unlock()
	}

	if !locked || began < r.planLimiter.next {
		http.Error(w, "another plan was just requested", http.StatusTooManyRequests)
		return
	}

	// without it, only a slow plan fails
	_ = http.NewResponseController(w).SetWriteDeadline(r.now().Add(serveTimeout + time.Minute))
	ctx, cancel := context.WithTimeout(req.Context(), serveTimeout)
	defer cancel()
	plan, err := r.Plan(ctx, q)
	now := r.Clock.Now().Mono
	r.planLimiter.next = now + max(now-began, minPauseBetweenPlans)

	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}

	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(plan) // the connection is gone when this fails
}

// CountOnGrowth makes notes of the obstacles of a plan, if the restore only waits for larger volumes.
func CountOnGrowth(p *backup.RestorePlan) {
	if spool.Grows(p.Obstacles) {
		for _, o := range p.Obstacles {
			p.Notes = append(slices.Clip(p.Notes),
				"the operator first expands the volumes, which cannot be undone: "+o.Message)
		}

		p.Obstacles = nil
	}
}

// Plan says what a restore from one of the server's own archives would do. It changes nothing.
func (r *Restorer) Plan(ctx context.Context, q managerapi.PlanQuery) (backup.RestorePlan, error) {
	c, err := r.DialSysadmin(ctx)
	if err != nil {
		return backup.RestorePlan{}, err
	}

	defer func() { _ = c.Close() }()

	a, err := r.assessRestore(ctx, c, ag.RestoreTask{
		Name:   q.Name,
		Source: backup.Source{Archive: q.Archive, Database: q.Database, At: q.At, Backup: q.Backup},
	}, true)
	if err != nil {
		return backup.RestorePlan{}, err
	}

	CountOnGrowth(&a.RestorePlan)

	live, err := queryRows(ctx, c, tsql.Identities(a.Database))
	if err != nil {
		return backup.RestorePlan{}, err
	}

	if len(live) > 0 && !live[0].Null(tsql.IdentityGUID) {
		a.Replaces = &backup.LiveDatabase{
			GUID:    strings.ToUpper(live[0].Text(tsql.IdentityShared)),
			InGroup: live[0].Bool(tsql.DatabaseGrouped),
		}
	}

	if a.backups == nil {
		return a.RestorePlan, nil
	}

	a.Zone = cmp.Or(a.backups.policy.Zone, "UTC")
	timeline, _, err := a.backups.archive.TimelineOf(ctx, a.Database)
	// A server that has the certificates can restore what the archive alone cannot.
	if err == nil && a.hasObstacle(backup.ObstacleCertificate) {
		_, err = a.backups.archive.CutLostCertificates(ctx, &timeline)
	}

	for _, d := range timeline.Databases {
		a.Windows = append(a.Windows, d.WindowsOfName()...)
		a.ListedFrom = cmp.Or(d.ListedFrom, a.ListedFrom)
	}

	slices.SortStableFunc(a.Windows, func(x, y backup.Window) int { return x.From.Compare(y.From) })

	if err != nil && len(a.Obstacles) == 0 {
		a.addStoreObstacle(err)
	}

	return a.RestorePlan, nil
}
