package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ServerObjectsMode says what happens to objects of a replica that are not like the primary's.
// +kubebuilder:validation:Enum=Report;Sync;Overwrite
type ServerObjectsMode string

const (
	// ServerObjectsReport only shows differing logins and jobs in the status.
	ServerObjectsReport ServerObjectsMode = "Report"
	// ServerObjectsSync copies the primary's logins and jobs, except those that differed before copying began.
	ServerObjectsSync ServerObjectsMode = "Sync"
	// ServerObjectsOverwrite also replaces the logins and jobs that differed before copying began.
	ServerObjectsOverwrite ServerObjectsMode = "Overwrite"
)

// ServerObjectsSpec is about what SQL Server does not copy with the databases of a group.
type ServerObjectsSpec struct {
	// Logins with their passwords, server roles and permissions on the server. Sync copies them from the primary to
	// the other replicas, but leaves those that differed before the operator began to copy alone until you change them
	// on the primary; Overwrite replaces these as well; Report only shows the differences.
	// +kubebuilder:default=Sync
	Logins ServerObjectsMode `json:"logins,omitempty"`
	// Jobs of SQL Server Agent. Sync copies them from the primary, runs them on the primary only, and leaves those that
	// differed before alone until you change them there; Overwrite replaces these as well; Report only shows the
	// differences. Default Sync, which then also leaves alone a job that was already enabled on several replicas.
	// +optional
	Jobs ServerObjectsMode `json:"jobs,omitempty"`
}

// LoginNotice is what the operator did with logins on a replica.
type LoginNotice struct {
	// LoginDropped: a user dropped them on the primary. LoginReplaced: they had another SID than the primary's logins
	// of that name; they are disabled and have a new name.
	Reason string `json:"reason"`
	// Replica on which it happened.
	Replica string `json:"replica"`
	// Names of the logins.
	// +listType=atomic
	Names []string `json:"names"`
	// When it happened.
	At metav1.Time `json:"at"`
}

// RunningJobs are jobs of SQL Server Agent on the primary.
type RunningJobs struct {
	// Replica on which they run.
	Replica string `json:"replica"`
	// Names of the jobs.
	// +listType=atomic
	Names []string `json:"names"`
}

// Events about logins and jobs.
const (
	EventLoginDropped  = "LoginDropped"
	EventLoginReplaced = "LoginReplaced"
	// EventJobInterrupted means that jobs were running when their server stopped being the primary.
	EventJobInterrupted = "JobInterrupted"
)

// ConditionServerObjectsInSync is true if every replica has the logins and jobs of the primary.
const ConditionServerObjectsInSync = "ServerObjectsInSync"

// Reasons of [ConditionServerObjectsInSync].
const (
	ReasonLoginsDiffer       = "LoginsDiffer"
	ReasonSourceIncomplete   = "SourceIncomplete"
	ReasonManagerLoginFailed = "ManagerLoginFailed"
	ReasonManagerOutdated    = "ManagerOutdated"
	ReasonJobsDiffer         = "JobsDiffer"
	ReasonLoginChangeLost    = "LoginChangeLost"
	// ReasonBackupJobsIdle means that backup jobs run on the primary only, and the group prefers another
	// replica for backups.
	ReasonBackupJobsIdle = "BackupJobsIdle"
	// ReasonCopyingFailed means that the instance manager of a replica has tried for minutes to copy logins or jobs.
	ReasonCopyingFailed = "CopyingFailed"
)
