package v1alpha1

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// AnnotationRestoreTest on a group or an instance asks for a restore test now. Each new value asks once. It is not
	// a [Request], because a test takes hours, and must neither block nor be replaced by a failover or a restart.
	AnnotationRestoreTest = Group + "/restore-test"
	// AnnotationRestoreTestRun on a temporary instance is the identifier of its test.
	AnnotationRestoreTestRun = Group + "/restore-test-run"
	// LabelRestoreTestOf on a temporary instance and on its pod names the server whose backups it restores.
	LabelRestoreTestOf = Group + "/restore-test-of"
)

// Reasons of events and problems about restore tests.
const (
	EventRestoreTestStarted   = "RestoreTestStarted"
	EventRestoreTestSucceeded = "RestoreTestSucceeded"
	EventRestoreTestSkipped   = "RestoreTestSkipped"
	EventRestoreTestFailed    = "RestoreTestFailed"
)

const (
	// MostTestedDatabases is the limit of the databases in one test, and of status.restoreTest.databases.
	MostTestedDatabases = 200
	// MostProvenDatabases is the limit of [RestoreTestStatus.Proofs] and of status.integrity.unchecked.
	MostProvenDatabases = 1000
	// CheckedWithin is how long a restore test or a DBCC CHECKDB covers a database.
	CheckedWithin = 14 * 24 * time.Hour
)

// RestoreTestPhase says how far a restore test is.
type RestoreTestPhase string

const (
	RestoreTestPreparing RestoreTestPhase = "Preparing"
	RestoreTestStarting  RestoreTestPhase = "Starting"
	RestoreTestRestoring RestoreTestPhase = "Restoring"
	RestoreTestChecking  RestoreTestPhase = "Checking"
)

// RestoreTestOutcome says how a restore test has ended.
type RestoreTestOutcome string

const (
	RestoreTestSucceeded RestoreTestOutcome = "Succeeded"
	RestoreTestFailed    RestoreTestOutcome = "Failed"
	// RestoreTestSkipped means that the test could not run, which says nothing about the backups.
	RestoreTestSkipped RestoreTestOutcome = "Skipped"
)

// State of the restore tests.
type RestoreTestStatus struct {
	// Archive that is tested. A new archive is unproven.
	Archive string `json:"archive,omitempty"`
	// Time from which the schedule counts.
	ScheduledSince *metav1.Time `json:"scheduledSince,omitempty"`
	// Value of the annotation kubectl-mssql.io/restore-test when the newest test began.
	Request string `json:"request,omitempty"`
	// Why a test that is due has not begun.
	Waiting string `json:"waiting,omitempty"`
	// Why the backups count as unproven. It makes the condition BackupsHealthy false.
	Unproven string `json:"unproven,omitempty"`
	// Test in progress.
	Current *RestoreTestRun `json:"current,omitempty"`
	// Newest test that has ended.
	Last *RestoreTestResult `json:"last,omitempty"`
	// Newest test that has succeeded.
	LastSuccess *RestoreTestResult `json:"lastSuccess,omitempty"`
	// Newest test that has failed, until one succeeds.
	LastFailure *RestoreTestResult `json:"lastFailure,omitempty"`
	// When each database was last proven, those with problems first. At most 200. One that is not in moreDatabases either counts as never proven.
	// +kubebuilder:validation:MaxItems=200
	// +listType=atomic
	Databases []ProvenDatabase `json:"databases,omitempty"`
	// Up to 800 further entries of databases.
	// +kubebuilder:validation:MaxItems=800
	// +listType=atomic
	MoreDatabases []ProvenDatabase `json:"moreDatabases,omitempty"`
	// Speed of the restore in the newest test that has succeeded.
	Rate *RestoreRate `json:"rate,omitempty"`
}

// Proofs returns what restore tests have shown about each database. It joins the two lists over which the status
// spreads them. The receiver can be nil.
func (s *RestoreTestStatus) Proofs() []ProvenDatabase {
	if s == nil {
		return nil
	}

	return slices.Concat(s.Databases, s.MoreDatabases)
}

// SetProofs stores the results of restore tests: the first 200 in Databases, and the rest in MoreDatabases. The API
// limits the first list.
func (s *RestoreTestStatus) SetProofs(proofs []ProvenDatabase) {
	fitting := min(len(proofs), MostTestedDatabases)
	s.Databases = proofs[:fitting:fitting]
	s.MoreDatabases = proofs[fitting:]
}

// Measured speed of a restore.
type RestoreRate struct {
	// Size of the restored databases' files.
	Bytes int64 `json:"bytes"`
	// Time for download, restore and recovery.
	Seconds int64 `json:"seconds"`
}

// Databases that neither a restore test nor DBCC CHECKDB has covered in 14 days.
type IntegrityStatus struct {
	// Their number.
	UncheckedCount int32 `json:"uncheckedCount"`
	// Their names. At most 1000.
	// +kubebuilder:validation:MaxItems=1000
	// +listType=atomic
	Unchecked []string `json:"unchecked,omitempty"`
	// Whether the primary has reported no database or not all, so that more databases can be unchecked.
	Unknown bool `json:"unknown,omitempty"`
}

// Restore test in progress.
type RestoreTestRun struct {
	// Random identifier of the test. It is also the marker that the test writes into the databases.
	ID string `json:"id"`
	// Preparing, Starting, Restoring or Checking.
	Phase RestoreTestPhase `json:"phase"`
	// What is being done.
	Message string `json:"message,omitempty"`
	// When the test began.
	StartedAt metav1.Time `json:"startedAt"`
	// Number that rises while this phase advances.
	Progress int64 `json:"progress,omitempty"`
	// When the test last advanced.
	ProgressAt *metav1.Time `json:"progressAt,omitempty"`
	// When this phase first met an error. The test fails if that lasts.
	TroubleSince *metav1.Time `json:"troubleSince,omitempty"`
	// Number of databases of the server, tested or not.
	TotalDatabases int32 `json:"totalDatabases,omitempty"`
	// Databases that the test restores.
	// +kubebuilder:validation:MaxItems=200
	// +listType=atomic
	Databases []TestedDatabase `json:"databases,omitempty"`
}

// One database of a restore test in progress.
type TestedDatabase struct {
	// Name of the database.
	Name string `json:"name"`
	// Size of its files in bytes.
	Bytes int64 `json:"bytes,omitempty"`
	// Whether its backups need a certificate.
	Encrypted bool `json:"encrypted,omitempty"`
	// Whether the restored copy must have the marker.
	Marked bool `json:"marked,omitempty"`
}

// Result of a restore test.
type RestoreTestResult struct {
	// Succeeded, Failed or Skipped.
	Result RestoreTestOutcome `json:"result"`
	// What was proven, what has failed at which step, or why the test was skipped.
	Message string `json:"message,omitempty"`
	// When the test began.
	StartedAt metav1.Time `json:"startedAt"`
	// When the test ended.
	CompletedAt metav1.Time `json:"completedAt"`
}

// What the restore tests have shown about one database.
type ProvenDatabase struct {
	// Name of the database.
	Name string `json:"name"`
	// Size of its files at the newest test.
	Bytes int64 `json:"bytes,omitempty"`
	// When a test first found it. Not set once it is proven.
	FoundAt *metav1.Time `json:"foundAt,omitempty"`
	// When a restored copy last passed the checks. Not set if none has.
	ProvenAt *metav1.Time `json:"provenAt,omitempty"`
	// Why its newest test has failed.
	Failure string `json:"failure,omitempty"`
	// Why the tests leave it out.
	Omitted string `json:"omitted,omitempty"`
}

// IsRestoreTest reports whether the instance is the temporary server of a restore test. The label alone is not enough,
// because a copy of the manifest has it too. It is false for nil.
func (i *SQLServerInstance) IsRestoreTest() bool {
	if i == nil {
		return false
	}

	owner := metav1.GetControllerOfNoCopy(i)

	return owner != nil && owner.APIVersion == GroupVersion.String() && owner.Name == i.Labels[LabelRestoreTestOf]
}
