package decide

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// isReachable reports whether the replica's SQL Server has reported its role and the state of the group. Like
// isPrimary and hasOtherRole, it is false for nil.
func isReachable(r *ag.Replica) bool {
	return r != nil && r.Local.Responded()
}

func isPrimary(r *ag.Replica) bool { return isReachable(r) && r.Local.Role == ag.RolePrimary }

// hasOtherRole reports whether the replica responds with a role other than PRIMARY. It is not the opposite of
// isPrimary: both are false for an unreachable replica.
func hasOtherRole(r *ag.Replica) bool { return isReachable(r) && r.Local.Role != ag.RolePrimary }

// allDatabasesOnline reports whether no database of the group on this replica has failed or is still recovering.
func allDatabasesOnline(r *ag.Replica) bool {
	return failedDatabase(r) == "" && recoveringDatabase(r) == ""
}

// failedDatabase returns the name of the first copy in a failed state, which recovery does not end (FG 3.9), or "".
func failedDatabase(r *ag.Replica) string {
	for _, d := range r.Local.Databases {
		switch d.State {
		case ag.DatabaseSuspect, ag.DatabaseRecoveryPending, ag.DatabaseEmergency, ag.DatabaseOffline:
			return d.Name
		case ag.DatabaseUnknown, ag.DatabaseOnline, ag.DatabaseRestoring, ag.DatabaseRecovering:
		}
	}

	return ""
}

// lostDatabase returns the name of the first copy in a state that only a person can repair, or "". The other states
// of failedDatabase can be transient while a new primary starts its databases.
func lostDatabase(r *ag.Replica) string {
	for _, d := range r.Local.Databases {
		if d.State == ag.DatabaseSuspect || d.State == ag.DatabaseEmergency {
			return d.Name
		}
	}

	return ""
}

// recoveringDatabase returns the name of the first copy that is still on its way to ONLINE, or "".
func recoveringDatabase(r *ag.Replica) string {
	for _, d := range r.Local.Databases {
		if d.State == ag.DatabaseRecovering || d.State == ag.DatabaseRestoring {
			return d.Name
		}
	}

	return ""
}

// unreachableText explains to people why a replica counts as not responding.
func unreachableText(r *ag.Replica) string {
	switch {
	case r == nil || (!r.Pod.Exists && r.Local.Reach != ag.ReachOK):
		return "there is no pod"
	case r.Local.Reach == ag.ReachOK && r.Local.Role == ag.RoleUnknown:
		return "it answers but does not say its role"
	case r.Local.RoleOnly():
		return "it responds, but has not reported the state of its databases in time"
	case r.Local.Reach == ag.ReachUnknown:
		return "it was not asked"
	case r.Local.Reach == ag.ReachOK:
		return "it responds, but its container has restarted since it got the Lease"
	}

	return "it does not respond (" + string(r.Local.Reach) + ")"
}

// runOf returns the replica's current run, that is, this lifetime of its SQL Server container. A run is identified by
// the pod's UID and by a random value of the instance manager, the nonce. The result is zero if the instance manager
// did not respond, or belongs to another pod than the observed one.
func runOf(replica *ag.Replica) ag.Run {
	manager := replica.Manager
	pod := replica.Pod

	isOfAnotherPod := manager.PodUID != "" && manager.PodUID != pod.UID

	if !hasKnownNonce(manager) || pod.UID == "" || isOfAnotherPod {
		return ag.Run{}
	}

	run := ag.Run{Replica: replica.Name, PodUID: pod.UID, Nonce: manager.Nonce, Node: pod.Node}

	// The boot IDs differ if the Node object is older than this boot, or if the manager reports none.
	if manager.BootID == pod.BootID {
		run.BootID = pod.BootID
	}

	if isContainerOfManager(replica) {
		run.ContainerID = pod.Container.ID
	}

	return run
}

// maxManagerStartDelay is the longest time between the start of a container and that of its manager, on a busy node.
const maxManagerStartDelay = 3 * second

// isContainerOfManager reports whether the pod's status certainly describes the container in which the responding
// instance manager runs. The status can be one restart old, and the exit of an earlier container must never count as
// the death of this run. So in doubt the result is false.
//
// All times are from the same node's clock, and the kubelet reports whole seconds.
func isContainerOfManager(replica *ag.Replica) bool {
	container := replica.Pod.Container
	isRunning := container.ID != "" && container.Running

	if !isRunning || container.StartedAt.IsZero() || replica.Manager.StartedAt.IsZero() {
		return false
	}

	managerStart := replica.Manager.StartedAt.Truncate(second)
	delay := managerStart.Sub(container.StartedAt)

	// The container did not start before the manager, so it is no earlier container. One second allows for rounding.
	if delay <= 0 {
		return delay >= -second
	}

	// A container that started in an earlier second than the manager may be an earlier container. But if it became
	// ready after the manager's start, both were running at once, and a pod has one container of a name at a time.
	return delay <= maxManagerStartDelay && replica.Pod.Ready && replica.Pod.ReadySince.After(managerStart)
}

// mayBeRun reports whether the replica may still be in this run (one lifetime of its container). Only a different pod
// or a different nonce of the instance manager rules that out, so an unreachable replica passes.
func mayBeRun(replica *ag.Replica, run ag.Run) bool {
	if replica == nil || run.IsEmpty() || replica.Name != run.Replica {
		return false
	}

	if replica.Pod.UID != "" && replica.Pod.UID != run.PodUID {
		return false
	}

	return !hasKnownNonce(replica.Manager) || replica.Manager.Nonce == run.Nonce
}

// isCertainlyRun reports whether the replica's pod and instance manager confirm that it is still in this run.
func isCertainlyRun(replica *ag.Replica, run ag.Run) bool {
	return mayBeRun(replica, run) && hasKnownNonce(replica.Manager) && replica.Pod.UID != ""
}

// hasKnownNonce reports whether the instance manager has responded with the nonce that identifies its run.
func hasKnownNonce(manager ag.ManagerStatus) bool {
	return manager.Reach == ag.ReachOK && manager.Nonce != ""
}

// leaseHolder returns the replica that the Lease names, or nil. The replica may have restarted since the grant.
func (v *view) leaseHolder() *ag.Replica {
	if v.authority.Holder.IsEmpty() {
		return nil
	}

	return v.snapshot.Find(v.authority.Holder.Replica)
}

// primaryState is what is known about the run that holds the Lease.
type primaryState int

const (
	holderNone        primaryState = iota // No run holds the Lease.
	holderWriting                         // The holder is PRIMARY.
	holderNotPrimary                      // The server in the holder's pod reports another role.
	holderDead                            // The holder is proven dead (R8).
	holderUnreachable                     // Nothing is known, so the holder may be writing.
)

// holderState returns what the snapshot tells about the run that holds the Lease.
func (v *view) holderState() primaryState {
	run := v.authority.Holder
	replica := v.leaseHolder()

	switch {
	case run.IsEmpty():
		return holderNone
	case mayBeRun(replica, run) && isPrimary(replica):
		return holderWriting
	case v.proofOfDeath(run) != "":
		return holderDead
	case mayBeRun(replica, run) && hasOtherRole(replica):
		return holderNotPrimary
	// The container has restarted, and the new server is not PRIMARY. It lacks the lock on the data volume, or the
	// holder would have been proven dead above.
	case hasOtherRole(replica) && replica.Pod.UID == run.PodUID:
		return holderNotPrimary
	}

	return holderUnreachable
}

// confirmedPrimary returns the replica that is PRIMARY and holds the Lease, or nil.
func (v *view) confirmedPrimary() *ag.Replica {
	if v.holderState() == holderWriting {
		return v.leaseHolder()
	}

	return nil
}

// primariesWithoutLease returns the replicas that report PRIMARY and do not hold the Lease.
func (v *view) primariesWithoutLease() []*ag.Replica {
	var primaries []*ag.Replica

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if isPrimary(replica) && !mayBeRun(replica, v.authority.Holder) {
			primaries = append(primaries, replica)
		}
	}

	return primaries
}

// policyOf returns the spec of the named replica, or nil.
func (v *view) policyOf(name string) *ag.ReplicaPolicy {
	for i := range v.policy.Replicas {
		if v.policy.Replicas[i].Name == name {
			return &v.policy.Replicas[i]
		}
	}

	return nil
}

// witnessReplica returns the configuration-only replica, or nil.
func (v *view) witnessReplica() *ag.Replica {
	for i := range v.snapshot.Replicas {
		if v.snapshot.Replicas[i].Mode == ag.ModeConfigurationOnly {
			return &v.snapshot.Replicas[i]
		}
	}

	return nil
}

// withName returns the list with the name added, unless the name is empty or in the list. It does not change list.
func withName(list []string, name string) []string {
	if name == "" || slices.Contains(list, name) {
		return list
	}

	return append(append([]string(nil), list...), name)
}

// withoutName returns a copy of the list without any occurrence of the name.
func withoutName(list []string, name string) []string {
	var out []string
	for _, x := range list {
		if x != name {
			out = append(out, x)
		}
	}

	return out
}

// isSameServer compares two names as SQL Server does, ignoring case.
func isSameServer(a, b string) bool { return strings.EqualFold(a, b) }
