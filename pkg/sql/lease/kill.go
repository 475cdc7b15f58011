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

// IsFailedHealthCheck reports whether one health check (sp_server_diagnostics) has failed. It has if there was no
// response in time, or if a watched component is in the state "error". The threshold says which components are watched:
// system alone, system and resource, or those two and query processing.
func IsFailedHealthCheck(result ag.Diagnostics, threshold Threshold) bool {
	switch {
	case result.Error != "":
		return true
	case result.System >= ag.ComponentError:
		return true
	case threshold != ThresholdSystem && result.Resource >= ag.ComponentError:
		return true
	}

	return threshold == ThresholdQueryProcessing && result.QueryProcessing >= ag.ComponentError
}

// RestartAfter is how long a server must be sick before it is killed although no failover follows. The kill costs a
// crash recovery and all open transactions, so a server that only stalls gets time to come back.
const RestartAfter = 3 * time.Minute

// NeedsRestart reports whether a health check shows a sickness for which a server is killed after [RestartAfter]: it is
// frozen, or it takes writes and a watched component reports an error. A secondary with such an error is spared,
// because it still hardens the log that commits wait for.
func NeedsRestart(result ag.Diagnostics, threshold Threshold, takesWrites bool) bool {
	reportsError := result.Error == "" && IsFailedHealthCheck(result, threshold)

	return result.Silence == ag.SilenceFrozen || (takesWrites && reportsError)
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
			Why: fmt.Sprintf("%d bad answers of sp_server_diagnostics in a row", input.BadDiagnostics),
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

// whyKillAfterClockJump returns why the server must be killed after a jump of the wall clock, or "" (R6). A jump can
// lengthen the write lease, and the server could then still write after a failover. The sign is that the server reports
// more remaining time than the renewals explain.
func (s State) whyKillAfterClockJump(input KillInput) string {
	// Either no jump waits for this check, or the server has not reported its remaining write lease.
	if !s.JumpUnchecked || !input.RemainingKnown {
		return ""
	}

	if input.Remaining > s.Timing.WriteLease {
		return fmt.Sprintf("after a clock jump the write lease still lasts %s, more than %s",
			input.Remaining, s.Timing.WriteLease)
	}

	if s.WriteLease.Known && input.Now+input.Remaining > s.WriteLease.MayLastUntil {
		return fmt.Sprintf(
			"after a clock jump the write lease still lasts %s, and no renewal makes it last longer than %s",
			input.Remaining, max(s.WriteLease.MayLastUntil-input.Now, 0),
		)
	}

	return ""
}

// whyKillWithoutAuthority returns why the server must be killed for staying primary too long, or "" (R7). Without a new
// proof of authority, a primary must stop writing by a deadline. The kill is the last resort: the caller has already
// tried to take a responding server offline.
func (s State) whyKillWithoutAuthority(server Server, now time.Duration) string {
	if s.Omit.Has(ag.RuleStopExpiredPrimary) {
		return ""
	}

	deadline, known := s.writeDeadline()

	isPastDeadline := known && now >= deadline
	if isPastDeadline && server.Role == ag.RolePrimary {
		return fmt.Sprintf("its authority to write ended %s ago, and OFFLINE has not ended the role PRIMARY",
			now-deadline)
	}

	isUnresponsivePrimary := server.Role == ag.RoleUnknown && server.LastRole == ag.RolePrimary
	if isUnresponsivePrimary && (isPastDeadline || s.IsWriteLeaseExpired(now)) {
		return "the write lease must have ended, and the server, which said PRIMARY last, does not answer"
	}

	return ""
}

// writeDeadline returns the time from which the server must no longer write. Each proof of authority moves that time
// (ProvenUntil) forward. known is false if there has been no proof, and nothing is known about the write lease.
func (s State) writeDeadline() (deadline time.Duration, known bool) {
	hasBeenProven := s.ProvenUntil > 0
	deadline = max(s.ProvenUntil, s.AwaitsGrantUntil)

	// The operator renews the write lease itself when it promotes the server. So before the first proof, and during an
	// operation, the server may write until that write lease ends.
	if s.WriteLease.Known && (!hasBeenProven || s.hasOperation()) {
		return max(deadline, s.WriteLease.MayLastUntil), true
	}

	return deadline, hasBeenProven
}

// RecordRunningFailover records whether the server is running a FAILOVER statement that belongs to this container's own
// promotion. A statement counts as such if it is seen while the proof of authority is fresh, and then until it ends.
// The server is taken offline if that promotion outlasts its authority.
func (s State) RecordRunningFailover(isFailoverRunning bool, now time.Duration) State {
	s.IsRunningOwnFailover = isFailoverRunning && (s.IsRunningOwnFailover || s.hasFreshProof(now))
	return s
}

// ShouldTakeOffline decides whether the primary must be taken offline now, because no new proof of authority has
// arrived and its time to write is about to end (R7). The verdict's OK is true if so.
//
// Letting the write lease expire is not enough: that ends neither the role PRIMARY nor, perhaps, the old sessions.
func (s State) ShouldTakeOffline(server Server, now time.Duration) Verdict {
	if !server.Running || server.NoWriteLease || s.Omit.Has(ag.RuleStopExpiredPrimary) {
		return Verdict{}
	}

	// A server whose FAILOVER is still pending is taken offline too. It could otherwise become a second primary.
	isBeingPromoted := s.IsRunningOwnFailover && s.ProvenUntil > 0
	if server.Role != ag.RolePrimary && !isBeingPromoted {
		return Verdict{}
	}

	// OFFLINE is sent Timing.StatementTimeout before the deadline, because a statement may take that long.
	deadline, known := s.writeDeadline()
	if !known || now < deadline-s.Timing.StatementTimeout {
		return Verdict{}
	}

	return Verdict{OK: true, Why: "nothing proves the authority to write any more", NotAfter: deadline}
}

// NextCheckAt returns the next time at which a primary without a new proof of authority must be taken offline or
// killed, so that the caller can wake up then. It returns false if no such time lies ahead.
func (s State) NextCheckAt(now time.Duration) (time.Duration, bool) {
	deadline, known := s.writeDeadline()
	// OFFLINE is sent one statement timeout early. A kill is due at the deadline.
	takeOfflineAt := deadline - s.Timing.StatementTimeout

	switch {
	case known && takeOfflineAt > now:
		return takeOfflineAt, true
	case known && deadline > now:
		return deadline, true
	}

	return 0, false
}

// RecordWriteLeaseAfterJump takes the remaining write lease that the server has reported after a jump of the wall
// clock. If at most one full write lease remains, the jump was harmless, and renewals may continue. Otherwise the jump
// stays marked as unchecked, which leads to a kill.
func (s State) RecordWriteLeaseAfterJump(remaining, now time.Duration) State {
	if remaining <= s.Timing.WriteLease {
		s.JumpUnchecked = false
		s.WriteLease = WriteLease{Known: true, MayLastUntil: now + remaining}
	}

	return s
}

// CommitPendingMax is how long a change of the group's configuration may wait for its commit (FG 5.4).
const CommitPendingMax = 60 * time.Second

// DecideOnPendingCommit decides what to do about a change of the group's configuration that still waits for its quorum.
// A short wait is normal. A long one is reported in a status condition if this primary has a fresh proof of authority.
// Without that proof, the server is taken offline.
func (s State) DecideOnPendingCommit(pendingFor, now time.Duration) Pending {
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
