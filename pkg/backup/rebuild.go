package backup

// Rebuild asks a new server to search its own store for the backups of a server with its namespace and name.
type Rebuild struct {
	// Wait is true if backups that are found are only reported.
	Wait bool `json:"wait,omitempty"`
	// Archive is the one that a person has chosen. It counts only if several archives could be meant.
	Archive string `json:"archive,omitempty"`
	// WithoutKey is the archive that a person wants restored without the recovery key.
	WithoutKey string `json:"withoutKey,omitempty"`
	// LogIntervalSeconds is that of the new server.
	LogIntervalSeconds int32 `json:"logIntervalSeconds,omitempty"`
}

// The kinds of obstacles that only a [Rebuild] has.
const (
	ObstacleArchiveExists   ObstacleReason = "ArchiveExists"   // the server was asked to wait for a person
	ObstacleArchiveInUse    ObstacleReason = "ArchiveInUse"    // the server that wrote the archive may still run
	ObstacleSeveralArchives ObstacleReason = "SeveralArchives" // a person must choose the archive
)

// Origin says where the databases of a server came from when it began an archive. An archive that has one supersedes
// the earlier archives of that server.
type Origin string

const (
	// OriginRestore means that the server was restored from backups.
	OriginRestore Origin = "Restore"
	// OriginSameDatabases means that the server has all databases of the earlier archives, as on its old volumes.
	OriginSameDatabases Origin = "SameDatabases"
	// OriginEmpty means that a person has confirmed the start without those databases.
	OriginEmpty Origin = "Empty"
)

// Predecessors are the archives that earlier servers with the same namespace and name have left in a server's store.
type Predecessors struct {
	// Archives has those with backups of user databases, the newest first.
	Archives []string `json:"archives,omitempty"`
}
