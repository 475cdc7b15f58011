package scope

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Inputs is the part of a Scope that the reconciler fills before the phases run.
type Inputs struct {
	// ManagerSnapshot holds the status of the instance managers from before the phases, which tells how
	// full the volumes are.
	// It may be empty.
	ManagerSnapshot ag.Snapshot
	// Restart is the restart request, or nil.
	Restart *v1alpha1.Request
	// RestartRefused is why the restart request is refused, or nil. RefuseRestartThatLosesFiles can set it later.
	RestartRefused *Problem
	// Window is the state of an instance's restart window.
	Window RestartWindow
	// Silence is set only for an instance. The table of a group shows which replicas do not respond.
	Silence ManagerSilence
	// ReadersLabeled is true once the label serves-reads has been maintained long enough for a Service to select by it.
	ReadersLabeled bool
	// MissingFields lists the fields that the installed CRD lacks. It is valid only if DefinitionKnown is true.
	MissingFields   []string
	DefinitionKnown bool
}

// ManagerConfig is the part of a Scope that LoadGroupConfig or LoadInstanceConfig fills.
type ManagerConfig struct {
	// Config is the instance manager's configuration file, or "" if that cannot be built. UseBackup adds to it.
	Config string
	// ConfigDigest is a hash of the settings in Config that require a restart.
	ConfigDigest string
	// ViewToken is the token in the file that pods mount, or "" if that is unknown or there is none.
	ViewToken string
	// storedConfigDigest is ConfigDigest for the file that pods mount, if UseStoredConfig has read that.
	storedConfigDigest string
	// settings is Config before it is encoded.
	settings config.Config
}

// SecretFindings is the part of a Scope that package secrets fills.
type SecretFindings struct {
	// HasPassword is true if a server may already have a password of sa.
	HasPassword bool
	// GenerateSA is true if no server has a password of sa, and the operator must generate one.
	GenerateSA bool
	// SAPasswordFlaw is the message for a password of sa that works only with an invisible character, or "".
	SAPasswordFlaw string
	// LostSecret is the name of the Secret of sa if it is missing or lacks its key while the servers have a password.
	LostSecret string
	// Password is the state of a rotation of the operator's password.
	Password PasswordReport
	// Certificates holds the certificateDigest of each replica.
	Certificates map[string]string
	// certificateIssuedAt holds when each replica's certificate was issued.
	certificateIssuedAt map[string]time.Time
	// Expiries holds the dates of the certificates in the Secrets.
	Expiries Expiries
	// Directory is nil without spec.activeDirectory, and while the resource is paused.
	Directory *DirectoryReport
}

// VolumeFindings is the part of a Scope that package lostvolumes and the storage phases fill.
type VolumeFindings struct {
	// Lost holds the replicas whose volumes are lost.
	Lost map[string]*LostVolume
	// Releasing lists the replicas whose pods hold a tempdb or backup PVC that is being deleted.
	Releasing []string
	// StartsEmpty lists the replicas that may get empty volumes, because they are seeded from another replica.
	StartsEmpty []string
	// RetainedVolumes names the PersistentVolumes of deleted PVCs, without which the server does not start.
	RetainedVolumes []string
	// FreeVolumes holds the PersistentVolumes that are reserved for missing PVCs, by the name of the PVC.
	FreeVolumes map[string]*corev1.PersistentVolume
	// HasTakenBackVolumes is true if a new server has or gets a volume that an earlier PVC has used.
	HasTakenBackVolumes bool

	// Claims holds the existing data PVCs, by replica.
	Claims map[string]*corev1.PersistentVolumeClaim
	// otherClaims holds the other PVCs, by name; see Claim.
	otherClaims map[string]*corev1.PersistentVolumeClaim
	// Growing describes the PVCs that are being expanded.
	Growing []string
	// CannotGrow describes the PVCs whose expansion is refused or failing.
	CannotGrow []Problem
	// VolumeRemarks describes the PVCs that are larger than the spec asks, and those of volumes that were removed from
	// the spec.
	VolumeRemarks []string
	// VolumeNotes holds, by VolumeName, why a volume cannot grow or what the expansion is waiting for.
	VolumeNotes map[string]string
}

// PodFindings is the part of a Scope that the phases for pods and their nodes fill.
type PodFindings struct {
	// Pods holds the existing pods, by replica.
	Pods map[string]*corev1.Pod
	// Retiring holds the pods of replicas that the group no longer has.
	Retiring []*corev1.Pod
	// Outdated lists the replicas whose pods must be replaced, for example for new settings or a requested restart.
	Outdated []string
	// PendingRestarts lists the replicas whose pods the restart request has yet to replace.
	PendingRestarts []string
	// Remount lists the replicas whose file system grows only when the volume is mounted again.
	Remount []string
	// Account is the pods' ServiceAccount, or nil if it cannot be read. OldTokens lists the replicas whose pods have a
	// token of an earlier one.
	Account   *corev1.ServiceAccount
	OldTokens []string
	// NodesDown lists the nodes of pods that are neither Ready nor marked out of service.
	NodesDown []string
	// Draining lists the nodes of pods that are being drained.
	Draining []string
	// SharedNodes lists the nodes that run several replicas.
	SharedNodes []v1alpha1.SharedNode
	// Move is the state of an instance that moves when its node is lost.
	Move Move
}

// managerReports is the part of a Scope that NoteManager fills. Each map holds what the instance managers have
// reported, by replica.
type managerReports struct {
	managers   map[string]ag.ManagerStatus
	collations map[string]string
	editions   map[string]string
}

// Decisions is the part of a Scope that the reconciler fills when it decides on the rollout and on the disruption
// budget.
type Decisions struct {
	// Template is status.template as this pass has left it. It is nil while the pod settings are unchanged.
	Template *v1alpha1.TemplateStatus
	// Trial is the state of pod settings that have not been ready yet.
	Trial workload.Trial
	// Replacing is the replica whose pod is being replaced, or "".
	Replacing string
	// WhyRolloutWaits is why no outdated pod can be replaced now. Every check that blocks a rollout sets it.
	WhyRolloutWaits advice.Explanation
	// EvictionsBlocked is why the disruption budget allows no eviction, or "".
	EvictionsBlocked string
}

// HasTrial reports whether the pod settings of the spec differ from the latest that were ready.
func (d Decisions) HasTrial() bool { return d.Template != nil && d.Template.Trial != "" }
