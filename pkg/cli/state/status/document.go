package status

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Level is the severity of a state. It decides the color of the first line.
type Level string

const (
	LevelOK   Level = "ok"
	LevelWarn Level = "warning" // degraded or in progress, writes are fine or expected back
	LevelBad  Level = "error"   // writes are down or data is at risk
)

// These are the exit codes of status --exit-code for a server.
const (
	exitHealthy    = int(exit.OK)
	exitDegraded   = int(exit.Degraded)
	exitWritesDown = int(exit.WritesDown)
)

// Document is the machine-readable status of an availability group. Every key is always
// present, lists are never null, a value that was not measured is null and has an entry
// in errors. Sizes are in bytes, durations in seconds, times RFC 3339. Within v1 there
// are only additions.
//
// The embedded structs are shared with [InstanceDocument]. Their positions decide the order of the keys.
type Document struct {
	Identity

	Group     string `json:"group"`
	Contained bool   `json:"contained"`
	Assessment

	// goesAsPlanned is true while planned work explains all the trouble of the replicas.
	goesAsPlanned bool
	// damagedReplicas are the secondaries on which the operator has found a damaged database.
	damagedReplicas []string
	// switchoverOnlyTargets are the replicas that lose nothing in a switchover, but may if the primary fails.
	switchoverOnlyTargets []string
	// secondariesBySpec is the number of required secondaries if the spec fixes it, and otherwise 0.
	secondariesBySpec int32
	// staysAtZero is true if SQL Server has refused a required secondary beside the witness.
	staysAtZero bool
	// isBasic is true for a group on Standard edition.
	isBasic bool
	// WritesKnown is false if it is unknown whether clients can write, for example because the status is not trusted
	// and the primary does not respond.
	WritesKnown bool `json:"writesKnown"`
	// Writable reports whether clients can write now; false if that is unknown.
	Writable          bool         `json:"writable"`
	WritesDownSeconds *float64     `json:"writesDownSeconds"`
	ReadyReplicas     int          `json:"readyReplicas"`
	Replicas          []ReplicaRow `json:"replicas"`
	Primary           string       `json:"primary"`
	// LastPrimary is the most recent confirmed primary. It is also set while the group has no primary.
	LastPrimary  string     `json:"lastPrimary"`
	PrimarySince *time.Time `json:"primarySince"`
	PrimaryBy    string     `json:"primaryBy"`
	SafeTargets  int        `json:"safeTargets"`
	// LeftBehind names the primary's databases that even a safe target lacks, because they are not in the group.
	LeftBehind []string `json:"leftBehind,omitempty"`
	// Elected is the replica that is being promoted, or that would be if the primary failed now.
	Elected string `json:"elected"`
	// Waiting and Findings describe what is in progress; null and empty if the group is healthy.
	Waiting           *Waiting  `json:"waiting"`
	Findings          []Finding `json:"findings"`
	AutomaticFailover string    `json:"automaticFailover"`
	CommitsWaitFor    *int32    `json:"commitsWaitFor"`
	Sequence          int64     `json:"sequence"`
	SequenceAgree     int       `json:"sequenceAgree"`
	WriteEndpoint     string    `json:"writeEndpoint"`
	// WritesLeadTo lists the pods that the write Service routes to now. It is null if the endpoints were not read.
	WritesLeadTo []string `json:"writesLeadTo"`
	ReadEndpoint string   `json:"readEndpoint"`
	// ReadsLeadTo lists the pods that the read-only Service routes to now. It is null if the endpoints were not read.
	ReadsLeadTo []string `json:"readsLeadTo"`
	Software

	Operation *Operation `json:"operation"`
	Lease     *Lease     `json:"lease"`
	Seeding   []Seeding  `json:"seeding"`
	// Outage is null while no replica can take over.
	Outage          *ag.Outage `json:"outage"`
	Recoveries      []Recovery `json:"recoveries"`
	DatabasesTotal  int        `json:"databasesTotal"`
	DatabasesInStep int        `json:"databasesInStep"`
	Databases       []Database `json:"databases"`
	// UndeclaredDatabases are in the group, and neither the spec nor an object declares them.
	UndeclaredDatabases []string   `json:"undeclaredDatabases"`
	BlockedReason       string     `json:"blockedReason"`
	BlockedSince        *time.Time `json:"blockedSince"`
	Refusals            []Refusal  `json:"refusals"`
	Advice              []Advice   `json:"advice"`
	Trouble

	// Settings holds the mssql.conf settings from the spec.
	Settings map[string]string `json:"settings"`
	Maintenance

	// SharedNodes lists the nodes that run several replicas.
	SharedNodes []SharedNode `json:"sharedNodes"`
	// Budget is the PodDisruptionBudget. It is null without -v, or if there is none.
	Budget *Budget `json:"budget"`
	Features

	// HealthCheck is absent unless the spec sets it, and PrimaryHealth while no result is known.
	HealthCheck   v1alpha1.HealthCheck          `json:"healthCheck,omitempty"`
	PrimaryHealth *v1alpha1.PrimaryHealthStatus `json:"primaryHealth,omitempty"`
	Activity

	// OtherVersions lists the replicas that run another build than the primary.
	OtherVersions []OtherVersion `json:"otherVersions,omitempty"`
	// OldLevels lists the databases whose compatibility level is below that of the version.
	OldLevels []ag.DatabaseLevel `json:"oldCompatibilityLevels,omitempty"`
}

// Pause records who paused reconciliation, when and why.
type Pause struct {
	By     string     `json:"by"`
	Reason string     `json:"reason"`
	Since  *time.Time `json:"since"`

	// awaitedReplica is the replica that must be back before the pause begins, or "".
	awaitedReplica string
}

// Budget says how many pods a drain may evict now.
type Budget struct {
	// Held says why the operator allows no eviction now.
	Held string `json:"held,omitempty"`
	// LeftOut names the pods that can be evicted because the budget does not select them. The counts omit them.
	LeftOut []string `json:"leftOut,omitempty"`

	Name    string `json:"name"`
	Allowed int32  `json:"allowed"`
	Healthy int32  `json:"healthy"`
	Wanted  int32  `json:"wanted"`
}

// ReplicaRow is the state of one replica.
type ReplicaRow struct {
	Name string `json:"name"`
	// DisplayName is the name for people, if the spec has one.
	DisplayName string `json:"displayName"`
	Role        Role   `json:"role"`
	Mode        Mode   `json:"mode"`
	// FailoverMode is the mode that applies, which is Manual for every asynchronous replica.
	FailoverMode v1alpha1.FailoverMode `json:"failoverMode"`
	// FailoverModeOverridden is true if the replica counts as Manual although its spec says Automatic.
	FailoverModeOverridden bool `json:"failoverModeOverridden,omitempty"`
	// StateKind and Loss are what State and IfPromoted are printed from. Code reads these, and not the texts.
	StateKind ag.ReplicaState `json:"-"`
	Loss      Loss            `json:"-"`
	// State is a short description, with progress or age where that matters: synchronized, seeding 2/4,
	// lost 31s, FENCED 3h.
	State string `json:"state"`
	// IfPromoted is the data loss to expect from a promotion: "no loss", "loses ~42s", "may lose", "never", "fencing",
	// "fenced", "-" or "?". While LeftBehind is not empty, a text such as "lacks 1 database" replaces "no loss".
	IfPromoted string `json:"ifPromoted"`
	SendQueue  *int64 `json:"sendQueueBytes"`
	RedoQueue  *int64 `json:"redoQueueBytes"`
	Lag        *int64 `json:"lagSeconds"`
	// NotApplicable is true if the replica has no queues and no lag to measure, like a primary or a witness. If it is
	// false, a null SendQueue, RedoQueue or Lag means that the value was not measured.
	NotApplicable bool `json:"notApplicable"`
	// MeasuredAgo is the age of SendQueue, RedoQueue and Lag, in seconds.
	MeasuredAgo *float64   `json:"measuredAgoSeconds"`
	Ready       bool       `json:"ready"`
	Since       *time.Time `json:"since"`
	Node        string     `json:"node"`
	Fenced      bool       `json:"fenced"`
	FencedBy    string     `json:"fencedBy"`
	FencedSince *time.Time `json:"fencedSince"`
	FenceReason string     `json:"fenceReason"`
	Outdated    bool       `json:"outdated"`
	// Waiting is why the pod does not run, as the scheduler or the kubelet reports it.
	Waiting string `json:"waiting"`
	// Refusal is why the replica cannot be promoted. ForceRefusal is why it cannot be promoted even if
	// data loss is accepted.
	Refusal      string `json:"refusal"`
	ForceRefusal string `json:"forceRefusal"`
	Message      string `json:"message"`
	// CertificateExpiry is when the certificate of the mirroring endpoint expires.
	CertificateExpiry *time.Time `json:"certificateExpiry"`
	Endpoint          string     `json:"endpoint"`

	// receivesNoLog is true if there is no primary to send log to the replica, so that its queues and lag do not apply.
	receivesNoLog bool
	// isStopped is true if the operator has found the replica neither ready nor reachable.
	isStopped bool
	// responds is true if SQL Server still answers, as it does for a moment after a fence.
	responds bool
	// stateDetail is the progress or the age that follows the state, or "".
	stateDetail string
}

// Operator is the installation that reconciles the resource.
type Operator struct {
	Namespace string `json:"namespace"`
	Version   string `json:"version"`
	Ready     int32  `json:"ready"`
	Replicas  int32  `json:"replicas"`
	// Silent is the number of seconds since the leader Lease was renewed, by the API server's clock. It
	// is null if that is unknown.
	Silent *float64 `json:"silentSeconds"`

	// Leader is the leader Lease as it was read. It is not part of the document.
	Leader cluster.LeaderLease `json:"-"`
}

// Operation is a role change in progress.
type Operation struct {
	ID       string     `json:"id"`
	Kind     string     `json:"kind"`
	Phase    string     `json:"phase"`
	From     string     `json:"from"`
	Target   string     `json:"target"`
	Cause    string     `json:"cause"`
	Owner    string     `json:"owner"`
	Started  *time.Time `json:"started"`
	Deadline *time.Time `json:"deadline"`
	// Steps lists the completed steps.
	Steps []Step `json:"steps"`
	// Now describes the current step, and Next the remaining ones.
	Now  string   `json:"now"`
	Next []string `json:"next"`
}

// Step is one completed step of an operation.
type Step struct {
	After float64 `json:"afterSeconds"`
	What  string  `json:"what"`
}

// Waiting is what the operator waits for before its next step.
type Waiting struct {
	For string `json:"for"`
	// Until is the end of the wait, by the operator's clock. LeftSeconds compares it with this machine's clock. Both
	// are null if the wait has no fixed end.
	Until       *time.Time `json:"until"`
	LeftSeconds *float64   `json:"leftSeconds"`
}

// Finding is an observation of the operator that explains why it acts or does not act.
type Finding struct {
	Replica string `json:"replica"`
	// Rule is the safety rule behind the finding, and Code is its code for explain. Both are empty if the
	// finding names no rule.
	Rule    string `json:"rule"`
	Code    string `json:"code"`
	Message string `json:"message"`
}

// Lease is the content of the group's Lease, which records the replica that may accept writes.
type Lease struct {
	Holder  string     `json:"holder"`
	Epoch   int64      `json:"epoch"`
	Renewed *time.Time `json:"renewed"`
	// Silent is the number of seconds since the last renewal, by the API server's clock. It is null if that is unknown.
	Silent   *float64 `json:"silentSeconds"`
	K        int32    `json:"k"`
	Rule     int64    `json:"rule"`
	Set      []string `json:"set"`
	Unfenced []string `json:"unfenced"`
	Stale    []string `json:"stale"`
	// Problem is why the record in the Lease cannot be used. It is empty for a valid record.
	Problem string `json:"problem"`
}

// Seeding is the seeding progress of one replica.
type Seeding struct {
	Replica string     `json:"replica"`
	From    string     `json:"from"`
	Started *time.Time `json:"started"`
	Done    int        `json:"done"`
	Total   int        `json:"total"`
	// LeftSeconds is the estimated time until the slowest running transfer completes.
	LeftSeconds *float64        `json:"leftSeconds"`
	Databases   []SeedingStatus `json:"databases"`
}

// SeedingStatus is the seeding progress of one database.
type SeedingStatus struct {
	Database string `json:"database"`
	// State is one of done, copying, catching up, waiting, retry and failed.
	State       string   `json:"state"`
	Transferred *int64   `json:"transferredBytes"`
	Size        *int64   `json:"sizeBytes"`
	Rate        *int64   `json:"bytesPerSecond"`
	LeftSeconds *float64 `json:"leftSeconds"`
	Attempts    int64    `json:"attempts"`
	Failure     string   `json:"failure"`
	// FromStore is true while it is restored from the backup store. StoreFailure says why it is seeded instead.
	FromStore    bool   `json:"fromStore,omitempty"`
	StoreFailure string `json:"storeFailure,omitempty"`
}

// Database is one copy of a database on one replica.
type Database struct {
	Name      string `json:"name"`
	Replica   string `json:"replica"`
	State     string `json:"state"`
	Sync      string `json:"sync"`
	InStep    bool   `json:"inStep"`
	SendQueue *int64 `json:"sendQueueBytes"`
	RedoQueue *int64 `json:"redoQueueBytes"`
	Lag       *int64 `json:"lagSeconds"`
	Message   string `json:"message"`
}

// Refusal is why one replica is not promoted; an empty message means that it would be.
type Refusal struct {
	Replica string `json:"replica"`
	Rule    string `json:"rule"`
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

// Advice is one way to unblock a failover.
type Advice struct {
	Text     string   `json:"text"`
	Details  []string `json:"details"`
	Commands []string `json:"commands"`
}

// Problem is something that needs attention, with the commands to run next.
type Problem struct {
	Code    string   `json:"code"`
	Reason  string   `json:"reason"`
	Message string   `json:"message"`
	Fix     []string `json:"fix"`
	// WaitsFor says what ends the problem: User, Repair or Operator. It is absent if that is not known.
	WaitsFor v1alpha1.WaitsFor `json:"waitsFor,omitempty"`
	// Remedy says in words when to run the commands of Fix. It may be absent.
	Remedy string `json:"remedy,omitempty"`
	// CausedBy is the reason of the problem from which this one follows. It is absent for a problem of its own.
	CausedBy string `json:"causedBy,omitempty"`
	// Replicas are those that it is about.
	Replicas []string `json:"replicas,omitempty"`
	// Impact is what it costs. For a problem of its own, that includes what follows from it.
	Impact string `json:"impact"`
	// Effects are the sentences on what a problem of its own costs, and on what is going to happen.
	Effects []string `json:"effects,omitempty"`
	// Steps are what to do about a problem of its own, the safest first.
	Steps []advice.Step `json:"steps,omitempty"`
}

// Condition is a condition from the resource's status.
type Condition struct {
	Type    string     `json:"type"`
	Status  string     `json:"status"`
	Reason  string     `json:"reason"`
	Code    string     `json:"code"`
	Message string     `json:"message"`
	Since   *time.Time `json:"since"`
}

// ReadError describes a source that could not be read.
type ReadError struct {
	Code    string `json:"code"`
	Message string `json:"message"`
	// Source names what was asked: "pods", "lease", "manager/demo-1".
	Source string `json:"source"`
}

// InstanceDocument is the status of a standalone instance.
type InstanceDocument struct {
	Identity
	Assessment

	Writable bool            `json:"writable"`
	Ready    bool            `json:"ready"`
	State    ag.ReplicaState `json:"state"`
	Endpoint string          `json:"endpoint"`
	Node     string          `json:"node"`
	Since    *time.Time      `json:"since"`
	Waiting  string          `json:"waiting"`
	Fenced   bool            `json:"fenced"`

	Software
	Maintenance
	Trouble
	Features
	Activity

	// OldLevels lists the databases whose compatibility level is below that of the version.
	OldLevels []ag.DatabaseLevel `json:"oldCompatibilityLevels,omitempty"`
}

// Kinds of the documents.
const (
	KindGroup    = "AvailabilityGroupStatus"
	KindInstance = "InstanceStatus"
	KindList     = "StatusList"
)

// newDocument returns a document in which the lists that only a group has are empty instead of null.
func newDocument() Document {
	return Document{
		Recoveries:          []Recovery{},
		Replicas:            []ReplicaRow{},
		Seeding:             []Seeding{},
		Databases:           []Database{},
		UndeclaredDatabases: []string{},
		Refusals:            []Refusal{},
		Advice:              []Advice{},
		Findings:            []Finding{},
		Settings:            map[string]string{},
		SharedNodes:         []SharedNode{},
	}
}

// primaryReport returns the report of the server that has the role PRIMARY, or nil. If two servers claim
// that role, it prefers the holder of the Lease. Callers need this report because only the primary knows
// the state of the other replicas.
func primaryReport(reports map[string]managerapi.Report) *managerapi.Report {
	var found *managerapi.Report
	for _, report := range reports {
		if report.Role == "PRIMARY" && (found == nil || report.Holder) {
			found = &report
		}
	}

	return found
}
