package v1alpha1

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// ReplicaName is the name of the replica, pod and server with this ordinal.
func (g *SQLServerAvailabilityGroup) ReplicaName(ordinal int) string {
	return fmt.Sprintf("%s-%d", g.Name, ordinal)
}

// ReplicaNames lists the names of Replicas.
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
// because they are refused for an availability group.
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
	on := g.Spec.ReadOnlyListener.Enabled
	return on == nil || *on
}

// SAPasswordSecret names the Secret and key of the sa password.
func (s *ServerSpec) SAPasswordSecret(owner string) (name, key string) {
	if s.SAPasswordSecretRef != nil {
		return s.SAPasswordSecretRef.Name, s.SAPasswordSecretRef.Key
	}

	return DefaultSAPasswordSecretName(owner), SAPasswordKey
}

// MemoryLimitMB returns the setting memory.memorylimitmb for the container's memory limit; see [ServerMemoryMB]. It
// returns 0 without a limit, even if there is a request, because the node's memory is then the limit.
func (s *ServerSpec) MemoryLimitMB() int64 {
	limit, ok := s.Resources.Limits[corev1.ResourceMemory]
	if !ok {
		return 0
	}

	return ServerMemoryMB(limit.Value())
}

// ServerMemoryMB returns the MiB that SQL Server may use of a container's limit in bytes. That is 80 %, as SQL Server
// itself would take, but it always leaves 128 MiB for the instance manager in the same container.
func ServerMemoryMB(limit int64) int64 {
	const instanceManagerMiB = 128

	limitMiB := limit / (1 << 20)

	return min(limitMiB*8/10, limitMiB-instanceManagerMiB)
}

// AutomaticFailoverEnabled reports whether automatic failover is on. It is on by default, and never with the cluster
// type NONE.
func (g *SQLServerAvailabilityGroup) AutomaticFailoverEnabled() bool {
	on := g.Spec.AutomaticFailover.Enabled
	return g.Spec.ClusterType != ClusterTypeNone && (on == nil || *on)
}

// RestartsInPlace says which setting keeps the operator from moving the primary when the pod of this
// replica is replaced, so that writes stop until SQL Server has restarted. It is empty if another
// replica takes over.
func (g *SQLServerAvailabilityGroup) RestartsInPlace(primary string) string {
	handover := g.Spec.PreStopFailover.Enabled
	switch {
	case g.Spec.ClusterType == ClusterTypeNone:
		return "spec.clusterType is NONE"
	case handover != nil && !*handover && !g.AutomaticFailoverEnabled():
		return "preStopFailover and automaticFailover are off"
	}

	for i, r := range g.Replicas() {
		if g.ReplicaName(i) != primary && isSynchronous(r) && r.FailoverMode != FailoverManual {
			return ""
		}
	}

	return "no other replica has availabilityMode SynchronousCommit and failoverMode Automatic"
}

// SynchronousReplica is the first replica, other than the primary, to which a person can move the
// primary without data loss; empty when there is none.
func (g *SQLServerAvailabilityGroup) SynchronousReplica(primary string) string {
	for i, r := range g.Replicas() {
		if g.ReplicaName(i) != primary && isSynchronous(r) {
			return g.ReplicaName(i)
		}
	}

	return ""
}

func isSynchronous(r AGReplicaSpec) bool {
	return r.AvailabilityMode == SynchronousCommit || r.AvailabilityMode == ""
}

// Timing are the effective numbers of the write lease (docs/internals/failover.md).
type Timing struct {
	Renew, Call, A, Q, L, M time.Duration
}

// D returns how long to wait until an unreachable primary can no longer write: the sum of its authority (A), the
// timeout of a statement (Q), SQL Server's lease (L) and a margin (M).
func (t Timing) D() time.Duration { return t.A + t.Q + t.L + t.M }

// Effective fills what the spec leaves out from the profile.
func (s TimingSpec) Effective() Timing {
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

	if timing.Call >= timing.Renew {
		timing.Call = timing.Renew * 3 / 4
	}

	return timing
}

// Validate checks that the numbers fit together. The CRD does the same, but only when they change.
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
