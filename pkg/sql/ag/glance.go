package ag

import "time"

// Timing of a glance: the question to an instance manager whether anything has changed.
const (
	// ChangePollHold is how long an instance manager holds its answer back while nothing changes.
	ChangePollHold = 2 * time.Second
	// ChangePollTimeout is how long the caller waits for that answer in all.
	ChangePollTimeout = ChangePollHold + 1900*time.Millisecond
	// ChangePollMaxAge is the age at which an instance manager's reading of its server no longer counts. It reads every
	// two seconds, and answers a waiting glance as soon as its reading is this old.
	ChangePollMaxAge = 2950 * time.Millisecond
)

// ChangePoll is an instance manager's answer to that question. It only wakes a resting group; no decision rests on it.
type ChangePoll struct {
	// Nonce, Change and MeasuredAgo are those of [Manager].
	Nonce       string        `json:"nonce,omitempty"`
	Change      int64         `json:"change,omitempty"`
	MeasuredAgo time.Duration `json:"measuredAgo,omitempty"`
}

// CountsChanges reports whether the instance manager answered, and can be asked for a [Glance].
func (m *ManagerStatus) CountsChanges() bool { return m.Reach == ReachOK && m.Change > 0 }

// ChangePoll returns the part of a status that later glances are compared with.
func (m *ManagerStatus) ChangePoll() ChangePoll {
	return ChangePoll{Nonce: m.Nonce, Change: m.Change, MeasuredAgo: m.MeasuredAgo}
}

// Unchanged reports whether g comes from the same run as before, has the same number, and rests on a fresh reading.
func (g ChangePoll) Unchanged(before ChangePoll) bool {
	return g.Change > 0 && g.Change == before.Change && g.Nonce == before.Nonce && g.MeasuredAgo < ChangePollMaxAge
}
