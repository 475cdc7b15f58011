package config

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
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
	// ViewToken is what a caller must present to read reports and plans. It is read again when the file changes.
	ViewToken string `json:"viewToken,omitempty"`
	// Group is the availability group's T-SQL name; empty for a standalone instance.
	Group string `json:"group,omitempty"`
	// IsClusterTypeExternal is true for CLUSTER_TYPE = EXTERNAL. Only such a group has leases.
	IsClusterTypeExternal bool `json:"external,omitempty"`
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
	// Commit is read again when the file changes.
	Commit Commit `json:"commit"`
	// ServerObjects is read again when the file changes.
	ServerObjects ServerObjects `json:"serverObjects,omitzero"`
	// RestoreTest is true for the temporary instance of a restore test.
	RestoreTest bool `json:"restoreTest,omitempty"`
	// ExpectsData is true for an instance that has run on its data volume. It must not start on an empty one.
	ExpectsData bool `json:"expectsData,omitempty"`
	// MovesOnNodeLoss is true for an instance that leaves a lost node. It is read again when the file changes.
	MovesOnNodeLoss bool `json:"moves,omitempty"`
	// IgnoredDatabases lists the databases that stay on one server, outside the group. It is read again
	// when the file changes.
	IgnoredDatabases []string `json:"ignoredDatabases,omitempty"`
	// Paused is true while the group or instance is paused. Failed health checks then kill no server, and encryption
	// takes no further step. It is read again when the file changes.
	Paused bool `json:"paused,omitempty"`
	// HealthCheckOff is true if failed health checks must not kill the server. It is read again when the file changes,
	// and is not a field of Health, because a change of Health restarts the pods.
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
	Renew            metav1.Duration `json:"renew"`
	Call             metav1.Duration `json:"call"`
	ProofValidity    metav1.Duration `json:"authority"`
	StatementTimeout metav1.Duration `json:"statement"`
	WriteLease       metav1.Duration `json:"lease"`
	ClockMargin      metav1.Duration `json:"margin"`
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

// Commit sets how many secondaries each commit waits for.
type Commit struct {
	// Required is true if the number of required secondaries must never be lowered. K is that number if
	// the user has set it, or -1.
	Required                    bool            `json:"required,omitempty"`
	ExplicitRequiredSecondaries int32           `json:"k"`
	RelaxAfter                  metav1.Duration `json:"relaxAfter"`
}

// ServerObjects sets how logins and jobs that differ from the primary's are handled. An empty value
// selects the default.
type ServerObjects struct {
	Logins string `json:"logins,omitempty"`
	Jobs   string `json:"jobs,omitempty"`
}

// NewTiming converts the resource's intervals and timeouts to the form in which the configuration file stores them.
func NewTiming(t v1alpha1.Timing) Timing {
	return Timing{
		Renew:            metav1.Duration{Duration: t.Renew},
		Call:             metav1.Duration{Duration: t.Call},
		ProofValidity:    metav1.Duration{Duration: t.A}, // validity of a proof of authority
		StatementTimeout: metav1.Duration{Duration: t.Q}, // statement timeout
		WriteLease:       metav1.Duration{Duration: t.L}, // write lease
		ClockMargin:      metav1.Duration{Duration: t.M}, // clock margin
	}
}

// toAPITiming converts the intervals and timeouts of the configuration file to the type of the API, which can validate
// them.
func (t Timing) toAPITiming() v1alpha1.Timing {
	return v1alpha1.Timing{
		Renew: t.Renew.Duration,
		Call:  t.Call.Duration,
		A:     t.ProofValidity.Duration,    // validity of a proof of authority
		Q:     t.StatementTimeout.Duration, // statement timeout
		L:     t.WriteLease.Duration,       // write lease
		M:     t.ClockMargin.Duration,      // clock margin
	}
}

// AG converts the intervals and timeouts of the configuration file to the type that the failover rules use.
func (t Timing) AG() ag.Timing {
	return ag.Timing{
		RenewInterval:    t.Renew.Duration,
		CallTimeout:      t.Call.Duration,
		ProofValidity:    t.ProofValidity.Duration,
		StatementTimeout: t.StatementTimeout.Duration,
		WriteLease:       t.WriteLease.Duration,
		ClockMargin:      t.ClockMargin.Duration,
	}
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

	encoded, err := json.MarshalIndent(file, "", "  ")
	if err != nil {
		return "", fmt.Errorf("encode %s: %w", Key, err)
	}

	return string(encoded) + "\n", nil
}

// Load reads and checks the file.
func Load(path string) (Config, error) { return new(Reloader).Load(path) }

// Parse decodes, fills in the defaults and validates. Unknown fields are
// accepted: a newer controller may write for an older manager during an upgrade.
func Parse(text []byte) (Config, error) {
	var cfg Config
	decoder := json.NewDecoder(bytes.NewReader(text))
	if err := decoder.Decode(&cfg); err != nil {
		return Config{}, err
	}

	cfg.applyDefaults()

	if err := cfg.Validate(); err != nil {
		return Config{}, err
	}

	return cfg, nil
}

// applyDefaults sets omitted fields to the defaults of the resource.
func (c *Config) applyDefaults() {
	if c.Timing == (Timing{}) {
		c.Timing = NewTiming(v1alpha1.TimingSpec{}.Effective())
	}

	setIfZero := func(field *metav1.Duration, value time.Duration) {
		if field.Duration == 0 {
			field.Duration = value
		}
	}
	setIfZero(&c.Health.Interval, 10*time.Second)
	setIfZero(&c.Health.Timeout, 15*time.Second)
	setIfZero(&c.PreStop.Timeout, 30*time.Second)
	setIfZero(&c.Commit.RelaxAfter, 15*time.Second)
	setIfZero(&c.StopTimeout, 60*time.Second)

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

	addProblem := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	switch c.Kind {
	case KindAvailabilityGroup:
		if c.Group == "" {
			addProblem("group is empty: an availability group needs its name in SQL Server")
		}

		if len(c.Replicas) == 0 {
			addProblem("replicas is empty")
		}

		if c.IsClusterTypeExternal && c.Lease == "" {
			addProblem("lease is empty: a group with clusterType EXTERNAL needs a Lease")
		}
	case KindInstance:
		if c.Lease != "" || c.Group != "" {
			addProblem("a standalone instance must not have a lease or a group")
		}
	default:
		addProblem("kind is %q; it must be %s or %s", c.Kind, KindAvailabilityGroup, KindInstance)
	}

	if c.Namespace == "" || c.Name == "" || c.UID == "" {
		addProblem("namespace, name and uid are required")
	}

	if !c.AcceptEULA {
		addProblem("acceptEULA is false: SQL Server starts only if you accept its license terms")
	}

	if c.Edition == "" {
		addProblem("edition is empty")
	}

	if !slices.Contains([]string{"system", "resource", "query_processing"}, c.Health.Threshold) {
		addProblem("health.threshold is %q; it must be system, resource or query_processing", c.Health.Threshold)
	}

	if c.Health.Timeout.Duration < 10*time.Second {
		addProblem("health.timeout is %s: sp_server_diagnostics takes about 5 s on a healthy server, "+
			"so the timeout must be at least 10s", c.Health.Timeout.Duration)
	}

	if c.MemoryLimitMB != 0 && c.MemoryLimitMB < 1000 {
		addProblem("memoryLimitMB is %d: SQL Server needs more memory to start", c.MemoryLimitMB)
	}

	for _, port := range []int32{c.Port, c.EndpointPort} {
		if port < 1 || port > 65535 {
			addProblem("port %d is not between 1 and 65535", port)
		}
	}

	if err := c.Timing.toAPITiming().Validate(); err != nil {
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
