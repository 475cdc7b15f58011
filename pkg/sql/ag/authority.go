package ag

import "time"

// Authority is the record in the Lease NAME-primary. It says which replica may write, in which epoch, and which
// replicas may have written before. It changes only by compare-and-swap (R1).
//
// A process that replaces the record keeps the JSON members of later releases (package jsonmerge). The tag keep:"id"
// marks the fields by which an object is recognized for that.
type Authority struct {
	// Exists is false if there is no Lease, or only one that proves nothing (R4).
	Exists bool `json:"exists"`
	// Version is the Lease's resourceVersion. It is only compared for equality.
	Version string `json:"version,omitempty"`
	// StoredText is the text of the record and the notes as they were read. It is only compared for equality (R1), and
	// no decision reads it.
	StoredText string `json:"-"`
	// Notes are stored beside the record. They are nil if there are none.
	Notes *Notes `json:"notes,omitempty"`
	// LagReport is the report of the newest renewal that had one, or nil. It is not part of the record,
	// and no swap writes it.
	LagReport *LagReport `json:"-"`
	// AGUID is the UID of the custom resource to which the record belongs.
	AGUID string `json:"agUID,omitempty" keep:"id"`
	// Holder is the run that may renew SQL Server's write lease. It is zero if no replica may.
	Holder Run `json:"holder"`
	// Epoch rises with each grant. It is stored as leaseTransitions.
	Epoch int64 `json:"epoch"`
	// ChangeCount counts the changes of the record, without renewals. A Lease with a lower count than was seen before
	// has been restored from a backup (R4). It is 0 if the record was written by a release that did not count.
	ChangeCount int64 `json:"swaps,omitempty"`
	// RenewalStamp is the Lease's renewTime as text. It shows that a renewal has happened, and is never compared with a
	// clock.
	RenewalStamp string `json:"renewals,omitempty"`
	// Operation is the role change in progress, or nil.
	Operation *Operation `json:"operation,omitempty"`
	// CommitRule is the commit rule on which elections rely (R13–R19).
	CommitRule CommitRule `json:"rule"`
	// UnfencedGrants has an entry for each revoked grant whose holder is not yet proven unable to write (R9).
	UnfencedGrants []Grant `json:"unfenced,omitempty"`
	// StaleReplicas are the replicas that count neither toward the quorum nor as candidates of an election (R12).
	StaleReplicas []string `json:"stale,omitempty"`
	// AbandonedPromotions are the promotions that were sent and then abandoned. Any that may still be running is ended
	// with OFFLINE. They explain why a replica can have a higher sequence number than the primary.
	AbandonedPromotions []AbandonedPromotion `json:"givenUp,omitempty"`
	// ManualPromotions are the replicas that a person has made PRIMARY without the holder noticing. They may have the
	// only copy of commits that they acknowledged, so no election ignores them.
	ManualPromotions []ManualPromotion `json:"byHand,omitempty"`
	// LastPrimary is the last confirmed primary.
	LastPrimary string `json:"lastPrimary,omitempty"`
	// MaybePrimary are the replicas that have reached [PhasePromoting] since then.
	MaybePrimary []string `json:"maybePrimary,omitempty"`
	// NoWriteLease is true if the primary has reported that the group has no working write lease (Msg 47116). Waiting
	// then never proves that a primary has stopped writing.
	NoWriteLease bool `json:"noWriteLease,omitempty"`
	// GroupID is the availability group's group_id, once known.
	GroupID string `json:"groupID,omitempty"`
	// Sequences are the highest configuration sequence numbers ever recorded, by replica.
	Sequences []ReplicaSequence `json:"sequences,omitempty"`
	// LastRequest is the state of the newest failover request that was started, or whose answer the status lacks.
	// It keeps a request from being carried out twice.
	LastRequest *Result `json:"lastRequest,omitempty"`
	// Timings is a copy of [Memory].Timings, which the status may lack (R9).
	Timings []RunTiming `json:"timings,omitempty"`
}

// Run identifies one lifetime of a SQL Server container, by its pod's UID and the nonce of its instance manager.
type Run struct {
	Replica string `json:"replica,omitempty"`
	PodUID  string `json:"podUID,omitempty" keep:"id"`
	Nonce   string `json:"nonce,omitempty" keep:"id"`
	// ContainerID is set only if the pod's status certainly describes the container of this instance manager.
	ContainerID string `json:"containerID,omitempty"`
	Node        string `json:"node,omitempty"`
	BootID      string `json:"bootID,omitempty"`
}

// IsEmpty reports whether r names no run.
func (r Run) IsEmpty() bool { return r.PodUID == "" && r.Nonce == "" }

// IsSameRun reports whether r and other are the same run: they have the same pod UID and nonce. An empty run equals no
// run, not even another empty one.
func (r Run) IsSameRun(other Run) bool {
	return r.PodUID == other.PodUID && r.Nonce == other.Nonce && !r.IsEmpty()
}

// Identity returns the run as the Lease's holderIdentity, or "" for a zero run.
func (r Run) Identity() string {
	if r.IsEmpty() {
		return ""
	}

	return r.Replica + "/" + r.PodUID + "/" + r.Nonce
}

// Grant is an earlier grant of the Lease that was revoked. Its holder may still be writing until that is disproven.
type Grant struct {
	Epoch int64 `json:"epoch" keep:"id"`
	Run   Run   `json:"run"`
	// RevokedAt is when the grant was revoked, by the clock of the process that did it. It is only shown to people.
	// Each observer counts its waits from what it has seen itself (see [Watch]).
	RevokedAt time.Time `json:"takenAt,omitempty"`
	// RenewalStamp is the value of [Authority].RenewalStamp at the revocation, if one more renewal would have made the
	// revocation fail. Otherwise it is empty. An observer that saw this same value earlier may count the failover wait
	// from then.
	RenewalStamp string `json:"renewals,omitempty"`
	// MayBePromoted is true if a FAILOVER was, or may have been, sent to the holder in this grant.
	MayBePromoted bool `json:"promoted,omitempty"`
	// SequenceBefore is the holder's sequence number before it was told to become PRIMARY. A promotion raises that
	// number (FG 5.1). It is 0 if the holder may have been the primary already.
	SequenceBefore int64 `json:"sequence,omitempty"`
	// TakenOffline is true if OFFLINE has succeeded on the holder after every FAILOVER of this grant had expired, so
	// that none is running.
	TakenOffline bool `json:"offline,omitempty"`
	// ProofOfEnd is the proof that this grant has ended, once any process has had one. It is recorded so that it stays
	// valid.
	ProofOfEnd Proof `json:"proven,omitempty"`
}

// ManualPromotion is a replica that was seen as PRIMARY without holding the Lease, and was promoted later than the
// holder.
type ManualPromotion struct {
	Replica string `json:"replica" keep:"id"`
	// SequenceBefore is the replica's sequence number before that promotion. If the last primary stopped at the same
	// number, it has acknowledged nothing that this replica lacks.
	SequenceBefore int64 `json:"before,omitempty"`
	// OrderIsUnknown is true if the sequence number cannot distinguish this promotion from a change that the last
	// primary made to its own configuration (FG 11 no. 8).
	OrderIsUnknown bool `json:"unordered,omitempty"`
}

// AbandonedPromotion is a promotion that was sent, and abandoned before it was seen to end. The entry is removed when
// its replica has caught up with a later primary, and no replica has a higher sequence number than that primary.
type AbandonedPromotion struct {
	Epoch int64 `json:"epoch" keep:"id"`
	Run   Run   `json:"run"`
	// SequenceBefore is the replica's sequence number before the promotion.
	SequenceBefore int64 `json:"before,omitempty"`
	// SequenceAfter is its sequence number once the promotion could no longer take effect, or 0 while that is unknown.
	SequenceAfter int64 `json:"sequence,omitempty"`
	// Ended is true if no FAILOVER of this promotion can still be running: the run has ended, or OFFLINE has succeeded
	// on it after every FAILOVER of this grant had expired.
	Ended bool `json:"ended,omitempty"`
}

// Proof says how it is known that the holder of a revoked grant can no longer write (R8, R9).
type Proof string

const (
	ProofNone Proof = ""
	// ProofDeath means that the holder's container has ended (R8).
	ProofDeath Proof = "death"
	// ProofDemoted means that the server was seen not to be PRIMARY after every statement that could promote it had
	// expired.
	ProofDemoted Proof = "demoted"
	// ProofTime means that the whole failover wait has passed since the holder can last have had a proof of authority.
	ProofTime Proof = "time"
	// ProofRefused means that the server refused FAILOVER with Msg 41142, so it never was PRIMARY.
	ProofRefused Proof = "refused"
)

// Operation is a role change in progress. It is recorded in the Lease before its first effect. After its deadline, any
// controller may finish or cancel it (R2).
type Operation struct {
	ID     string         `json:"id" keep:"id"`
	Kind   OperationKind  `json:"kind"`
	Phase  OperationPhase `json:"phase"`
	From   string         `json:"from,omitempty"`
	Target string         `json:"target,omitempty"`
	// FirstTarget is the target with which the operation began. Target is the current one.
	FirstTarget string `json:"first,omitempty"`
	// Owner is the process that began the operation.
	Owner     string    `json:"owner,omitempty"`
	RequestID string    `json:"requestID,omitempty"`
	Cause     string    `json:"cause,omitempty"`
	StartedAt time.Time `json:"startedAt"`
	Deadline  time.Time `json:"deadline"`
	Steps     []Step    `json:"steps,omitempty"`
	// IsWake marks the failover that gives a woken group its first primary. It changes only how that is reported.
	IsWake bool `json:"wake,omitempty"`
	// AbortReason says why a switchover did not reach its target. The promotion that follows only gives
	// the group a primary again.
	AbortReason string `json:"aborted,omitempty"`
	// SequenceBefore is the target's sequence number before its promotion, from [PhasePromoting] on. While the target
	// still has that number, it has not been promoted.
	//
	// It is 0 if the target is forced, or may have been an unconfirmed primary before. Its number then says nothing
	// about the commits that it has.
	SequenceBefore int64 `json:"before,omitempty"`
	// Promises are the replicas that have stopped following the old primary in this operation (R11).
	Promises Promises `json:"promises,omitzero"`
	// RequestedBy is who has sent the request. Like Evicted, it is only reported.
	RequestedBy string `json:"requestedBy,omitempty"`
	// Evicted is true if the cause is that the primary's pod was evicted or deleted, and not by the operator.
	Evicted bool `json:"evicted,omitempty"`
}

// Step is one line of an operation's timeline.
type Step struct {
	At   time.Time `json:"at" keep:"id"`
	What string    `json:"what" keep:"id"`
}

// CommitRule is the commit rule as the Lease records it: every acknowledged commit is on the primary, and on at least
// RequiredSecondaries other Members.
type CommitRule struct {
	// Number rises with each change of the rule.
	Number              int64 `json:"number"`
	RequiredSecondaries int32 `json:"k"`
	// Members has the synchronous replicas, including the primary.
	Members []Member `json:"set,omitempty"`
}

// Member is a synchronous replica in a [CommitRule], with the UID of its data PVC.
type Member struct {
	Replica string `json:"replica" keep:"id"`
	PVCUID  string `json:"pvcUID,omitempty"`
}

// ReplicaSequence is the highest sequence number recorded for one replica.
type ReplicaSequence struct {
	Replica  string `json:"replica" keep:"id"`
	Sequence int64  `json:"sequence"`
}

// Names returns the names of the commit rule's members.
func (c CommitRule) Names() []string {
	names := make([]string, len(c.Members))
	for i, m := range c.Members {
		names[i] = m.Replica
	}

	return names
}

// Has reports whether the replica is a member of the commit rule.
func (c CommitRule) Has(replica string) bool {
	for _, m := range c.Members {
		if m.Replica == replica {
			return true
		}
	}

	return false
}

// ResponsesNeeded returns how many members of the commit rule must respond before a promotion, so that one of them
// certainly has every acknowledged commit (R13).
//
// Each commit is on the primary and on k secondaries, so up to k members may be missing, but never more than half. For
// example, with three members and k = 1, two must respond.
func (c CommitRule) ResponsesNeeded() int {
	replicas := len(c.Members)
	k := max(int(c.RequiredSecondaries), 0)

	// If commits wait for all secondaries, any one replica has them all.
	if replicas > 1 && k >= replicas-1 {
		return 1
	}

	return max(replicas-min(k, replicas/2), 1)
}

// Clone returns a deep copy. Only LagReport is shared, because it is never changed.
func (a Authority) Clone() Authority {
	clone := a
	if a.Operation != nil {
		operation := *a.Operation
		operation.Steps = append([]Step(nil), a.Operation.Steps...)
		operation.Promises.Replicas = append([]string(nil), a.Operation.Promises.Replicas...)
		clone.Operation = &operation
	}

	clone.CommitRule.Members = append([]Member(nil), a.CommitRule.Members...)
	clone.UnfencedGrants = append([]Grant(nil), a.UnfencedGrants...)
	clone.StaleReplicas = append([]string(nil), a.StaleReplicas...)
	clone.AbandonedPromotions = append([]AbandonedPromotion(nil), a.AbandonedPromotions...)
	clone.ManualPromotions = append([]ManualPromotion(nil), a.ManualPromotions...)
	clone.MaybePrimary = append([]string(nil), a.MaybePrimary...)
	clone.Sequences = append([]ReplicaSequence(nil), a.Sequences...)
	clone.Timings = append([]RunTiming(nil), a.Timings...)
	clone.Notes = a.Notes.Clone()

	if a.LastRequest != nil {
		clone.LastRequest = new(*a.LastRequest)
	}

	return clone
}
