package backup

// ImportReport is what a restore from the files of another server adds to its [RestoreReport].
type ImportReport struct {
	// AwaitsFiles is true until an upload is complete, and Following once a copy has the backups that
	// were there at its start.
	AwaitsFiles bool `json:"awaitsFiles,omitempty"`
	Following   bool `json:"following,omitempty"`
	// Database and Server are the names in the backups.
	Database string `json:"database,omitempty"`
	Server   string `json:"server,omitempty"`
	// LeftOut names the files that are not used, each with its reason.
	LeftOut []string `json:"leftOut,omitempty"`
	// Last is the newest backup that the database has, or is about to get.
	Last ImportedSet `json:"last,omitzero"`
	// Gap says why newer backups cannot be applied.
	Gap string `json:"gap,omitempty"`
	// Problem says why the last check of the source has failed.
	Problem string `json:"problem,omitempty"`
	// Waits says why a cutover has not happened yet. Complete is true if the database has the last backup
	// of the cutover.
	Waits    string `json:"waits,omitempty"`
	Complete bool   `json:"complete,omitempty"`
}

// ImportedSet names a backup of another server.
type ImportedSet struct {
	File string `json:"file"`
	// Finished is by the clock of that server.
	Finished string `json:"finished"`
	LSN      string `json:"lsn"`
}

// ObstacleFeature is the obstacle of a database that uses what SQL Server on Linux, or its image, does not have.
const ObstacleFeature ObstacleReason = "Feature"
