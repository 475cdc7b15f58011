//go:build linux

package local

import (
	"slices"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// Phase is the server's lifecycle phase as the supervisor sees it. Its values are reported in
// ag.ManagerStatus.ServerState.
type Phase string

const (
	PhasePreparing Phase = "preparing"
	PhaseStarting  Phase = "starting"
	PhaseRunning   Phase = ag.ServerRunning
	PhaseHandover  Phase = "handing over"
	PhaseStopping  Phase = ag.ServerStopping
	PhaseStopped   Phase = "stopped"
	PhaseFenced    Phase = ag.ServerFenced
	// PhaseForeignVolume means that the server is not started, because its data volume holds another replica.
	PhaseForeignVolume Phase = "on another replica's volume"
)

// View holds the observations that the loops of one run share with each other, the probes and the status.
// Every field is guarded by mu.
type View struct {
	// Read wakes one loop after each reading of the server's role or databases.
	Read Wake

	mu sync.Mutex
	Facts
}

// Facts is a consistent copy of the View. Its times are monotonic.
type Facts struct {
	Phase Phase
	// Alive is true while the sqlservr process exists.
	Alive bool
	// Problems lists what is wrong with the settings, the node or the certificate. Most are found before the start.
	Problems []string
	// HasAcceptedLogin is true if a login has succeeded since sqlservr started, and AcceptedAt is when one last did.
	HasAcceptedLogin bool
	AcceptedAt       time.Duration
	// KeptSessionCheckedAt is when the login check last succeeded on its kept session; see LoginIsCostly.
	KeptSessionCheckedAt time.Duration
	// ShutOutAt is when a server that had accepted logins last refused the login check; see IsShutOut.
	ShutOutAt time.Duration
	// HealthCheckError is why the last health check has told nothing although the server answered, or nil.
	HealthCheckError *ag.Error
	// RenewalError is why the server has refused to renew a write lease that had lapsed, or nil.
	RenewalError *ag.Error
	// LoginProblem is why the last login failed.
	LoginProblem string
	// IsLoginDisabled is true if the last login failed because it is disabled.
	IsLoginDisabled bool
	// RightsRepairs counts how often the tasks for logins have changed rights.
	RightsRepairs int
	// OwnLoginProblem tells users why the instance manager cannot use its own login.
	OwnLoginProblem string
	// DACRespondedAt is when the server last responded over the administrator connection, while its
	// normal port was unusable.
	DACRespondedAt time.Duration
	// loginsRefused is true if the server refuses both sa and the operator's login, and loginsRefusedAt
	// is when that began.
	loginsRefused   bool
	loginsRefusedAt time.Duration

	// Local is the last reading of the server's state. LocalKnown is false if the last attempt to read it failed.
	Local      State
	LocalKnown bool
	// LocalProblem is why the last attempt to read Local failed.
	LocalProblem string
	// LastRole is the role in the last successful reading since sqlservr started.
	LastRole ag.Role
	// PrimaryAt is when the server was seen to become the primary. It is valid if PrimaryKnown is true.
	PrimaryAt    time.Duration
	PrimaryKnown bool
	// PrimaryLostAt is when the server was first seen to have lost the primary role. It is valid if
	// PrimaryLostKnown is true.
	PrimaryLostAt    time.Duration
	PrimaryLostKnown bool
	// NoWriteLease is true if the server has refused a renewal because the group has no write lease.
	NoWriteLease bool

	// Diagnostics is the result of the health check at DiagnosticsAt. It is valid if DiagnosticsKnown is true.
	Diagnostics      ag.Diagnostics
	DiagnosticsAt    time.Duration
	DiagnosticsKnown bool
	// HealthCheckOff is the setting as it was at the last health check.
	HealthCheckOff bool

	Copies Copies
	// CopiesProblem is why the newest reading of copies failed.
	CopiesProblem string
	// Backlog is the reading that was taken at BacklogAt, or nil.
	Backlog   *ag.Backlog
	BacklogAt time.Duration

	// Removed lists local databases that a user removed from the group.
	Removed []string
	// NotJoined counts local databases that a failover would leave behind. It is nil unless the server is the primary.
	NotJoined *int
	// UnsavedLogs lists transaction logs that fill much of the volume.
	UnsavedLogs []ag.UnsavedLog
	// Missing lists declared databases that existed before and are gone, according to the last task for each.
	Missing []ag.MissingDatabase
	// Backups is the newest reading of the backup history; nil before the first.
	Backups *ag.BackupHistory
	// Users, Collation and Product come from the last survey of the databases.
	Users     *ag.Users
	Collation string
	Product   *ag.Product
	// Damaged comes from the same survey.
	Damaged []ag.DamagedDatabase
	// NotOnline comes from the same survey, on a primary or a standalone server. It is valid if StatesRead is true.
	NotOnline  []ag.NotOnline
	StatesRead bool
	// Access, FileLimits and Blocking come from that survey too, and are nil until they were read.
	Access     *ag.DatabaseAccess
	FileLimits *ag.FileLimits
	Blocking   *ag.Blocking
	// StrayFiles are files of databases that are lost with the pod, from the same survey or a later request.
	StrayFiles []string
	// OwnersHeld names the databases whose owner a person has to set.
	OwnersHeld []string

	// CutOffFrom names the holder of the Lease if its mirroring endpoint did not accept the last connection attempt.
	CutOffFrom string
	// IsDNSSilent is true if the last two lookups of a replica's name got no answer.
	IsDNSSilent bool
	// ReachablePeers lists the other replicas whose mirroring endpoints accepted a connection.
	ReachablePeers []string

	// APIRespondedAt is when the API server last responded. APIKnown is false if it never has.
	APIRespondedAt time.Duration
	APIKnown       bool
	// IsTokenRefused is true if the API server has answered the last call for the Lease with Unauthorized.
	IsTokenRefused bool
	// CommitPending is true if a configuration change has waited too long for its quorum.
	CommitPending bool
	// StaysAtZero is true if this primary allows no required secondary: beside its witness, or in a basic group.
	StaysAtZero bool
}

// Update calls change with the lock held. change must replace slices instead of modifying them, because snapshots share
// them.
func (v *View) Update(change func(*View)) {
	v.mu.Lock()
	defer v.mu.Unlock()
	change(v)
}

// Snapshot returns a copy of the facts that can be read without the lock. The caller must not modify its slices.
func (v *View) Snapshot() Facts {
	v.mu.Lock()
	defer v.mu.Unlock()

	return v.Facts
}

// Serving reports whether sqlservr is alive and in a phase in which it may use its authority to write.
func (f Facts) Serving() bool {
	if !f.Alive {
		return false
	}

	return f.Phase == PhaseStarting || f.Phase == PhaseRunning || f.Phase == PhaseHandover
}

// AnsweredAt returns when the server last answered the login check, even if with a refusal.
func (f Facts) AnsweredAt() time.Duration { return max(f.CheckedAt(), f.ShutOutAt) }

// IsRecovering reports whether a database was RECOVERING at the last reading.
func (f Facts) IsRecovering() bool {
	return f.Local.IsRecovering ||
		slices.ContainsFunc(f.NotOnline, func(db ag.NotOnline) bool { return db.State == ag.DatabaseRecovering })
}

// IsOperatorLoginDisabled reports whether the server runs, and refuses the operator's login because it is disabled.
func (f Facts) IsOperatorLoginDisabled(now time.Duration) bool {
	return f.HasAcceptedLogin && f.IsLoginDisabled && now-f.ShutOutAt <= MaxReadyAge
}

// ServerForLeaseRules returns the server's state as input for the rules of package lease. The role stays unknown if the
// last attempt to read it has failed.
func (f Facts) ServerForLeaseRules() lease.Server {
	server := lease.Server{Running: f.Alive, LastRole: f.LastRole, NoWriteLease: f.NoWriteLease}
	if f.LocalKnown {
		server.Role = f.Local.Role
	}

	return server
}

// RecordReading records a reading of the local server's state, and notes when the server gained or lost
// the primary role.
func (v *View) RecordReading(reading State) {
	defer v.Read.Signal()

	v.Update(func(v *View) {
		v.recordRoleChange(reading)

		if reading.Role == v.LastRole {
			// The databases are read separately. Their last reading stays valid until the role changes.
			reading.Databases = v.Local.Databases
		}

		v.Local = reading
		v.LocalKnown = true
		v.LocalProblem = ""
		v.LastRole = reading.Role

		// If the reading does not say that the write lease is off, forget that it was. The opposite does not hold: a
		// new primary's write lease may begin only with its first renewal, so only Msg 47116 proves that there is none.
		if !reading.HasNoWriteLease {
			v.NoWriteLease = false
		}
	})
}

// recordRoleChange notes when the server has gained the primary role (PrimaryAt) or lost it (PrimaryLostAt), by
// comparing a new reading with the previous role. PrimaryKnown and PrimaryLostKnown say whether those times are valid.
// The caller must hold v.mu.
func (v *View) recordRoleChange(reading State) {
	wasPrimary := v.LastRole == ag.RolePrimary

	if reading.Role == ag.RolePrimary {
		v.PrimaryLostKnown = false

		// If the server is already PRIMARY at its first response, the time of its promotion is unknown.
		if !wasPrimary && v.LastRole != ag.RoleUnknown {
			v.PrimaryAt = reading.ReceivedAt
			v.PrimaryKnown = true
		}

		return
	}

	v.PrimaryKnown = false

	if wasPrimary {
		v.PrimaryLostAt = reading.ReceivedAt
		v.PrimaryLostKnown = true
	}
}

// recordDatabases stores the state of the databases from a background reading, and wakes a loop that waits for
// readings. It ignores an outdated reading: one from before a change of the role, or one older than the stored one.
func (v *View) recordDatabases(reading State) {
	defer v.Read.Signal()

	v.Update(func(v *View) {
		if reading.Role == v.LastRole && reading.AskedAt > v.Local.AskedAt {
			v.Local.Databases = reading.Databases
		}
	})
}

// recordRefusal records that the server refuses both sa and the operator's login, and returns for how long it has done
// so.
func (v *View) recordRefusal(now time.Duration) time.Duration {
	v.mu.Lock()
	defer v.mu.Unlock()

	if !v.loginsRefused {
		v.loginsRefused = true
		v.loginsRefusedAt = now
	}

	return now - v.loginsRefusedAt
}

// RecordNoResponse records that the local server did not respond.
func (v *View) RecordNoResponse(why string) {
	v.Update(func(v *View) {
		v.LocalKnown = false
		v.LocalProblem = why
	})
}

// Reset discards what the previous sqlservr process reported, and sets the phase to starting.
func (v *View) Reset(problems []string) {
	v.Update(func(v *View) {
		v.Problems = problems
		v.Phase = PhaseStarting
		v.Alive = true
		v.HasAcceptedLogin = false
		v.LoginProblem = "the server is starting"
		v.loginsRefused = false
		v.OwnLoginProblem = ""
		v.HealthCheckError = nil
		v.RenewalError = nil
		v.LocalKnown = false
		v.LocalProblem = "the server is starting"
		v.LastRole = ag.RoleUnknown
		v.PrimaryKnown = false
		v.PrimaryLostKnown = false
		v.NoWriteLease = false
		v.DiagnosticsKnown = false
		v.Diagnostics = ag.Diagnostics{}
		v.Backlog = nil
		v.CommitPending = false
		v.Copies = Copies{}
		v.CopiesProblem = ""
		v.Removed = nil
		v.UnsavedLogs = nil
		v.NotJoined = nil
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

// NewPrimaryPeriod is how long a primary counts as just promoted. Loops that clients wait for run more often
// in that time, and others pause.
const NewPrimaryPeriod = 30 * time.Second
