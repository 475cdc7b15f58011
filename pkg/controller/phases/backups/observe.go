package backups

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// View is what one pass has seen of the servers. It is empty if they were not checked.
type View struct {
	// Primary is the replica that holds the grant, or the server of an instance. Epoch is that of the grant.
	Primary string
	Epoch   int64
	// Moving is true during a failover or a switchover.
	Moving   bool
	Replicas []ag.Replica
}

// respondingPrimary returns the primary if its instance manager responds and no role change is in progress, and otherwise nil.
func (v View) respondingPrimary() *ag.Replica {
	for i := range v.Replicas {
		if r := &v.Replicas[i]; r.Name == v.Primary && r.Manager.Reach == ag.ReachOK && !v.Moving {
			return r
		}
	}

	return nil
}

// dataReplicas returns the replicas that can have databases, the primary first.
func (v View) dataReplicas() []*ag.Replica {
	var out []*ag.Replica
	for i := range v.Replicas {
		switch r := &v.Replicas[i]; {
		case r.Name == v.Primary:
			out = append([]*ag.Replica{r}, out...)
		case r.Mode != ag.ModeConfigurationOnly:
			out = append(out, r)
		}
	}

	return out
}

// facts are the inputs of the conditions and of a request's progress.
type facts struct {
	scope.Backup
	View
	// server has the newest spec and status. The scope's can be older.
	server desired.Server
	paused bool
	now    time.Time
}

// summaryOf returns what a replica's instance manager reports under the policy in force, or nil. Only the primary
// speaks for the group's databases.
func (f facts) summaryOf(r *ag.Replica) *backup.Summary {
	s := r.Manager.Archive
	switch {
	case r.Manager.Reach != ag.ReachOK || s == nil || isManaged(f.Policy) != (s.Mode == backup.ModeManaged):
		return nil
	case isManaged(f.Policy) && (s.Archive != f.Policy.Archive || (s.Store != "" && s.Store != f.Policy.Store.Host())):
		return nil
	}

	primary := f.respondingPrimary()
	if primary == nil || primary.Name == r.Name {
		return s
	}

	return s.OutsideGroup(r.Local.Role == ag.RolePrimary, func(database string) bool {
		return slices.ContainsFunc(primary.Local.UserDatabases, func(d ag.UserDatabase) bool {
			return d.Grouped && d.Name == database
		})
	})
}

// Observe returns the state of the backups for the status, and advances a backup request. It waits for nothing. current
// is the resource as this pass has read it, which is newer than the scope's if that is from an earlier pass.
func (k *Reconciler) Observe(ctx context.Context, sc *scope.Scope, current desired.Server, v View) scope.BackupReport {
	if sc.Backup == nil {
		return scope.BackupReport{Status: current.Status().Backup}
	}

	f := facts{Backup: *sc.Backup, View: v, server: current, paused: sc.Paused, now: k.Clock.Now()}
	for _, r := range v.dataReplicas() {
		if s := f.summaryOf(r); s != nil && s.NeedsNewArchive && isManaged(f.Policy) && !sc.Paused {
			k.withState(current, func(x *serverState) { x.contestedArchive = s.Archive })
			sc.Requeue(scope.AfterWrite)
		}
	}

	report := f.healthReport()
	report.Answer = k.advanceRequest(ctx, sc, f)
	if report.Answer != nil && report.Answer.Result == v1alpha1.RequestRunning {
		sc.Requeue(taskPollInterval)
	}

	return report
}
