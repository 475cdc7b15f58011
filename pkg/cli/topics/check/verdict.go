package check

import (
	"cmp"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// statusInput returns what the status of a server is derived from, besides its resource. program must address the
// server's namespace.
func (f sharedFacts) statusInput(program cmdline.Program) status.CommonInput {
	in := status.CommonInput{Databases: f.databases, Logins: f.logins, Now: f.apiServer.Date, Self: program}
	in.Unwritten = f.unwritten

	for _, operator := range f.operators {
		needsReadyOperator := in.Operator == nil || in.Operator.Ready == 0
		if needsReadyOperator && operator.Watches(program.Namespace) {
			in.Operator = new(status.OperatorOf(&operator.Deployment))
			in.Operator.Leader = f.leaderLeases[operator.Namespace]
		}
	}

	return in
}

// recordDoubt marks the status as outdated if it is in doubt, or if the operator has no ready pod. Both may be nil.
func (s *section) recordDoubt(doubt *status.Doubt, operator *status.Operator) {
	if doubt != nil || (operator != nil && operator.Ready == 0) {
		s.isStatusOutdated = true
	}
}

// judgeVerdict adds the row with the verdict that status and list show. It is OK only if status --exit-code gives 0,
// and its first line has no caveat. Each problem has a row of its own. The verdict is a failure if writes are down
// because of a fault.
func judgeVerdict(s *section, verdict status.Verdict, reason string, conditions []metav1.Condition, hint string) {
	code := CodeVerdict
	if cause := conditionBehind(verdict, conditions); cause != nil {
		code = cmp.Or(reasons.Code(cause.Reason), code)
		reason = cause.Message
	}

	text := verdict.Phase
	if reason != "" {
		text += ": " + reason
	}

	// The row of the cause has the details. A lesser cause does not explain why the server is not healthy.
	if found := verdict.Diagnosis; verdict.ExitCode != exit.OK && found.Impact() >= diagnosis.ReplicaOut {
		text = found.Verdict()
		if found.Writes == diagnosis.WritesNotExpected {
			text = verdict.Phase + ": " + found.Title()
		}
	}

	hasCaveat := verdict.Diagnosis.Writes == diagnosis.WritesOK && verdict.Diagnosis.Impact().Caveat() != ""

	switch {
	case verdict.ExitCode == exit.OK && hasCaveat:
		s.addWarning(code, "verdict", verdict.Diagnosis.Verdict(), hint)
	case verdict.ExitCode == exit.OK:
		s.addReportedOK("verdict", text)
	case verdict.Level == status.LevelBad, isFailure(verdict):
		s.addFailure(code, "verdict", text, hint)
	default:
		s.addWarning(code, "verdict", text, hint)
	}
}

// isFailure reports whether the phase shows a fault that stops writes, even if no finding names it.
func isFailure(verdict status.Verdict) bool {
	switch v1alpha1.Phase(verdict.Phase) {
	case v1alpha1.PhaseFailingOver, v1alpha1.PhaseBlocked, v1alpha1.PhaseFailed:
		return true
	default:
		return false
	}
}

// judgeHibernation notes a hibernation that is requested, with the command that ends it. hibernation may be nil.
func judgeHibernation(s *section, hibernation *status.Hibernation) {
	switch {
	case hibernation == nil || hibernation.WakeCommand == "":
	case hibernation.IsInEffect():
		s.addNote(reasons.Code(v1alpha1.ReasonHibernated), "hibernation",
			"pods, failover and backups are not checked until the servers run again", hibernation.WakeCommand)
	default:
		s.addNote(reasons.Code(v1alpha1.ReasonHibernationWaits), "hibernation",
			"requested, and the servers still run: "+hibernation.Message, hibernation.WakeCommand)
	}
}

// conditionBehind returns the condition that explains the verdict on a standby, a closed source or a server with a full
// volume. For any other server it returns nil.
func conditionBehind(verdict status.Verdict, conditions []metav1.Condition) *metav1.Condition {
	if hasNoClients(v1alpha1.Phase(verdict.Phase)) {
		return meta.FindStatusCondition(conditions, v1alpha1.ConditionAvailable)
	}

	ready := meta.FindStatusCondition(conditions, v1alpha1.ConditionReady)
	if verdict.Phase == string(v1alpha1.PhaseDegraded) && ready != nil && ready.Reason == v1alpha1.ReasonVolumeFull {
		return ready
	}

	return nil
}

// hasNoClients reports whether the phase is that of a standby, or of a source that is closed for a cutover. Neither
// gets the rows about failover and addresses.
func hasNoClients(phase v1alpha1.Phase) bool {
	return phase == v1alpha1.PhaseStandby || phase == v1alpha1.PhaseClosed
}
