package v1alpha1

import (
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// ReplicaName is the name of the replica, pod and server with this ordinal.
func (g *SQLServerAvailabilityGroup) ReplicaName(ordinal int) string {
	return GroupReplicaName(g.Name, ordinal)
}

// GroupReplicaName returns the name of the replica with this ordinal in the group of that name.
func GroupReplicaName(group string, ordinal int) string {
	return fmt.Sprintf("%s-%d", ReplicaPrefix(group), ordinal)
}

// ReplicaPrefix returns what the names of a group's replicas begin with. That is the group's name if it leaves room
// for "-0" in a host name, and otherwise its beginning and a hash. Volumes are found by it, so it must never change.
func ReplicaPrefix(group string) string {
	const (
		maxPrefix  = MaxHostName - len("-0")
		hashLength = 6
	)

	if len(group) <= maxPrefix {
		return group
	}

	sum := sha256.Sum256([]byte(group))
	hash := strings.ToLower(base32.StdEncoding.EncodeToString(sum[:]))[:hashLength]

	return strings.TrimRight(group[:maxPrefix-hashLength-1], "-") + "-" + hash
}

// ReplicaNames returns the names of the group's replicas, by ordinal.
func (g *SQLServerAvailabilityGroup) ReplicaNames() []string {
	names := make([]string, len(g.Replicas()))
	for i := range names {
		names[i] = g.ReplicaName(i)
	}

	return names
}

// ReplicaName is the pod's name.
func (i *SQLServerInstance) ReplicaName() string { return i.Name + "-0" }

// ServiceName is the Service that clients connect to.
func (i *SQLServerInstance) ServiceName() string {
	if i.Spec.Service.Name != "" {
		return i.Spec.Service.Name
	}

	return i.Name + "-client"
}

// MaxHostName is the longest host name that SQL Server takes.
const MaxHostName = 15

// HostName returns the host name of a replica's pod, which becomes @@SERVERNAME. It is the replica's name, or, if that
// is too long for SQL Server, the start of the name and a digest. Only standalone instances can have such long names,
// because those of a group's replicas are short already.
func HostName(replica string) string {
	if len(replica) <= MaxHostName {
		return replica
	}

	sum := sha256.Sum256([]byte(replica))
	const digits = 6

	return strings.TrimRight(replica[:MaxHostName-digits-1], "-") + "-" + hex.EncodeToString(sum[:])[:digits]
}

// TSQLName is the group's name in T-SQL.
func (g *SQLServerAvailabilityGroup) TSQLName() string {
	if g.Spec.AGName != "" {
		return g.Spec.AGName
	}

	return strings.ReplaceAll(g.Name, "-", "_")
}

// ListenerName returns the name of the read-write Service.
func (g *SQLServerAvailabilityGroup) ListenerName() string {
	if g.Spec.Listener.Name != "" {
		return g.Spec.Listener.Name
	}

	return g.Name + "-rw"
}

// ReadOnlyListenerName returns the name of the read-only Service.
func (g *SQLServerAvailabilityGroup) ReadOnlyListenerName() string {
	if g.Spec.ReadOnlyListener.Name != "" {
		return g.Spec.ReadOnlyListener.Name
	}

	return g.Name + "-ro"
}

// ReadOnlyListenerEnabled reports whether the group has a read-only Service, which is the default.
func (g *SQLServerAvailabilityGroup) ReadOnlyListenerEnabled() bool {
	enabled := g.Spec.ReadOnlyListener.Enabled
	return enabled == nil || *enabled
}

// SAPasswordSecret returns the Secret and key that hold the sa password: those in the spec, or else those that the
// operator generates for the group or instance.
func (s *ServerSpec) SAPasswordSecret(resourceName string) (name, key string) {
	if s.SAPasswordSecretRef != nil {
		return s.SAPasswordSecretRef.Name, s.SAPasswordSecretRef.Key
	}

	return DefaultSAPasswordSecretName(resourceName), SAPasswordKey
}

// MemoryLimitMB returns SQL Server's setting memory.memorylimitmb, which follows from the container's memory limit. It
// returns 0 if the container has no limit, even with a memory request: SQL Server may then use the node's memory.
func (s *ServerSpec) MemoryLimitMB() int64 {
	limit, ok := s.Resources.Limits[corev1.ResourceMemory]
	if !ok {
		return 0
	}

	return ServerMemoryMB(limit.Value())
}

// ServerMemoryMB returns how many MiB SQL Server may use in a container with the given memory limit. That is 80%, SQL
// Server's own default, or less if the instance manager in the same container would not have 128 MiB left.
func ServerMemoryMB(limitBytes int64) int64 {
	const instanceManagerMiB = 128

	limitMiB := limitBytes / (1 << 20)

	return min(limitMiB*8/10, limitMiB-instanceManagerMiB)
}

// AutomaticFailoverEnabled reports whether automatic failover is on. It is on by default, and never with the cluster
// type NONE.
func (g *SQLServerAvailabilityGroup) AutomaticFailoverEnabled() bool {
	enabled := g.Spec.AutomaticFailover.Enabled
	return g.Spec.ClusterType != ClusterTypeNone && (enabled == nil || *enabled)
}

// RestartsInPlace returns why no other replica takes over when the primary's pod is replaced, or "" if one does.
// Without a takeover, writes stop until SQL Server has restarted. The text names the setting that causes this.
func (g *SQLServerAvailabilityGroup) RestartsInPlace(primary string) string {
	preStopFailover := g.Spec.PreStopFailover.Enabled
	isPreStopFailoverOff := preStopFailover != nil && !*preStopFailover

	switch {
	case g.Spec.ClusterType == ClusterTypeNone:
		return "spec.clusterType is NONE"
	case isPreStopFailoverOff && !g.AutomaticFailoverEnabled():
		return "preStopFailover and automaticFailover are off"
	}

	for i, replica := range g.Replicas() {
		if g.ReplicaName(i) != primary && isSynchronous(replica) && replica.FailoverMode != FailoverManual {
			return ""
		}
	}

	return "no other replica has availabilityMode SynchronousCommit and failoverMode Automatic"
}

// SynchronousReplica returns the first synchronous replica other than the primary, or "" if there is none. A switchover
// to such a replica loses no data.
func (g *SQLServerAvailabilityGroup) SynchronousReplica(primary string) string {
	for i, replica := range g.Replicas() {
		if g.ReplicaName(i) != primary && isSynchronous(replica) {
			return g.ReplicaName(i)
		}
	}

	return ""
}

// isSynchronous reports whether a replica has the mode SynchronousCommit, which is the default.
func isSynchronous(replica AGReplicaSpec) bool {
	return replica.AvailabilityMode == SynchronousCommit || replica.AvailabilityMode == ""
}

// Timing are the effective numbers of the write lease (docs/internals/failover.md).
type Timing struct {
	Renew, Call, A, Q, L, M time.Duration
}

// D returns the failover wait: the time after which an unreachable primary can no longer write. It is the sum of how
// long a proof of authority is valid (A), the timeout of a statement (Q), the write lease (L) and a margin (M).
func (t Timing) D() time.Duration { return t.A + t.Q + t.L + t.M }

// Effective returns the timing of the spec's profile, overridden by the values that the spec sets itself.
func (s TimingSpec) Effective() Timing {
	// This is the profile Balanced. Renew is the interval between renewals of the Lease, and Call the timeout of one. A
	// is how long a proof of authority is valid, Q the timeout of a statement, L the write lease, and M a margin.
	timing := Timing{
		Renew: 2 * time.Second,
		Call:  1500 * time.Millisecond,
		A:     5500 * time.Millisecond,
		Q:     2 * time.Second,
		L:     15 * time.Second,
		M:     1500 * time.Millisecond,
	}
	switch s.Profile {
	case TimingFast:
		timing.Renew = 1500 * time.Millisecond
		timing.Call = time.Second
		timing.A = 4 * time.Second
		timing.Q = 2 * time.Second
		timing.L = 10 * time.Second
		timing.M = time.Second
	case TimingTolerant:
		timing.A = 6 * time.Second
		timing.Q = 3 * time.Second
		timing.L = 30 * time.Second
		timing.M = 2 * time.Second
	case TimingBalanced, "":
	}

	override := func(field *time.Duration, value *int32, unit time.Duration) {
		if value != nil {
			*field = time.Duration(*value) * unit
		}
	}
	override(&timing.Renew, s.RenewSeconds, time.Second)
	override(&timing.A, s.AuthoritySeconds, time.Second)
	override(&timing.Q, s.StatementSeconds, time.Second)
	override(&timing.L, s.LeaseSeconds, time.Second)
	override(&timing.M, s.MarginMilliseconds, time.Millisecond)

	// A renewal must time out before the next one begins.
	if timing.Call >= timing.Renew {
		timing.Call = timing.Renew * 3 / 4
	}

	return timing
}

// Validate checks that the durations fit together. The CRD checks the same, but only when they change. Renew is the
// interval between renewals of the Lease, and Call is the timeout of one. The error messages name the spec's field for
// each of the other durations.
func (t Timing) Validate() error {
	switch {
	case t.Call >= t.Renew:
		return fmt.Errorf("timing: the timeout of a Lease renewal (%s) must be shorter than renewSeconds (%s)",
			t.Call, t.Renew)
	case t.A < 2*t.Renew+t.Call:
		return fmt.Errorf("timing: authoritySeconds (%s) must be at least twice renewSeconds plus the timeout of a "+
			"Lease renewal (%s)", t.A, 2*t.Renew+t.Call)
	case t.L < 3*t.Renew:
		return fmt.Errorf("timing: leaseSeconds (%s) must be at least three times renewSeconds (%s)", t.L, 3*t.Renew)
	case t.M*25 < t.A+t.Q+t.L:
		return fmt.Errorf("timing: marginMilliseconds (%s) must be at least 4%% of authoritySeconds, "+
			"statementSeconds and leaseSeconds together (%s)", t.M, t.A+t.Q+t.L)
	}

	return nil
}
