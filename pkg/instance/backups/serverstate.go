//go:build linux

package backups

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// serverState holds the facts about the local server that decide whether backups may run.
type serverState struct {
	// serving is true if the server accepts logins, and stopping is true once it was told to stop.
	serving, stopping bool
	// isPrimary is true if the server last reported the role PRIMARY.
	isPrimary bool
	// hasAuthority is true if the server can also prove that it is the primary, and so may begin backups of the group's
	// databases.
	hasAuthority bool
	// lastAuthorityAt is when hasAuthority was last true.
	lastAuthorityAt time.Time
	// primaryTerm is this server's term as the primary, without its databases. Its epoch is zero if there is none.
	primaryTerm       chain.Term
	primaryTermSeenAt time.Duration
	// unbrokenTerm is this server's latest term, as long as the server has been PRIMARY ever since. It outlasts the
	// Lease.
	unbrokenTerm *chain.Claim
	// unbrokenTermSince is the start of unbrokenTerm.
	unbrokenTermSince time.Time
	// lastNotPrimaryAt is when the server was last known not to be the primary. It is zero once a term has begun.
	lastNotPrimaryAt time.Time
	// disruption names the shutdown or the change of primary that backups must not delay (B4), or is empty.
	disruption        string
	disruptionBeganAt time.Duration
	// unhealthy is true while health checks fail, and healthyAt is the last time at which none failed.
	healthyAt time.Duration
	unhealthy bool
	role      ag.Role
}

const (
	// logGrace is how long a running log backup may finish when a disruption begins.
	logGrace = 2 * time.Second
	// disruptionTimeout is how long a disruption holds up log backups. A failover that is blocked must not
	// stop them for good.
	disruptionTimeout = time.Minute
)

// updateServerState refreshes the facts that decide whether backups may run: whether the server is up and healthy,
// whether a shutdown or a failover is in progress, and whether it is provably the primary. It reads them from memory,
// and uses the disk only when the role changes.
func (s *Scheduler) updateServerState() {
	facts := s.View.Snapshot()
	leaseState := s.deps.LeaseState()
	now := s.Clock.Now()
	server := &s.serverState

	server.serving = facts.HasAcceptedLogin && facts.Serving()
	server.stopping = facts.Phase != local.PhaseRunning && facts.Phase != local.PhaseStarting
	server.isPrimary = facts.LastRole == ag.RolePrimary

	if disruption := describeDisruption(facts, leaseState); disruption != server.disruption {
		server.disruption = disruption
		server.disruptionBeganAt = now.Mono
	}

	server.unhealthy = facts.DiagnosticsKnown && facts.Diagnostics.Failures > 0
	if !server.unhealthy {
		server.healthyAt = now.Mono
	}

	// In a group without a Lease, a file records this server's last epoch as the primary. Once another replica is the
	// primary, that epoch is no longer the group's last one.
	becameSecondary := facts.LastRole != server.role && facts.LastRole == ag.RoleSecondary
	if becameSecondary && !s.HasLease() {
		s.LogOnce("note of the last term", s.site.Disk.Remove(lastTermFile))
	}

	server.role = facts.LastRole

	s.updateTermFromRole(facts, leaseState, now)

	// Backups of the group's databases need a recent proof of authority, if the group has a Lease.
	proof := leaseState.Proof
	hasFreshProof := proof.Valid &&
		s.policy.ArchiveEpoch(proof.Epoch) == server.primaryTerm.Epoch &&
		now.Mono-proof.Sent <= leaseState.Timing.ProofValidity
	isKnownPrimary := server.primaryTerm.Epoch != 0 && facts.LocalKnown
	server.hasAuthority = isKnownPrimary && (hasFreshProof || !s.HasLease())

	if server.hasAuthority {
		server.lastAuthorityAt = now.Wall
	}
}

// updateTermFromRole begins or continues the server's term while it is the primary, and ends the term otherwise. It
// also notes when the server was last known not to be the primary, because its next term cannot have begun before that.
func (s *Scheduler) updateTermFromRole(facts local.Facts, leaseState lease.State, now lease.Instant) {
	server := &s.serverState
	if !server.isPrimary {
		server.unbrokenTerm = nil
	}

	switch {
	case server.isPrimary:
		s.updatePrimaryTerm(leaseState, now)
	case facts.LocalKnown:
		// SQL Server reports another role. The role was read at most one query timeout before its result was received.
		server.primaryTerm = chain.Term{}
		server.lastNotPrimaryAt = now.Wall.Add(facts.Local.ReceivedAt - now.Mono - s.Timing().StatementTimeout)
	case server.primaryTerm.Epoch != 0: // SQL Server is restarting.
		server.primaryTerm = chain.Term{}
		server.lastNotPrimaryAt = now.Wall.Add(-policyInterval)
	}
}

// describeDisruption returns "the server stops" or "the primary changes" while that is in progress, and otherwise "".
// Backups must not delay either.
func describeDisruption(facts local.Facts, leaseState lease.State) string {
	switch {
	case facts.Phase != local.PhaseRunning && facts.Phase != local.PhaseStarting:
		return "the server stops"
	case leaseState.Record != nil &&
		leaseState.Record.Operation != nil &&
		leaseState.Record.Operation.Phase != ag.PhasePublishing:
		return "the primary changes"
	}

	return ""
}

// updatePrimaryTerm keeps track of the term of a server that is the primary. After a promotion or a new grant it begins
// a new term, with its epoch and its start time. Otherwise it keeps the current one. The archive files the group's
// backups by term.
func (s *Scheduler) updatePrimaryTerm(leaseState lease.State, now lease.Instant) {
	server := &s.serverState
	newTerm := chain.Term{Replica: s.Identity.Pod, Run: s.Run.Nonce, Since: server.lastNotPrimaryAt}

	switch {
	case !s.HasLease() && server.primaryTerm.Epoch != 0:
		return // The current term continues.
	case !s.HasLease():
		// Without grants to count, the epoch is the Unix time of the promotion.
		newTerm.PreviousEpoch = s.readLastEpoch()
		newTerm.Epoch = max(now.Wall.Unix(), newTerm.PreviousEpoch+1)
	case leaseState.GrantedEpoch == 0 || leaseState.Record == nil:
		// There is no term without a grant.
		server.primaryTerm = chain.Term{}
		return
	case s.policy.ArchiveEpoch(leaseState.GrantedEpoch) == server.primaryTerm.Epoch:
		// The current term continues. The Lease may show only now that it began with a forced failover.
		server.primaryTerm.Forced = server.primaryTerm.Forced || isForcedGrant(leaseState)
		return
	default:
		// A new grant begins a new term.
		newTerm.Epoch = s.policy.ArchiveEpoch(leaseState.GrantedEpoch)
		newTerm.Forced = isForcedGrant(leaseState)

		// Every primary has a grant, so no other primary can lie between two consecutive epochs. Later,
		// completeTermFromLease skips the grants that are proven to have had no primary.
		if leaseState.GrantedEpoch > 1 {
			newTerm.PreviousEpoch = newTerm.Epoch - 1
		}

		if s.followsOwnUnrecordedTerm(leaseState.GrantedEpoch) {
			newTerm.Since = server.unbrokenTermSince
		}

		// The time is unknown if the role has not changed since the last grant, or was not seen before this grant.
		if newTerm.Since.IsZero() {
			newTerm.Since = server.earliestStartOfGrant(leaseState, now)
		}

		newTerm.Claim = server.unbrokenTerm
		server.unbrokenTermSince = newTerm.Since
		server.unbrokenTerm = &chain.Claim{LeaseEpoch: leaseState.GrantedEpoch, Replica: newTerm.Replica, At: now.Wall}
	}

	if newTerm.Since.IsZero() {
		newTerm.Since = leaseState.StartedAt
	}

	newTerm.Since = newTerm.Since.UTC().Truncate(time.Millisecond)
	server.primaryTerm = newTerm
	server.primaryTermSeenAt = now.Mono
	server.lastNotPrimaryAt = time.Time{}
}

// followsOwnUnrecordedTerm reports whether a grant directly follows a term of this server that has got no document,
// while the server has stayed PRIMARY. The commits of that term then belong to the new one.
func (s *Scheduler) followsOwnUnrecordedTerm(grantedEpoch int64) bool {
	last := s.serverState.unbrokenTerm
	if last == nil || grantedEpoch < last.LeaseEpoch || grantedEpoch > last.LeaseEpoch+1 {
		return false
	}

	return backup.LeaseEpoch(s.archiver.terms.current.Epoch) != last.LeaseEpoch
}

// earliestStartOfGrant returns the start of a term for which no change of the role was seen. It never lies in this
// server's own previous term: restores distrust a term's backups from the start of the next one.
func (s *serverState) earliestStartOfGrant(leaseState lease.State, now lease.Instant) time.Time {
	start := now.Wall.Add(leaseState.GrantedAt - now.Mono - leaseState.Timing.ProofValidity)

	// The second condition fails if the clock was set back.
	if s.lastAuthorityAt.After(start) && s.lastAuthorityAt.Before(now.Wall) {
		return s.lastAuthorityAt.Add(time.Millisecond)
	}

	return start
}

// isForcedGrant reports whether the Lease shows that this server got its grant in a forced failover.
func isForcedGrant(leaseState lease.State) bool {
	record := leaseState.Record
	if record.Epoch != leaseState.GrantedEpoch {
		return false
	}

	wasForced := record.HasCurrentNotes() && record.Notes.UpdatedInEpoch.Forced
	isBeingForced := record.Operation != nil && record.Operation.Kind == ag.OperationForced

	return wasForced || isBeingForced
}

// lastTermFile holds, in a group without a Lease, the epoch in which this server was last the primary. It is removed
// when the server follows another one. Without it, the term before a promotion is unknown.
const lastTermFile = spool.TermFolder + "/last"

// readLastEpoch returns the epoch in which this server was last the primary of a group without a Lease. It reads the
// epoch from a file, and returns zero if the file is missing or damaged.
func (s *Scheduler) readLastEpoch() int64 {
	text, _ := s.site.Disk.Read(lastTermFile) // a missing or damaged note proves nothing
	epoch, _ := strconv.ParseInt(string(text), 10, 64)

	return max(epoch, 0)
}

// ownsArchive reports whether this instance manager maintains the archive as a whole. That is the job of a single
// instance, or of the primary of a group.
func (e *environment) ownsArchive() bool {
	return e.Config.Group == "" || e.serverState.primaryTerm.Epoch != 0
}

// These are the values of the last parameter of mayBeginBackup.
const (
	databaseInGroup      = true
	databaseOutsideGroup = false
)

// mayBeginBackup reports whether the server's state allows a backup to begin now. The server must be up, with no
// failover or shutdown in progress or expected. For a database in the group, it must also be provably the primary.
func (e *environment) mayBeginBackup(kind chain.Kind, isInGroup bool) bool {
	server := e.serverState

	// A backup must not delay a failover or a shutdown (B4), but log backups resume if a failover is blocked.
	isUndisrupted := server.disruption == "" || e.Omit.Has(ag.RuleBackupYieldsToFailover)
	if !isUndisrupted && kind == chain.Log && !server.stopping {
		isUndisrupted = e.monotonicNow()-server.disruptionBeganAt >= disruptionTimeout
	}

	// A failover may follow a failed health check. If none does, backups matter all the more.
	expectsNoFailover := !server.unhealthy || e.monotonicNow()-server.healthyAt >= disruptionTimeout
	isStable := isUndisrupted && expectsNoFailover
	isAuthorized := !isInGroup || server.hasAuthority

	return server.serving && isStable && isAuthorized
}

// whyMustCancel returns the reason to cancel a running backup, or "". A backup must not delay a failover or a shutdown
// (B4), and only the primary may back up a database of the group.
func (e *environment) whyMustCancel(job *job) string {
	server := e.serverState
	now := e.monotonicNow()

	if e.Omit.Has(ag.RuleBackupYieldsToFailover) {
		return ""
	}

	// A log backup gets a grace period. One that began during the disruption was allowed to, and continues.
	logGraceHasEnded := server.disruptionBeganAt >= job.began && now-server.disruptionBeganAt >= logGrace
	if server.disruption != "" && (job.Kind != chain.Log || logGraceHasEnded) {
		return server.disruption
	}

	if !job.facts.InGroup {
		return ""
	}

	termHasEnded := job.epoch != server.primaryTerm.Epoch
	if termHasEnded || (e.HasLease() && now > e.deps.LeaseState().ProvenUntil) {
		return "the server is no longer the primary"
	}

	return ""
}

var errNoAuthority = errors.New("this server cannot prove that it is still the primary")

// These are the values of the last parameter of confirmAuthority. A failsafe proof comes from the other instance
// managers, not from the Lease.
const (
	acceptFailsafeProof = true
	requireLeaseProof   = false
)

// confirmAuthority waits for a new proof that this server is still the primary in an epoch, and returns errNoAuthority
// if none arrives in time. Callers need it before they delete backups, or blame another cluster for objects that a new
// primary may have written. A single instance needs no proof. If acceptsFailsafe is false, only a renewal of the Lease
// counts.
func (e *environment) confirmAuthority(ctx context.Context, epoch int64, acceptsFailsafe bool) error {
	began := e.monotonicNow()
	leaseEpoch := backup.LeaseEpoch(epoch)

	if e.Config.Group == "" {
		return nil
	}

	for {
		leaseState := e.deps.LeaseState()
		facts := e.View.Snapshot()

		hasLostRole := facts.LastRole != ag.RolePrimary || (e.HasLease() && leaseState.GrantedEpoch != leaseEpoch)
		if hasLostRole || e.monotonicNow()-began > 2*leaseState.Timing.ProofValidity {
			return errNoAuthority
		}

		// Without a Lease there is no better proof than the role that SQL Server reports.
		if !e.HasLease() && facts.LocalKnown {
			return nil
		}

		proof := leaseState.Proof
		isFresh := proof.Valid && proof.Epoch == leaseEpoch && proof.Sent >= began
		if isFresh && (acceptsFailsafe || !proof.Failsafe) {
			return nil
		}

		if !local.Sleep(ctx, busyTick) {
			return ctx.Err()
		}
	}
}
