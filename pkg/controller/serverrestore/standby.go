package serverrestore

import (
	"cmp"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// requestedCutover returns the request to open this standby, or nil. The condition Configured names a request that
// cannot be read.
func (p pass) requestedCutover() *backup.Cutover {
	q := server.Request(p.server.Object())
	if q == nil || q.Kind != v1alpha1.RequestCutover || q.Cutover == nil || q.Cutover.UID != string(p.server.UID) ||
		(q.Cutover.Closure == "" && !q.AllowDataLoss) {
		return nil
	}

	return &backup.Cutover{
		ID:              q.ID,
		Closure:         q.Cutover.Closure,
		AllowDataLoss:   q.AllowDataLoss,
		Hold:            q.Cutover.Hold,
		Without:         q.Cutover.Without,
		WithoutUnlisted: q.Cutover.WithoutUnlisted,
	}
}

func standbyStatus(r *backup.StandbyReport) *v1alpha1.StandbyStatus {
	if r == nil {
		return nil
	}

	return &v1alpha1.StandbyStatus{
		Source:             r.Source,
		LogIntervalSeconds: r.LogIntervalSeconds,
		Request:            r.Request,
		Waiting:            humanize.Shorten(r.Waiting, maxTextBytes),
		Opened:             r.Opened,
		Closure:            r.Closure,
	}
}

// closedStandbyStatus is the status of a standby whose data is not back yet. Its message does not change
// with each backup.
func (p pass) closedStandbyStatus(r backup.RecoveryReport) *v1alpha1.ServerRestoreStatus {
	s := r.Standby
	of := "standby of " + r.Archive
	switch {
	case s.Opened:
		return p.statusWithReason(v1alpha1.ReasonCuttingOver,
			cmp.Or(r.Step, "opening "+humanize.Count(p.status.TotalDatabases, "database")))
	case s.NeedsConsent:
		return p.statusWithReason(v1alpha1.ReasonServerRestoreBlocked, humanize.Shorten(s.Waiting, maxTextBytes))
	case r.Step != "":
		return inProgressStatus(p.status, r.Step)
	case s.State == backup.StandbyBehind:
		return p.statusWithReason(v1alpha1.ReasonStandbyBehind,
			of+" is falling behind: "+humanize.Shorten(s.Problem, maxTextBytes))
	case s.State == backup.StandbySilent:
		return p.statusWithReason(v1alpha1.ReasonSourceSilent,
			of+": "+s.Problem+"; the source is down, its backups fail, or it has begun another archive")
	case s.State == backup.StandbyLoading:
		return inProgressStatus(p.status, fmt.Sprintf("restoring %s from archive %s, for a standby",
			humanize.Count(p.status.TotalDatabases, "database"), r.Archive))
	case p.status.Lacking() > 0:
		return p.statusWithReason(v1alpha1.ReasonStandby,
			of+": it lacks "+humanize.Count(p.status.Lacking(), "database")+
				" that the archive cannot restore yet, and is closed to clients until a cutover")
	}

	return p.statusWithReason(v1alpha1.ReasonStandby,
		of+": it has all backups, and is closed to clients until a cutover")
}

// hasRecentCutoverRequest reports whether a person is likely to be waiting for a standby's cutover.
func hasRecentCutoverRequest(o metav1.Object, s *v1alpha1.ServerRestoreStatus, now time.Time) bool {
	q := server.Request(o)

	return s.Standby != nil &&
		q != nil &&
		q.Kind == v1alpha1.RequestCutover &&
		q.At != nil &&
		now.Sub(q.At.Time) < time.Hour
}
