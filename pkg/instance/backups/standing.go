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

// standing is what the server may do now.
type standing struct {
	// serving is true if the server accepts logins, and stopping once it was told to stop.
	serving, stopping bool
	// primary is true if the server last said PRIMARY. authority is true if it may also begin backups of
	// the group's databases.
	primary, authority bool
	// office is the term of this server as the primary, without its databases. Its epoch is zero if there is none.
	office chain.Term
	// officeAt is when the office was first seen.
	officeAt time.Duration
	// otherRole is when the server was last known not to be the primary, or zero once an office has begun after that.
	otherRole time.Time
	// trouble is why backups must give way (B4), and troubleAt is when that began.
	trouble   string
	troubleAt time.Duration
	// sick is true while health checks fail, and healthyAt is the last time before that.
	healthyAt time.Duration
	sick      bool
	role      ag.Role
}

const (
	// logGrace is how long a running log backup may finish when trouble begins.
	logGrace = 2 * time.Second
	// troubleTimeout is how long trouble holds up log backups. A failover that is blocked must not stop them for good.
	troubleTimeout = time.Minute
)

// look updates the standing. It reads only memory, except once when the role changes.
func (k *Scheduler) look() {
	v := k.View.Snapshot()
	state := k.deps.LeaseState()
	now := k.Clock.Now()
	s := &k.standing
	s.serving = v.Accepted && v.Serving()

	s.stopping = v.Phase != local.PhaseRunning && v.Phase != local.PhaseStarting
	s.primary = v.LastRole == ag.RolePrimary
	if trouble := troubleOf(v, state); trouble != s.trouble {
		s.trouble = trouble
		s.troubleAt = now.Mono
	}

	s.sick = v.DiagnosticsKnown && v.Diagnostics.Failures > 0
	if !s.sick {
		s.healthyAt = now.Mono
	}

	if v.LastRole != s.role && v.LastRole == ag.RoleSecondary && !k.HasLease() {
		k.LogOnce("note of the last term", k.site.Disk.Remove(lastTermFile))
	}

	s.role = v.LastRole
	switch {
	case s.primary:
		k.enterOffice(state, now)
	case v.LocalKnown:
		s.office, s.otherRole = chain.Term{}, now.Wall.Add(v.Local.Received-now.Mono-k.Timing().Q)
	case s.office.Epoch != 0: // SQL Server starts again
		s.office = chain.Term{}
		s.otherRole = now.Wall.Add(-policyEvery)
	}

	fresh := state.Proof.Valid &&
		k.policy.ArchiveEpoch(state.Proof.Epoch) == s.office.Epoch &&
		now.Mono-state.Proof.Sent <= state.Timing.A
	s.authority = s.office.Epoch != 0 && v.LocalKnown && (fresh || !k.HasLease())
}

func troubleOf(v local.Facts, state lease.State) string {
	switch {
	case v.Phase != local.PhaseRunning && v.Phase != local.PhaseStarting:
		return "the server stops"
	case state.Record != nil && state.Record.Operation != nil && state.Record.Operation.Phase != ag.PhasePublishing:
		return "the primary changes"
	}

	return ""
}

// enterOffice names the term of a server that is the primary.
//
// With a Lease, the previous epoch is the one before the grant. Every primary has a grant, so no other
// can lie between the two.
// fromRecord passes over the grants that are proven to have had no primary.
func (k *Scheduler) enterOffice(state lease.State, now lease.Instant) {
	s := &k.standing
	next := chain.Term{Replica: k.Identity.Pod, Run: k.Run.Nonce, Since: s.otherRole}
	switch {
	case !k.HasLease() && s.office.Epoch != 0:
		return
	case !k.HasLease():
		next.PreviousEpoch = k.lastTerm()
		next.Epoch = max(now.Wall.Unix(), next.PreviousEpoch+1)
	case state.GrantedEpoch == 0 || state.Record == nil:
		s.office = chain.Term{}
		return
	case k.policy.ArchiveEpoch(state.GrantedEpoch) == s.office.Epoch:
		s.office.Forced = s.office.Forced || forced(state)
		return
	default:
		next.Epoch, next.Forced = k.policy.ArchiveEpoch(state.GrantedEpoch), forced(state)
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
	s.office = next
	s.officeAt = now.Mono
	s.otherRole = time.Time{}
}

func forced(state lease.State) bool {
	r := state.Record

	return r.Epoch == state.GrantedEpoch &&
		((r.Noted() && r.Notes.Term.Forced) || (r.Operation != nil && r.Operation.Kind == ag.OperationForced))
}

// lastTermFile holds, in a group without a Lease, the epoch in which this server was last the primary. It is removed
// when the server follows another one. Without it, the term before a promotion is unknown.
const lastTermFile = spool.TermFolder + "/last"

func (k *Scheduler) lastTerm() int64 {
	text, _ := k.site.Disk.Read(lastTermFile) // a missing or damaged note proves nothing
	epoch, _ := strconv.ParseInt(string(text), 10, 64)

	return max(epoch, 0)
}

// leads reports whether this instance manager is the one that looks after the whole archive.
func (k *Scheduler) leads() bool { return k.Config.Group == "" || k.standing.office.Epoch != 0 }

// mayBegin reports whether a backup can begin now.
func (k *Scheduler) mayBegin(kind chain.Kind, grouped bool) bool {
	s := k.standing
	calm := s.trouble == "" ||
		k.Omit.Has("B4") ||
		(kind == chain.Log && !s.stopping && k.mono()-s.troubleAt >= troubleTimeout)
	// A failover may follow a failed health check. If none does, backups matter all the more.
	settled := !s.sick || k.mono()-s.healthyAt >= troubleTimeout

	return s.serving && calm && settled && (!grouped || s.authority)
}

// mustEnd says why a running backup is to be canceled, or "" (B4).
func (k *Scheduler) mustEnd(j *job) string {
	s, now := k.standing, k.mono()
	switch {
	case k.Omit.Has("B4"):
		return ""
	case s.trouble != "" && (j.Kind != chain.Log || (s.troubleAt >= j.began && now-s.troubleAt >= logGrace)):
		return s.trouble
	case j.facts.Grouped && (j.epoch != s.office.Epoch || (k.HasLease() && now > k.deps.LeaseState().ProvenUntil)):
		return "the server is no longer the primary"
	}

	return ""
}
