package backup

import (
	"slices"
	"time"
)

// OutsideGroup returns the part of a secondary's summary that is about its databases outside the group. For an ordinary
// secondary, that is the whole summary. A former primary can still report the group's databases as it last saw them.
// For such a replica, the result leaves out the problems of those databases, and all totals, which cannot be split.
func (s *Summary) OutsideGroup(claimsPrimary bool, isInGroup func(database string) bool) *Summary {
	if s.Known && !claimsPrimary {
		return s // This is an ordinary secondary.
	}

	outside := *s
	outside.Known = false
	outside.Databases = 0
	outside.Waiting = 0
	outside.From = time.Time{}
	outside.Until = time.Time{}
	outside.LastFull = time.Time{}
	outside.Problems = slices.DeleteFunc(slices.Clone(s.Problems), func(p Problem) bool {
		return isInGroup(p.Database)
	})

	return &outside
}
