package managerapi

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// PathReport is on the plain HTTP port of the probes: facts for people, like the metrics
// beside it. No decision rests on it and it holds no secret. It needs [HeaderViewToken], as do the following paths.
const PathReport = "/status"

// PathBackups is on the same port. It answers with the backup.Listing of the manager's archive, or with a
// status other than 200 and the reason as text. The parameter database asks for the whole history of one
// name.
const PathBackups = "/backups"

// PathDirectory is on the same port. It has SQL Server look up its own account in Active Directory, and answers with
// status 200, or with another one and the reason as text.
const PathDirectory = "/directory"

// PathRestorePlan is on the same port. It answers with the backup.RestorePlan for a [PlanQuery], or with
// a status other than 200 and the reason as text. It changes nothing, and reads only the server's own
// archives. Status 429 means: ask again.
const PathRestorePlan = "/restore-plan"

// HeaderViewToken carries status.viewToken of the server's resource. On the port of the probes, only these and the
// metrics answer without it. The API server's pod proxy would drop the header Authorization.
const HeaderViewToken = "Mssql-View-Token" //nolint:gosec // the name of a header

// HeaderServer is set in the response to a request without the right token, and names the resource that has it, as
// KIND/NAME. The status is 403, because a 401 makes client-go discard the user's credentials for the cluster.
const HeaderServer = "Mssql-Server"

// HeaderStillListing is set in a response with status 503 while the archive is being read. The caller asks again.
const HeaderStillListing = "Mssql-Still-Listing"

// Report is what a manager tells people of its server. Values that are not known are
// null, never zero.
type Report struct {
	Replica string `json:"replica"`
	// Version and Level of the manager, as in ag.ManagerStatus.
	Version string   `json:"version,omitempty"`
	Level   ag.Level `json:"level,omitempty"`
	// Server is the state of the process as the supervisor sees it; see ag.ManagerStatus.
	Server string `json:"server"`
	// Product is absent until it was read.
	Product *ag.Product `json:"product,omitempty"`
	// Problem is why no login works, when none does.
	Problem string  `json:"problem"`
	Role    ag.Role `json:"role"`
	// Follows is the primary that the server itself names, for people.
	Follows          string `json:"follows"`
	Sequence         int64  `json:"sequence"`
	RequiredToCommit *int32 `json:"requiredToCommit"`
	// StaysAtZero is true on a primary whose server allows no higher number: beside its witness, or in a basic group.
	StaysAtZero bool `json:"staysAtZero,omitempty"`
	// Holder is true if this run holds the Lease. Epoch is the highest that it has seen.
	Holder                bool     `json:"holder"`
	Epoch                 int64    `json:"epoch"`
	LeaseRemainingSeconds *float64 `json:"leaseRemainingSeconds"`
	APISilenceSeconds     *float64 `json:"apiSilenceSeconds"`
	CommitPendingSeconds  float64  `json:"commitPendingSeconds"`
	// Unusable databases, as "name: STATE".
	Unusable          []string   `json:"unusable"`
	Endpoint          string     `json:"endpoint"`
	CertificateExpiry *time.Time `json:"certificateExpiry"`
	// MeasuredAgoSeconds is the age of Copies and Seeding; null when they were never read,
	// with the reason in MeasureProblem.
	MeasuredAgoSeconds *float64  `json:"measuredAgoSeconds"`
	MeasureProblem     string    `json:"measureProblem"`
	Copies             []Copy    `json:"copies"`
	Seeding            []Seeding `json:"seeding"`
	// Rebuilds are the copies that this server restores from the backup store.
	Rebuilds []ag.Rebuild `json:"rebuilds,omitempty"`
	// Backlog is absent until it was read.
	Backlog *ag.Backlog `json:"backlog,omitempty"`
	// Volumes is the use of the volumes that can be measured.
	Volumes []ag.VolumeUse  `json:"volumes,omitempty"`
	Backups *backup.Summary `json:"backups,omitempty"`
	// Restorable has the user databases for whose backups this manager is responsible, if the operator takes them.
	Restorable []backup.Restorable `json:"restorable,omitempty"`
	// Now is the time on the manager's clock, by which the times of backups are taken.
	Now time.Time `json:"now,omitzero"`
	// Uploading is as in ag.ManagerStatus.
	Uploading bool `json:"uploading,omitempty"`
	// KeyVersion is the newest one in the pod's keytab. It is absent without a keytab.
	KeyVersion int64 `json:"keyVersion,omitempty"`
	// HasKeytab tells a keytab with the version 0 from none.
	HasKeytab bool `json:"hasKeytab,omitempty"`
	// LastBackups is set by a primary or an instance that knows its backups.
	LastBackups *backup.LastBackups `json:"lastBackups,omitempty"`
	// Closing is set while the server is closed for a cutover.
	Closing *backup.Closing `json:"closing,omitempty"`
	// Differences is absent until the first comparison with the primary.
	Differences *ObjectDifferences `json:"differences,omitempty"`
	AgentJobs   *AgentJobs         `json:"agentJobs,omitempty"`
	// RefusedRequests is as in ag.ManagerStatus.
	RefusedRequests []ag.RefusedRequest `json:"refusedRequests,omitempty"`
	// DryRun is the latest result that the operator has sent to this run.
	DryRun *ag.DryRun `json:"dryRun,omitempty"`
}

// Copy is one database on one replica as this server sees it: a primary sees all
// replicas, another server its own copies only. Queues are in bytes.
type Copy struct {
	Replica       string       `json:"replica"`
	Database      string       `json:"database"`
	State         string       `json:"state"`
	Sync          ag.SyncState `json:"sync"`
	Suspended     bool         `json:"suspended"`
	SuspendReason string       `json:"suspendReason"`
	SendQueue     *int64       `json:"sendQueueBytes"`
	RedoQueue     *int64       `json:"redoQueueBytes"`
	LagSeconds    *int64       `json:"lagSeconds"`
	// RedoRate is absent if it is unknown.
	RedoRate int64 `json:"redoBytesPerSecond,omitempty"`
	// LogReuse is why this server cannot truncate the log of the database
	// (log_reuse_wait_desc); AVAILABILITY_REPLICA when a copy holds it.
	LogReuse string `json:"logReuse"`
}

// Seeding is the newest seeding of one database to, or from, one replica.
type Seeding struct {
	Replica  string `json:"replica"`
	Database string `json:"database"`
	// Source is true if this server sends the database.
	Source bool `json:"source"`
	// State in SQL Server's words: CHECK_IF_SEEDING_NEEDED, SEEDING, CATCHUP, COMPLETED, FAILED.
	State       string     `json:"state"`
	Failure     string     `json:"failure"`
	Attempts    int64      `json:"attempts"`
	StartedAt   *time.Time `json:"startedAt"`
	CompletedAt *time.Time `json:"completedAt"`
	// The remaining fields describe a transfer that is in progress, and are null otherwise.
	TransferredBytes *int64     `json:"transferredBytes"`
	SizeBytes        *int64     `json:"sizeBytes"`
	BytesPerSecond   *int64     `json:"bytesPerSecond"`
	EstimatedAt      *time.Time `json:"estimatedAt"`
}

// Lag returns how far a replica is behind, as this server reports it. It uses the same function that bounds the data
// loss of a forced failover.
func (r Report) Lag(replica string) (seconds int64, known bool) {
	var copies []ag.Database
	for _, databaseCopy := range r.CopiesOf(replica) {
		database := ag.Database{Name: databaseCopy.Database, LagUnknown: databaseCopy.LagSeconds == nil}
		if databaseCopy.LagSeconds != nil {
			database.LagSeconds = *databaseCopy.LagSeconds
		}

		copies = append(copies, database)
	}

	return ag.WorstLag(copies)
}

// Outage estimates the downtime of a switchover from this server, the primary, to the target.
func (r Report) Outage(target string) ag.Outage {
	var copies []ag.Database
	for _, databaseCopy := range r.CopiesOf(target) {
		database := ag.Database{RedoRateKB: databaseCopy.RedoRate >> 10, RedoUnknown: databaseCopy.RedoQueue == nil}
		if databaseCopy.RedoQueue != nil {
			database.RedoQueueKB = *databaseCopy.RedoQueue >> 10
		}

		copies = append(copies, database)
	}

	return ag.EstimateOutage(target, copies, r.Backlog)
}

// CopiesOf returns the databases of one replica.
func (r Report) CopiesOf(replica string) []Copy {
	var copies []Copy
	for _, c := range r.Copies {
		if c.Replica == replica {
			copies = append(copies, c)
		}
	}

	return copies
}

// ObjectDifferences counts the server objects in which a replica differs from the primary.
type ObjectDifferences struct {
	Logins int `json:"logins"`
	// Jobs includes the other objects that are not logins.
	Jobs int `json:"jobs"`
}

// UnusableEntry returns the entry of [Report].Unusable for a database in this state.
func UnusableEntry(database, state string) string { return database + ": " + state }
