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
	// RoleChanging is true during a failover or a switchover.
	RoleChanging bool
	Replicas     []ag.Replica
}

// respondingPrimary returns the primary if its instance manager responds and no role change is in
// progress, and otherwise nil.
func (v View) respondingPrimary() *ag.Replica {
	for i := range v.Replicas {
		replica := &v.Replicas[i]
		if replica.Name == v.Primary && replica.Manager.Reach == ag.ReachOK && !v.RoleChanging {
			return replica
		}
	}

	return nil
}

// dataReplicas returns the replicas that can have databases, the primary first.
func (v View) dataReplicas() []*ag.Replica {
	var replicas []*ag.Replica
	for i := range v.Replicas {
		switch replica := &v.Replicas[i]; {
		case replica.Name == v.Primary:
			replicas = append([]*ag.Replica{replica}, replicas...)
		case replica.Mode != ag.ModeConfigurationOnly:
			replicas = append(replicas, replica)
		}
	}

	return replicas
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

// summaryOf returns the backup summary of a replica's instance manager, or nil if it has none for the current policy. A
// secondary's summary is cut down to its databases outside the group, because the primary reports on the others.
func (f facts) summaryOf(replica *ag.Replica) *backup.Summary {
	summary := replica.Manager.Archive
	if replica.Manager.Reach != ag.ReachOK || summary == nil || !f.matchesPolicy(summary) {
		return nil
	}

	primary := f.respondingPrimary()
	if primary == nil || primary.Name == replica.Name {
		return summary
	}

	isInGroup := func(name string) bool {
		return slices.ContainsFunc(primary.Local.UserDatabases, func(database ag.UserDatabase) bool {
			return database.InGroup && database.Name == name
		})
	}

	return summary.OutsideGroup(replica.Local.Role == ag.RolePrimary, isInGroup)
}

// matchesPolicy reports whether a summary was written under the current policy, and not under an earlier one.
func (f facts) matchesPolicy(summary *backup.Summary) bool {
	if !isManaged(f.Policy) {
		return summary.Mode != backup.ModeManaged
	}

	if summary.Mode != backup.ModeManaged || summary.Archive != f.Policy.Archive {
		return false
	}

	return summary.Store == "" || summary.Store == f.Policy.Store.Host()
}

// Observe returns the state of the backups for the status, and advances a backup request without waiting for it.
// latestServer is the resource as this pass has read it. The copy in the scope can be from an earlier pass.
func (r *Reconciler) Observe(
	ctx context.Context,
	sc *scope.Scope,
	latestServer desired.Server,
	view View,
) scope.BackupReport {
	if sc.Backup == nil {
		return scope.BackupReport{Status: latestServer.Status().Backup}
	}

	observed := facts{Backup: *sc.Backup, View: view, server: latestServer, paused: sc.Paused, now: r.Clock.Now()}

	// If another cluster writes to the archive, the next pass starts a new one.
	mayStartArchive := isManaged(observed.Policy) && !sc.Paused
	for _, replica := range view.dataReplicas() {
		if summary := observed.summaryOf(replica); summary != nil && summary.NeedsNewArchive && mayStartArchive {
			r.withState(latestServer, func(state *serverState) { state.contestedArchive = summary.Archive })
			sc.Requeue(scope.AfterWrite)
		}
	}

	report := observed.healthReport()
	report.Status = withClosureAnswer(report.Status, r.answerClosure(sc, observed))

	report.Answer = r.advanceRequest(ctx, sc, observed)
	if report.Answer != nil && report.Answer.Result == v1alpha1.RequestRunning {
		sc.Requeue(taskPollInterval)
	}

	return report
}
