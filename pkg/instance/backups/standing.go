//go:build linux

package backups

import (
	"strconv"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// serverState is what the server may do now.
type serverState struct {
	// serving is true if the server accepts logins, and stopping once it was told to stop.
	serving, stopping bool
	// primary is true if the server last said PRIMARY. authority is true if it may also begin backups of
	// the group's databases.
	primary, hasAuthority bool
	// primaryTerm is the term of this server as the primary, without its databases. Its epoch is zero if there is none.
	primaryTerm chain.Term
	// primaryTermSeenAt is when the office was first seen.
	primaryTermSeenAt time.Duration
	// lastNotPrimaryAt is when the server was last known not to be the primary, or zero once an office
	// has begun after that.
	lastNotPrimaryAt time.Time
	// disruption is why backups must give way (B4), and disruptionBeganAt is when that began.
	disruption        string
	disruptionBeganAt time.Duration
	// sick is true while health checks fail, and healthyAt is the last time before that.
	healthyAt time.Duration
	unhealthy bool
	role      ag.Role
}

const (
	// logGrace is how long a running log backup may finish when trouble begins.
	logGrace = 2 * time.Second
	// disruptionTimeout is how long trouble holds up log backups. A failover that is blocked must not
	// stop them for good.
	disruptionTimeout = time.Minute
)

// updateServerState updates the standing. It reads only memory, except once when the role changes.
func (s *Scheduler) updateServerState() {
	v := s.View.Snapshot()
	state := s.deps.LeaseState()
	now := s.Clock.Now()
	current := &s.serverState
	current.serving = v.Accepted && v.Serving()

	current.stopping = v.Phase != local.PhaseRunning && v.Phase != local.PhaseStarting
	current.primary = v.LastRole == ag.RolePrimary
	if trouble := describeDisruption(v, state); trouble != current.disruption {
		current.disruption = trouble
		current.disruptionBeganAt = now.Mono
	}

	current.unhealthy = v.DiagnosticsKnown && v.Diagnostics.Failures > 0
	if !current.unhealthy {
		current.healthyAt = now.Mono
	}

	if v.LastRole != current.role && v.LastRole == ag.RoleSecondary && !s.HasLease() {
		s.LogOnce("note of the last term", s.site.Disk.Remove(lastTermFile))
	}

	current.role = v.LastRole
	switch {
	case current.primary:
		s.updatePrimaryTerm(state, now)
	case v.LocalKnown:
		current.primaryTerm, current.lastNotPrimaryAt = chain.Term{},
			now.Wall.Add(v.Local.Received-now.Mono-s.Timing().Q)
	case current.primaryTerm.Epoch != 0: // SQL Server starts again
		current.primaryTerm = chain.Term{}
		current.lastNotPrimaryAt = now.Wall.Add(-policyInterval)
	}

	fresh := state.Proof.Valid &&
		s.policy.ArchiveEpoch(state.Proof.Epoch) == current.primaryTerm.Epoch &&
		now.Mono-state.Proof.Sent <= state.Timing.A
	current.hasAuthority = current.primaryTerm.Epoch != 0 && v.LocalKnown && (fresh || !s.HasLease())
}

func describeDisruption(v local.Facts, state lease.State) string {
	switch {
	case v.Phase != local.PhaseRunning && v.Phase != local.PhaseStarting:
		return "the server stops"
	case state.Record != nil && state.Record.Operation != nil && state.Record.Operation.Phase != ag.PhasePublishing:
		return "the primary changes"
	}

	return ""
}

// updatePrimaryTerm names the term of a server that is the primary.
//
// With a Lease, the previous epoch is the one before the grant. Every primary has a grant, so no other
// can lie between the two.
// completeTermFromLease passes over the grants that are proven to have had no primary.
func (s *Scheduler) updatePrimaryTerm(state lease.State, now lease.Instant) {
	current := &s.serverState
	next := chain.Term{Replica: s.Identity.Pod, Run: s.Run.Nonce, Since: current.lastNotPrimaryAt}
	switch {
	case !s.HasLease() && current.primaryTerm.Epoch != 0:
		return
	case !s.HasLease():
		next.PreviousEpoch = s.readLastEpoch()
		next.Epoch = max(now.Wall.Unix(), next.PreviousEpoch+1)
	case state.GrantedEpoch == 0 || state.Record == nil:
		current.primaryTerm = chain.Term{}
		return
	case s.policy.ArchiveEpoch(state.GrantedEpoch) == current.primaryTerm.Epoch:
		current.primaryTerm.Forced = current.primaryTerm.Forced || isForcedGrant(state)
		return
	default:
		next.Epoch, next.Forced = s.policy.ArchiveEpoch(state.GrantedEpoch), isForcedGrant(state)
		if state.GrantedEpoch > 1 {
			next.PreviousEpoch = next.Epoch - 1
		}

		if next.Since.IsZero() { // the role has not changed since the last grant, or was not seen before this one
			next.Since = now.Wall.Add(state.GrantedAt - now.Mono - state.Timing.A)
		}
	}

	if next.Since.IsZero() {
		next.Since = state.StartedAt
	}

	next.Since = next.Since.UTC().Truncate(time.Millisecond)
	current.primaryTerm = next
	current.primaryTermSeenAt = now.Mono
	current.lastNotPrimaryAt = time.Time{}
}

func isForcedGrant(state lease.State) bool {
	r := state.Record

	return r.Epoch == state.GrantedEpoch &&
		((r.Noted() && r.Notes.Term.Forced) || (r.Operation != nil && r.Operation.Kind == ag.OperationForced))
}

// lastTermFile holds, in a group without a Lease, the epoch in which this server was last the primary. It is removed
// when the server follows another one. Without it, the term before a promotion is unknown.
const lastTermFile = spool.TermFolder + "/last"

func (s *Scheduler) readLastEpoch() int64 {
	text, _ := s.site.Disk.Read(lastTermFile) // a missing or damaged note proves nothing
	epoch, _ := strconv.ParseInt(string(text), 10, 64)

	return max(epoch, 0)
}

// ownsArchive reports whether this instance manager is the one that looks after the whole archive.
func (s *Scheduler) ownsArchive() bool {
	return s.Config.Group == "" || s.serverState.primaryTerm.Epoch != 0
}

// mayBegin reports whether a backup can begin now.
func (s *Scheduler) mayBegin(kind chain.Kind, grouped bool) bool {
	current := s.serverState
	calm := current.disruption == "" ||
		s.Omit.Has("B4") ||
		(kind == chain.Log && !current.stopping && s.monotonicNow()-current.disruptionBeganAt >= disruptionTimeout)
	// A failover may follow a failed health check. If none does, backups matter all the more.
	settled := !current.unhealthy || s.monotonicNow()-current.healthyAt >= disruptionTimeout

	return current.serving && calm && settled && (!grouped || current.hasAuthority)
}

// whyMustCancel says why a running backup is to be canceled, or "" (B4).
func (s *Scheduler) whyMustCancel(j *job) string {
	current, now := s.serverState, s.monotonicNow()
	switch {
	case s.Omit.Has("B4"):
		return ""
	case current.disruption != "" &&
		(j.Kind != chain.Log || (current.disruptionBeganAt >= j.began && now-current.disruptionBeganAt >= logGrace)):
		return current.disruption
	case j.facts.Grouped &&
		(j.epoch != current.primaryTerm.Epoch || (s.HasLease() && now > s.deps.LeaseState().ProvenUntil)):
		return "the server is no longer the primary"
	}

	return ""
}
