package lease

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// FailsafeQuestion is the failsafe request: a holder that cannot reach the API server asks the other instance managers
// to confirm that it may keep writing.
type FailsafeQuestion struct {
	AGUID   string `json:"agUID"`
	GroupID string `json:"groupID"`
	Epoch   int64  `json:"epoch"`
	Holder  ag.Run `json:"holder"`
	// Lag is kept by each instance manager that confirms the holder. It can be nil.
	Lag *ag.LagReport `json:"lag,omitempty"`
}

// FailsafeAnswer is one instance manager's response to a [FailsafeQuestion].
type FailsafeAnswer struct {
	Replica string `json:"replica"`
	OK      bool   `json:"ok"`
	Why     string `json:"why,omitempty"`
	// LaterGrant is set in a refusal if the instance manager has seen a later grant to another run. Older
	// releases never set it.
	LaterGrant *HighestCounters `json:"later,omitempty"`
}

// LocalServer is what the instance manager that answers a [FailsafeQuestion] sees of its own server.
type LocalServer struct {
	Role    ag.Role
	GroupID string
	// Primary is the replica to which the server is connected as a secondary, or "" if that is unknown.
	Primary string
}

// NewFailsafeQuestion returns the request for failsafe confirmations, which a primary sends to the other replicas when
// it cannot reach the API server. It returns false if this container does not hold the Lease, or has heard of a later
// grant.
func (s State) NewFailsafeQuestion(groupID string) (FailsafeQuestion, bool) {
	isHolder := s.GrantedEpoch != 0
	highestKnownEpoch := s.Persisted.Epoch

	if !isHolder || s.GrantedEpoch != highestKnownEpoch {
		return FailsafeQuestion{}, false
	}

	return FailsafeQuestion{AGUID: s.AGUID, GroupID: groupID, Epoch: s.GrantedEpoch, Holder: s.Self}, true
}

// AnswerFailsafe responds to a holder of the Lease that cannot reach the API server, and asks whether it may keep
// writing. A confirmation extends the holder's time to write. Its time is therefore recorded: the failover wait counts
// from it.
func (s State) AnswerFailsafe(
	question FailsafeQuestion,
	ownServer LocalServer,
	now time.Duration,
) (State, FailsafeAnswer) {
	if why := s.whyNotConfirm(question, ownServer); why != "" {
		return s, FailsafeAnswer{Replica: s.Self.Replica, Why: why, LaterGrant: s.findLaterGrant(question)}
	}

	s.HasConfirmedFailsafe = true
	s.ConfirmedFailsafeAt = now
	// Keep the holder's report of how far its secondaries lag, which it cannot write to the Lease now.
	s.LagReports = s.LagReports.Receive(question.Lag)

	return s, FailsafeAnswer{Replica: s.Self.Replica, OK: true}
}

// whyNotConfirm returns why this replica must refuse a failsafe confirmation to the primary that asks, or "". A replica
// refuses as soon as it knows that another replica is, or is about to be, promoted (R22). A question with a lower epoch
// than this replica knows comes from a former holder.
func (s State) whyNotConfirm(question FailsafeQuestion, ownServer LocalServer) string {
	known := s.Persisted
	areGroupsKnown := ownServer.GroupID != "" && question.GroupID != ""

	switch {
	case question.AGUID != s.AGUID:
		return fmt.Sprintf("the question is about another resource (%s, not %s)", question.AGUID, s.AGUID)
	case areGroupsKnown && !strings.EqualFold(ownServer.GroupID, question.GroupID):
		return fmt.Sprintf("the question is about another group (%s, not %s)", question.GroupID, ownServer.GroupID)
	case known.Damaged: // The state that earlier runs have stored is lost, and may have held a seal.
		return fmt.Sprintf(
			"what this replica had promised is lost: it answers again when it has run for %s and read the Lease",
			s.Timing.FailoverWait())
	// Only tests turn this rule off, which skips all checks below.
	case s.Omit.Has(ag.RuleSealBeforePromotion):
		return ""
	case known.Seal != nil && question.Epoch < known.Seal.Epoch:
		return fmt.Sprintf("sealed below epoch %d, the question is of %d", known.Seal.Epoch, question.Epoch)
	case question.Epoch < known.Epoch:
		return fmt.Sprintf("epoch %d was seen already, the question is of %d", known.Epoch, question.Epoch)
	case question.Epoch == known.Epoch && s.knowsOtherHolder(question.Holder):
		return fmt.Sprintf("the Lease was last seen held by %s", known.Holder.Replica)
	case question.Holder.IsEmpty():
		return "the question names no holder"
	case ownServer.Role == ag.RolePrimary:
		return "the server here is PRIMARY itself"
	case ownServer.Primary != "" && !strings.EqualFold(ownServer.Primary, question.Holder.Replica):
		return fmt.Sprintf("the server here follows %s", ownServer.Primary)
	}

	return ""
}

// knowsOtherHolder reports whether the last known holder of the Lease differs from run, which identifies one lifetime
// of a container. It is false if no holder is known.
func (s State) knowsOtherHolder(run ag.Run) bool {
	return !s.Persisted.Holder.IsEmpty() && !s.Persisted.Holder.IsSameRun(run)
}

// findLaterGrant returns the new epoch and holder if the primary that asks for a failsafe confirmation has been
// replaced, or nil. The result is sent with the refusal, so that the old primary learns of its replacement.
//
// Only a completed grant to another container counts. A seal does not, because its grant may have failed. Nor does a
// Lease that was recreated for the same holder, or without a holder.
func (s State) findLaterGrant(question FailsafeQuestion) *HighestCounters {
	isReplaced := question.AGUID == s.AGUID && question.Epoch < s.Persisted.Epoch && s.knowsOtherHolder(question.Holder)
	if !isReplaced || s.Omit.Has(ag.RuleSealBeforePromotion) {
		return nil
	}

	return &HighestCounters{AGUID: s.AGUID, Epoch: s.Persisted.Epoch, Holder: s.Persisted.Holder}
}

// FailsafePeers returns the replicas that a primary asks for failsafe confirmations, and how many of them must confirm.
//
// With k of at least 1, it asks the synchronous secondaries and needs k of them. With k = 0 it needs all of them, or
// the witness if it has none. If there is none to ask, it needs none, and so keeps writing without an API server.
//
// configured are the replicas that the primary's server lists now. k is the smaller of the Lease's k and the server's.
func FailsafePeers(self string, configured []ag.ConfiguredReplica, k int32) (peers []string, needed int) {
	var witnesses []string

	for _, replica := range configured {
		switch {
		case strings.EqualFold(replica.Server, self):
		case replica.Mode == ag.ModeSynchronous:
			peers = append(peers, replica.Server)
		case replica.Mode == ag.ModeConfigurationOnly:
			witnesses = append(witnesses, replica.Server)
		}
	}

	if k >= 1 {
		return peers, int(k)
	}

	if len(peers) == 0 {
		peers = witnesses
	}

	return peers, len(peers)
}

// CountConfirmations returns how many of the peers have confirmed the holder. Each peer counts once.
func CountConfirmations(peers []string, answers []FailsafeAnswer) int {
	confirmed := 0
	for _, peer := range peers {
		if slices.ContainsFunc(answers, func(a FailsafeAnswer) bool {
			return a.OK && strings.EqualFold(a.Replica, peer)
		}) {
			confirmed++
		}
	}

	return confirmed
}

// RecordFailsafeAnswers records how the other replicas have answered a primary that cannot reach the API server. It
// reports whether the answers are a proof of authority, which lets the primary keep writing. That takes enough
// confirmations, and no sign that the Lease was granted again.
func (s State) RecordFailsafeAnswers(
	question FailsafeQuestion,
	sentAt time.Duration,
	peers []string,
	neededConfirmations int,
	answers []FailsafeAnswer,
) (State, bool) {
	// One answer that names a later grant outweighs all confirmations: it raises Persisted.Epoch, which is checked
	// below. The confirming peers may have been cut off together with this primary when a person forced a failover.
	for _, answer := range answers {
		if answer.LaterGrant != nil {
			s = s.MergeHighestSeen(*answer.LaterGrant)
		}
	}

	if CountConfirmations(peers, answers) < neededConfirmations {
		return s, false
	}

	isNewestGrant := question.Epoch == s.GrantedEpoch && question.Epoch == s.Persisted.Epoch
	if !isNewestGrant || !question.Holder.IsSameRun(s.Self) {
		return s, false
	}

	// A clock jump invalidates whatever was sent before it (R6).
	if sentAt < s.JumpedAt {
		return s, false
	}

	return s.withProof(Proof{Valid: true, Sent: sentAt, Epoch: question.Epoch, Failsafe: true}), true
}
