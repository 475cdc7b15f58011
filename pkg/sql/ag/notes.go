package ag

import "slices"

// Notes stand beside the record in the Lease. Release 0.1.0 leaves them alone and does not read
// them, so that a note may forbid, and never permit.
type Notes struct {
	// MayHoldMore are the replicas whose copies may hold commits that a forced failover lost.
	// Nothing that discards a copy's own end is done there without a person: no RESUME, no
	// rejoin, no new copy.
	MayHoldMore []string `json:"mayHoldMore,omitempty"`
	// Unchecked are the replicas that have not followed a primary since notes were lost, or not kept.
	// A copy there that shows the marks of a forced failover puts its replica into MayHoldMore.
	Unchecked []string `json:"unchecked,omitempty"`
	// LeftOut are the replicas whose recorded sequence number is of a configuration that does not mark them as
	// synchronized, as after they stepped aside. That number does not prove that they had every commit.
	LeftOut []string `json:"leftOut,omitempty"`
	// Term tells under which grant the notes were last kept. Another one than the present shows
	// that a process that does not know them has granted since.
	Term Term `json:"term"`
	// Succession is read with [Authority.Succession].
	Succession Succession `json:"succession,omitzero"`
}

// Term is the office of one primary.
type Term struct {
	Epoch int64 `json:"epoch"`
	// Forced: it began with FORCE, which suspends the copies of all others (FG 4.9).
	Forced bool `json:"forced,omitempty"`
}

// Noted tells whether the process that made the present grant kept the notes.
func (a Authority) Noted() bool { return a.Notes != nil && a.Notes.Term.Epoch == a.Epoch }

// Names tells whether the replica may hold more, or is unchecked.
func (n *Notes) Names(replica string) bool {
	return n != nil && (slices.Contains(n.MayHoldMore, replica) || slices.Contains(n.Unchecked, replica))
}

// Clone is a deep copy.
func (n *Notes) Clone() *Notes {
	if n == nil {
		return nil
	}

	c := *n
	c.MayHoldMore = slices.Clone(n.MayHoldMore)
	c.Unchecked = slices.Clone(n.Unchecked)
	c.LeftOut = slices.Clone(n.LeftOut)
	c.Succession.Starts = slices.Clone(n.Succession.Starts)

	return &c
}
