//go:build linux

package instance

import (
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// phase of the server as the supervisor sees it; the words of ag.Manager.Server.
type phase string

const (
	phasePreparing phase = "preparing"
	phaseStarting  phase = "starting"
	phaseRunning   phase = "running"
	phaseHandover  phase = "handing over"
	phaseStopping  phase = ag.ServerStopping
	phaseStopped   phase = "stopped"
	phaseFenced    phase = "fenced"
)

// view is what the loops of one run have seen, for each other, the probes and the
// status. Every field is guarded by mu.
type view struct {
	mu sync.Mutex
	viewCopy
}

// viewCopy is one consistent reading of view; instants are monotonic.
type viewCopy struct {
	phase phase
	// alive: the process exists.
	alive bool
	// problems of the settings and the node, found before the start.
	problems []string
	// acceptedAt is when a login last worked, accepted whether one did in this run of sqlservr.
	accepted   bool
	acceptedAt time.Duration
	// shutOutAt is when a server that had accepted logins last refused just this program: others get in.
	shutOutAt time.Duration
	// loginProblem is why it does not, in words.
	loginProblem string
	// ownLoginProblem is why the manager has no login of its own, for people.
	ownLoginProblem string
	// adminAt is when the server last answered over its administrator connection, while its port was silent.
	adminAt time.Duration
	// refusedAt is since when both logins are refused, refused whether they are.
	refused   bool
	refusedAt time.Duration

	local      localState
	localKnown bool
	// localProblem is why the newest attempt to read local failed.
	localProblem string
	lastRole     ag.Role
	primaryAt    time.Duration
	primaryKnown bool
	// lostAt is when a PRIMARY was first seen to be none any more.
	lostAt       time.Duration
	lostKnown    bool
	noWriteLease bool

	diagnostics      ag.Diagnostics
	diagnosticsAt    time.Duration
	diagnosticsKnown bool

	copies copiesSeen
	// copiesProblem is why the newest reading of copies failed.
	copiesProblem string

	// removed are databases here that a person took out of the group.
	removed []string
	// notJoined counts databases here that a failover would leave behind; nil on a server that is not the primary.
	notJoined *int
	// unsavedLogs fill much of the volume.
	unsavedLogs []ag.UnsavedLog
	// missing are declared databases that existed before, as the newest task of each has found.
	missing []ag.MissingDatabase
	// backups is the newest reading of the backup history; nil before the first.
	backups *ag.BackupHistory
	// users and collation are those of the newest survey.
	users     *ag.Users
	collation string
	// ownersHeld names the databases whose owner a person has to set.
	ownersHeld []string

	// cutOffFrom is the holder of the Lease whose mirroring endpoint took no connection at the last attempt.
	cutOffFrom string
	// reaches are the other replicas whose mirroring endpoints took one.
	reaches []string

	// apiOK is when the API server last answered; apiKnown whether it ever did.
	apiOK    time.Duration
	apiKnown bool
	// commitPending is a condition that the keeper sees.
	commitPending bool
}

func (v *view) with(f func(*view)) {
	v.mu.Lock()
	defer v.mu.Unlock()
	f(v)
}

// snapshot is a copy without the lock.
func (v *view) snapshot() viewCopy {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.viewCopy
}

// serving phases are those in which authority may be used.
func (v viewCopy) serving() bool {
	return v.alive && (v.phase == phaseStarting || v.phase == phaseRunning || v.phase == phaseHandover)
}

// server is the view in the words of the lease rules.
func (v viewCopy) server() lease.Server {
	s := lease.Server{Running: v.alive, LastRole: v.lastRole, NoWriteLease: v.noWriteLease}
	if v.localKnown {
		s.Role = v.local.role
	}
	return s
}

// saw enters an answer of the own server.
func (v *view) saw(s localState) {
	v.with(func(v *view) {
		if s.role == ag.RolePrimary && v.lastRole != ag.RolePrimary && v.lastRole != ag.RoleUnknown {
			v.primaryAt, v.primaryKnown = s.received, true
		}
		switch {
		case s.role == ag.RolePrimary:
			v.lostKnown = false
		case v.lastRole == ag.RolePrimary:
			v.lostAt, v.lostKnown = s.received, true
		}
		if s.role != ag.RolePrimary {
			v.primaryKnown = false
		}
		if s.role == v.lastRole {
			s.databases = v.local.databases // with their age; those of another role say nothing of this one
		}
		v.local, v.localKnown, v.localProblem = s, true, ""
		v.lastRole = s.role
		if !s.leaseOff {
			v.noWriteLease = false // only Msg 47116 says that there is none: a fresh primary's may begin with its first renewal
		}
	})
}

// sawDatabases enters the databases that were read with s.
func (v *view) sawDatabases(s localState) {
	v.with(func(v *view) {
		if s.role == v.lastRole && s.askedAt > v.local.askedAt {
			v.local.databases = s.databases
		}
	})
}

// refusedFor enters that the server refuses both logins, and tells for how long it has done so.
func (v *view) refusedFor(now time.Duration) time.Duration {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.refused {
		v.refused, v.refusedAt = true, now
	}
	return now - v.refusedAt
}

// missed enters that the own server did not answer.
func (v *view) missed(why string) {
	v.with(func(v *view) { v.localKnown, v.localProblem = false, why })
}

// startsAnew forgets what an earlier process of sqlservr said.
func (v *view) startsAnew(problems []string) {
	v.with(func(v *view) {
		v.problems = problems
		v.phase, v.alive = phaseStarting, true
		v.accepted, v.loginProblem, v.refused, v.ownLoginProblem = false, "the server is starting", false, ""
		v.localKnown, v.localProblem, v.lastRole, v.primaryKnown = false, "the server is starting", ag.RoleUnknown, false
		v.lostKnown = false
		v.noWriteLease, v.diagnosticsKnown, v.diagnostics = false, false, ag.Diagnostics{}
		v.commitPending, v.copies, v.copiesProblem, v.removed, v.unsavedLogs, v.notJoined = false, copiesSeen{}, "", nil, nil, nil
	})
}

// copiesSeen is one reading of the group's copies.
type copiesSeen struct {
	known      bool
	at         time.Duration
	copies     []managerapi.Copy
	seeding    []managerapi.Seeding
	certExpiry time.Time
	endpointUp bool
	endpoint   bool
}

// briskFor bounds that: followers that take longer are not awaited so closely.
const briskFor = 30 * time.Second
