package status

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/journal"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Identity names the format of a status document and the server that it describes.
type Identity struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace"`
	Name       string `json:"name"`
}

// Assessment is the overall state of a server.
type Assessment struct {
	Level  Level  `json:"level"`
	Phase  string `json:"phase"`
	Reason string `json:"reason"`
	// Doubt says why the phase in the resource is not trusted. It is null if the phase is trusted.
	Doubt *Doubt `json:"doubt"`

	// writes is what the keys and the words about writes are made from.
	writes writeState
	// reasonOfPhase becomes Reason, unless the diagnosis has a cause that says more.
	reasonOfPhase string
}

// Software describes the programs that are involved: SQL Server, the plugin and the operator.
type Software struct {
	ServerVersion string    `json:"serverVersion"`
	PluginVersion string    `json:"pluginVersion"`
	Operator      *Operator `json:"operator"`
}

// Trouble lists what needs attention on a server, and what could not be read.
type Trouble struct {
	// Diagnosis is what every screen shows. The document has it as Verdict and Problems.
	Diagnosis diagnosis.Diagnosis `json:"-"`
	// Verdict says in one line whether writes work, and names the worst cause. It is empty without a problem.
	Verdict string `json:"verdict"`

	Problems   []Problem   `json:"problems"`
	Conditions []Condition `json:"conditions"`
	// Certificates are absent until the operator has listed them.
	Certificates []Certificate `json:"certificates,omitempty"`
	Errors       []ReadError   `json:"errors"`
	ExitCode     int           `json:"exitCode"`
}

// Maintenance describes the pause, the hibernation, the drain and the update that affect a server.
type Maintenance struct {
	// Paused describes the pause of reconciliation. It is null if the resource is not paused.
	Paused *Pause `json:"paused"`
	// Hibernation is absent unless one is requested, or the servers are not back from one.
	Hibernation *Hibernation `json:"hibernation,omitempty"`
	// Drain is null unless a pod is on a node that is being drained.
	Drain *Drain `json:"drain"`
	// OtherManagers is null unless an instance manager runs another version than the operator.
	OtherManagers *OtherManagers `json:"otherManagers"`

	// lifecycle follows the phase in the resource, even if the document shows another because it doubts that one.
	lifecycle server.Lifecycle
	// closure is nil unless the server was asked to close for a cutover.
	closure *v1alpha1.Closure
}

// ExpectsServers reports whether a missing server is a problem. It is none while all are down on purpose.
func (m *Maintenance) ExpectsServers() bool { return m.lifecycle.ExpectsServers() }

// Features holds the events of a server, and the state of its backups, volumes and credentials.
type Features struct {
	// Events lists the events, oldest first. It is empty without -vv.
	Events  []cluster.Event `json:"events"`
	Backups Backups         `json:"backups"`
	// Volumes lists the volumes whose use was measured.
	Volumes []Volume `json:"volumes"`
	// OutdatedClasses is absent unless a replica of a group has another StorageClass than the spec names.
	OutdatedClasses *OutdatedClasses `json:"outdatedClasses,omitempty"`
	// OversizedVolumes is absent unless a group's move to smaller volumes is unfinished.
	OversizedVolumes *OversizedVolumes `json:"oversizedVolumes,omitempty"`
	// FullVolume names a full volume because of which writes may fail. It is absent if there is none.
	FullVolume string `json:"fullVolume,omitempty"`
	// Encryption is absent unless the spec declares encryption.
	Encryption *Encryption `json:"encryption,omitempty"`
	// DeletionProtection is spec.deletionProtection. A problem says if it has no effect.
	DeletionProtection bool `json:"deletionProtection,omitempty"`
	// KeyVersions has the newest key version in each pod's keytab, with 0 for none or unknown. It is absent without
	// spec.activeDirectory.
	KeyVersions map[string]int64 `json:"keyVersions,omitempty"`
	// KeyVersionZero names the pods that do have a keytab, and whose key version really is 0.
	KeyVersionZero []string `json:"keyVersionZero,omitempty"`
	// PasswordRotation is absent unless a new password of the operator's login has yet to reach a server.
	PasswordRotation *v1alpha1.PasswordRotationStatus `json:"passwordRotation,omitempty"`
	// RecentCrashes lists the crashes of the last 24 hours, oldest first. It is absent if none is recorded.
	RecentCrashes []v1alpha1.JournalEntry `json:"recentCrashes,omitempty"`
}

// Activity describes the work in progress on a server, and which spec the operator has processed.
type Activity struct {
	// Restore is status.restore of a server that had spec.restoreFrom.
	Restore *v1alpha1.ServerRestoreStatus `json:"restore,omitempty"`
	// Imports lists the databases whose import has not succeeded yet.
	Imports []Import `json:"imports,omitempty"`
	// Running lists the work that has begun and not ended.
	Running []Work `json:"running,omitempty"`

	ObservedGeneration int64 `json:"observedGeneration"`

	change Change
}

// commonParts points to the parts that the documents of a group and of an instance both have, so that one function can
// fill either document. The parts are separate structs because other keys stand between them in the JSON.
type commonParts struct {
	*Identity
	*Assessment
	*Software
	*Trouble
	*Maintenance
	*Features
	*Activity
}

// common returns pointers to the parts that an instance's document has too. A write through them changes the document.
func (d *Document) common() commonParts {
	return commonParts{&d.Identity, &d.Assessment, &d.Software, &d.Trouble, &d.Maintenance, &d.Features, &d.Activity}
}

// common returns pointers to the parts that a group's document has too. A write through them changes the document.
func (d *InstanceDocument) common() commonParts {
	return commonParts{&d.Identity, &d.Assessment, &d.Software, &d.Trouble, &d.Maintenance, &d.Features, &d.Activity}
}

// CommonInput is the related state that is read for a group and for an instance alike.
type CommonInput struct {
	// Pods holds the pods by replica name. It is nil if they could not be listed.
	Pods map[string]PodFacts
	// Reports holds the reports of the instance managers that responded. It is nil if none was asked.
	Reports map[string]managerapi.Report
	// DryRun is the operator's latest try of the writes of a failover, or nil if that is not known.
	DryRun *ag.DryRun
	// Unwritten may include other servers.
	Unwritten cluster.UnwrittenStatuses
	// Operator is nil if no operator was found or its Deployment could not be read.
	Operator *Operator
	Now      time.Time
	// PluginVersion is the version of the plugin.
	PluginVersion string
	// Self formats the commands that problems suggest.
	Self cmdline.Program
	// Events is read only with -vv.
	Events []cluster.Event
	Errors []ReadError
	// Taints holds the node taints that prevent scheduling. It is nil unless a pod is pending because of one.
	Taints *Taints
	// WritesLeadTo lists the pods that the write Service routes to. WriteRoutingKnown is false if its endpoints
	// could not be read.
	WritesLeadTo      []string
	WriteRoutingKnown bool
	// Databases holds the objects of databases, and Logins those of logins. Both may include those of other servers.
	Databases []v1alpha1.SQLServerDatabase
	Logins    []v1alpha1.SQLServerLogin
	// RecoveryKeySaved is nil if the operator keeps no recovery key, or if its Secret could not be read.
	RecoveryKeySaved *bool
}

// isOperatorDown reports whether it is known that no operator is running.
func (in CommonInput) isOperatorDown() bool { return in.Operator != nil && in.Operator.Ready == 0 }

// copyFromInput is the first step of building a document. It fills the fields that come straight from the resource, its
// status, the input and the judgment.
func (p commonParts) copyFromInput(kind string, view server.View, in CommonInput, judged judgment) {
	resource := view.Meta()
	status := view.Status()

	*p.Identity = Identity{
		APIVersion: cmdline.APIVersion,
		Kind:       kind,
		Namespace:  resource.Namespace,
		Name:       resource.Name,
	}
	*p.Software = Software{ServerVersion: status.Version, PluginVersion: in.PluginVersion, Operator: in.Operator}

	phase, reason := judged.decidePhase(view, in)
	*p.Assessment = Assessment{Phase: string(phase), Doubt: judged.doubt, writes: judged.writes, reasonOfPhase: reason}

	p.FullVolume = judged.writes.fullVolume
	p.Conditions = conditionsOf(status.Conditions)
	p.Certificates = certificatesOf(status.Certificates)
	p.DeletionProtection = view.ServerSpec().DeletionProtection
	p.lifecycle = view.ReportedLifecycle()
	p.closure = v1alpha1.Closed(resource.Annotations)
	p.Paused = pauseOf(view)
	p.Hibernation = hibernationOf(view, in.Self)
	p.PasswordRotation = status.PasswordRotation
	p.RecentCrashes = journal.CrashesSince(status.Journal, in.Now.Add(-24*time.Hour))
	p.Restore = status.Restore
	p.ObservedGeneration = status.ObservedGeneration
	p.change = p.Hibernation.addTo(unfinishedChange(view))

	// These lists must be empty instead of null in the JSON.
	p.Problems = []Problem{}
	p.Errors = p.Hibernation.withoutExpectedErrors(append([]ReadError{}, in.Errors...), view.ReplicaNames())
	p.Events = append([]cluster.Event{}, in.Events...)
}

// setFeatures sets the state of the volumes, the instance managers, the encryption and the keytabs.
func (p commonParts) setFeatures(view server.View, in CommonInput) {
	p.Volumes = measuredVolumes(&view.ServerSpec().Storage, in.Reports)
	p.OtherManagers = managersOfOtherVersions(in.Operator, in.Reports)
	p.Encryption = EncryptionOf(view, p.isStatusUntrusted(in))
	p.KeyVersions = keyVersions(view.Object(), in.Reports)
	p.KeyVersionZero = podsWithKeyVersionZero(p.KeyVersions, in.Reports)

	if view.Group != nil {
		p.OutdatedClasses = OutdatedClassesOf(view.Group, in.Self)
		p.OversizedVolumes = OversizedVolumesOf(view.Group, in.Self)
	}
}
