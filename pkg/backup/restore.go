package backup

import (
	"reflect"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// Source says which backups a restore reads, and up to which moment.
type Source struct {
	// Store is nil for the server's own store. Credentials belong to another store. They are sent only in a task, and
	// are never written to a disk.
	Store       *Location    `json:"store,omitempty"`
	Credentials *Credentials `json:"credentials,omitempty"`
	// Archive is the folder below the store's prefix. Empty means the server's current archive.
	Archive string `json:"archive,omitempty"`
	// Database is the name that the database had at the moment. Family chooses among databases that have had this name.
	Database string `json:"database"`
	Family   string `json:"family,omitempty"`
	// At is zero for the latest moment.
	At time.Time `json:"at,omitzero"`
	// Backup is the name of a backup to restore. At is then [NoMoment].
	Backup string `json:"backup,omitempty"`
	// NotBefore is the moment that a plan has promised. A restore that would end earlier is refused.
	NotBefore time.Time `json:"notBefore,omitzero"`
}

// Obstacle is one reason why a restore cannot begin.
type Obstacle struct {
	Reason  ObstacleReason `json:"reason"`
	Message string         `json:"message"`
	// Remedy has the steps as one text.
	Remedy string        `json:"remedy,omitempty"`
	Steps  []advice.Step `json:"steps,omitempty"`
	// Before and After are the nearest moments that can be restored, for ObstacleTime. Each is zero if there is none.
	Before time.Time `json:"before,omitzero"`
	After  time.Time `json:"after,omitzero"`
	// RenamedTo is the name under which the backups of the requested moment can be.
	RenamedTo string `json:"renamedTo,omitempty"`
	// Thumbprint is that of the missing certificate, for ObstacleCertificate.
	Thumbprint string `json:"thumbprint,omitempty"`
	// Volume is the kind of a volume that is too small, if the spec lets it grow enough. Its file system
	// needs the size GrowsTo.
	Volume  string `json:"-"`
	GrowsTo int64  `json:"-"`
}

// NewObstacle returns an obstacle whose remedy is one instruction without a command. The remedy begins in lower case,
// and may be "".
func NewObstacle(reason ObstacleReason, message, remedy string) Obstacle {
	return Obstacle{Reason: reason, Message: message, Remedy: remedy, Steps: StepsOf(remedy)}
}

// WithSteps returns the obstacle with these steps, and with their text as its remedy.
func (o Obstacle) WithSteps(steps ...advice.Step) Obstacle {
	o.Remedy = RemedyOf(steps...)
	o.Steps = steps

	return o
}

// Explanation returns the message with the steps.
func (o Obstacle) Explanation() advice.Explanation {
	return advice.Say(o.Message, StepsOf(o.Remedy, o.Steps...)...)
}

// Equal reports whether two obstacles are the same in every field.
func (o Obstacle) Equal(other Obstacle) bool { return reflect.DeepEqual(o, other) }

// String returns the message with the remedy.
func (o Obstacle) String() string {
	if o.Remedy == "" {
		return o.Message
	}

	return o.Message + "; " + o.Remedy
}

// ObstacleReason is the kind of an [Obstacle].
type ObstacleReason string

// The kinds of obstacles.
const (
	ObstacleStore       ObstacleReason = "Store"           // there is no store, or it cannot be read
	ObstacleDatabase    ObstacleReason = "UnknownDatabase" // the archive has no database or backup of that name
	ObstacleTime        ObstacleReason = "Time"            // no chain of backups leads to the moment
	ObstacleFile        ObstacleReason = "File"            // an object is missing or has another size
	ObstacleVersion     ObstacleReason = "Version"         // the server is too old, or its edition lacks a feature
	ObstacleCertificate ObstacleReason = "Certificate"     // the server lacks the certificate of an encrypted backup
	ObstacleSpace       ObstacleReason = "NoSpace"         // a volume is too small
	ObstacleName        ObstacleReason = "DatabaseExists"  // a database has the name already
)

// RestorePlan tells people what a restore will do. If it has obstacles, the other members are set as far
// as they are known.
type RestorePlan struct {
	// Replica is the server that restores, Zone the IANA name of its time zone, and Now its time.
	Replica string    `json:"replica"`
	Zone    string    `json:"zone"`
	Now     time.Time `json:"now"`

	Archive  string `json:"archive"`
	Database string `json:"database"`
	// Backup repeats the name of the requested backup.
	Backup string `json:"backup,omitempty"`
	// Windows are the times to which the database can be restored.
	Windows []Window `json:"windows,omitempty"`
	// ListedFrom is that of [DatabaseTimeline].
	ListedFrom time.Time `json:"listedFrom,omitzero"`
	// Databases are the names that the archive has. They are set with ObstacleDatabase.
	Databases []string `json:"databases,omitempty"`
	// Live is true if the server has a database of that name now.
	Live bool `json:"live,omitempty"`
	// Replaces identifies that database. It is nil unless the database is online.
	Replaces *LiveDatabase `json:"replaces,omitempty"`
	// Damaged identifies it if it is SUSPECT or RECOVERY_PENDING.
	Damaged *LiveDatabase `json:"damaged,omitempty"`
	// LiveState is its state if it is not online.
	LiveState string `json:"liveState,omitempty"`
	// CopyStates has the state of each other replica's copy of a damaged database, as far as it is known.
	CopyStates map[string]string `json:"copyStates,omitempty"`
	// LogDamaged is true if the last log backup of the live database has failed because of damage.
	LogDamaged bool `json:"logDamaged,omitempty"`
	// LogFirst is true if the live database is backed up first, and FullFirst if a log backup is not expected to be
	// enough. The figures do not include that backup.
	LogFirst  bool `json:"logFirst,omitempty"`
	FullFirst bool `json:"fullFirst,omitempty"`
	// Binding is always true. Without it, the plugin of 0.8.0 does not rely on [Source.NotBefore].
	Binding bool `json:"binding,omitempty"`
	// Until is the moment that the restored database will have.
	Until time.Time `json:"until,omitzero"`
	// Full and Differential are when the backups that the restore starts from were finished. Logs counts
	// the log backups.
	Full         time.Time `json:"full,omitzero"`
	Differential time.Time `json:"differential,omitzero"`
	Logs         int       `json:"logs"`
	// Bytes are downloaded. DatabaseBytes is the size of the restored files, and FreeBytes what their
	// volumes have left.
	Bytes         int64 `json:"bytes"`
	DatabaseBytes int64 `json:"databaseBytes"`
	FreeBytes     int64 `json:"freeBytes"`
	// EstimatedSeconds is based on assumed speeds, not on a measurement.
	EstimatedSeconds int64 `json:"estimatedSeconds"`
	// Leftovers are the other replicas that still have a copy under the new name, left when a database was taken out of
	// the group. The restored database cannot join until they are dropped.
	Leftovers []string `json:"leftovers,omitempty"`
	// Notes say what differs from a plain restore to the requested moment, such as the branch after a forced failover.
	Notes     []string   `json:"notes,omitempty"`
	Obstacles []Obstacle `json:"obstacles,omitempty"`
	// Import is set in the plan for an upload, which the method Plan of pkg/instance/restore/imports makes from the
	// first bytes of its files.
	Import *ImportReport `json:"import,omitempty"`
}

// LiveDatabase identifies the database that a replacement is about.
type LiveDatabase struct {
	// GUID is in capitals: group_database_id for a database in the group, because all replicas share
	// that, and else database_guid. For a damaged database, see [DamagedIdentity].
	GUID    string `json:"guid"`
	InGroup bool   `json:"inGroup,omitempty"`
}

// RestoreReport is how far a restore has come.
type RestoreReport struct {
	Archive string `json:"archive,omitempty"`
	// Until is the moment that the database is restored to. It is zero until the backups are chosen.
	Until time.Time `json:"until,omitzero"`
	// Bytes of TotalBytes are restored, counted as they are in the store.
	Bytes      int64 `json:"bytes,omitempty"`
	TotalBytes int64 `json:"totalBytes,omitempty"`
	// SecondsLeft is an estimate, or zero if there is none.
	SecondsLeft int64 `json:"secondsLeft,omitempty"`
	// Finished is zero unless the database is complete.
	Finished time.Time `json:"finished,omitzero"`
	Notes    []string  `json:"notes,omitempty"`
	// Import is set for the files of another server.
	Import *ImportReport `json:"import,omitempty"`
	// Obstacles are set if the restore was refused before its first byte.
	Obstacles []Obstacle `json:"obstacles,omitempty"`
	// Stall is set while a running restore keeps failing.
	Stall *Stall `json:"stall,omitempty"`
}

// Stall is a failure of a running restore that has lasted, or that only a user can fix. The restore keeps trying.
type Stall struct {
	// Message has the cause, and the remedy if one is known.
	Message          string `json:"message"`
	NeedsCertificate bool   `json:"needsCertificate,omitempty"`
}
