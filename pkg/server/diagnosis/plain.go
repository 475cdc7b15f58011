package diagnosis

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file is the adapter for a message that has no stored findings. It is either one plain sentence, or is from an
// operator before 0.7.0. It stays whole, because a command within it may be part of a name that a user has chosen.

func plainCondition(view server.View, condition *metav1.Condition) Finding {
	finding := New(condition.Reason, NoImpact, condition.Message)

	switch condition.Type {
	case v1alpha1.ConditionFailoverBlocked:
		finding.Steps = stepsToForce(view, offerInStatus(view, condition))
	case v1alpha1.ConditionStoragePressure:
		sentence, command := advice.Legacy(condition.Message).CutHint()
		finding.Sentence = sentence

		if command != "" &&
			(command == view.StorageCommand() || advice.Legacy(command).IsResizeOf(view.Meta().Namespace, view.Meta().Name)) {
			finding.Steps = []advice.Step{advice.Do("Expand the volume", command)}
		} else {
			finding.Sentence = condition.Message
		}
	case v1alpha1.ConditionConfigured, v1alpha1.ConditionRecoveryBlocked:
		finding.hidesReplicas = condition.Type == v1alpha1.ConditionRecoveryBlocked ||
			reasons.Of(condition.Reason).Pod != 0
	}

	return finding
}

// offerInStatus returns the first forced failovers that the operator suggests: in its memory, in the refusal of a
// replica, or in the condition. While commits only wait, the primary runs and has every commit.
func offerInStatus(view server.View, blocked *metav1.Condition) ag.ForceOffer {
	if view.Group == nil || blocked.Reason == ag.ReasonCommitPending || blocked.Reason == ag.ReasonCommitsWait {
		return ag.ForceOffer{}
	}

	var offers []ag.ForceOffer
	for _, block := range cmp.Or(view.Group.Status.Memory, &v1alpha1.MemoryStatus{}).Blocks {
		offers = append(offers, server.ReadOffer(block.ForceOffer, block.Message))
	}

	for _, replica := range view.Group.Status.ReplicaStatuses {
		offers = append(offers, server.ReadOffer(replica.ForceOffer, replica.FailoverRefusal))
	}

	if i := slices.IndexFunc(offers, func(offer ag.ForceOffer) bool { return len(offer.Targets) > 0 }); i >= 0 {
		return offers[i]
	}

	return server.ReadOffer(nil, blocked.Message)
}

func plainBlock(view server.View, block v1alpha1.CurrentBlock) Finding {
	finding := New(block.Reason, NoImpact, block.Message)
	if block.Replica != "" {
		finding.Replicas = []string{block.Replica}
	}

	if block.Command != "" {
		step := advice.Do(block.Remedy, block.Command)
		if block.Remedy == "" {
			step.Action = "To continue"
		}

		// A statement that resumes, a rebuild, a taint and a forced failover can all lose commits.
		if block.Topic == v1alpha1.TopicRepair || block.Topic == v1alpha1.TopicFailover {
			step.Risk = advice.RiskDataLoss
		}

		finding.Steps = []advice.Step{step}
	}

	finding.Steps = append(finding.Steps, stepsToForce(view, server.ReadOffer(block.ForceOffer, block.Message))...)

	return finding
}

// stepsToForce returns a step for each forced failover that the decision offers, unless it refuses that replica now.
func stepsToForce(view server.View, offer ag.ForceOffer) (steps []advice.Step) {
	for _, target := range offer.Targets {
		isRefused := view.Group == nil ||
			slices.ContainsFunc(view.Group.Status.ReplicaStatuses, func(replica v1alpha1.ReplicaStatus) bool {
				return replica.Name == target && replica.ForceRefusal != ""
			})
		if isRefused {
			continue
		}

		cost := "what it lacks is lost"
		if target == offer.Lossless {
			cost = advice.LastPrimaryLacksNothing
		}

		step := advice.Do("Force a failover to "+target, commandsFor(view).ForceFailover(target))
		steps = append(steps, step.Losing(cost))
	}

	return steps
}

// AreBlocksCurrent reports whether the condition ProblemFound confirms status.blocks. Operators up to 0.4.0 do not know
// the field, so it keeps its last value after a rollback.
func AreBlocksCurrent(view server.View) bool {
	listed := reasonList(view, v1alpha1.ConditionProblemFound)

	return !slices.ContainsFunc(reasonsOfBlocks(view), func(reason string) bool {
		return !slices.Contains(listed, reason)
	})
}
