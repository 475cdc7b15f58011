package ag

import "time"

// LagReport says how far the secondaries were behind when the primary's instance manager asked for a proof of
// authority. It is sent with each renewal of the Lease and each failsafe question, so that it outlives the primary and
// the controller. A report never changes after it was made.
type LagReport struct {
	// Replica is the primary, and Epoch is the epoch in which it holds the Lease. Only one run has that epoch.
	Replica string `json:"replica"`
	Epoch   int64  `json:"epoch"`
	// At is when the report was made, by the monotonic clock of that run. It only orders the reports of one grant.
	At time.Duration `json:"at"`
	// Sequence is the primary's configuration sequence number. Every later promotion has a higher one.
	Sequence int64 `json:"sequence,omitempty"`
	// Peers are the replicas that the primary asks when it cannot reach the API server. Need is how many of them must
	// confirm it.
	Peers               []string `json:"peers,omitempty"`
	ConfirmationsNeeded int      `json:"need,omitempty"`
	// SecondsBehind has, for each replica, the number of seconds before At whose commits it may lack. Nothing is known
	// of a replica that is absent.
	SecondsBehind map[string]int64 `json:"behind,omitempty"`
}

// IsNewerThan reports whether r was made after the other report. Every report is newer than nil.
func (r *LagReport) IsNewerThan(other *LagReport) bool {
	if r == nil || other == nil {
		return r != nil
	}

	return r.Epoch > other.Epoch || (r.Epoch == other.Epoch && r.At > other.At)
}

// HeardLag is the newest [LagReport] that an instance manager has received, from the Lease or with a failsafe question.
type HeardLag struct {
	Report *LagReport `json:"report,omitempty"`
	// Complete is true if no earlier run on this replica can have answered a failsafe question that is newer than
	// Report.
	Complete bool `json:"complete,omitempty"`
}
