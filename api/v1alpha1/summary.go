package v1alpha1

// Conditions that sum up the status of every kind for GitOps tools. They follow from the phase and the other
// conditions, and mostly repeat a reason of those.
const (
	// ConditionProgressing is true if the operator is carrying out a change, such as the creation, a restore, a rollout
	// or a change of the primary.
	ConditionProgressing = "Progressing"
	// ConditionDegraded is true if the resource has failed to reach or to keep its desired state.
	ConditionDegraded = "Degraded"
	// ConditionReconciling is true if the resource is not in its desired state, and may get there without help. Tools
	// that use kstatus, such as Flux, wait. A resource has it only while it is True.
	ConditionReconciling = "Reconciling"
	// ConditionStalled is true if the resource does not reach its desired state until a person acts. Tools that use
	// kstatus stop waiting and fail. A resource has it only while it is True.
	ConditionStalled = "Stalled"
	// ConditionProblemFound is true if the status of a group or an instance has problems, even ones that do not degrade
	// it. The message lists their reasons for kubectl get. A resource has it only while it is True.
	ConditionProblemFound = "ProblemFound"
	// ConditionObjectProblemFound is true if a SQLServerDatabase or a SQLServerLogin of a group or an instance has
	// problems. The message lists their reasons, which ProblemFound repeats. A resource has it only while it is True.
	ConditionObjectProblemFound = "ObjectProblemFound"

	// ReasonSwitchingOver means that a switchover is in progress.
	ReasonSwitchingOver = "SwitchingOver"
	// ReasonFailingOver means that the group has no writable primary, and the operator is working on it.
	ReasonFailingOver = "FailingOver"
	// ReasonVolumeFull means that a data, log or tempdb volume has no space left for a file to grow.
	ReasonVolumeFull = "VolumeFull"
)
