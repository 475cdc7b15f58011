package config

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Key is the key of the ConfigMap v1alpha1.ConfigMapName(name), and the file's name in the pod.
const Key = "instance.json"

// These are the values of Config.Kind.
const (
	KindAvailabilityGroup = "SQLServerAvailabilityGroup"
	KindInstance          = "SQLServerInstance"
)

// Config is the content of instance.json, which tells the instance manager about its resource. It is the same for all
// replicas of a group; values specific to a pod come from its environment (see Identity). The controller writes it. A
// change takes effect when the container restarts, unless the field says otherwise.
type Config struct {
	// Kind, Namespace, Name and UID identify the custom resource.
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	UID       string `json:"uid"`
	// Group is the availability group's T-SQL name; empty for a standalone instance.
	Group string `json:"group,omitempty"`
	// External is true for CLUSTER_TYPE = EXTERNAL. Only such a group has leases.
	External bool `json:"external,omitempty"`
	// Contained is true for a group that has its own master and msdb.
	Contained bool `json:"contained,omitempty"`
	// Lease is the name of the Lease that decides which replica may write. It is empty if there is none.
	Lease string `json:"lease,omitempty"`
	// Replicas lists the group's replicas by ordinal.
	Replicas []Replica `json:"replicas,omitempty"`

	Port         int32 `json:"port"`
	EndpointPort int32 `json:"endpointPort,omitempty"`

	// Edition is the value of MSSQL_PID.
	Edition string `json:"edition"`
	// AcceptEULA must be true: the user accepted Microsoft's licence terms in the resource.
	AcceptEULA bool `json:"acceptEULA"`
	// MemoryLimitMB is memory.memorylimitmb; 0 leaves SQL Server's own default.
	MemoryLimitMB int64 `json:"memoryLimitMB,omitempty"`
	// MSSQLConf holds the user's settings, with keys of the form section.key; see UsableSettings.
	MSSQLConf map[string]string `json:"mssqlConf,omitempty"`
	// ServerSettings is spec.serverSettings; see UsableOptions. It is read again when the file changes. It is nil only
	// if the operator is too old to know it.
	ServerSettings map[string]int32 `json:"serverSettings,omitzero"`

	Timing  Timing  `json:"timing"`
	Health  Health  `json:"health"`
	PreStop PreStop `json:"preStop"`
	Commit  Commit  `json:"commit"`
	// ServerObjects is read again when the file changes.
	ServerObjects ServerObjects `json:"serverObjects,omitzero"`
	// RestoreTest is true for the temporary instance of a restore test.
	RestoreTest bool `json:"restoreTest,omitempty"`
	// Moves is true for an instance that leaves a lost node. It is read again when the file changes.
	Moves bool `json:"moves,omitempty"`
	// IgnoredDatabases lists the databases that stay on one server, outside the group. It is read again
	// when the file changes.
	IgnoredDatabases []string `json:"ignoredDatabases,omitempty"`
	// Paused is true while the group is paused. Failed health checks then do not kill the primary, because the operator
	// promotes no replica. Encryption takes no further step, also on an instance. It is read again when
	// the file changes.
	Paused bool `json:"paused,omitempty"`
	// HealthCheckOff is true if failed health checks must not kill the primary. It is read again when the file changes,
	// and is no member of Health, whose changes restart the pods.
	HealthCheckOff bool `json:"healthCheckOff,omitempty"`
	// Backup is the policy for backups. Nil means the mode External. It is read again when the file changes.
	Backup *backup.Policy `json:"backup,omitempty"`
	// Encryption is nil unless databases or backups are to be encrypted. It is read again when the file changes.
	Encryption *ag.EncryptionPolicy `json:"encryption,omitempty"`
	// Volumes are the kinds in spec.storage.volumes; Options.Volumes has those that the pod mounts. It is read again
	// when the file changes.
	Volumes []v1alpha1.VolumeKind `json:"volumes,omitempty"`
	// MaxSizes has the limit in bytes of each volume that grows automatically. It is read again when the file changes.
	MaxSizes map[v1alpha1.VolumeKind]int64 `json:"maxSizes,omitempty"`
	// StopTimeout is how long a clean stop of sqlservr may take before it is killed.
	StopTimeout metav1.Duration `json:"stopTimeout"`
}

// Replica is the name and availability mode of one replica.
type Replica struct {
	Name string  `json:"name"`
	Mode ag.Mode `json:"mode"`
}

// Timing holds the intervals and timeouts of the Lease and the write lease.
type Timing struct {
	Renew metav1.Duration `json:"renew"`
	Call  metav1.Duration `json:"call"`
	A     metav1.Duration `json:"authority"`
	Q     metav1.Duration `json:"statement"`
	L     metav1.Duration `json:"lease"`
	M     metav1.Duration `json:"margin"`
}

// Health sets when failed health checks kill a primary.
type Health struct {
	// Threshold is system, resource or query_processing.
	Threshold string `json:"threshold"`
	// Interval is the time between two health checks. Timeout limits one check and must be at least 10 s, because a
	// check takes 5 s on a healthy server.
	Interval metav1.Duration `json:"interval"`
	Timeout  metav1.Duration `json:"timeout"`
	// Failures is the number of consecutive failed checks after which a primary is killed. 0 disables that.
	Failures int32 `json:"failures"`
}

// PreStop configures the switchover when the primary's pod is told to stop.
type PreStop struct {
	Enabled bool            `json:"enabled"`
	Timeout metav1.Duration `json:"timeout"`
}

// Commit is the policy of the commit rule: how many secondaries each commit waits for.
type Commit struct {
	// Required is true if the number of required secondaries must never be lowered. K is that number if
	// the user has set it, or -1.
	Required   bool            `json:"required,omitempty"`
	K          int32           `json:"k"`
	RelaxAfter metav1.Duration `json:"relaxAfter"`
}

// ServerObjects sets how logins and jobs that differ from the primary's are handled. An empty value
// selects the default.
type ServerObjects struct {
	Logins string `json:"logins,omitempty"`
	Jobs   string `json:"jobs,omitempty"`
}

// NewTiming converts the effective timing of the resource.
func NewTiming(t v1alpha1.Timing) Timing {
	d := func(d time.Duration) metav1.Duration { return metav1.Duration{Duration: d} }
	return Timing{Renew: d(t.Renew), Call: d(t.Call), A: d(t.A), Q: d(t.Q), L: d(t.L), M: d(t.M)}
}

// AG converts t to an ag.Timing.
func (t Timing) AG() ag.Timing {
	return ag.Timing{
		Renew: t.Renew.Duration,
		Call:  t.Call.Duration,
		A:     t.A.Duration,
		Q:     t.Q.Duration,
		L:     t.L.Duration,
		M:     t.M.Duration,
	}
}

// ForGroup returns the configuration for the replicas of a group. memoryLimitMB is derived from the pod's memory limit.
func ForGroup(g *v1alpha1.SQLServerAvailabilityGroup, memoryLimitMB int64) Config {
	c := configForServer(&g.Spec.ServerSpec, memoryLimitMB)
	c.Kind = KindAvailabilityGroup
	c.Namespace = g.Namespace
	c.Name = g.Name
	c.UID = string(g.UID)
	c.Group = g.TSQLName()

	c.Contained = g.Spec.Contained
	c.External = g.Spec.ClusterType != v1alpha1.ClusterTypeNone
	if c.External {
		c.Lease = v1alpha1.LeaseName(g.Name)
	}

	c.EndpointPort = g.Spec.EndpointPort
	for i, r := range g.Replicas() {
		c.Replicas = append(c.Replicas, Replica{Name: g.ReplicaName(i), Mode: modeOf(r.AvailabilityMode)})
	}

	f := g.Spec.AutomaticFailover
	c.Timing = NewTiming(f.Timing.Effective())
	c.Health = Health{
		Threshold: f.HealthThreshold,
		Interval:  secondsToDuration(f.HealthCheckIntervalSeconds),
		Timeout:   secondsToDuration(f.HealthCheckTimeoutSeconds),
		Failures:  f.HealthCheckFailures,
	}
	c.HealthCheckOff = f.HealthCheck == v1alpha1.HealthCheckDisabled
	p := g.Spec.PreStopFailover

	c.PreStop = PreStop{Enabled: p.Enabled == nil || *p.Enabled, Timeout: secondsToDuration(p.TimeoutSeconds)}
	c.Commit = Commit{
		Required:   g.Spec.Durability == v1alpha1.DurabilityRequired,
		K:          -1,
		RelaxAfter: secondsToDuration(g.Spec.RelaxAfterSeconds),
	}
	if k := g.Spec.RequiredSynchronizedSecondariesToCommit; k != nil {
		c.Commit.K = *k
		c.Commit.Required = true
	}

	c.IgnoredDatabases, c.Encryption = g.Spec.IgnoredDatabases, EncryptionOf(server.Of(g))
	if o := g.Spec.ServerObjects; o != nil {
		c.ServerObjects = ServerObjects{Logins: string(o.Logins), Jobs: string(o.Jobs)}
	}

	c.applyDefaults()

	return c
}

// ForInstance returns the configuration for a standalone instance.
func ForInstance(i *v1alpha1.SQLServerInstance, memoryLimitMB int64) Config {
	c := configForServer(&i.Spec.ServerSpec, memoryLimitMB)
	c.Kind = KindInstance
	c.Namespace = i.Namespace
	c.Name = i.Name
	c.UID = string(i.UID)
	c.Commit.K, c.RestoreTest, c.Moves = -1, i.IsRestoreTest(), i.Spec.NodeLoss.Moves()
	c.Encryption = EncryptionOf(server.Of(i))
	c.applyDefaults()

	return c
}

func configForServer(s *v1alpha1.ServerSpec, memoryLimitMB int64) Config {
	settings, _ := UsableSettings(s.MSSQLConf)

	var volumes []v1alpha1.VolumeKind
	var limits map[v1alpha1.VolumeKind]int64
	for _, v := range s.Storage.AllVolumes() {
		if v.Kind != v1alpha1.VolumeData {
			volumes = append(volumes, v.Kind)
		}

		if v.MaxSize != nil {
			if limits == nil {
				limits = map[v1alpha1.VolumeKind]int64{}
			}

			limits[v.Kind] = v.MaxSize.Value()
		}
	}

	options := map[string]int32{}
	maps.Copy(options, s.ServerSettings)

	return Config{
		ServerSettings: options,

		Volumes:       volumes,
		MaxSizes:      limits,
		Port:          s.Port,
		Edition:       string(s.Edition),
		AcceptEULA:    s.AcceptEula == "Y",
		MemoryLimitMB: memoryLimitMB,
		MSSQLConf:     settings,
		StopTimeout:   metav1.Duration{Duration: time.Duration(s.TerminationGracePeriodSeconds) * time.Second},
	}
}

func secondsToDuration(n int32) metav1.Duration {
	return metav1.Duration{Duration: time.Duration(n) * time.Second}
}

func modeOf(m v1alpha1.AvailabilityMode) ag.Mode {
	switch m {
	case v1alpha1.AsynchronousCommit:
		return ag.ModeAsynchronous
	case v1alpha1.ConfigurationOnly:
		return ag.ModeConfigurationOnly
	case v1alpha1.SynchronousCommit, "":
		return ag.ModeSynchronous
	}

	return ag.ModeUnknown
}

// Encode returns the JSON text for the ConfigMap, with a trailing newline. Equal configurations give equal text.
func (c Config) Encode() (string, error) {
	b, err := json.MarshalIndent(c, "", "  ")
	if err != nil {
		return "", fmt.Errorf("encode %s: %w", Key, err)
	}

	return string(b) + "\n", nil
}

// WithPaused returns the text of instance.json with paused set to true. It preserves all other members,
// including unknown ones.
func WithPaused(text string) (string, error) {
	file := map[string]json.RawMessage{}
	if err := json.Unmarshal([]byte(text), &file); err != nil {
		return "", fmt.Errorf("read %s: %w", Key, err)
	}

	if file == nil {
		return "", fmt.Errorf("read %s: it is empty", Key)
	}

	file["paused"] = json.RawMessage("true")

	b, err := json.MarshalIndent(file, "", "  ")
	if err != nil {
		return "", fmt.Errorf("encode %s: %w", Key, err)
	}

	return string(b) + "\n", nil
}

// Load reads and checks the file.
func Load(path string) (Config, error) { return new(Reloader).Load(path) }

// Parse decodes, fills in the defaults and validates. Unknown fields are
// accepted: a newer controller may write for an older manager during an upgrade.
func Parse(b []byte) (Config, error) {
	var c Config
	dec := json.NewDecoder(bytes.NewReader(b))
	if err := dec.Decode(&c); err != nil {
		return Config{}, err
	}

	c.applyDefaults()

	if err := c.Validate(); err != nil {
		return Config{}, err
	}

	return c, nil
}

// applyDefaults sets omitted fields to the defaults of the resource.
func (c *Config) applyDefaults() {
	if c.Timing == (Timing{}) {
		c.Timing = NewTiming(v1alpha1.TimingSpec{}.Effective())
	}

	def := func(d *metav1.Duration, v time.Duration) {
		if d.Duration == 0 {
			d.Duration = v
		}
	}
	def(&c.Health.Interval, 10*time.Second)
	def(&c.Health.Timeout, 15*time.Second)
	def(&c.PreStop.Timeout, 30*time.Second)
	def(&c.Commit.RelaxAfter, 15*time.Second)
	def(&c.StopTimeout, 60*time.Second)

	if c.Health.Threshold == "" {
		c.Health.Threshold = "system"
	}

	if c.Port == 0 {
		c.Port = v1alpha1.PortTDS
	}

	if c.EndpointPort == 0 {
		c.EndpointPort = v1alpha1.PortEndpoint
	}
}

// Validate returns all problems of the configuration.
func (c Config) Validate() error {
	var errs []error

	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	switch c.Kind {
	case KindAvailabilityGroup:
		if c.Group == "" {
			bad("group is empty: an availability group needs its name in SQL Server")
		}

		if len(c.Replicas) == 0 {
			bad("replicas is empty")
		}

		if c.External && c.Lease == "" {
			bad("lease is empty: a group with clusterType EXTERNAL needs a Lease")
		}
	case KindInstance:
		if c.Lease != "" || c.Group != "" {
			bad("a standalone instance must not have a lease or a group")
		}
	default:
		bad("kind is %q; it must be %s or %s", c.Kind, KindAvailabilityGroup, KindInstance)
	}

	if c.Namespace == "" || c.Name == "" || c.UID == "" {
		bad("namespace, name and uid are required")
	}

	if !c.AcceptEULA {
		bad("acceptEULA is false: SQL Server starts only if you accept its license terms")
	}

	if c.Edition == "" {
		bad("edition is empty")
	}

	if !slices.Contains([]string{"system", "resource", "query_processing"}, c.Health.Threshold) {
		bad("health.threshold is %q; it must be system, resource or query_processing", c.Health.Threshold)
	}

	if c.Health.Timeout.Duration < 10*time.Second {
		bad("health.timeout is %s: sp_server_diagnostics takes about 5 s on a healthy server, "+
			"so the timeout must be at least 10s", c.Health.Timeout.Duration)
	}

	if c.MemoryLimitMB != 0 && c.MemoryLimitMB < 1000 {
		bad("memoryLimitMB is %d: SQL Server needs more memory to start", c.MemoryLimitMB)
	}

	for _, p := range []int32{c.Port, c.EndpointPort} {
		if p < 1 || p > 65535 {
			bad("port %d is not between 1 and 65535", p)
		}
	}

	if err := v1alpha1.Timing(c.Timing.AG()).Validate(); err != nil {
		errs = append(errs, err)
	}

	for key, value := range c.MSSQLConf {
		if err := validateSetting(key, value); err != nil {
			errs = append(errs, err)
		}
	}

	slices.SortFunc(errs, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })

	return errors.Join(errs...)
}

// ReplicaNames lists the replicas by ordinal.
func (c Config) ReplicaNames() []string {
	names := make([]string, len(c.Replicas))
	for i, r := range c.Replicas {
		names[i] = r.Name
	}

	return names
}

// ManagerAddress returns the address of a replica's instance manager.
func (c Config) ManagerAddress(replica string) string {
	return c.Address(replica, v1alpha1.PortManager)
}

// Address returns a replica's stable DNS name with the port.
func (c Config) Address(replica string, port int32) string {
	return fmt.Sprintf("%s.%s.%s.svc:%d", replica, c.Name, c.Namespace, port)
}

// Identity identifies one pod. Its values come from the downward API.
type Identity struct {
	Pod, Namespace, UID, IP, Node string
}

// IdentityFromEnv reads POD_NAME, POD_NAMESPACE, POD_UID, POD_IP and NODE_NAME.
func IdentityFromEnv(getenv func(string) string) (Identity, error) {
	id := Identity{
		Pod:       getenv("POD_NAME"),
		Namespace: getenv("POD_NAMESPACE"),
		UID:       getenv("POD_UID"),
		IP:        getenv("POD_IP"),
		Node:      getenv("NODE_NAME"),
	}
	var missing []string
	if id.Pod == "" {
		missing = append(missing, "POD_NAME")
	}

	if id.Namespace == "" {
		missing = append(missing, "POD_NAMESPACE")
	}

	if id.UID == "" {
		missing = append(missing, "POD_UID")
	}

	if len(missing) > 0 {
		return Identity{}, fmt.Errorf("environment: %s not set: the pod must pass them by the downward API",
			strings.Join(missing, ", "))
	}

	return id, nil
}
