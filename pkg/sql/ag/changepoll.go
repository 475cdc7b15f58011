package ag

import "time"

// The timing of a [ChangePoll].
const (
	// ChangePollHold is how long an instance manager delays its response while nothing changes.
	ChangePollHold = 2 * time.Second
	// ChangePollTimeout is how long the caller waits for that response in total.
	ChangePollTimeout = ChangePollHold + 1900*time.Millisecond
	// ChangePollMaxAge is the age at which an instance manager's reading of its server no longer counts. The instance
	// manager reads every two seconds, and responds to a waiting poll as soon as its reading is this old.
	ChangePollMaxAge = 2950 * time.Millisecond
)

// ChangePoll is an instance manager's response to the question whether anything has changed. It only wakes an idle
// group, and no decision is based on it.
type ChangePoll struct {
	// Nonce, Change and MeasuredAgo are copies of Nonce, ChangeCounter and MeasuredAgo of [ManagerStatus].
	Nonce       string        `json:"nonce,omitempty"`
	Change      int64         `json:"change,omitempty"`
	MeasuredAgo time.Duration `json:"measuredAgo,omitempty"`
}

// CountsChanges reports whether the instance manager has responded, and supports a [ChangePoll].
func (m *ManagerStatus) CountsChanges() bool { return m.Reach == ReachOK && m.ChangeCounter > 0 }

// ChangePoll returns the part of the status with which later polls are compared.
func (m *ManagerStatus) ChangePoll() ChangePoll {
	return ChangePoll{Nonce: m.Nonce, Change: m.ChangeCounter, MeasuredAgo: m.MeasuredAgo}
}

// Unchanged reports whether nothing has changed on a replica since previousPoll. Both polls must come from the same run
// (Nonce) and have the same change counter, and this one must be recent. A counter of 0 means that changes are not
// counted.
func (p ChangePoll) Unchanged(previousPoll ChangePoll) bool {
	hasSameCount := p.Change > 0 && p.Change == previousPoll.Change
	return hasSameCount && p.Nonce == previousPoll.Nonce && p.MeasuredAgo < ChangePollMaxAge
}
