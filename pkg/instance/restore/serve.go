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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// serveTimeout bounds one plan for a user.
	serveTimeout = 2 * time.Minute
	// minPauseBetweenPlans is the shortest pause between two plans.
	minPauseBetweenPlans = 500 * time.Millisecond
)

// planLimiter limits the plans for callers that may only view the server: one at a time, and after each a pause
// as long as it took.
type planLimiter struct {
	mu sync.Mutex
	// next is the monotonic time before which no plan begins.
	next time.Duration
}

// ServePlan answers [managerapi.PathRestorePlan] with what a restore would do. Its callers may only view, so it
// limits their load: one plan at a time, and after each a pause as long as the plan took.
func (r *Restorer) ServePlan(w http.ResponseWriter, req *http.Request) {
	query, err := managerapi.ParsePlanQuery(req.URL.Query())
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

	// If the deadline cannot be extended, only a slow plan fails.
	_ = http.NewResponseController(w).SetWriteDeadline(r.now().Add(serveTimeout + time.Minute))
	ctx, cancel := context.WithTimeout(req.Context(), serveTimeout)
	defer cancel()
	plan, err := r.Plan(ctx, query)
	now := r.Clock.Now().Mono
	r.planLimiter.next = now + max(now-began, minPauseBetweenPlans)

	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}

	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(plan) // the connection is gone when this fails
}

// CountOnGrowth clears the obstacles of a plan if expanding the volumes would remove them all. Each becomes a note that
// warns the user of the expansion.
func CountOnGrowth(plan *backup.RestorePlan) {
	if spool.GrowthResolves(plan.Obstacles) {
		for _, o := range plan.Obstacles {
			plan.Notes = append(slices.Clip(plan.Notes),
				"the operator first expands the volumes, which cannot be undone: "+o.Message)
		}

		plan.Obstacles = nil
	}
}

// Plan previews a restore from one of the server's own archives, and changes nothing. The result has the backups to
// use, the obstacles, and the time ranges to which the database can be restored.
func (r *Restorer) Plan(ctx context.Context, query managerapi.PlanQuery) (backup.RestorePlan, error) {
	conn, err := r.DialSysadmin(ctx)
	if err != nil {
		return backup.RestorePlan{}, err
	}

	defer func() { _ = conn.Close() }()

	assessed, err := r.assessRestore(ctx, conn, ag.RestoreTask{
		Name:   query.Name,
		Source: backup.Source{Archive: query.Archive, Database: query.Database, At: query.At, Backup: query.Backup},
	}, mayBackUpFirst)
	if err != nil {
		return backup.RestorePlan{}, err
	}

	// A lack of space is no obstacle if the volumes can be expanded.
	CountOnGrowth(&assessed.RestorePlan)

	// Name the live database that a replacement would replace.
	live, err := queryRows(ctx, conn, tsql.DatabaseIdentities(assessed.Database))
	if err != nil {
		return backup.RestorePlan{}, err
	}

	if len(live) > 0 && !live[0].Null(tsql.IdentityGUID) {
		assessed.Replaces = &backup.LiveDatabase{
			GUID:    strings.ToUpper(live[0].Text(tsql.IdentityShared)),
			InGroup: live[0].Bool(tsql.DatabaseGrouped),
		}
		assessed.LogDamaged = r.deps.HasDamagedLog(assessed.Database)
	}

	if len(live) > 0 && ag.DatabaseState(assessed.LiveState).IsDamaged() {
		r.identifyDamaged(ctx, conn, assessed, live[0].Bool(tsql.DatabaseGrouped))
	}

	// If the archive was not opened, the obstacles say why.
	if assessed.backups != nil {
		r.addWindows(ctx, assessed, query)
	}

	return assessed.RestorePlan, nil
}

// addWindows adds the time ranges to which the database can be restored.
func (r *Restorer) addWindows(ctx context.Context, assessed *assessment, query managerapi.PlanQuery) {
	assessed.Zone = cmp.Or(assessed.backups.policy.Zone, "UTC")

	timeline, _, err := assessed.backups.archive.TimelineOf(ctx, assessed.Database)
	// Cut the ranges whose certificates the archive has lost, but only if this server lacks a certificate too.
	if err == nil && assessed.hasObstacle(backup.ObstacleCertificate) {
		_, err = assessed.backups.archive.CutLostCertificates(ctx, &timeline)
	}

	if err != nil && len(assessed.Obstacles) == 0 {
		assessed.addStoreObstacle(err)
	}

	var live []backup.Restorable
	if assessed.backups.isCurrentArchive() {
		live = r.deps.Restorable()
	}

	for _, history := range timeline.WithLiveDatabases(live).Databases {
		assessed.Windows = append(assessed.Windows, history.WindowsOfName()...)
		assessed.ListedFrom = cmp.Or(history.ListedFrom, assessed.ListedFrom)
	}

	slices.SortStableFunc(assessed.Windows, func(x, y backup.Window) int { return x.From.Compare(y.From) })

	// The restore still tries, because that knowledge can be half a minute old. For the latest moment, a full backup helps.
	lacksLiveLog := func(db backup.Restorable) bool { return db.Database == assessed.Database && !db.LiveLog }
	if assessed.LogFirst && !query.At.IsZero() && slices.ContainsFunc(live, lacksLiveLog) {
		assessed.Notes = append(assessed.Notes, "the log of "+assessed.Database+" is not known to continue its "+
			"backups. If it does not, this moment cannot be restored, and nothing is changed")
	}
}

// identifyDamaged names the damaged live database in the plan, and the states of its other copies. Only a replacement
// needs that, so an obstacle is a note, and a restore beside the database still works.
func (r *Restorer) identifyDamaged(ctx context.Context, conn mssql.Conn, a *assessment, inGroup bool) {
	if inGroup {
		a.CopyStates = map[string]string{}
		for _, other := range r.deps.Others(ctx, a.Database) {
			if other.State != ag.DatabaseUnknown {
				a.CopyStates[other.Replica] = string(other.State)
			}
		}
	}

	obstacle, obstacleErr := r.deps.FindDropObstacle(ctx, a.Database)

	switch files, err := queryRows(ctx, conn, tsql.CatalogEntry(a.Database)); {
	case err != nil:
		a.Notes = append(a.Notes, "the files of the damaged database cannot be listed: "+err.Error())
	case len(files) == 0:
		a.Notes = append(a.Notes, "SQL Server lists no files of the damaged database")
	case obstacleErr != nil:
		a.Notes = append(a.Notes, "whether the damaged database can be dropped is unknown: "+obstacleErr.Error())
	case obstacle != "":
		a.Notes = append(a.Notes, obstacle)
	default:
		a.Damaged = &backup.LiveDatabase{GUID: backup.DamagedIdentity(files[0].Text(tsql.CatalogID)), InGroup: inGroup}
	}
}
