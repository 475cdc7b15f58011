package lease

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Question is what a holder asks the other managers when the API server is away.
type Question struct {
	AGUID   string `json:"agUID"`
	GroupID string `json:"groupID"`
	Epoch   int64  `json:"epoch"`
	Holder  ag.Run `json:"holder"`
	// Lag is kept by a manager that says yes; nil from older managers.
	Lag *ag.LagReport `json:"lag,omitempty"`
}

// Answer of one manager.
type Answer struct {
	Replica string `json:"replica"`
	OK      bool   `json:"ok"`
	Why     string `json:"why,omitempty"`
	// Later is set in a refusal if the manager has seen a later grant to another run. Older managers never set it.
	Later *Tell `json:"later,omitempty"`
}

// Follows is what the answering manager sees of its own server.
type Follows struct {
	Role    ag.Role
	GroupID string
	// Primary is the replica that its server is connected to as a secondary; empty when unknown.
	Primary string
}

// Ask is the question of this run, if it has reason and right to ask: it holds the
// epoch that it knows to be the newest.
func (s State) Ask(groupID string) (Question, bool) {
	if s.GrantedEpoch == 0 || s.GrantedEpoch != s.Persisted.Epoch {
		return Question{}, false
	}

	return Question{AGUID: s.AGUID, GroupID: groupID, Epoch: s.GrantedEpoch, Holder: s.Self}, true
}

// AnswerFailsafe is the answer to another manager. A yes counts as given now.
func (s State) AnswerFailsafe(q Question, own Follows, now time.Duration) (State, Answer) {
	no := func(format string, args ...any) (State, Answer) {
		return s, Answer{Replica: s.Self.Replica, Why: fmt.Sprintf(format, args...), Later: s.findLaterGrant(q)}
	}
	switch {
	case q.AGUID != s.AGUID:
		return no("the question is about another resource (%s, not %s)", q.AGUID, s.AGUID)
	case own.GroupID != "" && q.GroupID != "" && !strings.EqualFold(own.GroupID, q.GroupID):
		return no("the question is about another group (%s, not %s)", q.GroupID, own.GroupID)
	case s.Persisted.Damaged:
		return no("what this replica had promised is lost: it answers again when it has run for %s and read the Lease",
			s.Timing.D())
	case s.Omit.Has("R22"):
		// No seal and no epoch is looked at.
	case s.Persisted.Seal != nil && q.Epoch < s.Persisted.Seal.Epoch:
		return no("sealed below epoch %d, the question is of %d", s.Persisted.Seal.Epoch, q.Epoch)
	case q.Epoch < s.Persisted.Epoch:
		return no("epoch %d was seen already, the question is of %d", s.Persisted.Epoch, q.Epoch)
	case q.Epoch == s.Persisted.Epoch && !s.Persisted.Holder.Zero() && !s.Persisted.Holder.Same(q.Holder):
		return no("the Lease was last seen held by %s", s.Persisted.Holder.Replica)
	case q.Holder.Zero():
		return no("the question names no holder")
	case own.Role == ag.RolePrimary:
		return no("the server here is PRIMARY itself")
	case own.Primary != "" && !strings.EqualFold(own.Primary, q.Holder.Replica):
		return no("the server here follows %s", own.Primary)
	}

	s.Answered, s.AnsweredAt, s.Heard = true, now, s.Heard.Hear(q.Lag)

	return s, Answer{Replica: s.Self.Replica, OK: true}
}

// findLaterGrant returns the grant to another run that has followed the one in the question, or nil. A seal is no grant: its
// swap may have failed. Nor is a Lease that was recreated for the same holder, or without one.
func (s State) findLaterGrant(q Question) *Tell {
	replaced := q.AGUID == s.AGUID &&
		q.Epoch < s.Persisted.Epoch &&
		!s.Persisted.Holder.Zero() &&
		!s.Persisted.Holder.Same(q.Holder)
	if !replaced || s.Omit.Has("R22") || s.Omit.Has(omitLaterEpoch) {
		return nil
	}

	return &Tell{AGUID: s.AGUID, Epoch: s.Persisted.Epoch, Holder: s.Persisted.Holder}
}

// omitLaterEpoch leaves out that a refusal names a later epoch, and that the holder learns it.
const omitLaterEpoch = "later epoch"

// Peers says whom a holder must ask and how many must say yes: with k of at least 1, k
// synchronous secondaries; with k = 0 all of them and the witness. Configured is what
// its own server lists now, k the smaller of the recorded and the server's own.
// A holder without such peers never demotes itself for want of an API server: Need is 0.
func Peers(self string, configured []ag.ConfiguredReplica, k int32) (ask []string, need int) {
	all := 0
	for _, c := range configured {
		if strings.EqualFold(c.Server, self) {
			continue
		}

		switch c.Mode {
		case ag.ModeSynchronous:
			ask = append(ask, c.Server)
			all++
		case ag.ModeConfigurationOnly:
			if k == 0 {
				ask = append(ask, c.Server)
				all++
			}
		case ag.ModeAsynchronous, ag.ModeUnknown:
		}
	}

	if k >= 1 {
		return ask, int(k)
	}

	return ask, all
}

// Counted is the number of yes answers from those asked, each counted once.
func Counted(ask []string, answers []Answer) int {
	n := 0
	for _, name := range ask {
		for _, a := range answers {
			if a.OK && strings.EqualFold(a.Replica, name) {
				n++
				break
			}
		}
	}

	return n
}

// FailsafeProven enters a round of answers to a question sent at that time. It is a
// proof when enough said yes and this run still holds the epoch that it asked for. One answer that names a later epoch
// ends that, however many said yes: those were cut off with this holder when a person forced a failover.
func (s State) FailsafeProven(q Question, sent time.Duration, ask []string, need int, answers []Answer) (State, bool) {
	for _, a := range answers {
		if a.Later != nil && !s.Omit.Has(omitLaterEpoch) {
			s = s.Hear(*a.Later)
		}
	}

	if Counted(ask, answers) < need ||
		q.Epoch != s.GrantedEpoch ||
		q.Epoch != s.Persisted.Epoch ||
		!q.Holder.Same(s.Self) {
		return s, false
	}

	if sent < s.JumpedAt {
		return s, false
	}

	return s.withProof(Proof{Valid: true, Sent: sent, Epoch: q.Epoch, Failsafe: true}), true
}
