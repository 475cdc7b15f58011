package chain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Hole is a gap in the log chain: it says why a log backup cannot be restored after the sets before it. A full or
// differential backup must follow each hole (B3).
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

// FindHoleBefore returns the hole before a new log backup, or nil if that backup continues one of the restorable sets.
// The caller need only pass the newest few restorable sets, with the terms since the oldest of them.
func FindHoleBefore(restorable Archive, newLog Set) *Hole {
	// The new backup is passed as refused, so that it is evidence of its term and fork, but not one of h.sets.
	sets := append(slices.Clip(restorable.Sets), newLog)
	h := newHistory(Archive{Sets: sets, Terms: restorable.Terms}, []string{newLog.ID})
	line := h.lineEndingIn(branchOf(&newLog))

	hole := &Hole{Reason: NoFullBackup, Until: newLog.RestorableUntil()}
	for _, set := range h.sets {
		hole.From = laterOf(hole.From, set.RestorableUntil())

		switch {
		case !h.belongsToLine(line, set):
			if hole.Reason == NoFullBackup {
				hole.Reason = BrokenLine
			}
		case newLog.LastLSN.Less(set.LastLSN):
			// The set ends above the new backup, which therefore cannot follow it.
		case !set.LastLSN.Less(newLog.FirstLSN):
			return nil // The set ends inside the new backup.
		case hole.FromLSN.Less(set.LastLSN):
			// The set ends below the new backup, and nearer to it than any set so far.
			hole.Reason = MissingLog
			hole.FromLSN = set.LastLSN
			hole.UntilLSN = newLog.FirstLSN
		}
	}

	return hole
}
