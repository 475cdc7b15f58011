package status

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// BackupState is the verdict on the backups of a server.
type BackupState string

const (
	// BackupsHealthy means that the responsible instance managers have compared their databases with the
	// store, and all is there.
	BackupsHealthy BackupState = "Healthy"
	// BackupsWaiting means that a database has no first full backup in the store yet.
	BackupsWaiting BackupState = "Waiting"
	// BackupsFailing means that there is a problem that is more than a note, or a failure that is still tolerated.
	BackupsFailing BackupState = "Failing"
	// BackupsUnknown means that no instance manager has confirmed the backups.
	BackupsUnknown BackupState = "Unknown"
	// BackupsNotManaged means that the operator takes none, and knows of no problem.
	BackupsNotManaged BackupState = "NotManaged"
)

// Backups is the state of the backups, merged from the reports of all instance managers.
type Backups struct {
	Mode  v1alpha1.BackupMode `json:"mode"`
	State BackupState         `json:"state"`
	// Message says why no instance manager has confirmed the backups, and is empty if one has. With the mode External,
	// it is what the backup history of the servers shows.
	Message string `json:"message"`
	Store   string `json:"store"`
	Archive string `json:"archive"`
	// Databases counts those that are backed up, and Waiting those of them without a first full backup.
	Databases int `json:"databases"`
	Waiting   int `json:"waiting"`
	// PossibleLossSeconds is the longest time whose commits the store may lack of any database that gets backups. It is
	// null if that is unknown, or if one cannot be restored at all.
	PossibleLossSeconds *int64 `json:"possibleLossSeconds"`
	// From and Until bound the time to which the databases with log backups can be restored, as far as they existed.
	From  *time.Time `json:"restorableFrom"`
	Until *time.Time `json:"restorableUntil"`
	// Restorable has each user database, also those without backups.
	Restorable []backup.Restorable `json:"byDatabase"`
	LastFull   *time.Time          `json:"lastFull"`
	// Keep is spec.backup.keep. It is absent if that keeps nothing.
	Keep backup.Keep `json:"keep,omitzero"`
	// SpoolFiles and SpoolBytes count the backups on the servers' volumes that are not in the store yet.
	SpoolFiles int              `json:"spoolFiles"`
	SpoolBytes int64            `json:"spoolBytes"`
	Running    []BackupProgress `json:"running"`
	// Problems lists the worst first. MoreProblems counts those that the instance managers have left out.
	Problems     []BackupProblem `json:"problems"`
	MoreProblems int             `json:"moreProblems"`
	NextTry      *time.Time      `json:"nextTry"`
	// NotChecked lists the other replicas that have not reported. Their databases outside the group are not covered.
	NotChecked []string `json:"notChecked"`
	// RecoveryKeySaved is null if the operator keeps no key, or if its Secret cannot be read.
	RecoveryKeySaved *bool `json:"recoveryKeySaved"`
	// RestoreTest is status.restoreTest of the resource. It is null until restore tests are scheduled or requested.
	RestoreTest *v1alpha1.RestoreTestStatus `json:"restoreTest"`

	// IsExternal is true if other software is known or declared to take the backups.
	IsExternal bool `json:"-"`
	// serverNow is the latest time that the clock of an instance manager has shown.
	serverNow time.Time
}

// BackupProgress is a full or differential backup in progress.
type BackupProgress struct {
	Replica  string `json:"replica"`
	Database string `json:"database"`
	Step     string `json:"step"`
	Percent  int    `json:"percent"`
}

// BackupProblem is one thing that is wrong with the backups. Its members are those of [backup.Problem],
// and are always present.
type BackupProblem struct {
	Severity   backup.Severity `json:"severity"`
	Reason     string          `json:"reason"`
	Database   string          `json:"database"`
	Message    string          `json:"message"`
	Remedy     string          `json:"remedy"`
	Since      *time.Time      `json:"since"`
	LogPercent *int            `json:"logPercent"`
	LogFullAt  *time.Time      `json:"logFullAt"`
	// Steps are the parts of Remedy, if they are known. The document has them in its problems.
	Steps []advice.Step `json:"-"`
	// IsOfCondition is true if the problem is the operator's condition BackupsHealthy.
	IsOfCondition bool `json:"-"`
}
