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

// KillInput is what [State.Kill] needs to know about the server.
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

// ShouldKill decides whether sqlservr must be killed now, because it is unhealthy or might write without
// authority. A killed server comes back as RESOLVING (FG 0.3 no. 2), so a kill ends the primary role, and
// the container's exit proves it.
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

// whyKillAfterClockJump returns a reason if a clock jump has made the write lease last longer than it may (R6), or "".
func (s State) whyKillAfterClockJump(input KillInput) string {
	if !s.JumpUnchecked || !input.RemainingKnown {
		return ""
	}

	if input.Remaining > s.Timing.L {
		return fmt.Sprintf("R6: after a clock jump the write lease still lasts %s, more than %s",
			input.Remaining, s.Timing.L)
	}

	if s.WriteLease.Known && input.Now+input.Remaining > s.WriteLease.MayLastUntil {
		return fmt.Sprintf(
			"R6: after a clock jump the write lease still lasts %s, and no renewal makes it last longer than %s",
			input.Remaining, max(s.WriteLease.MayLastUntil-input.Now, 0),
		)
	}

	return ""
}

// whyKillWithoutAuthority returns a reason if the server is, or may be, still PRIMARY although its authority to write
// has ended (R7), or "".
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

// writeDeadline returns the time from which the server must not write on the authority of this run.
func (s State) writeDeadline() (deadline time.Duration, known bool) {
	hasBeenProven := s.ProvenUntil > 0

	// Before the first proof, and while an operation may promote this replica, the write lease may have been renewed
	// without a proof of this run. What the server reports of it then counts too.
	if s.WriteLease.Known && (!hasBeenProven || s.hasOperation()) {
		return max(s.ProvenUntil, s.WriteLease.MayLastUntil), true
	}

	return s.ProvenUntil, hasBeenProven
}

// SawFailover records whether a FAILOVER is pending on the server. It counts as this run's own once it was seen pending
// while the run had a fresh proof of authority.
func (s State) SawFailover(pending bool, now time.Duration) State {
	s.OwnFailover = pending && (s.OwnFailover || s.hasFreshProof(now))
	return s
}

// ShouldTakeOffline decides whether the server must be taken offline now, because its authority to write
// is about to end (R7).
// The expiry of the write lease is not enough: it ends neither the role PRIMARY nor, perhaps, the old sessions.
//
// While proofs keep arriving, that moment never comes, and an expired write lease is simply renewed.
func (s State) ShouldTakeOffline(server Server, now time.Duration) Verdict {
	if !server.Running || server.NoWriteLease || s.Omit.Has(ag.RuleStopExpiredPrimary) {
		return Verdict{}
	}

	// A promotion that outlasts its authority is ended too. It could otherwise finish beside the next primary.
	isBeingPromoted := s.OwnFailover && s.ProvenUntil > 0
	if server.Role != ag.RolePrimary && !isBeingPromoted {
		return Verdict{}
	}

	// OFFLINE is sent q before the deadline, because a statement may take that long.
	deadline, known := s.writeDeadline()
	if !known || now < deadline-s.Timing.Q {
		return Verdict{}
	}

	return Verdict{OK: true, Why: "R7: nothing proves the authority to write any more", NotAfter: deadline}
}

// NextCheckAt returns the next time at which the result of [State.ShouldTakeOffline] or [State.Kill] may
// change, if there is one.
func (s State) NextCheckAt(now time.Duration) (time.Duration, bool) {
	deadline, known := s.writeDeadline()
	stepDownAt := deadline - s.Timing.Q

	switch {
	case known && stepDownAt > now:
		return stepDownAt, true
	case known && deadline > now:
		return deadline, true
	}

	return 0, false
}

// JumpChecked records the remaining write lease that was read after a clock jump. If it is at most L, the jump has done
// no harm, and renewals can continue.
func (s State) JumpChecked(remaining, now time.Duration) State {
	if remaining <= s.Timing.L {
		s.JumpUnchecked = false
		s.WriteLease = WriteLease{Known: true, MayLastUntil: now + remaining}
	}

	return s
}

// CommitPendingMax is how long a change of the group's configuration may wait for its commit (FG 5.4).
const CommitPendingMax = 60 * time.Second

// PendingCommit decides what to do about a change of the group's configuration that has not committed yet. After
// [CommitPendingMax] it is reported as a condition while this run's authority is proven. Without a proof, the server is
// taken offline.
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
