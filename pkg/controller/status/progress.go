package status

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// maxFindings is the maximum length of status.findings.
	maxFindings = 16
	// shortWait is the longest wait that the status shows without a deadline.
	shortWait = time.Second
	// deadlineTolerance is the largest difference between two deadlines that count as the same. Deadlines vary between
	// passes, because waits are counted in whole seconds from the start of a pass.
	deadlineTolerance = 3 * time.Second
)

// fillProgress writes which replica would be promoted, what the engine is waiting for, and its findings. A healthy,
// paused or uninitialized group shows no wait and no findings. A wait has a deadline instead of a remaining time, so
// that the status does not change while nothing happens.
func fillProgress(f GroupFacts, s *v1alpha1.SQLServerAvailabilityGroupStatus) {
	d := f.Report.Decision
	s.Elected = electedReplica(f)
	before := s.Waiting

	s.Waiting = nil
	s.Findings = nil
	if s.Phase == v1alpha1.PhaseHealthy || s.Phase == v1alpha1.PhasePaused || !f.Initialized() {
		return
	}

	if w := d.Wait; w != nil {
		s.Waiting = waitStatus(before, *w, f.Report.Now)
	}

	for _, x := range d.Findings {
		if len(s.Findings) == maxFindings {
			break
		}

		s.Findings = append(s.Findings, v1alpha1.FindingStatus{Replica: x.Replica, Message: x.Message})
	}
}

// electedReplica returns the replica that would be promoted: the target of the current operation once fencing is over, and
// otherwise the engine's choice.
func electedReplica(f GroupFacts) string {
	if op := f.Operation(); op != nil && op.Target != "" && op.Phase != ag.PhaseFencing {
		return op.Target
	}

	return f.Report.Decision.Elected
}

func waitStatus(before *v1alpha1.WaitStatus, w ag.Wait, now time.Time) *v1alpha1.WaitStatus {
	out := &v1alpha1.WaitStatus{For: w.For}
	if w.Until.Sub(now) <= shortWait {
		return out
	}

	until := metav1.NewTime(w.Until)
	if before != nil && before.For == w.For && before.Until != nil && before.Until.Sub(w.Until).Abs() <= deadlineTolerance {
		until = *before.Until
	}

	out.Until = &until

	return out
}
