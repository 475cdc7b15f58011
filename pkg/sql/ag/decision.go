package ag

import "time"

// Decision is the result of one pass: what to do now, and what to remember. The actions run in order, and the first
// error stops the pass.
type Decision struct {
	Memory Memory
	// Watch goes into the next pass of the same process. It is never stored.
	Watch    Watch
	Actions  []Action
	Wait     *Wait
	Blocks   []Block
	Findings []Finding
	Events   []Event
	// ManualResumes are the statements that end the blocks with the reason CopySuspended. Only a person may run them.
	ManualResumes []ManualResume
	// Readiness says for each replica whether it can be promoted now. It comes from the same code as an election.
	Readiness []Readiness
	// Elected is the replica that an election would choose now, or "".
	Elected string
	// Successor is the replica that takes over without data loss if the primary's pod is deleted now, or "".
	Successor string
	// PrimaryStays says why the primary stays on a node that is being drained. It is empty if the primary moves, or
	// need not move.
	PrimaryStays string
	// AwaitsSecondaries is true while secondaries are being reattached to a new primary, or commits wait for one that is
	// making its way. For clients, a failover has not ended until then.
	AwaitsSecondaries bool
}

// ManualResume is a RESUME that the operator leaves to a person.
type ManualResume struct {
	// BlockedReplica is the replica that waits for it. The statement itself may have to run on the primary.
	BlockedReplica string
	Resume         ResumeDatabase
	// MayDiscardCommits is true if the blocked replica may hold commits that a forced failover has lost.
	MayDiscardCommits bool
}

// Wait is the next time at which the decision may change without any event.
type Wait struct {
	Until time.Time `json:"until"`
	// For says what is being waited for.
	For string `json:"for"`
	// ExactDelay is the exact time from the beginning of this pass to the end of the wait. It is set only
	// where that matters:
	// a pass that begins then sees that the wait is over, and an earlier one does not.
	ExactDelay time.Duration `json:"-"`
}

// Finding is an observation that explains the decision.
type Finding struct {
	Replica string  `json:"replica,omitempty"`
	Symptom Symptom `json:"symptom,omitempty"`
	Rule    Rule    `json:"rule,omitempty"`
	Message string  `json:"message"`
	// NoSuccessor is true if the replica is a primary that must leave the group, and no other replica can take over
	// yet.
	NoSuccessor bool `json:"-"`
}

// Event is a Kubernetes event. It is emitted only after the write that makes it true.
type Event struct {
	Type    string `json:"type"` // Normal, Warning
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

// Readiness says whether one replica can be promoted.
type Readiness struct {
	Replica       string `json:"replica"`
	CanBePromoted bool   `json:"ready"`
	// Rule and Message say which rule forbids the promotion, and why. They are empty if CanBePromoted is true.
	Rule    Rule   `json:"rule,omitempty"`
	Message string `json:"message,omitempty"`
	// OnlyOnRequest is true if the only obstacle is that automatic failover is off.
	OnlyOnRequest bool `json:"-"`
	// OnlyByName is true if the replica's only fault is its failoverMode Manual. The quorum is not checked then.
	OnlyByName bool `json:"-"`
	// ForceRule and ForceMessage say why even a forced failover to the replica is impossible. They are empty if it is
	// possible.
	ForceRule    Rule   `json:"forceRule,omitempty"`
	ForceMessage string `json:"forceMessage,omitempty"`
	// ForceOffer is nil unless Message suggests a forced failover.
	ForceOffer *ForceOffer `json:"-"`
}

// CanTakeOver reports whether the replica can be promoted without data loss, if only on request.
func (r Readiness) CanTakeOver() bool { return r.CanBePromoted || r.OnlyOnRequest }

// Outcome is the result of carrying out one action.
type Outcome struct {
	Action    Action
	Err       *Error
	StartedAt time.Time
	Took      time.Duration
}
