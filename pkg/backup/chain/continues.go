package chain

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Hole is why a log backup cannot be restored after the sets before it (B3).
type Hole struct {
	// Reason is NoFullBackup, MissingLog or BrokenLine.
	Reason Reason
	// From is the last moment that can be restored, or zero. Until is the reach of the log behind the hole.
	From, Until time.Time
	// FromLSN and UntilLSN bound the missing log, for MissingLog.
	FromLSN, UntilLSN LSN
}

func (h *Hole) String() string {
	if h.From.IsZero() {
		return h.Reason.Cause()
	}

	return fmt.Sprintf("%s after %s", h.Reason.Cause(), humanize.Exact(h.From))
}

// Continues returns nil if a new log can be restored after one of the sets in restorable. The newest few sets that are
// known to be restorable are enough, with the terms since the oldest of them.
func Continues(restorable Archive, next Set) *Hole {
	n := len(restorable.Sets)
	h := newHistory(Archive{Sets: append(restorable.Sets[:n:n], next), Terms: restorable.Terms}, []string{next.ID})

	l := h.lineOf(branchOf(&next))
	hole := &Hole{Reason: NoFullBackup, Until: next.Reach()}
	for _, s := range h.sets {
		hole.From = laterOf(hole.From, s.Reach())
		switch {
		case !h.isOnLine(l, s):
			if hole.Reason == NoFullBackup {
				hole.Reason = BrokenLine
			}
		case next.LastLSN.Less(s.LastLSN):
		case !s.LastLSN.Less(next.FirstLSN):
			return nil
		case hole.FromLSN.Less(s.LastLSN):
			hole.Reason = MissingLog
			hole.FromLSN = s.LastLSN
			hole.UntilLSN = next.FirstLSN
		}
	}

	return hole
}
