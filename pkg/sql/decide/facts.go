package decide

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// isReachable: the replica answered about the group, and said its role.
func isReachable(r *ag.Replica) bool {
	return r != nil && r.Local.Answered()
}

func isPrimary(r *ag.Replica) bool { return isReachable(r) && r.Local.Role == ag.RolePrimary }

// hasOtherRole: it answered, and said another role. Not being reached is not that.
func hasOtherRole(r *ag.Replica) bool { return isReachable(r) && r.Local.Role != ag.RolePrimary }

// allDatabasesOnline: every database copy of the group on this replica is ONLINE.
func allDatabasesOnline(r *ag.Replica) bool {
	return badDatabase(r) == "" && recoveringDatabase(r) == ""
}

// badDatabase names the first copy in a state that does not end by itself (FG 3.9), or nothing.
func badDatabase(r *ag.Replica) string {
	for _, d := range r.Local.Databases {
		switch d.State {
		case ag.DatabaseSuspect, ag.DatabaseRecoveryPending, ag.DatabaseEmergency, ag.DatabaseOffline:
			return d.Name
		case ag.DatabaseUnknown, ag.DatabaseOnline, ag.DatabaseRestoring, ag.DatabaseRecovering:
		}
	}

	return ""
}

// lostDatabase names the first copy in a state that nothing but a person ends, or nothing. The
// other bad ones may pass by themselves while a new primary starts its databases.
func lostDatabase(r *ag.Replica) string {
	for _, d := range r.Local.Databases {
		if d.State == ag.DatabaseSuspect || d.State == ag.DatabaseEmergency {
			return d.Name
		}
	}

	return ""
}

// recoveringDatabase names the first copy that is still on its way to ONLINE, or nothing.
func recoveringDatabase(r *ag.Replica) string {
	for _, d := range r.Local.Databases {
		if d.State == ag.DatabaseRecovering || d.State == ag.DatabaseRestoring {
			return d.Name
		}
	}

	return ""
}

// why a replica does not answer, for people.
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

// runOf is the run that a grant to this replica would name; zero when its manager did not answer.
func runOf(r *ag.Replica) ag.Run {
	if r.Manager.Reach != ag.ReachOK || r.Manager.Nonce == "" || r.Pod.UID == "" ||
		(r.Manager.PodUID != "" && r.Manager.PodUID != r.Pod.UID) {
		return ag.Run{}
	}

	run := ag.Run{Replica: r.Name, PodUID: r.Pod.UID, Nonce: r.Manager.Nonce, Node: r.Pod.Node}
	if r.Manager.BootID == r.Pod.BootID {
		run.BootID = r.Pod.BootID // else the node's record is older than this boot, or the manager does not say
	}

	if isContainerOfManager(r) {
		run.ContainerID = r.Pod.Container.ID
	}

	return run
}

// maxManagerStartDelay is how long after its container a manager begins at the latest, on a busy node.
const maxManagerStartDelay = 3 * second

// isContainerOfManager tells whether the pod's status speaks of the container in which this
// run of the manager lives: it may be one restart old, and the end of an earlier container
// must never count as the end of this run. All times are of the same node's clock; the
// kubelet gives whole seconds. A container that began in an earlier second than the manager
// may be an earlier one: better no name than a wrong one. But where the kubelet saw it
// become ready in a later second than that in which the manager began, it was up while this
// run was, and a pod has one container of a name at a time.
func isContainerOfManager(r *ag.Replica) bool {
	c := r.Pod.Container
	if c.ID == "" || !c.Running || c.StartedAt.IsZero() || r.Manager.StartedAt.IsZero() {
		return false
	}

	began := r.Manager.StartedAt.Truncate(second)
	d := began.Sub(c.StartedAt)
	if d < -second {
		return false
	}

	return d <= 0 || (d <= maxManagerStartDelay && r.Pod.Ready && r.Pod.ReadySince.After(began))
}

// mayBeRun tells whether the replica, as seen now, may be the run: nothing known about it contradicts.
func mayBeRun(r *ag.Replica, run ag.Run) bool {
	if r == nil || run.Zero() || r.Name != run.Replica {
		return false
	}

	if r.Pod.UID != "" && r.Pod.UID != run.PodUID {
		return false
	}

	return r.Manager.Reach != ag.ReachOK || r.Manager.Nonce == "" || r.Manager.Nonce == run.Nonce
}

// isCertainlyRun tells whether it is that run: its manager says so.
func isCertainlyRun(r *ag.Replica, run ag.Run) bool {
	return mayBeRun(r, run) && r.Manager.Reach == ag.ReachOK && r.Manager.Nonce != "" && r.Pod.UID != ""
}

// leaseHolder is the replica that the Lease names, or nil.
func (v *view) leaseHolder() *ag.Replica {
	if v.authority.Holder.Zero() {
		return nil
	}

	return v.snapshot.Find(v.authority.Holder.Replica)
}

// primaryState of the Lease's holder, as far as it can be told.
type primaryState int

const (
	holderNone        primaryState = iota // no run holds the Lease
	holderWriting                         // that run is PRIMARY
	holderNotPrimary                      // its server answers, and is not PRIMARY, or it is another run
	holderDead                            // proof of death (R8)
	holderUnreachable                     // cannot tell
)

func (v *view) holderState() primaryState {
	h := v.leaseHolder()
	switch {
	case v.authority.Holder.Zero():
		return holderNone
	case h != nil && mayBeRun(h, v.authority.Holder) && isPrimary(h):
		return holderWriting
	case v.proofOfDeath(v.authority.Holder) != "":
		return holderDead
	case h != nil && mayBeRun(h, v.authority.Holder) && hasOtherRole(h):
		return holderNotPrimary
	case h != nil && hasOtherRole(h) && h.Pod.UID == v.authority.Holder.PodUID:
		// Another run of the same pod without the lock on the volume: it answers for the
		// server all the same, and that is not PRIMARY.
		return holderNotPrimary
	}

	return holderUnreachable
}

// confirmedPrimary is the replica that is PRIMARY and holds the Lease, or nil.
func (v *view) confirmedPrimary() *ag.Replica {
	if v.holderState() == holderWriting {
		return v.leaseHolder()
	}

	return nil
}

// primariesWithoutLease are the replicas that say PRIMARY and do not hold the Lease.
func (v *view) primariesWithoutLease() []*ag.Replica {
	var out []*ag.Replica
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if isPrimary(r) && !mayBeRun(r, v.authority.Holder) {
			out = append(out, r)
		}
	}

	return out
}

// policyOf is the spec of one replica, or nil.
func (v *view) policyOf(name string) *ag.ReplicaPolicy {
	for i := range v.policy.Replicas {
		if v.policy.Replicas[i].Name == name {
			return &v.policy.Replicas[i]
		}
	}

	return nil
}

func (v *view) witnessReplica() *ag.Replica {
	for i := range v.snapshot.Replicas {
		if v.snapshot.Replicas[i].Mode == ag.ModeConfigurationOnly {
			return &v.snapshot.Replicas[i]
		}
	}

	return nil
}

func contains(list []string, name string) bool {
	for _, x := range list {
		if x == name {
			return true
		}
	}

	return false
}

func withName(list []string, name string) []string {
	if name == "" || contains(list, name) {
		return list
	}

	return append(append([]string(nil), list...), name)
}

func withoutName(list []string, name string) []string {
	var out []string
	for _, x := range list {
		if x != name {
			out = append(out, x)
		}
	}

	return out
}

func isSameServer(a, b string) bool { return strings.EqualFold(a, b) }
