package agops

import (
	"reflect"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxMemoryHold is how long notes about an outage may stay unsaved.
const maxMemoryHold = 5 * time.Second

// heldMemories has, by the group's UID, the memory that passes have not saved yet. A write of the status is the most
// expensive request of a failover, so notes that merely follow the outage are saved together, once FAILOVER is sent.
// If the process ends before that, the next one observes the same things again.
type heldMemories struct{ byGroupUID sync.Map }

// heldMemory is a group's memory as it is stored, and as the last pass has left it.
type heldMemory struct {
	stored, current ag.Memory
	since           time.Time
}

func (h *heldMemories) lookUp(uid string) (heldMemory, bool) {
	entry, _ := h.byGroupUID.Load(uid)
	held, ok := entry.(heldMemory)

	return held, ok
}

// restore returns the memory with which a pass starts. That is the held one, unless another process has saved its own.
func (h *heldMemories) restore(uid string, loaded ag.Memory) ag.Memory {
	if held, ok := h.lookUp(uid); ok && isSameMemory(held.stored, loaded) {
		return held.current
	}

	h.forgetGroup(uid)

	return loaded
}

// holdOrRelease keeps newMemory unsaved if it can wait. Otherwise it returns the stored memory that newMemory must
// replace.
func (h *heldMemories) holdOrRelease(
	report *Report,
	newMemory ag.Memory,
	now time.Time,
) (stored ag.Memory, isHeld bool) {
	uid := report.Policy.UID

	held, ok := h.lookUp(uid)
	if !ok {
		held = heldMemory{stored: report.Memory, since: now}
	}

	canWait := isOutageAboutToEnd(*report, newMemory) && hasOnlyNewOutageNotes(held.stored, newMemory)
	if !canWait || now.Sub(held.since) >= maxMemoryHold || isSameMemory(held.stored, newMemory) {
		h.forgetGroup(uid)
		return held.stored, false
	}

	held.current = newMemory
	h.byGroupUID.Store(uid, held)

	return held.stored, true
}

func (h *heldMemories) forgetGroup(uid string) { h.byGroupUID.Delete(uid) }

// isOutageAboutToEnd reports whether a role change is in progress, or is about to begin because the primary's server
// refuses connections. A primary that is only silent is replaced after a long wait, so holding gains nothing then.
func isOutageAboutToEnd(report Report, memory ag.Memory) bool {
	if report.Authority.Operation != nil {
		return isRoleChangeProgressing(report)
	}

	holder := report.Snapshot.Find(report.Authority.Holder.Replica)
	isRefusing := holder != nil && holder.Local.Reach == ag.ReachRefused
	isNoticed := memory.PrimaryFailure != nil || !memory.NoPrimarySince.IsZero()

	return isRefusing && isNoticed && len(report.Decision.Blocks) == 0
}

// hasOnlyNewOutageNotes reports whether newMemory adds nothing to stored but notes whose loss can only delay a step.
// The count of changes is one of them: until FAILOVER is sent, the managers' seals expose an older Lease (R4).
func hasOnlyNewOutageNotes(stored, newMemory ag.Memory) bool {
	withNotes := stored
	withNotes.HighestChangeCount = newMemory.HighestChangeCount

	if stored.PrimaryFailure == nil {
		withNotes.PrimaryFailure = newMemory.PrimaryFailure
	}

	if stored.NoPrimarySince.IsZero() {
		withNotes.NoPrimarySince = newMemory.NoPrimarySince
	}

	return isSameMemory(withNotes, newMemory)
}

func isSameMemory(a, b ag.Memory) bool {
	return reflect.DeepEqual(normalizeMemory(a), normalizeMemory(b))
}
