//go:build linux

package cutover

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// checkTimeout bounds one check of the last backups.
	checkTimeout = 30 * time.Second
	// checkInterval is the pause before the check is repeated, so that an operator that comes late gets no old answer.
	checkInterval = 10 * time.Second
	// recheckInterval replaces checkInterval while an obstacle may pass.
	recheckInterval = 2 * time.Second
	// maxRefusalBytes keeps a refusal short enough for an event.
	maxRefusalBytes = 600
)

// Check returns the answer to the closure that waits for the operator. Its ID is empty if there is no answer.
func (c *Closer) Check() *backup.ClosureCheck {
	if check := c.check.Load(); check != nil {
		return check
	}

	return &backup.ClosureCheck{}
}

// checkIfDue finds out whether the server could take its last backups, and publishes the answer for the operator. It
// disturbs no client. A refusal is final, so there is no answer for a while if the obstacle may pass.
func (a *activeClosure) checkIfDue(ctx context.Context, closure v1alpha1.Closure) {
	// Clients can still commit, so the quiet period begins only with the next stage.
	a.discardBackupsAndWait("waiting for the Services to close")

	isSecondary := a.Config.Group != "" && a.View.Snapshot().LastRole != ag.RolePrimary
	if isSecondary || a.Clock.Now().Mono < a.nextCheckAt {
		return
	}

	obstacle := a.findObstacle(ctx, closure)

	now := a.Clock.Now().Mono
	a.earliestBackupAt = now + quietPeriod

	if a.refuseFrom == 0 {
		a.refuseFrom = now + backup.MaxWaitForReadiness
	}

	if obstacle != nil && obstacle.MayPass && now < a.refuseFrom {
		a.check.Store(nil)
		a.nextCheckAt = now + recheckInterval

		return
	}

	if obstacle != nil {
		obstacle.Message = humanize.Shorten(obstacle.Message, maxRefusalBytes)
	}

	a.check.Store(&backup.ClosureCheck{Closure: closure.ID, Obstacle: obstacle})
	a.nextCheckAt = now + checkInterval
}

// findObstacle returns why the server must stay open, or nil if each database that the standby waits for is ready.
func (a *activeClosure) findObstacle(ctx context.Context, closure v1alpha1.Closure) *backup.Unready {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()

	lastBackups, err := a.deps.CheckLastBackups(ctx)
	if err != nil {
		return &backup.Unready{
			Kind:    backup.UnreadyForNow,
			Message: "its databases cannot be checked: " + err.Error(),
			MayPass: true,
		}
	}

	return lastBackups.FindObstacle((*backup.CutoverScope)(closure.Scope))
}
