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

// RestartWindow is the state of spec.restartWindow. The zero value restricts nothing.
type RestartWindow struct {
	// CurrentOrNext is the window that is open or opens next, and Following the one after it. Both are zero if the
	// spec is Invalid.
	CurrentOrNext, Following cron.Window
	Invalid                  bool
	// Scheduled is the message about the restart that waits for the next window, or "".
	Scheduled string
}

// NoteWindow reads spec.restartWindow.
func (s *Scope) NoteWindow(now time.Time) {
	spec := s.Server.RestartWindow()
	if spec == nil {
		return
	}

	windows, err := cron.ParseWindows(spec.Schedule, s.Server.Spec.Timezone, spec.Duration())
	s.Window.Invalid = err != nil
	if s.Window.Invalid {
		s.AddProblem(NewProblem(v1alpha1.ReasonInvalidSpec,
			"spec.restartWindow never opens, so changes that need a restart wait until you correct it: "+
				err.Error()))

		return
	}

	s.Window.CurrentOrNext = windows.At(now)
	s.Window.Following = windows.At(s.Window.CurrentOrNext.End)
}

// AwaitsWindow reports whether the restart of an outdated pod must wait for spec.restartWindow to open. If so, it
// records a message for the status. expires is as for IsWindowClosedFor.
func (s *Scope) AwaitsWindow(replica string, expires, now time.Time) bool {
	mustWait := s.IsWindowClosedFor(replica, expires, now)
	if mustWait {
		s.ScheduleRestarts([]string{replica}, now)
	}

	return mustWait
}

// IsWindowClosedFor reports whether spec.restartWindow is closed, and applies to the restart of an outdated pod.
// expires is when the server's certificate expires, because an expiry can justify an earlier restart. It is zero if a
// restart would bring no newer certificate.
func (s *Scope) IsWindowClosedFor(replica string, expires, now time.Time) bool {
	window := &s.Window
	if *window == (RestartWindow{}) || window.CurrentOrNext.IsOpenAt(now) {
		return false
	}

	// A requested restart does not wait, and a pod that is not ready has no clients to disturb.
	if slices.Contains(s.PendingRestarts, replica) || !workload.Ready(s.Pods[replica]) {
		return false
	}

	needsSpace := slices.Contains(s.Remount, replica) &&
		meta.IsStatusConditionTrue(s.Server.Status().Conditions, v1alpha1.ConditionStoragePressure)

	return !needsSpace && !window.isTooLateForCertificate(expires, now)
}

// ScheduleRestarts records for the status that the replicas wait for the restart window, and asks for a pass when it
// opens. replicas must not be empty.
func (s *Scope) ScheduleRestarts(replicas []string, now time.Time) {
	window := &s.Window

	restartCommand := advice.For(s.Server.Namespace, s.Server.Name).Restart()
	if window.Invalid {
		s.HoldRollout("spec.restartWindow is invalid",
			advice.Do("To restart now", restartCommand).Interrupting("all sessions are closed"))

		return
	}

	who := replicas[0] + " restarts"
	if len(replicas) > 1 {
		who = "each of " + humanize.Names(replicas) + " restarts"
	}

	window.Scheduled = fmt.Sprintf(
		"a change is not applied yet: %s in the window that opens at %s, because %s. To restart now: %s",
		who, humanize.RFC3339(window.CurrentOrNext.Start), s.ReplaceReason(replicas[0]), restartCommand,
	)
	s.Requeue(window.CurrentOrNext.Start.Sub(now))
}

// isTooLateForCertificate reports whether a certificate would expire before the next restart window ends, so that the
// restart cannot wait. If the window is invalid and never opens, it reports whether the certificate expires within
// RestartAhead. A zero expiry means that no certificate needs a restart.
func (w RestartWindow) isTooLateForCertificate(expires, now time.Time) bool {
	if expires.IsZero() {
		return false
	}

	if w.Invalid && expires.Before(now.Add(RestartAhead)) {
		return true
	}

	return !expires.After(w.CurrentOrNext.End)
}

// RestartAhead is how long before the expiry of its TDS certificate a server restarts to serve the renewed one.
const RestartAhead = 7 * 24 * time.Hour

// WorkDeadline returns until when a rollout waits for running work, such as a backup. Normally that is the start of the
// wait (since) plus the longest wait (limit).
func (w RestartWindow) WorkDeadline(since, now time.Time, limit time.Duration) time.Time {
	// Work can make a restart miss one window. In the next window the work has only until the middle, so that a backup
	// on the same schedule cannot block a change forever.
	if w.CurrentOrNext.IsOpenAt(now) && since.Before(w.CurrentOrNext.Start) {
		halfWindow := w.CurrentOrNext.End.Sub(w.CurrentOrNext.Start) / 2
		return w.CurrentOrNext.Start.Add(min(limit, halfWindow))
	}

	return since.Add(limit)
}
