package backup

import (
	"slices"
	"time"
)

// OutsideGroup returns what counts of a replica's summary while another replica is the primary. A former primary can
// still report the group's databases as it last saw them: it then takes itself for the primary, or its summary is not
// Known. Its totals cannot be split, so none of them count.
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
