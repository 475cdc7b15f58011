package backup

import "time"

// Recovery says which backups a new server gets its databases, logins and jobs from.
type Recovery struct {
	// Archive or Server is set. Server is NAME or NAMESPACE/NAME.
	Archive string `json:"archive,omitempty"`
	Server  string `json:"server,omitempty"`
	// At is zero for the latest moment.
	At time.Time `json:"at,omitzero"`
	// Backup is the name of a backup to restore. At is then [NoMoment].
	Backup string `json:"backup,omitempty"`
	// Databases is empty for all that existed then.
	Databases []string `json:"databases,omitempty"`
	// Follow keeps the databases RESTORING, and applies each new backup until a [Cutover].
	Follow bool `json:"follow,omitempty"`
	// IgnoredArchive is a newer archive of the new server that a person has chosen not to restore.
	IgnoredArchive string `json:"ignoredArchive,omitempty"`
}

// The kinds of obstacles that only a [Recovery] has.
const (
	ObstacleArchive      ObstacleReason = "Archive"      // the store has no such archive, or several
	ObstacleNewerArchive ObstacleReason = "NewerArchive" // the new server has had a later history
	ObstacleKey          ObstacleReason = "Key"          // the recovery key does not open the archive
	ObstacleVolume       ObstacleReason = "Volume"       // the volume has a part of another recovery
)

// RecoveryStage says how far a recovery is.
type RecoveryStage string

// The stages of a recovery.
const (
	RecoveryPlanning   RecoveryStage = "Planning"   // nothing was changed yet
	RecoveryRestoring  RecoveryStage = "Restoring"  // databases are waiting or being restored
	RecoveryIncomplete RecoveryStage = "Incomplete" // all have ended, and some have failed
	RecoveryJoining    RecoveryStage = "Joining"    // the data is back, and waits for the group
	RecoveryDone       RecoveryStage = "Done"
	RecoveryHasData    RecoveryStage = "HasData" // the server has data of its own, so nothing is restored
	RecoveryEmpty      RecoveryStage = "Empty"   // the server has no data, and no recovery has begun
	// RecoveryNoArchive means that the store has answered, and has nothing for a [Rebuild] to restore.
	RecoveryNoArchive RecoveryStage = "NoArchive"
)

// RecoveryReport is what an instance manager says about a recovery. Its size does not depend on the
// number of databases.
type RecoveryReport struct {
	Stage RecoveryStage `json:"stage"`
	// Step says what is being done or waited for.
	Step string `json:"step,omitempty"`
	// Obstacles keep the recovery from beginning, or from continuing.
	Obstacles []Obstacle `json:"obstacles,omitempty"`
	// Archives are those that the obstacle of a [Rebuild] is about. If one must be chosen, the likeliest is first.
	Archives []string  `json:"archives,omitempty"`
	Archive  string    `json:"archive,omitempty"`
	Until    time.Time `json:"until,omitzero"`
	Started  time.Time `json:"started,omitzero"`
	// Bytes of TotalBytes, and Restored of Total databases, are restored.
	Bytes      int64 `json:"bytes,omitempty"`
	TotalBytes int64 `json:"totalBytes,omitempty"`
	Restored   int   `json:"restored,omitempty"`
	Total      int   `json:"total,omitempty"`
	// Certificates counts those that the other replicas need too.
	Certificates int `json:"certificates,omitempty"`
	// SourceEncrypts is true if the source was encrypting its backups.
	SourceEncrypts bool `json:"sourceEncrypts,omitempty"`
	// Databases has those with problems first.
	Databases []RecoveredDatabase `json:"databases,omitempty"`
	// Lacks says what the restore lacks because objects in the store cannot be used. Notes begins with the same texts.
	Lacks []string `json:"lacks,omitempty"`
	Notes []string `json:"notes,omitempty"`
	// Standby is set for [Recovery.Follow].
	Standby *StandbyReport `json:"standby,omitempty"`
}

// DatabaseState is that of one database in a recovery.
type DatabaseState string

// The states of a database in a recovery.
const (
	DatabaseWaiting   DatabaseState = "Waiting"
	DatabaseRestoring DatabaseState = "Restoring"
	DatabaseRestored  DatabaseState = "Restored"
	DatabaseFailed    DatabaseState = "Failed"
)

// RecoveredDatabase is how far one database of a recovery is.
type RecoveredDatabase struct {
	Name    string        `json:"name"`
	State   DatabaseState `json:"state"`
	Percent int           `json:"percent,omitempty"`
	Until   time.Time     `json:"until,omitzero"`
	// Message is the step in progress, or why the database is not restored.
	Message string `json:"message,omitempty"`
}
