package scope

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// RestartWindow is the state of an instance's spec.restartWindow. The zero value restricts nothing.
type RestartWindow struct {
	// This is the window that is open or opens next, and Following the one after it. Both are zero if the
	// spec is Invalid.
	This, Following cron.Window
	Invalid         bool
	// Scheduled says which restart waits for This, or is "".
	Scheduled string
}

// NoteWindow reads spec.restartWindow of an instance.
func (s *Scope) NoteWindow(now time.Time) {
	spec := s.Server.Instance.Spec.RestartWindow
	if spec == nil {
		return
	}

	all, err := cron.ParseWindows(spec.Schedule, s.Server.Spec.Timezone, spec.Duration())
	s.Window.Invalid = err != nil
	if s.Window.Invalid {
		s.AddProblem(Problem{
			Reason: v1alpha1.ReasonInvalidSpec,
			Message: "spec.restartWindow never opens, so changes that need a restart wait until you correct it: " +
				err.Error(),
		})

		return
	}

	s.Window.This = all.At(now)
	s.Window.Following = all.At(s.Window.This.End)
}

// AwaitsWindow reports whether an outdated pod must stay until the restart window opens, and records why. expires is
// when the certificate that its server presents expires, or zero if a restart would not bring a later one.
func (s *Scope) AwaitsWindow(replica string, expires, now time.Time) bool {
	w := &s.Window

	needsSpace := slices.Contains(s.Remount, replica) &&
		meta.IsStatusConditionTrue(s.Server.Status().Conditions, v1alpha1.ConditionStoragePressure)
	restart := advice.For(s.Server.Namespace, s.Server.Name).Restart()
	switch {
	case *w == RestartWindow{},
		w.This.Open(now),
		slices.Contains(s.Restarts, replica),
		!workload.Ready(s.Pods[replica]),
		needsSpace:
		return false
	case !expires.IsZero() && w.Invalid && expires.Before(now.Add(RestartAhead)),
		!expires.IsZero() && !expires.After(w.This.End):
		return false
	case w.Invalid:
		s.Waits = "spec.restartWindow is invalid. To restart now: " + restart
		return true
	}

	w.Scheduled = fmt.Sprintf(
		"a change is not applied yet: %s restarts in the window that opens at %s, because %s. To restart now: %s",
		replica, humanize.RFC3339(w.This.Start), s.ReplaceReason(replica), restart,
	)
	s.Requeue(w.This.Start.Sub(now))

	return true
}

// RestartAhead is how long before the expiry of its TDS certificate a server restarts to serve the renewed one.
const RestartAhead = 7 * 24 * time.Hour

// WorkDeadline returns until when a rollout waits for running work, if that wait began at since and may last limit.
// Work can make a restart miss one window. In the next it has until the middle, so that a backup on the same schedule
// cannot hold a change forever.
func (w RestartWindow) WorkDeadline(since, now time.Time, limit time.Duration) time.Time {
	if w.This.Open(now) && since.Before(w.This.Start) {
		return w.This.Start.Add(min(limit, w.This.End.Sub(w.This.Start)/2))
	}

	return since.Add(limit)
}
