package ag

import "github.com/kubectl-mssql/kubectl-mssql/pkg/backup"

// ProofStep is an instance manager's part in a restore test.
type ProofStep string

const (
	// ProofList asks the source which databases can be tested. It is answered at once.
	ProofList ProofStep = "list"
	// ProofMark has the source write the marker into the databases, and back up their logs.
	ProofMark ProofStep = "mark"
	// ProofCheck has the temporary server compare the markers and run DBCC CHECKDB.
	ProofCheck ProofStep = "check"
	// ProofRecheck has the source check its files in the store, because a restore has had trouble. The source also
	// takes a full backup of each of the task's databases, and of those of its damaged files. It is answered at once.
	ProofRecheck ProofStep = "recheck"
)

// ProofTask is one step of a restore test.
type ProofTask struct {
	Step      ProofStep      `json:"step"`
	Marker    string         `json:"marker,omitempty"`
	Databases []backup.Proof `json:"databases,omitempty"`
	// DamagedFiles is [TaskAnswer.DamagedFiles], for [ProofRecheck].
	DamagedFiles []string `json:"damagedFiles,omitempty"`
	// PhysicalOnly limits DBCC CHECKDB to the physical checks.
	PhysicalOnly bool `json:"physicalOnly,omitempty"`
}
