package rotation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Responds reports whether the server responds and has an endpoint certificate, so that it can take part in a rotation.
func Responds(replica *ag.Replica) bool {
	return replica.Local.Reach == ag.ReachOK && replica.Local.EndpointCertificate != ""
}

// IdentifyServerRuns returns a text that identifies the present runs of the servers that respond. If the text changes
// after a certificate was prepared, a server may not trust that certificate, so it is prepared again.
func IdentifyServerRuns(snapshot ag.Snapshot) string {
	var runs []string
	for i := range snapshot.Replicas {
		if replica := &snapshot.Replicas[i]; Responds(replica) {
			runs = append(runs, replica.Name+"/"+replica.Manager.Nonce)
		}
	}

	return strings.Join(runs, " ")
}

func isConnected(replica *ag.Replica) bool {
	return replica.SeenByPrimary != nil && replica.SeenByPrimary.Connected
}

// isSynchronized reports whether the primary is connected to the replica, and shows all its copies as synchronized.
func isSynchronized(replica *ag.Replica) bool {
	isBehind := func(db ag.Database) bool { return db.Sync != ag.SyncSynchronized }
	return isConnected(replica) && !slices.ContainsFunc(replica.SeenByPrimary.Databases, isBehind)
}

// stablePrimary returns the only primary. It returns nil during a role change, while the primary is suspected of having
// failed, and if the primary does not hold the Lease of a group that has one.
func (in Input) stablePrimary() *ag.Replica {
	primaries := in.Snapshot.Primaries()
	if len(primaries) != 1 || in.isRoleChangePending() {
		return nil
	}

	if in.Policy.IsClusterTypeExternal && primaries[0] != in.Authority.Holder.Replica {
		return nil
	}

	return in.Snapshot.Find(primaries[0])
}

// isRoleChangePending reports whether an operation is in progress, or the primary is suspected of having failed.
func (in Input) isRoleChangePending() bool {
	return in.Authority.Operation != nil || in.Memory.PrimaryFailure != nil
}

// respondingSecondaries returns the replicas that respond and are not PRIMARY, the highest ordinal first.
func (in Input) respondingSecondaries() []*ag.Replica {
	var secondaries []*ag.Replica
	for i := range slices.Backward(in.Snapshot.Replicas) {
		replica := &in.Snapshot.Replicas[i]
		if Responds(replica) && replica.Local.Role != ag.RolePrimary {
			secondaries = append(secondaries, replica)
		}
	}

	return secondaries
}

// replicasDueForRenewal returns the replicas whose certificates are due, the primary last.
func (in Input) replicasDueForRenewal() []*ag.Replica {
	candidates := in.respondingSecondaries()
	for _, name := range in.Snapshot.Primaries() {
		candidates = append(candidates, in.Snapshot.Find(name))
	}

	return slices.DeleteFunc(candidates, func(replica *ag.Replica) bool {
		local := &replica.Local
		return !IsDue(local.EndpointCertificate, replica.Name, local.EndpointCertExpiry, in.Policy, in.Now)
	})
}

// isRenewalUrgent reports whether the replica's certificate expires so soon that its renewal no longer waits for a
// healthy group.
func (in Input) isRenewalUrgent(replica *ag.Replica) bool {
	expiry := replica.Local.EndpointCertExpiry
	return !expiry.IsZero() && expiry.Sub(in.Now) < urgentBeforeExpiry
}

func (in Input) isCertificateExpired(replica *ag.Replica) bool {
	expiry := replica.Local.EndpointCertExpiry
	return !expiry.IsZero() && !expiry.After(in.Now)
}

// whyGroupNotReady returns why the group is not healthy and idle enough for planned work, or "".
func (in Input) whyGroupNotReady() string {
	if in.stablePrimary() == nil {
		return "waiting for a primary"
	}

	for i := range in.Snapshot.Replicas {
		if why := in.whyReplicaNotReady(&in.Snapshot.Replicas[i]); why != "" {
			return why
		}
	}

	if in.Busy != "" {
		return "waiting for other work to finish: " + in.Busy
	}

	return ""
}

// whyReplicaNotReady returns why planned work on the group must wait for this replica, or "".
func (in Input) whyReplicaNotReady(replica *ag.Replica) string {
	switch {
	case replica.Fenced:
		return fmt.Sprintf("waiting for %s, which is fenced: %s",
			replica.Name, in.Policy.Commands().Unfence(replica.Name))
	case !Responds(replica) || replica.Manager.Reach != ag.ReachOK:
		return "waiting for " + replica.Name + " to respond"
	case replica.Pod.Terminating || replica.Manager.ServerState == ag.ServerStopping:
		return "waiting for " + replica.Name + " to restart"
	case replica.Local.Role == ag.RolePrimary:
		return ""
	case !isConnected(replica) || in.Memory.Recovery(replica.Name) != nil:
		return "waiting for " + replica.Name + " to follow the primary"
	}

	isBehind := !isSynchronized(replica) || slices.Contains(in.Authority.StaleReplicas, replica.Name)
	if replica.SeenByPrimary.Seeding || (replica.Mode == ag.ModeSynchronous && isBehind) {
		return "waiting for " + replica.Name + " to catch up"
	}

	return ""
}

// whyManagerTooOld returns a message, with the remedy, if an instance manager is too old to let a secondary step aside
// for a reconnect. Otherwise it returns "".
func (in Input) whyManagerTooOld() string {
	for i := range in.Snapshot.Replicas {
		message, hint := ag.OlderManager(&in.Snapshot.Replicas[i], ag.LevelDayTwo, in.Policy.Commands())
		if message != "" {
			return message + ", so commits must wait during a reconnect. To continue: " + hint
		}
	}

	return ""
}

// countSpareSecondaries returns how many more secondaries are synchronized than commits need, without counting the one
// named except. A negative result means that commits are blocked.
func (in Input) countSpareSecondaries(primary *ag.Replica, except string) int32 {
	var synchronized int32
	for _, secondary := range in.respondingSecondaries() {
		if secondary.Name != except && secondary.Mode == ag.ModeSynchronous && isSynchronized(secondary) {
			synchronized++
		}
	}

	return synchronized - primary.Local.RequiredToCommit
}

// canStepAside reports whether commits wait for the secondary, and the primary may continue without it for a while. In
// a group without a Lease, no instance manager maintains the commit rule, so none can allow that.
func (in Input) canStepAside(primary, secondary *ag.Replica) bool {
	if !in.Policy.IsClusterTypeExternal || secondary.Mode != ag.ModeSynchronous {
		return false
	}

	// If the policy insists on the required secondaries, the other secondaries must be enough.
	return !in.Policy.DurabilityIsRequired || in.countSpareSecondaries(primary, secondary.Name) >= 0
}

// chooseTestSecondary returns the connected secondary whose reconnect tests the certificate of the replica renewing, or
// nil. A secondary tests its own certificate. For the primary's, a secondary that no commit waits for is preferred.
func (in Input) chooseTestSecondary(primary, renewing *ag.Replica) *ag.Replica {
	var best *ag.Replica
	for _, secondary := range in.respondingSecondaries() {
		usesCertificate := renewing == primary || renewing == secondary
		if !isConnected(secondary) || !usesCertificate {
			continue
		}

		if best == nil || (best.Mode == ag.ModeSynchronous && secondary.Mode != ag.ModeSynchronous) {
			best = secondary
		}
	}

	return best
}

// connectError returns the primary's reason why a secondary is not connected.
func connectError(replica *ag.Replica) string {
	if replica.SeenByPrimary == nil || replica.SeenByPrimary.LastConnectError == 0 {
		return "SQL Server reports no error"
	}

	return fmt.Sprintf("error %d, %s", replica.SeenByPrimary.LastConnectError,
		cmp.Or(strings.TrimRight(replica.SeenByPrimary.LastConnectText, ". "), "no text"))
}
