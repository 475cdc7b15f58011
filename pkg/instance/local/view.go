//go:build linux

package local

import (
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// Phase of the server as the supervisor sees it; the words of ag.Manager.Server.
type Phase string

const (
	PhasePreparing Phase = "preparing"
	PhaseStarting  Phase = "starting"
	PhaseRunning   Phase = "running"
	PhaseHandover  Phase = "handing over"
	PhaseStopping  Phase = ag.ServerStopping
	PhaseStopped   Phase = "stopped"
	PhaseFenced    Phase = "fenced"
)

// View is what the loops of one run have seen, for each other, the probes and the
// status. Every field is guarded by mu.
type View struct {
	mu sync.Mutex
	Facts
}

// Facts is a consistent copy of the View. Its times are monotonic.
type Facts struct {
	Phase Phase
	// Alive: the process exists.
	Alive bool
	// Problems of the settings and the node, found before the start.
	Problems []string
	// Accepted is true if a login has succeeded since sqlservr started, and AcceptedAt is when one last did.
	Accepted   bool
	AcceptedAt time.Duration
	// ShutOutAt is when a server that had accepted logins last refused just this program: others get in.
	ShutOutAt time.Duration
	// LoginProblem is why the last login failed.
	LoginProblem string
	// OwnLoginProblem is why the manager has no login of its own, for people.
	OwnLoginProblem string
	// AdminAt is when the server last answered over its administrator connection, while its port was silent.
	AdminAt time.Duration
	// refusedAt is since when both logins are refused, refused whether they are.
	refused   bool
	refusedAt time.Duration

	Local      State
	LocalKnown bool
	// LocalProblem is why the newest attempt to read local failed.
	LocalProblem string
	LastRole     ag.Role
	PrimaryAt    time.Duration
	PrimaryKnown bool
	// LostAt is when a PRIMARY was first seen to be none any more.
	LostAt       time.Duration
	LostKnown    bool
	NoWriteLease bool

	Diagnostics      ag.Diagnostics
	DiagnosticsAt    time.Duration
	DiagnosticsKnown bool

	Copies Copies
	// CopiesProblem is why the newest reading of copies failed.
	CopiesProblem string

	// Removed are databases here that a person took out of the group.
	Removed []string
	// NotJoined counts databases here that a failover would leave behind; nil on a server that is not the primary.
	NotJoined *int
	// UnsavedLogs fill much of the volume.
	UnsavedLogs []ag.UnsavedLog
	// Missing are declared databases that existed before, as the newest task of each has found.
	Missing []ag.MissingDatabase
	// Backups is the newest reading of the backup history; nil before the first.
	Backups *ag.BackupHistory
	// Users and collation are those of the newest survey.
	Users     *ag.Users
	Collation string
	// OwnersHeld names the databases whose owner a person has to set.
	OwnersHeld []string

	// CutOffFrom is the holder of the Lease whose mirroring endpoint took no connection at the last attempt.
	CutOffFrom string
	// Reaches are the other replicas whose mirroring endpoints took one.
	Reaches []string

	// APIOK is when the API server last responded. APIKnown is false if it never has.
	APIOK    time.Duration
	APIKnown bool
	// CommitPending is a condition that the keeper sees.
	CommitPending bool
}

// Update calls f with the lock held. f must replace slices instead of changing them, because snapshots share them.
func (v *View) Update(f func(*View)) {
	v.mu.Lock()
	defer v.mu.Unlock()
	f(v)
}

// Snapshot is a copy without the lock.
func (v *View) Snapshot() Facts {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.Facts
}

// Serving reports whether the server is in a phase in which it may use its authority to write.
func (v Facts) Serving() bool {
	return v.Alive && (v.Phase == PhaseStarting || v.Phase == PhaseRunning || v.Phase == PhaseHandover)
}

// ForLease is the view in the words of the lease rules.
func (v Facts) ForLease() lease.Server {
	s := lease.Server{Running: v.Alive, LastRole: v.LastRole, NoWriteLease: v.NoWriteLease}
	if v.LocalKnown {
		s.Role = v.Local.Role
	}
	return s
}

// Saw records a response of the local server.
func (v *View) Saw(s State) {
	v.Update(func(v *View) {
		if s.Role == ag.RolePrimary && v.LastRole != ag.RolePrimary && v.LastRole != ag.RoleUnknown {
			v.PrimaryAt, v.PrimaryKnown = s.Received, true
		}
		switch {
		case s.Role == ag.RolePrimary:
			v.LostKnown = false
		case v.LastRole == ag.RolePrimary:
			v.LostAt, v.LostKnown = s.Received, true
		}
		if s.Role != ag.RolePrimary {
			v.PrimaryKnown = false
		}
		if s.Role == v.LastRole {
			s.Databases = v.Local.Databases // with their age; those of another role say nothing of this one
		}
		v.Local, v.LocalKnown, v.LocalProblem = s, true, ""
		v.LastRole = s.Role
		if !s.LeaseOff {
			v.NoWriteLease = false // only Msg 47116 says that there is none: a fresh primary's may begin with its first renewal
		}
	})
}

// sawDatabases enters the databases that were read with s.
func (v *View) sawDatabases(s State) {
	v.Update(func(v *View) {
		if s.Role == v.LastRole && s.AskedAt > v.Local.AskedAt {
			v.Local.Databases = s.Databases
		}
	})
}

// refusedFor records that the server refuses both logins, and returns for how long it has done so.
func (v *View) refusedFor(now time.Duration) time.Duration {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.refused {
		v.refused, v.refusedAt = true, now
	}
	return now - v.refusedAt
}

// Missed records that the local server did not respond.
func (v *View) Missed(why string) {
	v.Update(func(v *View) { v.LocalKnown, v.LocalProblem = false, why })
}

// Reset forgets what an earlier process of sqlservr said.
func (v *View) Reset(problems []string) {
	v.Update(func(v *View) {
		v.Problems = problems
		v.Phase, v.Alive = PhaseStarting, true
		v.Accepted, v.LoginProblem, v.refused, v.OwnLoginProblem = false, "the server is starting", false, ""
		v.LocalKnown, v.LocalProblem, v.LastRole, v.PrimaryKnown = false, "the server is starting", ag.RoleUnknown, false
		v.LostKnown = false
		v.NoWriteLease, v.DiagnosticsKnown, v.Diagnostics = false, false, ag.Diagnostics{}
		v.CommitPending, v.Copies, v.CopiesProblem, v.Removed, v.UnsavedLogs, v.NotJoined = false, Copies{}, "", nil, nil, nil
	})
}

// Copies is one reading of the queues, the seedings and the mirroring endpoint.
type Copies struct {
	Known      bool
	At         time.Duration
	Copies     []managerapi.Copy
	Seeding    []managerapi.Seeding
	CertExpiry time.Time
	EndpointUp bool
	Endpoint   bool
}

// NewPrimaryFor is how long a primary counts as just promoted. Loops that clients wait for run more often in that time, and
// others pause.
const NewPrimaryFor = 30 * time.Second
