package backup

import "time"

// Sleep is a time in which a server was hibernated, and so took no backups. The zero value is none.
type Sleep struct {
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
}

// Length returns how long the sleep has lasted.
func (s Sleep) Length() time.Duration { return max(0, s.Until.Sub(s.From)) }

// AwakeAgo returns the moment since which the server has been awake for the given time. It is now minus that time, and
// earlier by the length of the sleep if it would otherwise lie before the sleep's end.
func (s Sleep) AwakeAgo(now time.Time, awake time.Duration) time.Time {
	moment := now.Add(-awake)
	if moment.Before(s.Until) {
		return moment.Add(-s.Length())
	}

	return moment
}
