package ag

import "time"

// Clock is the observer's monotonic clock around one pass, as time since the process
// started: Began before the first read of the pass, Ended after the last. What was
// first seen in a pass counts from Ended; how long it has been so is Began minus that.
// So no elapsed time is ever overstated, and no two machines' clocks are compared.
type Clock struct {
	Began time.Duration `json:"began"`
	Ended time.Duration `json:"ended"`
}

// Watch is what this process has seen with its own monotonic clock. It is kept in the
// process from pass to pass and never persisted: after a restart it is empty, and only
// time is lost.
type Watch struct {
	// Renewals is the Lease's renewal text of Epoch and Seen when it was first seen.
	Renewals string        `json:"renewals,omitempty"`
	Epoch    int64         `json:"epoch,omitempty"`
	Seen     time.Duration `json:"seen,omitempty"`
	// Reads of the Lease in a row that have found Renewals.
	Reads Reads `json:"reads,omitzero"`
	// Unfenced is when each entry of Authority.Unfenced was first seen, by epoch, and the start of its wait.
	Unfenced []Sighting `json:"unfenced,omitempty"`
	// Operation is "<id>/<phase>/<epoch>" of the operation in flight, OperationSeen when it was first seen.
	Operation      string        `json:"operation,omitempty"`
	OperationSeen  time.Duration `json:"operationSeen,omitempty"`
	OperationPhase time.Duration `json:"operationPhase,omitempty"`
	// Offline is when the old primary of the operation in flight was first seen to be offline; 0 when not yet.
	Offline time.Duration `json:"offline,omitempty"`
	// Promotion is how far the target of the present phase promoting is.
	Promotion PromotionSighting `json:"promotion,omitzero"`
	// Timeouts are the promotions that ran out of time since there last was a primary.
	Timeouts PromotionTimeouts `json:"timeouts,omitzero"`
	// Lags is how far each replica was behind when the primary last said so.
	Lags []LagSighting `json:"lags,omitempty"`
	// Seedings is when the seeding of each replica was last seen to go on.
	Seedings []SeedingSighting `json:"seedings,omitempty"`
	// Recoveries is when the recovery of each replica's copies last went on.
	Recoveries []RecoverySighting `json:"recoveries,omitempty"`
	// NotWriting is when the primary was first not seen as such since it last was; 0 while it
	// is. Died: what was seen then was the proof of its death.
	NotWriting time.Duration `json:"notWriting,omitempty"`
	Died       bool          `json:"died,omitempty"`
	// CommitsWait is when fewer secondaries were first seen SYNCHRONIZED than commits wait for; 0 while enough are.
	CommitsWait time.Duration `json:"commitsWait,omitempty"`
	// Isolated is since when the primary is seen cut off from replicas that can reach each other; 0 while it is not.
	Isolated time.Duration `json:"isolated,omitempty"`
	// SlowCommits is for how many passes, this one included, a slow commit on the primary still counts.
	SlowCommits int `json:"slowCommits,omitempty"`
	// SlowLog is where the primary's logs ended when a slow commit was last seen.
	SlowLog string `json:"slowLog,omitempty"`
	// Unacknowledged are the synchronized copies for whose acknowledgement the primary waits.
	Unacknowledged []Unacknowledged `json:"unacknowledged,omitempty"`
	// Drain is set while the node of the primary is being drained.
	Drain DrainSighting `json:"drain,omitzero"`
	// Move is the wait of a drain or fail-back for a shorter outage.
	Move MoveWait `json:"move,omitzero"`
	// Request is the failover request that has no final answer yet.
	Request RequestSighting `json:"request,omitzero"`
}

// Unacknowledged says since when a copy has not acknowledged the log after an LSN.
type Unacknowledged struct {
	Replica  string        `json:"replica"`
	Database string        `json:"database"`
	After    string        `json:"after"`
	Since    time.Duration `json:"since"`
}

// PromotionSighting is the progress of a promotion.
type PromotionSighting struct {
	// RedoKB and NotOnline are the lowest redo queue and number of databases that were left.
	RedoKB    int64 `json:"redoKB,omitempty"`
	NotOnline int64 `json:"notOnline,omitempty"`
	// Progressed is when one of them last fell, or the failover was first seen pending. Active is the
	// last sign of either.
	Progressed time.Duration `json:"progressed,omitempty"`
	Active     time.Duration `json:"active,omitempty"`
}

// PromotionTimeouts counts promotions. Epoch is that of the last one.
type PromotionTimeouts struct {
	Count int   `json:"count"`
	Epoch int64 `json:"epoch"`
}

// RequestSighting is a failover request, and the group as it was when the request was first seen.
type RequestSighting struct {
	ID string `json:"id"`
	// Seen is since when it has waited without an operation, and Passes for how many passes.
	Seen   time.Duration `json:"seen"`
	Passes int           `json:"passes"`
	// Situation names the primary and the replicas that responded.
	Situation string `json:"situation"`
	// LossNeeded: there was no primary, and no replica could be promoted without data loss.
	LossNeeded bool `json:"lossNeeded,omitempty"`
}

// LagSighting is how far a replica was behind by the primary's words, in seconds, and when
// they were read.
type LagSighting struct {
	Replica string        `json:"replica"`
	Seconds int64         `json:"seconds"`
	Seen    time.Duration `json:"seen"`
}

// SeedingSighting is how far a seeding is, when that was read for the first time, and how long it may stay so.
type SeedingSighting struct {
	Replica  string        `json:"replica"`
	Bytes    int64         `json:"bytes"`
	Seen     time.Duration `json:"seen"`
	Patience time.Duration `json:"patience"`
	// Copies is how far the copies are that have not joined yet.
	Copies string `json:"copies,omitempty"`
}

// RecoverySighting is which copies of a replica recover, and when that was read for the first time.
type RecoverySighting struct {
	Replica string        `json:"replica"`
	Copies  string        `json:"copies"`
	Seen    time.Duration `json:"seen"`
}

// Sighting is one unfenced grant as this process saw it.
type Sighting struct {
	Epoch int64 `json:"epoch"`
	// Seen is when the entry was first seen in the Lease.
	Seen time.Duration `json:"seen"`
	// From is the latest moment at which that holder can have had proof by a Lease renewal.
	From time.Duration `json:"from"`
	// Sealed are the managers that refuse that holder, each with the time at which this was first seen.
	Sealed []SealSighting `json:"sealed,omitempty"`
}

// SealSighting is one manager that was seen sealed.
type SealSighting struct {
	Replica string        `json:"replica"`
	Seen    time.Duration `json:"seen"`
}

// Reads are readings of the Lease that succeeded and found one and the same renewal
// text, without a long pause between two of them: in all that time the Lease could have
// been seen renewed, and was not. An outage of the API server, which keeps the holder
// from renewing as well, ends the row.
type Reads struct {
	// From is the first of the row, Last the newest.
	From time.Duration `json:"from,omitempty"`
	Last time.Duration `json:"last,omitempty"`
	// Counted are those that lie two renew intervals apart, the first included; CountedAt is
	// the newest of them.
	Counted   int32         `json:"counted,omitempty"`
	CountedAt time.Duration `json:"countedAt,omitempty"`
}
