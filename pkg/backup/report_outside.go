package backup

import (
	"slices"
	"time"
)

// OutsideGroup returns the part of a replica's summary that is valid while another replica is the primary: the part
// about databases outside the group. For an ordinary secondary, that is the whole summary.
//
// A former primary can still report the group's databases as it last saw them. It then claims to be the primary, or its
// summary is not Known. The result leaves out the problems of those databases, and all totals, which cannot be split.
func (s *Summary) OutsideGroup(claimsPrimary bool, isGrouped func(database string) bool) *Summary {
	if s.Known && !claimsPrimary {
		return s
	}

	outside := *s
	outside.Known = false
	outside.Databases = 0
	outside.Waiting = 0
	outside.From = time.Time{}
	outside.Until = time.Time{}
	outside.LastFull = time.Time{}
	outside.Problems = slices.DeleteFunc(slices.Clone(s.Problems), func(p Problem) bool {
		return isGrouped(p.Database)
	})

	return &outside
}
