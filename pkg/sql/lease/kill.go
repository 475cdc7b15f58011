package lease

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Threshold names the last component of sp_server_diagnostics whose errors count as a failure (FG 6). Each threshold
// includes those before it.
type Threshold string

const (
	ThresholdSystem          Threshold = "system"
	ThresholdResource        Threshold = "resource"
	ThresholdQueryProcessing Threshold = "query_processing"
)

// diagnosticsStateError is the state "error" of a component in sp_server_diagnostics.
const diagnosticsStateError = 3

// DiagnosticsBad reports whether one result of sp_server_diagnostics counts as a failure: there was no response in
// time, or a component that the threshold covers is in the state "error".
func DiagnosticsBad(result ag.Diagnostics, threshold Threshold) bool {
	switch {
	case result.Error != "":
		return true
	case result.System >= diagnosticsStateError:
		return true
	case threshold != ThresholdSystem && result.Resource >= diagnosticsStateError:
		return true
	}

	return threshold == ThresholdQueryProcessing && result.QueryProcessing >= diagnosticsStateError
}

// KillInput is what [State.ShouldKill] needs to know about the server.
type KillInput struct {
	Now    time.Duration
	Server Server
	// Remaining is the rest of the write lease as the server reports it. It is valid only if RemainingKnown is true.
	Remaining      time.Duration
	RemainingKnown bool
	// BadDiagnostics counts the failed health checks in a row. At MaxBadDiagnostics the server is killed, unless that
	// is 0.
	BadDiagnostics, MaxBadDiagnostics int
	Diagnostics                       *ag.Diagnostics
}

// ShouldKill decides whether sqlservr must be killed now. The verdict's OK is true for a kill. The causes are too many
// failed health checks, a write lease that a clock jump has extended, and a primary that has outlasted its time to
// write.
//
// A killed server comes back as RESOLVING (FG 0.3 no. 2), so the container's exit proves that the primary role has
// ended.
func (s State) ShouldKill(input KillInput) Verdict {
	if !input.Server.Running {
		return Verdict{Why: "the server does not run"}
	}

	if input.MaxBadDiagnostics > 0 && input.BadDiagnostics >= input.MaxBadDiagnostics {
		return Verdict{
			OK:  true,
			Why: fmt.Sprintf("R7: %d bad answers of sp_server_diagnostics in a row", input.BadDiagnostics),
		}
	}

	// The two remaining checks depend on the write lease.
	if input.Server.NoWriteLease {
		return Verdict{Why: "the group has no external write lease"}
	}

	if why := s.whyKillAfterClockJump(input); why != "" {
		return Verdict{OK: true, Why: why}
	}

	if why := s.whyKillWithoutAuthority(input.Server, input.Now); why != "" {
		return Verdict{OK: true, Why: why}
	}

	return Verdict{}
}

// whyKillAfterClockJump returns a reason if a jump of the wall clock has made the write lease last too long (R6), or
// "". The server might then still write after a failover. Too long means longer than one full write lease
// (Timing.WriteLease), or beyond the end that the known renewals explain (MayLastUntil).
func (s State) whyKillAfterClockJump(input KillInput) string {
	// Either no jump waits for this check, or the server has not reported its remaining write lease.
	if !s.JumpUnchecked || !input.RemainingKnown {
		return ""
	}

	if input.Remaining > s.Timing.WriteLease {
		return fmt.Sprintf("R6: after a clock jump the write lease still lasts %s, more than %s",
			input.Remaining, s.Timing.WriteLease)
	}

	if s.WriteLease.Known && input.Now+input.Remaining > s.WriteLease.MayLastUntil {
		return fmt.Sprintf(
			"R6: after a clock jump the write lease still lasts %s, and no renewal makes it last longer than %s",
			input.Remaining, max(s.WriteLease.MayLastUntil-input.Now, 0),
		)
	}

	return ""
}

// whyKillWithoutAuthority returns a reason if the server is, or may be, still PRIMARY although its time to write has
// ended (R7). It returns "" otherwise. That time, its "authority", ends when renewals or confirmations of the Lease
// stop. The caller has already tried to take a responding server offline.
func (s State) whyKillWithoutAuthority(server Server, now time.Duration) string {
	if s.Omit.Has(ag.RuleStopExpiredPrimary) {
		return ""
	}

	deadline, known := s.writeDeadline()

	isPastDeadline := known && now >= deadline
	if isPastDeadline && server.Role == ag.RolePrimary {
		return fmt.Sprintf("R7: its authority to write ended %s ago, and OFFLINE has not ended the role PRIMARY",
			now-deadline)
	}

	isUnresponsivePrimary := server.Role == ag.RoleUnknown && server.LastRole == ag.RolePrimary
	if isUnresponsivePrimary && (isPastDeadline || s.WriteLeaseOver(now)) {
		return "R7: the write lease must have ended, and the server, which said PRIMARY last, does not answer"
	}

	return ""
}

// writeDeadline returns the time from which the server must no longer write. Normally that is ProvenUntil, which each
// renewal of the Lease, or confirmation by other replicas, moves forward. known is false if there has been neither, and
// nothing is known about the write lease.
func (s State) writeDeadline() (deadline time.Duration, known bool) {
	hasBeenProven := s.ProvenUntil > 0

	// A promotion renews the write lease without this instance manager. So the write lease's own end counts too, before
	// the first renewal or confirmation and during a switchover or failover.
	if s.WriteLease.Known && (!hasBeenProven || s.hasOperation()) {
		return max(s.ProvenUntil, s.WriteLease.MayLastUntil), true
	}

	return s.ProvenUntil, hasBeenProven
}

// SawFailover records whether the server is carrying out a FAILOVER statement. OwnFailover becomes true if the
// statement is seen shortly after this instance manager has renewed the Lease or was confirmed, and stays true until
// the statement ends. [State.ShouldTakeOffline] uses it to end a promotion that takes too long.
func (s State) SawFailover(pending bool, now time.Duration) State {
	s.OwnFailover = pending && (s.OwnFailover || s.hasFreshProof(now))
	return s
}

// ShouldTakeOffline decides whether the server must be taken offline now (the verdict's OK), because its time to write
// is about to end (R7). That happens when neither renewals of the Lease nor confirmations by other replicas arrive any
// more. While they do arrive, an expired write lease is simply renewed.
//
// The expiry of the write lease is not enough: it ends neither the role PRIMARY nor, perhaps, the old sessions.
func (s State) ShouldTakeOffline(server Server, now time.Duration) Verdict {
	if !server.Running || server.NoWriteLease || s.Omit.Has(ag.RuleStopExpiredPrimary) {
		return Verdict{}
	}

	// A server whose FAILOVER is still pending is taken offline too. It could otherwise become a second primary.
	isBeingPromoted := s.OwnFailover && s.ProvenUntil > 0
	if server.Role != ag.RolePrimary && !isBeingPromoted {
		return Verdict{}
	}

	// OFFLINE is sent Timing.StatementTimeout before the deadline, because a statement may take that long.
	deadline, known := s.writeDeadline()
	if !known || now < deadline-s.Timing.StatementTimeout {
		return Verdict{}
	}

	return Verdict{OK: true, Why: "R7: nothing proves the authority to write any more", NotAfter: deadline}
}

// NextCheckAt returns the next time at which the result of [State.ShouldTakeOffline] or [State.ShouldKill] may
// change, if there is one.
func (s State) NextCheckAt(now time.Duration) (time.Duration, bool) {
	deadline, known := s.writeDeadline()
	// OFFLINE is sent one statement timeout early. A kill is due at the deadline.
	stepDownAt := deadline - s.Timing.StatementTimeout

	switch {
	case known && stepDownAt > now:
		return stepDownAt, true
	case known && deadline > now:
		return deadline, true
	}

	return 0, false
}

// JumpChecked records the remaining write lease that was read after a jump of the wall clock. If no more than one full
// write lease (Timing.WriteLease) remains, the jump has done no harm, and renewals can continue. Otherwise the state is
// unchanged, and [State.ShouldKill] demands a kill.
func (s State) JumpChecked(remaining, now time.Duration) State {
	if remaining <= s.Timing.WriteLease {
		s.JumpUnchecked = false
		s.WriteLease = WriteLease{Known: true, MayLastUntil: now + remaining}
	}

	return s
}

// CommitPendingMax is how long a change of the group's configuration may wait for its commit (FG 5.4).
const CommitPendingMax = 60 * time.Second

// PendingCommit decides what to do about a change of the group's configuration that has waited for its quorum for
// pendingFor. Up to [CommitPendingMax], nothing is done. After that, the wait is only reported as a status condition if
// this instance manager has just renewed the Lease or was confirmed by other replicas. If not, the server is taken
// offline.
func (s State) PendingCommit(pendingFor, now time.Duration) Pending {
	switch {
	case pendingFor <= CommitPendingMax:
		return PendingNothing
	case s.hasFreshProof(now):
		return PendingCondition
	}

	return PendingTakeOffline
}

// Pending says what to do about a change of the group's configuration that has not committed yet.
type Pending string

const (
	PendingNothing     Pending = ""
	PendingCondition   Pending = "Condition"
	PendingTakeOffline Pending = "TakeOffline"
)
