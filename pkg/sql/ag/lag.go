package ag

import "time"

// LagReport is how far the secondaries were behind when the primary's instance manager asked for a proof
// of authority. It goes with each renewal of the Lease and each failsafe question, so that it outlives
// the primary and the controller.
// A report is never changed after it was made.
type LagReport struct {
	// Replica is the primary, and Epoch its grant. Only one run of an instance manager has that grant.
	Replica string `json:"replica"`
	Epoch   int64  `json:"epoch"`
	// At is when the report was made, by the monotonic clock of that run. It only orders the reports of one grant.
	At time.Duration `json:"at"`
	// Sequence is the number of the primary's configuration. Every later promotion has a higher one.
	Sequence int64 `json:"sequence,omitempty"`
	// Peers are the replicas that the primary asks when the API server is away. Need of them are a proof.
	Peers []string `json:"peers,omitempty"`
	Need  int      `json:"need,omitempty"`
	// Behind has, by replica, the seconds before At for which it may lack commits. Of one that is absent,
	// nothing is known.
	Behind map[string]int64 `json:"behind,omitempty"`
}

// Newer tells whether r was made after o. Every report is newer than nil.
func (r *LagReport) Newer(o *LagReport) bool {
	if r == nil || o == nil {
		return r != nil
	}

	return r.Epoch > o.Epoch || (r.Epoch == o.Epoch && r.At > o.At)
}

// HeardLag is the newest [LagReport] that an instance manager has got, from the Lease or with a failsafe question.
type HeardLag struct {
	Report *LagReport `json:"report,omitempty"`
	// Complete: no earlier run on its replica can have answered a failsafe question that is newer than Report.
	Complete bool `json:"complete,omitempty"`
}
