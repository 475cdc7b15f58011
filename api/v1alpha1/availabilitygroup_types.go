package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Whether the group has automatic failover.
// +kubebuilder:validation:Enum=EXTERNAL;NONE
type ClusterType string

const (
	ClusterTypeExternal ClusterType = "EXTERNAL"
	ClusterTypeNone     ClusterType = "NONE"
)

// How a replica receives data.
// +kubebuilder:validation:Enum=SynchronousCommit;AsynchronousCommit;ConfigurationOnly
type AvailabilityMode string

const (
	SynchronousCommit  AvailabilityMode = "SynchronousCommit"
	AsynchronousCommit AvailabilityMode = "AsynchronousCommit"
	ConfigurationOnly  AvailabilityMode = "ConfigurationOnly"
)

// Whether a replica can be promoted automatically.
// +kubebuilder:validation:Enum=Automatic;Manual
type FailoverMode string

const (
	FailoverAutomatic FailoverMode = "Automatic"
	FailoverManual    FailoverMode = "Manual"
)

// What happens when too few synchronous secondaries are available.
// +kubebuilder:validation:Enum=Preferred;Required
type Durability string

const (
	// DurabilityPreferred lets commits wait for fewer secondaries after relaxAfterSeconds, until enough are back.
	DurabilityPreferred Durability = "Preferred"
	// DurabilityRequired lets commits wait until enough secondaries are back.
	DurabilityRequired Durability = "Required"
)

// Preset of the timing.
// +kubebuilder:validation:Enum=Balanced;Fast;Tolerant
type TimingProfile string

const (
	TimingBalanced TimingProfile = "Balanced"
	TimingFast     TimingProfile = "Fast"
	TimingTolerant TimingProfile = "Tolerant"
)

// Edition of a ConfigurationOnly replica.
// +kubebuilder:validation:Enum=Express
type WitnessEdition string

// WitnessExpress is the free edition, which can host a witness for a group of any edition.
const WitnessExpress WitnessEdition = "Express"

// A replica of the group. Its pod and its server are named <group>-<index>, where the first replica in the list
// has index 0. A name of more than 13 characters is shortened for that to its beginning and a hash.
// +kubebuilder:validation:XValidation:rule="!has(self.edition) || self.availabilityMode == 'ConfigurationOnly'",message="only a ConfigurationOnly replica can have its own edition: Express cannot hold the group's databases"
type AGReplicaSpec struct {
	// Name for people, which the status shows. The pod's name does not depend on it.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name,omitempty"`
	// SynchronousCommit: commits can wait for this replica, so that it can take over without data loss.
	// AsynchronousCommit: commits never wait for it. ConfigurationOnly: it has no databases, and only helps to
	// decide which replica can be the primary.
	// +kubebuilder:default=SynchronousCommit
	AvailabilityMode AvailabilityMode `json:"availabilityMode,omitempty"`
	// Automatic: the operator can promote this replica by itself. Manual: only on request. An AsynchronousCommit
	// replica is always treated as Manual.
	// +kubebuilder:default=Automatic
	FailoverMode FailoverMode `json:"failoverMode,omitempty"`
	// Whether clients can read from this replica while it is a secondary.
	// +optional
	ReadableSecondary bool `json:"readableSecondary,omitempty"`
	// Express lets a ConfigurationOnly replica run without a paid license. It then gets no product key, SQL Server
	// Agent or serverSettings. If it is not set, the replica runs the group's edition. To change it, replace the replica.
	// +optional
	Edition WitnessEdition `json:"edition,omitempty"`
}

// EffectiveFailoverMode returns the failover mode that applies. An asynchronous replica may lack commits, so it is
// Manual whatever the spec says.
func (r AGReplicaSpec) EffectiveFailoverMode() FailoverMode {
	if r.AvailabilityMode == AsynchronousCommit || r.FailoverMode == FailoverManual {
		return FailoverManual
	}

	return FailoverAutomatic
}

// What happens to databases that are not in the spec.
// +kubebuilder:validation:Enum=Report;Join
type UndeclaredDatabases string

const (
	UndeclaredReport UndeclaredDatabases = "Report"
	UndeclaredJoin   UndeclaredDatabases = "Join"
)

// A database of the group.
type DatabaseSpec struct {
	// Name of the database.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="!(self.lowerAscii() in ['master','model','msdb','tempdb'])",message="system databases cannot be in an availability group"
	Name string `json:"name"`
}

// Timing of the write lease. Fields that are not set take the value of the profile. It can only be lengthened, because a server keeps the timing with which it started.
// +kubebuilder:validation:XValidation:rule="self == oldSelf || (has(self.authoritySeconds) ? self.authoritySeconds * 1000 : {'Fast': 4000, 'Balanced': 5500, 'Tolerant': 6000}[self.profile]) >= (has(oldSelf.authoritySeconds) ? oldSelf.authoritySeconds * 1000 : {'Fast': 4000, 'Balanced': 5500, 'Tolerant': 6000}[oldSelf.profile])",message="timing can only be lengthened: authoritySeconds, or the profile's value for it, must not decrease"
// +kubebuilder:validation:XValidation:rule="self == oldSelf || (has(self.statementSeconds) ? self.statementSeconds : {'Fast': 2, 'Balanced': 2, 'Tolerant': 3}[self.profile]) >= (has(oldSelf.statementSeconds) ? oldSelf.statementSeconds : {'Fast': 2, 'Balanced': 2, 'Tolerant': 3}[oldSelf.profile])",message="timing can only be lengthened: statementSeconds, or the profile's value for it, must not decrease"
// +kubebuilder:validation:XValidation:rule="self == oldSelf || (has(self.leaseSeconds) ? self.leaseSeconds : {'Fast': 10, 'Balanced': 15, 'Tolerant': 30}[self.profile]) >= (has(oldSelf.leaseSeconds) ? oldSelf.leaseSeconds : {'Fast': 10, 'Balanced': 15, 'Tolerant': 30}[oldSelf.profile])",message="timing can only be lengthened: leaseSeconds, or the profile's value for it, must not decrease"
// +kubebuilder:validation:XValidation:rule="self == oldSelf || (has(self.marginMilliseconds) ? self.marginMilliseconds : {'Fast': 1000, 'Balanced': 1500, 'Tolerant': 2000}[self.profile]) >= (has(oldSelf.marginMilliseconds) ? oldSelf.marginMilliseconds : {'Fast': 1000, 'Balanced': 1500, 'Tolerant': 2000}[oldSelf.profile])",message="timing can only be lengthened: marginMilliseconds, or the profile's value for it, must not decrease"
// +kubebuilder:validation:XValidation:rule="self == oldSelf || (has(self.authoritySeconds) ? self.authoritySeconds * 1000 : {'Fast': 4000, 'Balanced': 5500, 'Tolerant': 6000}[self.profile]) >= (has(self.renewSeconds) ? self.renewSeconds * 2000 : self.profile == 'Fast' ? 3000 : 4000) + (has(self.renewSeconds) && self.renewSeconds == 1 ? 750 : self.profile == 'Fast' ? 1000 : 1500)",message="raise authoritySeconds too: it must be at least twice renewSeconds plus 1.5 seconds (1 with Fast)"
// +kubebuilder:validation:XValidation:rule="self == oldSelf || (has(self.leaseSeconds) ? self.leaseSeconds : {'Fast': 10, 'Balanced': 15, 'Tolerant': 30}[self.profile]) >= (has(self.renewSeconds) ? self.renewSeconds * 3 : self.profile == 'Fast' ? 5 : 6)",message="raise leaseSeconds too: it must be at least three times renewSeconds"
// +kubebuilder:validation:XValidation:rule="self == oldSelf || (has(self.marginMilliseconds) ? self.marginMilliseconds : {'Fast': 1000, 'Balanced': 1500, 'Tolerant': 2000}[self.profile]) * 25 >= (has(self.authoritySeconds) ? self.authoritySeconds * 1000 : {'Fast': 4000, 'Balanced': 5500, 'Tolerant': 6000}[self.profile]) + 1000 * ((has(self.statementSeconds) ? self.statementSeconds : {'Fast': 2, 'Balanced': 2, 'Tolerant': 3}[self.profile]) + (has(self.leaseSeconds) ? self.leaseSeconds : {'Fast': 10, 'Balanced': 15, 'Tolerant': 30}[self.profile]))",message="raise marginMilliseconds too: it must be at least 40 for each second of authoritySeconds, statementSeconds and leaseSeconds"
// +kubebuilder:validation:XValidation:rule="self == oldSelf || !has(self.marginMilliseconds) || self.marginMilliseconds <= 10000",message="marginMilliseconds can be raised to 10000 at most, because a longer failover wait cannot be undone"
// +kubebuilder:validation:XValidation:rule="!has(self.leaseSeconds) || !has(self.renewSeconds) || self.leaseSeconds >= 3 * self.renewSeconds",message="leaseSeconds must be at least three times renewSeconds"
// +kubebuilder:validation:XValidation:rule="!has(self.authoritySeconds) || !has(self.renewSeconds) || self.authoritySeconds >= 2 * self.renewSeconds",message="authoritySeconds must be at least twice renewSeconds"
type TimingSpec struct {
	// Preset for the values below. It sets how long a primary must not have responded before another replica can
	// be promoted. Fast: 17 seconds. Balanced: 24 seconds. Tolerant: 41 seconds, for slow networks and API
	// servers.
	// +kubebuilder:default=Balanced
	Profile TimingProfile `json:"profile,omitempty"`
	// Seconds between two renewals of the primary's Lease. 2 with Balanced and Tolerant, 1.5 with Fast.
	// +optional
	// +kubebuilder:validation:Minimum=1
	RenewSeconds *int32 `json:"renewSeconds,omitempty"`
	// Seconds after its last successful Lease renewal during which the primary can still extend its write lease in
	// SQL Server. 5.5 with Balanced, 4 with Fast, 6 with Tolerant.
	// +optional
	// +kubebuilder:validation:Minimum=3
	AuthoritySeconds *int32 `json:"authoritySeconds,omitempty"`
	// Seconds that a statement to SQL Server can take. 2 with Balanced and Fast, 3 with Tolerant.
	// +optional
	// +kubebuilder:validation:Minimum=1
	StatementSeconds *int32 `json:"statementSeconds,omitempty"`
	// Seconds that the write lease in SQL Server is valid (WRITE_LEASE_VALIDITY). When it expires, the primary
	// stops accepting writes. 15 with Balanced, 10 with Fast, 30 with Tolerant.
	// +optional
	// +kubebuilder:validation:Minimum=5
	LeaseSeconds *int32 `json:"leaseSeconds,omitempty"`
	// Safety margin in milliseconds for clocks that run at different speeds. 1500 with Balanced, 1000 with Fast,
	// 2000 with Tolerant.
	// +optional
	// +kubebuilder:validation:Minimum=500
	MarginMilliseconds *int32 `json:"marginMilliseconds,omitempty"`
}

// When the operator fails over by itself.
type AutomaticFailoverSpec struct {
	// Whether the operator fails over by itself. If false, a failover needs a request: kubectl mssql failover
	// NAME.
	// +kubebuilder:default=true
	Enabled *bool `json:"enabled,omitempty"`
	// Seconds without a response before the primary is considered down. If the primary does not renew its Lease
	// either, it is considered down as soon as its write lease has expired, which is after about 20 seconds with
	// the timing profile Balanced.
	// +kubebuilder:default=30
	// +kubebuilder:validation:Minimum=10
	FailoverThresholdSeconds int32 `json:"failoverThresholdSeconds,omitempty"`
	// Disabled: failed health checks kill no server; the status still shows their results. A change
	// restarts nothing. Default Enabled.
	// +optional
	HealthCheck HealthCheck `json:"healthCheck,omitempty"`
	// Which results of SQL Server's own health check (sp_server_diagnostics) count as a failure. system: severe
	// errors of the server. resource: also a lack of memory. query_processing: also queries that cannot run. A
	// check without a result counts too, unless SQL Server still responds on its dedicated administrator
	// connection, for example because only worker threads are missing.
	// +kubebuilder:default=system
	// +kubebuilder:validation:Enum=system;resource;query_processing
	HealthThreshold string `json:"healthThreshold,omitempty"`
	// Seconds between two health checks.
	// +kubebuilder:default=10
	// +kubebuilder:validation:Minimum=5
	HealthCheckIntervalSeconds int32 `json:"healthCheckIntervalSeconds,omitempty"`
	// Seconds after which a health check without a result has failed. A healthy server takes about 5 seconds.
	// +kubebuilder:default=15
	// +kubebuilder:validation:Minimum=10
	HealthCheckTimeoutSeconds int32 `json:"healthCheckTimeoutSeconds,omitempty"`
	// Number of consecutive failed health checks after which SQL Server on the primary is killed.
	// +kubebuilder:default=2
	// +kubebuilder:validation:Minimum=1
	HealthCheckFailures int32 `json:"healthCheckFailures,omitempty"`
	// Seconds to delay the failover of a primary that is cut off from the API server but still confirmed alive by
	// its peers.
	// +kubebuilder:default=300
	// +kubebuilder:validation:Minimum=0
	FailsafeHoldOffSeconds int32 `json:"failsafeHoldOffSeconds,omitempty"`
	// Whether the operator can force a failover with data loss by itself, if no replica can be promoted without
	// data loss for forceFailoverGracePeriodSeconds.
	// +optional
	AllowDataLoss bool `json:"allowDataLoss,omitempty"`
	// Seconds without a working primary before the operator forces a failover with data loss. Has an effect only
	// with allowDataLoss.
	// +kubebuilder:default=300
	// +kubebuilder:validation:Minimum=30
	ForceFailoverGracePeriodSeconds int32 `json:"forceFailoverGracePeriodSeconds,omitempty"`
	// Limit for allowDataLoss: the operator does not force a failover to a replica that may lack more than this
	// many seconds of commits, or whose lag is unknown. If it is not set, there is no limit.
	// +optional
	// +kubebuilder:validation:Minimum=1
	MaxReplicationLagSeconds *int32 `json:"maxReplicationLagSeconds,omitempty"`
	// Seconds after a failover during which the operator does not start another one. A lost primary is replaced sooner,
	// once its write lease has expired. One that runs with a damaged database waits out the whole time.
	// +kubebuilder:default=60
	// +kubebuilder:validation:Minimum=0
	MinTimeBetweenFailoversSeconds int32 `json:"minTimeBetweenFailoversSeconds,omitempty"`
	// Seconds to wait for a primary to restart and take its role again, if its container ends within
	// minTimeBetweenFailoversSeconds after an automatic promotion. Clients cannot write meanwhile. A requested
	// failover and the failover from a lost node never wait. Default 0: another replica is promoted at once.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=300
	CrashLoopDelaySeconds int32 `json:"crashLoopDelaySeconds,omitempty"`
	// Seconds that a primary must have been running before the operator moves the role back to a preferred one.
	// +kubebuilder:default=300
	// +kubebuilder:validation:Minimum=0
	PrimaryStabilityWindowSeconds int32 `json:"primaryStabilityWindowSeconds,omitempty"`
	// Timing of the write lease, which makes a primary that is cut off stop accepting writes. It can be lengthened,
	// which replaces the pods one by one, but never shortened again.
	// +kubebuilder:default={}
	Timing TimingSpec `json:"timing,omitempty"`
}

// What happens when the primary's pod is told to stop.
type PreStopFailoverSpec struct {
	// Whether another replica becomes the primary before the primary's pod stops. If false, clients cannot write
	// until the operator has noticed the stop and failed over.
	// +kubebuilder:default=true
	Enabled *bool `json:"enabled,omitempty"`
	// Seconds that this switchover can take. After it, SQL Server stops anyway.
	// +kubebuilder:default=30
	// +kubebuilder:validation:Minimum=5
	TimeoutSeconds int32 `json:"timeoutSeconds,omitempty"`
}

// Desired state of the availability group.
// +kubebuilder:validation:XValidation:rule="has(self.agName) == has(oldSelf.agName) && (!has(self.agName) || self.agName == oldSelf.agName)",message="agName is immutable: an availability group cannot be renamed"
// +kubebuilder:validation:XValidation:rule="self.clusterType == oldSelf.clusterType",message="clusterType is immutable"
// +kubebuilder:validation:XValidation:rule="!has(self.contained) || !self.contained || has(oldSelf.contained) && oldSelf.contained",message="contained is immutable: create a group of another name with restoreFrom"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.contained) || !oldSelf.contained || has(self.contained) && self.contained",message="contained is immutable: create a group of another name with restoreFrom"
// +kubebuilder:validation:XValidation:rule="self.edition == oldSelf.edition",message="edition is immutable: to or from Standard, move the data with a standby and kubectl mssql cutover. Otherwise delete the group and apply it again",messageExpression="self.edition.startsWith('Standard') != oldSelf.edition.startsWith('Standard') ? 'edition is immutable, and SQL Server cannot convert a group to or from Standard: create a standby with the new edition (kubectl mssql create ag --restore-follow), and move to it with kubectl mssql cutover' : 'edition is immutable: to change it, delete the group and apply it again. The data stays on its volumes. First read: kubectl mssql explain EditionNotForProduction'"
// +kubebuilder:validation:XValidation:rule="self.port == oldSelf.port && self.endpointPort == oldSelf.endpointPort",message="port and endpointPort are immutable"
// +kubebuilder:validation:XValidation:rule="self.port != self.endpointPort",message="port and endpointPort must differ"
// +kubebuilder:validation:XValidation:rule="!has(self.requiredSynchronizedSecondariesToCommit) || self.requiredSynchronizedSecondariesToCommit <= self.replicas.filter(r, r.availabilityMode == 'SynchronousCommit').size() - 1",message="requiredSynchronizedSecondariesToCommit must be less than the number of SynchronousCommit replicas"
// +kubebuilder:validation:XValidation:rule="!has(self.restoreFrom) || has(oldSelf.restoreFrom)",message="restoreFrom cannot be added later: it acts only when the resource is created"
// +kubebuilder:validation:XValidation:rule="!has(self.dnsPolicy) || self.dnsPolicy != 'Default'",message="a group cannot use dnsPolicy Default: its replicas find each other through the cluster's DNS"
// +kubebuilder:validation:XValidation:rule="!has(self.preferredPrimaries) || !has(self.preferredPrimary)",message="use preferredPrimary or preferredPrimaries, not both"
type SQLServerAvailabilityGroupSpec struct {
	ServerSpec `json:",inline"`
	// Name of the group in SQL Server. If it is not set, it is the name of this resource with _ instead of -.
	// Immutable.
	// +optional
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:Pattern=`^[A-Za-z_][A-Za-z0-9_]*$`
	AGName string `json:"agName,omitempty"`
	// EXTERNAL: the operator fails the group over. NONE: there is no automatic failover, for a group that only
	// distributes reads. Immutable.
	// +kubebuilder:default=EXTERNAL
	ClusterType ClusterType `json:"clusterType,omitempty"`
	// Whether the group has its own master and msdb, so that SQL Server itself replicates the logins and jobs in
	// them. Needs SQL Server 2022 or later. Immutable.
	// +optional
	Contained bool `json:"contained,omitempty"`
	// Port on which the replicas connect to each other. Immutable.
	// +kubebuilder:default=5022
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	EndpointPort int32 `json:"endpointPort,omitempty"`
	// Replicas of the group. The first one is the first primary. Replicas are added and removed at the end of the
	// list; see scaleDown.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=9
	// +listType=atomic
	// +kubebuilder:validation:XValidation:rule="self[0].availabilityMode == 'SynchronousCommit'",message="the first replica must be SynchronousCommit: it is the first primary"
	// +kubebuilder:validation:XValidation:rule="self.filter(r, r.availabilityMode == 'ConfigurationOnly').size() <= 1",message="a group can have at most one ConfigurationOnly replica (Msg 47107)"
	// +kubebuilder:validation:XValidation:rule="self.filter(r, r.availabilityMode == 'ConfigurationOnly').size() == 0 || self.filter(r, r.availabilityMode == 'SynchronousCommit').size() <= 2",message="a group with a ConfigurationOnly replica can have at most two SynchronousCommit replicas (Msg 47108)"
	// +kubebuilder:validation:XValidation:rule="self.filter(r, r.availabilityMode == 'SynchronousCommit').size() <= 5",message="a group can have at most five SynchronousCommit replicas"
	// +kubebuilder:validation:XValidation:rule="[0,1,2,3,4,5,6,7,8].all(i, i >= size(self) || i >= size(oldSelf) || has(self[i].edition) == has(oldSelf[i].edition))",message="the edition of a replica is immutable: remove the witness with kubectl mssql scale, delete its PVC, and add it to replicas again. On Standard edition, move to a new group with a standby (kubectl mssql cutover). If you did not change it, upgrade the plugin: one before 0.6.0 drops the field"
	Replicas []AGReplicaSpec `json:"replicas"`
	// Which connections the replicas with readableSecondary accept. All: every one. ReadOnlyIntent: only those with
	// ApplicationIntent=ReadOnly. Default All.
	// +optional
	SecondaryConnections SecondaryConnections `json:"secondaryConnections,omitempty"`
	// When replicas that the list no longer has are removed. Confirmed: only after kubectl mssql scale; until then they
	// keep running. Allowed: at once. Their volumes are kept. Default Confirmed.
	// +optional
	ScaleDown ScaleDownPolicy `json:"scaleDown,omitempty"`
	// Databases of the group. The operator creates the ones that do not exist and copies them to every replica.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:XValidation:rule="self.map(d, d.name.lowerAscii()).all(n, self.exists_one(d, d.name.lowerAscii() == n))",message="two names of databases differ only in case: SQL Server treats them as the same name"
	Databases []DatabaseSpec `json:"databases,omitempty"`
	// What happens to a database that was created on the primary and is not in the spec. Report: status names it.
	// Join: the operator adds it to the group when it is online, open to all users, not read-only, in the FULL recovery
	// model and ten minutes old. Default Join, for the databases that status.defaultJoin covers; on Standard edition,
	// Report.
	// +optional
	UndeclaredDatabases UndeclaredDatabases `json:"undeclaredDatabases,omitempty"`
	// Databases that belong on one server only: names, or beginnings of names followed by *. They are neither
	// reported nor added. Upper and lower case are the same.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=50
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=129
	IgnoredDatabases []string `json:"ignoredDatabases,omitempty"`
	// When the operator fails over by itself.
	// +kubebuilder:default={}
	AutomaticFailover AutomaticFailoverSpec `json:"automaticFailover,omitempty"`
	// What happens when too few synchronous secondaries are available. Preferred: after relaxAfterSeconds, commits
	// wait for fewer of them. Required: commits wait until enough are back.
	// +kubebuilder:default=Preferred
	Durability Durability `json:"durability,omitempty"`
	// Number of secondaries that must have a commit before it is acknowledged. Commits wait until enough are back,
	// as with durability Required. If it is not set, the operator chooses the number.
	// +optional
	// +kubebuilder:validation:Minimum=0
	RequiredSynchronizedSecondariesToCommit *int32 `json:"requiredSynchronizedSecondariesToCommit,omitempty"`
	// What happens to logins and jobs, which SQL Server does not copy with the databases.
	// +optional
	ServerObjects *ServerObjectsSpec `json:"serverObjects,omitempty"`
	// Seconds without enough secondaries before commits wait for fewer of them. A group of three or more waits up to 90
	// seconds for a secondary that is catching up. Has an effect only with durability Preferred.
	// +kubebuilder:default=15
	// +kubebuilder:validation:Minimum=5
	RelaxAfterSeconds int32 `json:"relaxAfterSeconds,omitempty"`
	// Whether the operator can drop the databases of a replica and seed them again from the primary, if every
	// other way to bring the replica back has failed. It never drops databases that may have commits which a
	// forced failover lost.
	// +optional
	AutomaticReseed bool `json:"automaticReseed,omitempty"`
	// Replica that should be the primary, by its pod name, for example demo-0. The operator moves the role back to
	// it when that needs no data loss. If it is not set, the role stays where it is.
	// +optional
	PreferredPrimary string `json:"preferredPrimary,omitempty"`
	// Like preferredPrimary, with several replicas, most preferred first. The role belongs to the first one that
	// can take it without data loss.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=9
	// +kubebuilder:validation:items:MaxLength=15
	PreferredPrimaries []string `json:"preferredPrimaries,omitempty"`
	// How changes of the spec reach the replicas.
	// +optional
	Rollout *RolloutSpec `json:"rollout,omitempty"`
	// When a change that needs restarts is applied. If it is not set, the rollout begins at once. A requested restart, a
	// failover, a drain, a repair and a certificate that expires first do not wait.
	// +optional
	RestartWindow *RestartWindowSpec `json:"restartWindow,omitempty"`
	// Seconds that a switchover can take. After it, the switchover is aborted.
	// +kubebuilder:default=60
	// +kubebuilder:validation:Minimum=10
	MaxSwitchoverDelaySeconds int32 `json:"maxSwitchoverDelaySeconds,omitempty"`
	// What happens when the primary's pod is told to stop, for example by a node drain.
	// +kubebuilder:default={}
	PreStopFailover PreStopFailoverSpec `json:"preStopFailover,omitempty"`
	// Service that routes to the primary. Its name is <group>-rw unless you set another one.
	// +kubebuilder:default={}
	// +kubebuilder:validation:XValidation:rule="!has(self.enabled) && !has(self.maxLagSeconds) && !has(self.fallback)",message="enabled, maxLagSeconds and fallback belong to readOnlyListener"
	Listener ServiceSpec `json:"listener,omitempty"`
	// Service that routes to the secondaries with readableSecondary whose databases receive the primary's changes.
	// Its name is <group>-ro unless you set another one.
	// +kubebuilder:default={}
	ReadOnlyListener ServiceSpec `json:"readOnlyListener,omitempty"`
	// Further Services for clients, for example a load balancer beside the Service inside the cluster. A Service is
	// deleted when its entry is removed.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=10
	AdditionalServices []AdditionalServiceSpec `json:"additionalServices,omitempty"`
}

// An Always On availability group of SQL Server: the same databases on several servers, one of which accepts
// writes.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=sqlag,categories=mssql
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Primary",type=string,JSONPath=`.status.primaryReplica`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.readyReplicas`
// +kubebuilder:printcolumn:name="Safe",type=string,JSONPath=`.status.safeTargets`
// +kubebuilder:printcolumn:name="Initialized",type=boolean,priority=1,JSONPath=`.status.initializationComplete`
// +kubebuilder:printcolumn:name="Reason",type=string,priority=1,JSONPath=`.status.reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Problems",type=string,JSONPath=`.status.conditions[?(@.type=="ProblemFound")].message`
// +kubebuilder:printcolumn:name="Verdict",type=string,JSONPath=`.status.diagnosis.verdict`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.size() <= 50",message="the name can have at most 50 characters: the names of its Services and other objects are longer, and Kubernetes allows 63"
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="the name must start with a letter and contain only a-z, 0-9 and -"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.listener.name) || !has(self.spec.readOnlyListener.name) || self.spec.listener.name != self.spec.readOnlyListener.name",message="listener and readOnlyListener must have different names"
// +kubebuilder:validation:XValidation:rule="(!has(self.spec.listener.name) || self.spec.listener.name != self.metadata.name) && (!has(self.spec.readOnlyListener.name) || self.spec.readOnlyListener.name != self.metadata.name)",message="a listener cannot have the group's own name: that is its headless Service"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.additionalServices) || self.spec.additionalServices.all(s, s.name != self.metadata.name && s.name != (has(self.spec.listener.name) ? self.spec.listener.name : self.metadata.name + '-rw') && s.name != (has(self.spec.readOnlyListener.name) ? self.spec.readOnlyListener.name : self.metadata.name + '-ro'))",message="additionalServices must have other names than the group, its listener and its readOnlyListener"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.spec.restoreFrom) || !has(oldSelf.spec.restoreFrom.follow) || !oldSelf.spec.restoreFrom.follow || has(self.spec.restoreFrom) || has(oldSelf.status) && has(oldSelf.status.restore) && (oldSelf.status.restore.phase == 'Skipped' || has(oldSelf.status.restore.standby) && has(oldSelf.status.restore.standby.opened))",message="restoreFrom cannot be removed from a standby: open it with kubectl mssql cutover first, or delete the resource"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.status) || !has(oldSelf.status.memory) || !has(oldSelf.status.memory.replicas) || [0,1,2,3,4,5,6,7,8].all(i, i < size(oldSelf.spec.replicas) || i >= size(self.spec.replicas) || i >= size(oldSelf.status.memory.replicas) || has(self.spec.replicas[i].edition) == has(oldSelf.status.memory.replicas[i].edition))",message="a replica that has not left the group yet cannot return with another edition: list it as it was, or first finish its removal with kubectl mssql scale and delete its PVC"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.preferredPrimaries) || self.spec.preferredPrimaries.all(p, p.matches('-[0-8]$') && (self.metadata.name.size() > 13 || p.substring(0, p.size() - 2) == self.metadata.name) && int(p.substring(p.size() - 1)) < self.spec.replicas.size())",message="preferredPrimaries may only name replicas of the group"
type SQLServerAvailabilityGroup struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Desired state of the availability group.
	Spec SQLServerAvailabilityGroupSpec `json:"spec"`
	// Observed state of the availability group, written by the operator.
	// +kubebuilder:default={"observedGeneration":-1}
	Status SQLServerAvailabilityGroupStatus `json:"status,omitempty"`
}

// SQLServerAvailabilityGroupList is a list of availability groups.
// +kubebuilder:object:root=true
type SQLServerAvailabilityGroupList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []SQLServerAvailabilityGroup `json:"items"`
}
