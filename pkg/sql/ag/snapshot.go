package ag

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// Snapshot is everything that one pass saw. It is immutable, ordered (replicas by
// ordinal, databases by name) and free of secrets.
type Snapshot struct {
	// ObservedAt is the observer's clock when the snapshot was complete, whole seconds are enough.
	ObservedAt time.Time `json:"observedAt"`
	Replicas   []Replica `json:"replicas"`
	// Nodes that run, or ran, a replica or a recorded holder, by name.
	Nodes []Node `json:"nodes,omitempty"`
}

// Node is the API server's view of a node; it outlives the pods that ran there.
type Node struct {
	Name         string `json:"name"`
	Ready        bool   `json:"ready,omitempty"`
	BootID       string `json:"bootID,omitempty"`
	OutOfService bool   `json:"outOfService,omitempty"`
	// Draining: it is cordoned, or an autoscaler is about to remove it.
	Draining bool `json:"draining,omitempty"`
}

// Ended is why this node proves the end of a run (R8), or nothing: it has restarted, or a person
// has marked it as off while it is not Ready. Kubernetes heeds that mark under the same condition.
func (n Node) Ended(r Run) string {
	switch {
	case n.Name == "" || n.Name != r.Node:
	case n.OutOfService && !n.Ready:
		return "its node " + n.Name + " is marked out of service"
	case r.BootID != "" && n.BootID != "" && n.BootID != r.BootID:
		return "its node " + n.Name + " was rebooted"
	}

	return ""
}

// Replica as three views that are never merged early: Pod (the kubelet says),
// Local (the replica says about itself), Remote (the primary says about it),
// and what its instance manager says.
type Replica struct {
	Name     string        `json:"name"`
	Ordinal  int           `json:"ordinal"`
	Mode     Mode          `json:"mode"`
	Auto     bool          `json:"auto"` // failoverMode Automatic
	Fenced   bool          `json:"fenced,omitempty"`
	Readable bool          `json:"readable,omitempty"`
	Pod      Pod           `json:"pod"`
	Manager  ManagerStatus `json:"manager"`
	Local    Local         `json:"local"`
	// Remote is nil when no primary was asked or it knows no such replica.
	Remote *Remote `json:"remote,omitempty"`
	// FilesNotRead is true if its instance manager was asked to read its stray files again, and has not. The list in
	// Manager can then be older than a database.
	FilesNotRead bool `json:"filesNotRead,omitempty"`
}

// Pod is the kubelet's and the API server's view.
type Pod struct {
	Exists       bool   `json:"exists"`
	UID          string `json:"uid,omitempty"`
	IP           string `json:"ip,omitempty"`
	Port         int32  `json:"port,omitempty"` // of the TDS listener; 0 is the default one
	Node         string `json:"node,omitempty"`
	NodeReady    bool   `json:"nodeReady,omitempty"`
	BootID       string `json:"bootID,omitempty"`       // of the node, status.nodeInfo.bootID
	OutOfService bool   `json:"outOfService,omitempty"` // the node carries the out-of-service taint
	NodeDraining bool   `json:"nodeDraining,omitempty"` // see [Node].Draining
	Phase        string `json:"phase,omitempty"`
	Ready        bool   `json:"ready,omitempty"`
	// ReadySince is when the kubelet last saw it become ready, by its node's clock, in whole seconds;
	// zero when not ready.
	ReadySince  time.Time `json:"readySince,omitempty"`
	Terminating bool      `json:"terminating,omitempty"`
	// EndedBy says who has asked a terminating pod to stop, as a clause for people. No decision depends on it.
	EndedBy   string `json:"endedBy,omitempty"`
	RoleLabel Role   `json:"roleLabel,omitempty"` // PRIMARY, SECONDARY or empty, from the label
	PVCUID    string `json:"pvcUID,omitempty"`
	// VolumeLoss is empty while nothing is known against the replica's volumes.
	VolumeLoss VolumeLoss `json:"volumeLoss,omitempty"`
	// Container is the SQL Server container of this pod.
	Container Container `json:"container"`
}

// Container is one container run as the kubelet reports it.
type Container struct {
	ID        string    `json:"id,omitempty"`
	Running   bool      `json:"running,omitempty"`
	StartedAt time.Time `json:"startedAt,omitempty"`
	Restarts  int32     `json:"restarts,omitempty"`
	// LastTerminatedID and Reason of the previous run (status.lastState), or of this one when it ended (status.state).
	TerminatedID     string `json:"terminatedID,omitempty"`
	TerminatedReason string `json:"terminatedReason,omitempty"`
	ExitCode         int32  `json:"exitCode,omitempty"`
	WaitingReason    string `json:"waitingReason,omitempty"`
	WaitingMessage   string `json:"waitingMessage,omitempty"`
}

// ManagerStatus is what the replica's instance manager answers over mTLS.
type ManagerStatus struct {
	Reach Reach  `json:"reach,omitempty"`
	Error string `json:"error,omitempty"`
	// Version is the build that it runs, Level what it can do (see the levels); both are
	// absent in the answer of a manager of level 0.
	Version string `json:"version,omitempty"`
	Level   Level  `json:"level,omitempty"`
	// BootID is its node's, as the manager itself has read it at its start.
	BootID string `json:"bootID,omitempty"`
	// Timing of the write lease with which it really runs: it was read at its start only. Zero at level 0.
	Timing Timing `json:"timing,omitzero"`
	// Nonce names this run of the manager; with the pod UID it names a holder.
	Nonce      string        `json:"nonce,omitempty"`
	PodUID     string        `json:"podUID,omitempty"`
	StartedAgo time.Duration `json:"startedAgo,omitempty"`
	// StartedAt is its start by its own node's clock: compared only with the kubelet's startedAt of the same container.
	StartedAt time.Time `json:"startedAt,omitempty"`
	// HasVolumeLock: this run holds the exclusive lock on the data volume.
	HasVolumeLock bool `json:"hasVolumeLock,omitempty"`
	// HighestEpoch and HighestRule that it has ever seen, persisted (R4).
	HighestEpoch int64 `json:"highestEpoch,omitempty"`
	HighestRule  int64 `json:"highestRule,omitempty"`
	// HighestSwaps is the highest count of swaps that it has ever seen, persisted as well (R4).
	HighestSwaps int64 `json:"highestSwaps,omitempty"`
	// GrantedAgo is how long ago it first saw itself holder of the present epoch; zero when it does not hold.
	GrantedAgo time.Duration `json:"grantedAgo,omitempty"`
	// LastFailsafeAgo is how long ago it last answered a failsafe question of another holder; negative
	// when never in this run.
	LastFailsafeAgo time.Duration `json:"lastFailsafeAgo,omitempty"`
	// SealedEpoch: it refuses failsafe answers to holders below this epoch.
	SealedEpoch int64 `json:"sealedEpoch,omitempty"`
	// Server as the supervisor sees the process: starting, running, stopping, stopped, fenced.
	Server string `json:"server,omitempty"`
	// Problems of the server's settings and its node that a person must solve, each with
	// what to do. The server runs in spite of them.
	Problems []string `json:"problems,omitempty"`
	// CutOffFrom is the holder of the Lease, if this pod cannot connect to its mirroring endpoint. That is
	// tried only while the server follows no primary; in 0.2.0 only while it is RESOLVING after a failover.
	CutOffFrom string `json:"cutOffFrom,omitempty"`
	// Reaches are the other replicas, without the holder, whose mirroring endpoints accept a connection from this
	// pod. They are tried at the same times; absent in releases before 0.3.0.
	Reaches []string `json:"reaches,omitempty"`
	// Suspended are copies that it has itself suspended for a stop, and not seen resumed yet.
	Suspended []string `json:"suspended,omitempty"`
	// Removed are databases on its server that a person took out of the group, at most 50.
	Removed []string `json:"removed,omitempty"`
	// Missing are declared databases that existed before and that its server does not have, at most 50.
	Missing []MissingDatabase `json:"missing,omitempty"`
	// ReleasedVolumes are the kinds of volumes that its pod mounts, that are no longer in the spec, and that its server
	// no longer needs; absent below level 3.
	ReleasedVolumes []string `json:"releasedVolumes,omitempty"`
	// UnsavedLogs fill much of the volume, and wait for a log backup.
	UnsavedLogs []UnsavedLog `json:"unsavedLogs,omitempty"`
	// Volumes is the use of its volumes, without those that cannot be measured; absent below level 3.
	Volumes []VolumeUse `json:"volumes,omitempty"`
	// Restores are the databases of its server that restores have created; absent in releases before 0.3.0.
	Restores Restores `json:"restores,omitzero"`
	// Seeds and Rebuilds are absent in releases before 0.4.0.
	Seeds    Seeds     `json:"seeds,omitzero"`
	Rebuilds []Rebuild `json:"rebuilds,omitempty"`
	// Recovered are databases that came back with the whole server and have yet to join the group, at most 50.
	Recovered []string `json:"recovered,omitempty"`
	// Backups is the backup history of its server; absent until it was read, and in releases before 0.3.0.
	Backups *BackupHistory `json:"backups,omitempty"`
	// Archive is the state of the backups that it takes or watches; absent below level 3.
	Archive *backup.Summary `json:"archive,omitempty"`
	// Users of its databases; absent on a secondary, until they were read, and in releases before 0.3.0.
	Users *Users `json:"users,omitempty"`
	// Damaged are databases of its server with damaged pages, at most 50; absent below level 3.
	Damaged []DamagedDatabase `json:"damaged,omitempty"`
	// NotOnline has the worst first, at most 50; absent in releases before 0.4.0. StatesUnread is true on a secondary,
	// and until they were read.
	NotOnline    []NotOnline `json:"notOnline,omitempty"`
	StatesUnread bool        `json:"statesUnread,omitempty"`
	// Product is absent until it was read, and in releases before 0.3.0.
	Product *Product `json:"product,omitempty"`
	// ServesUntil is when the TDS certificate expires with which its server was started; absent below level 3.
	ServesUntil time.Time `json:"servesUntil,omitzero"`
	// Settings is the state of spec.serverSettings; absent until it was read, and below level 3.
	Settings *Settings `json:"settings,omitempty"`
	// StrayFiles are files of databases outside the volumes of its pod, at most 20; absent below level 3.
	StrayFiles []string `json:"strayFiles,omitempty"`
	// Collation of its server; empty until it was read, and in releases before 0.3.0.
	Collation string `json:"collation,omitempty"`
	// Objects are the logins of its server; absent below level 2, and in standalone servers.
	Objects *ServerObjects `json:"objects,omitempty"`
	// Keys is absent until it was read, in standalone servers, and in releases before 0.4.0.
	Keys *Keys `json:"keys,omitempty"`
	// Encryption is nil unless the spec asks for some, and this is the primary or an instance.
	Encryption *Encryption `json:"encryption,omitempty"`
	// Diagnostics of the newest sp_server_diagnostics, if any.
	Diagnostics *Diagnostics `json:"diagnostics,omitempty"`
	// HealthCheckOff: failed health checks do not kill its server; absent below level 3.
	HealthCheckOff bool `json:"healthCheckOff,omitempty"`
	// Uploading: files arrive for an import that has no object yet; absent in releases before 0.4.0.
	Uploading bool `json:"uploading,omitempty"`
	// Backlog is absent until it was read, and in releases before 0.4.0.
	Backlog *Backlog `json:"backlog,omitempty"`
	// Lag is the newest report of lag that it has got; absent below level 3.
	Lag HeardLag `json:"lag,omitzero"`
	// Change rises within one run whenever its server or this status differs in something that a pass acts on; see
	// [Glance]. It is 0 if the manager does not count: below level 3, on a standalone server, and with
	// renewSeconds above 2.
	Change int64 `json:"change,omitempty"`
	// MeasuredAgo is the age of the newest reading of its server that Change covers.
	MeasuredAgo time.Duration `json:"measuredAgo,omitempty"`
}

// SuspendedForStop tells whether the replica's instance manager suspended this copy, and no person or FORCE did.
func (r *Replica) SuspendedForStop(db Database) bool {
	return (db.SuspendReason == SuspendedByUser || db.SuspendReason == SuspendedBeforeRestart) &&
		slices.Contains(r.Manager.Suspended, db.Name)
}

// ServerStopping is the word of [Manager].Server for a server that is being stopped, or is about to be.
const ServerStopping = "stopping"

// Diagnostics is one answer of sp_server_diagnostics (FG 6). State: 1 clean, 2 warning, 3 error.
type Diagnostics struct {
	Ago             time.Duration `json:"ago"`
	System          int           `json:"system"`
	Resource        int           `json:"resource"`
	QueryProcessing int           `json:"queryProcessing"`
	Failures        int           `json:"failures"` // in a row
	Error           string        `json:"error,omitempty"`
}

// Local is what the replica says about itself.
type Local struct {
	// At is the server's own clock at this reading: what is decided on it expires by the same clock (R5).
	At    time.Time `json:"at,omitzero"`
	Reach Reach     `json:"reach"`
	Err   *Error    `json:"err,omitempty"`
	// ServerName is @@SERVERNAME, Version the product version.
	ServerName string `json:"serverName,omitempty"`
	Version    string `json:"version,omitempty"`
	// Role: RoleNone when the server has no replica of the group.
	Role             Role   `json:"role,omitempty"`
	GroupID          string `json:"groupID,omitempty"`
	ReplicaID        string `json:"replicaID,omitempty"`
	OperationalState string `json:"operationalState,omitempty"`
	// FailoverWaits: the server is not PRIMARY, and an ALTER AVAILABILITY GROUP has been running for seconds.
	FailoverWaits bool `json:"failoverWaits,omitempty"`
	// Slow is set if the views of its databases take longer than a pass usually waits.
	Slow *RoleReading `json:"slow,omitempty"`
	// PrimaryName is what dm_hadr_availability_group_states says: for people, never proof (FG 3.5).
	PrimaryName string `json:"primaryName,omitempty"`
	// Sequence is availability_groups.sequence_number; 0 when unknown.
	Sequence int64 `json:"sequence,omitempty"`
	// RequiredToCommit is REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT in this copy of the configuration.
	RequiredToCommit int32 `json:"requiredToCommit"`
	// Configured lists the replicas of this copy of the configuration, by server name.
	Configured []ConfiguredReplica `json:"configured,omitempty"`
	// WriteLease: remaining validity; LeaseEnabled false when the group has no external lease (47116).
	LeaseEnabled   bool          `json:"leaseEnabled,omitempty"`
	LeaseRemaining time.Duration `json:"leaseRemaining,omitempty"`
	// CommitPendingFor is the age of a configuration commit in flight; 0 when none.
	CommitPendingFor time.Duration `json:"commitPendingFor,omitempty"`
	// CommitWait is how long the oldest transaction that waits for secondaries has waited; 0 when none does.
	CommitWait time.Duration `json:"commitWait,omitempty"`
	// LockWait is the same for requests that wait for a lock.
	LockWait time.Duration `json:"lockWait,omitempty"`
	Endpoint EndpointState `json:"endpoint,omitempty"`
	// EndpointName and EndpointCertificate are its name and the certificate that it offers.
	EndpointName        string     `json:"endpointName,omitempty"`
	EndpointCertificate string     `json:"endpointCertificate,omitempty"`
	EndpointCertExpiry  time.Time  `json:"endpointCertExpiry,omitempty"`
	Databases           []Database `json:"databases,omitempty"`
	// UserDatabases of the server, in the group or not.
	UserDatabases []UserDatabase `json:"userDatabases,omitempty"`
	// HADR tells whether Always On is enabled; Express whether the edition can only be a witness.
	HADR    bool `json:"hadr,omitempty"`
	Express bool `json:"express,omitempty"`
	// External: the group's cluster type is EXTERNAL.
	External bool `json:"external,omitempty"`
}

// LongAlter tells a FAILOVER that waits from a renewal of the write lease, which is the same command.
const LongAlter = 4 * time.Second

// Answered tells whether the replica answered about the group, and said its role.
func (l Local) Answered() bool { return l.Reach == ReachOK && l.Role != RoleUnknown }

// RoleReading is what a server with slow views says at once. It only validates a whole reading: no rule rests on it.
type RoleReading struct {
	At       time.Time `json:"at,omitzero"`
	Role     Role      `json:"role,omitempty"`
	Sequence int64     `json:"sequence,omitempty"`
	// CommitWait is as in [Local].
	CommitWait time.Duration `json:"-"`
}

// RoleOnly tells whether the server responds, but counts as silent because its databases were not read.
func (l Local) RoleOnly() bool { return l.Slow != nil && l.Reach != ReachOK }

// ConfiguredReplica is one row of sys.availability_replicas.
type ConfiguredReplica struct {
	Server   string `json:"server"`
	Mode     Mode   `json:"mode"`
	URL      string `json:"url,omitempty"`
	Readable bool   `json:"readable,omitempty"`
	// IntentOnly: a readable secondary accepts only connections with a read-only intent.
	IntentOnly bool `json:"intentOnly,omitempty"`
}

// UserDatabase is one row of sys.databases (FG 3.9).
type UserDatabase struct {
	Name  string        `json:"name"`
	State DatabaseState `json:"state,omitempty"`
	// Full: the recovery model is FULL.
	Full bool `json:"full,omitempty"`
	// LogChain: a full backup has begun a chain of log backups (last_log_backup_lsn is set).
	LogChain bool `json:"logChain,omitempty"`
	// Grouped: it belongs to an availability group on this server.
	Grouped bool `json:"grouped,omitempty"`
	// MultiUser: everybody may use and change it, which installers and restores often change for a while.
	MultiUser bool `json:"multiUser,omitempty"`
	// AgeMinutes since it was created or restored on this server.
	AgeMinutes int64 `json:"ageMinutes,omitempty"`
}

// Remote is what the present primary says about the replica.
type Remote struct {
	Connected        bool   `json:"connected"`
	Role             Role   `json:"role,omitempty"`
	Health           string `json:"health,omitempty"` // HEALTHY, PARTIALLY_HEALTHY, NOT_HEALTHY
	LastConnectError int32  `json:"lastConnectError,omitempty"`
	LastConnectText  string `json:"lastConnectText,omitempty"`
	// Seeding: a database is being copied there. SeededBytes is how far that is, in all databases, SeedingSize how
	// much they have.
	Seeding     bool  `json:"seeding,omitempty"`
	SeededBytes int64 `json:"seededBytes,omitempty"`
	SeedingSize int64 `json:"seedingSize,omitempty"`
	// SeedingFailed names the databases whose newest seeding to this replica has failed for good.
	SeedingFailed []string   `json:"seedingFailed,omitempty"`
	Databases     []Database `json:"databases,omitempty"`
}

// Database is one copy.
type Database struct {
	Name          string        `json:"name"`
	State         DatabaseState `json:"state,omitempty"`
	Sync          SyncState     `json:"sync,omitempty"`
	Joined        bool          `json:"joined,omitempty"`
	FailoverReady bool          `json:"failoverReady,omitempty"`
	Suspended     bool          `json:"suspended,omitempty"`
	SuspendReason string        `json:"suspendReason,omitempty"`
	// HardenedLSN is numeric(25,0) as decimal text; compare with CompareLSN.
	HardenedLSN  string `json:"hardenedLSN,omitempty"`
	RecoveryFork string `json:"recoveryFork,omitempty"`
	SendQueueKB  int64  `json:"sendQueueKB,omitempty"`
	RedoQueueKB  int64  `json:"redoQueueKB,omitempty"`
	LagSeconds   int64  `json:"lagSeconds,omitempty"`
	// LagUnknown: the server did not say how far the copy is behind; LagSeconds is then no number.
	LagUnknown bool `json:"lagUnknown,omitempty"`
	// RedoRateKB is per second, or 0. RedoUnknown: the server did not report the redo queue.
	RedoRateKB  int64 `json:"redoRateKB,omitempty"`
	RedoUnknown bool  `json:"redoUnknown,omitempty"`
	// BackedUpLSN is where the last log backup ended, as far as this copy knows. Only a local copy has it.
	BackedUpLSN string `json:"backedUpLSN,omitempty"`
}

// NotOnline tells whether the server shows another state than ONLINE.
func (d Database) NotOnline() bool { return d.State != DatabaseOnline && d.State != DatabaseUnknown }

// WorstLag is how far a replica is behind by the primary's words about its copies: the
// worst of them, unknown when one of them is or when there is none. A bound on the loss
// is compared with it, and people are shown it.
func WorstLag(copies []Database) (seconds int64, known bool) {
	for _, d := range copies {
		if d.LagUnknown {
			return 0, false
		}

		seconds = max(seconds, d.LagSeconds)
	}

	return seconds, len(copies) > 0
}

// Primaries lists the replicas that say PRIMARY.
func (s Snapshot) Primaries() []string {
	var names []string
	for _, r := range s.Replicas {
		if r.Local.Role == RolePrimary {
			names = append(names, r.Name)
		}
	}

	return names
}

// Partial tells whether a replica has said only its role.
func (s Snapshot) Partial() bool {
	return slices.ContainsFunc(s.Replicas, func(r Replica) bool { return r.Local.RoleOnly() })
}

// HighestSwaps is the highest count of swaps that any manager has seen.
func (s Snapshot) HighestSwaps() int64 {
	var n int64
	for i := range s.Replicas {
		if m := s.Replicas[i].Manager; m.Reach == ReachOK {
			n = max(n, m.HighestSwaps)
		}
	}

	return n
}

// Find returns the replica of that name, or nil.
func (s *Snapshot) Find(name string) *Replica {
	for i := range s.Replicas {
		if s.Replicas[i].Name == name {
			return &s.Replicas[i]
		}
	}

	return nil
}

// CompareLSN orders two LSNs given as decimal text; an empty one is lowest.
func CompareLSN(a, b string) int {
	trim := func(s string) string {
		for len(s) > 0 && s[0] == '0' {
			s = s[1:]
		}

		return s
	}

	a = trim(a)
	b = trim(b)
	switch {
	case len(a) != len(b):
		if len(a) < len(b) {
			return -1
		}

		return 1
	case a < b:
		return -1
	case a > b:
		return 1
	}

	return 0
}
