package status

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// currentOperation returns the role change in progress, or nil. It is from the Lease or, if that could not be read,
// from the group's status.
func currentOperation(in Input) *ag.Operation {
	if in.Lease != nil {
		return in.Lease.Authority.Operation
	}

	if authority := in.Group.Status.Authority; authority != nil && authority.Operation != nil {
		return operationFromStatus(authority.Operation)
	}

	return nil
}

// unreportedRoleChange returns a role change that the Lease records but the phase does not show yet, or nil. The
// operator writes the status after the Lease, and can exit between the two. The creation of a group is no role change.
func unreportedRoleChange(in Input) *ag.Operation {
	op := currentOperation(in)
	if op == nil || op.Kind == ag.OperationBootstrap || !isSteadyPhase(string(in.Group.Status.Phase)) {
		return nil
	}

	return op
}

// setOperation describes the role change in progress.
func (d *Document) setOperation(in Input) {
	op := currentOperation(in)
	if op == nil {
		return
	}

	entry := &Operation{
		ID:       op.ID,
		Kind:     string(op.Kind),
		Phase:    string(op.Phase),
		From:     op.From,
		Target:   op.Target,
		Cause:    op.Cause,
		Owner:    op.Owner,
		Started:  humanize.Instant(op.StartedAt),
		Deadline: humanize.Instant(op.Deadline),
		Steps:    []Step{},
		Next:     []string{},
	}
	for _, step := range op.Steps {
		entry.Steps = append(entry.Steps, Step{After: max(0, step.At.Sub(op.StartedAt).Seconds()), What: step.What})
	}

	entry.Now = describeCurrentStep(in, op)
	entry.Next = remainingSteps(in, op)
	d.Operation = entry
}

// operationFromStatus converts the copy of a role change in the group's status back to the form that the Lease has.
func operationFromStatus(stored *v1alpha1.OperationStatus) *ag.Operation {
	op := &ag.Operation{
		ID:        stored.ID,
		Kind:      ag.OperationKind(stored.Kind),
		Phase:     ag.OperationPhase(stored.Phase),
		From:      stored.From,
		Target:    stored.Target,
		StartedAt: stored.StartedAt.Time,
		Deadline:  stored.Deadline.Time,
	}
	for _, step := range stored.Steps {
		op.Steps = append(op.Steps, ag.Step{At: step.At.Time, What: step.What})
	}

	return op
}

// describeCurrentStep describes the current phase of the operation, with the recovery progress of the target.
func describeCurrentStep(in Input, op *ag.Operation) string {
	switch op.Phase {
	case ag.PhaseDemoting:
		return "taking " + op.From + " offline"
	case ag.PhaseFencing:
		return "making sure that " + cmp.Or(op.From, "the old primary") + " no longer accepts writes"
	case ag.PhasePromoting:
		return "promoting " + op.Target + describeRecovery(in, op.Target)
	case ag.PhasePublishing:
		return "pointing " + in.Group.ListenerName() + " at " + op.Target
	case ag.PhaseCreating:
		return "creating the group on " + op.Target
	}

	return string(op.Phase)
}

// describeRecovery describes how many databases of the target have recovered. It returns "" if all have,
// or if that is unknown.
func describeRecovery(in Input, target string) string {
	report, ok := in.Reports[target]
	if !ok {
		return ""
	}

	copies := report.CopiesOf(target)
	online := 0
	for _, c := range copies {
		if c.State == string(ag.DatabaseOnline) {
			online++
		}
	}

	if len(copies) == 0 || online == len(copies) {
		return ""
	}

	text := fmt.Sprintf(", %d of %d databases recovered", online, len(copies))
	var redoLeft []string
	for _, c := range copies {
		if c.State != string(ag.DatabaseOnline) && c.RedoQueue != nil && *c.RedoQueue > 0 {
			redoLeft = append(redoLeft, fmt.Sprintf("%s: %s of redo", c.Database, humanize.Size(*c.RedoQueue)))
		}
	}

	if len(redoLeft) > 0 {
		text += "; " + strings.Join(redoLeft, ", ")
	}

	return text
}

// remainingSteps describes the steps of a role change that follow its current phase, in order, so that the user sees
// what is still to come.
func remainingSteps(in Input, op *ag.Operation) []string {
	var otherReplicas []string
	for _, name := range in.Group.ReplicaNames() {
		if name != op.Target && name != op.From {
			otherReplicas = append(otherReplicas, name)
		}
	}

	promote := "promoting " + op.Target
	publish := "pointing " + in.Group.ListenerName() + " at " + op.Target

	var rejoinStep []string
	if len(otherReplicas) > 0 {
		rejoinStep = append(rejoinStep, "rejoining "+strings.Join(otherReplicas, ", "))
	}

	steps := []string{}
	switch op.Phase {
	case ag.PhaseDemoting, ag.PhaseFencing:
		steps = append(steps, promote, publish)
	case ag.PhasePromoting:
		steps = append(steps, publish)
	case ag.PhasePublishing: // only the rejoining is left
	default: // other phases, such as the creation of the group, announce no steps
		return steps
	}

	return append(steps, rejoinStep...)
}
