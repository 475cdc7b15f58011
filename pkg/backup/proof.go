package backup

// Testable is a database that has a full backup in the store, so that a restore test can choose it.
type Testable struct {
	Name string `json:"name"`
	// Bytes is the size of its files.
	Bytes     int64 `json:"bytes"`
	Encrypted bool  `json:"encrypted,omitempty"`
	// Logged is true if the instance manager takes its log backups.
	Logged   bool `json:"logged,omitempty"`
	ReadOnly bool `json:"readOnly,omitempty"`
}

// Proof is one database of a restore test, in a task and in the response to it.
type Proof struct {
	Name string `json:"name"`
	// Marked is true if the database has the test's marker, and the store has the log with it.
	Marked bool `json:"marked,omitempty"`
	// Failure says at which step the restored copy has failed, and why. It is empty if the copy has passed.
	Failure string `json:"failure,omitempty"`
}
