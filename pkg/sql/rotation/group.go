package rotation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Responds reports whether the server can be asked about its certificates, and told of others.
func Responds(r *ag.Replica) bool {
	return r.Local.Reach == ag.ReachOK && r.Local.EndpointCertificate != ""
}

// Servers identifies the runs of the servers that respond. A certificate that was prepared for other runs
// is prepared again.
func Servers(s ag.Snapshot) string {
	var runs []string
	for i := range s.Replicas {
		if r := &s.Replicas[i]; Responds(r) {
			runs = append(runs, r.Name+"/"+r.Manager.Nonce)
		}
	}

	return strings.Join(runs, " ")
}

func isConnected(r *ag.Replica) bool { return r.Remote != nil && r.Remote.Connected }

func isSynchronized(r *ag.Replica) bool {
	return isConnected(r) &&
		!slices.ContainsFunc(r.Remote.Databases, func(d ag.Database) bool { return d.Sync != ag.SyncSynchronized })
}

// stablePrimary returns the only primary, or nil during a role change or a suspicion.
func (in Input) stablePrimary() *ag.Replica {
	names := in.Snapshot.Primaries()
	if len(names) != 1 ||
		in.Authority.Operation != nil ||
		in.Memory.PrimaryFailure != nil ||
		(in.Policy.External && names[0] != in.Authority.Holder.Replica) {
		return nil
	}

	return in.Snapshot.Find(names[0])
}

// respondingSecondaries returns the replicas that respond, without the primary, the highest ordinal first.
func (in Input) respondingSecondaries() []*ag.Replica {
	var all []*ag.Replica
	for i := range slices.Backward(in.Snapshot.Replicas) {
		if r := &in.Snapshot.Replicas[i]; Responds(r) && r.Local.Role != ag.RolePrimary {
			all = append(all, r)
		}
	}

	return all
}

// replicasDueForRenewal returns the replicas whose certificates are due, the primary last.
func (in Input) replicasDueForRenewal() []*ag.Replica {
	all := in.respondingSecondaries()
	for _, name := range in.Snapshot.Primaries() {
		all = append(all, in.Snapshot.Find(name))
	}

	return slices.DeleteFunc(all, func(r *ag.Replica) bool {
		return !Due(r.Local.EndpointCertificate, r.Name, r.Local.EndpointCertExpiry, in.Policy, in.Now)
	})
}

func (in Input) isRenewalUrgent(r *ag.Replica) bool {
	return !r.Local.EndpointCertExpiry.IsZero() && r.Local.EndpointCertExpiry.Sub(in.Now) < urgentBeforeExpiry
}

func (in Input) isCertificateExpired(r *ag.Replica) bool {
	return !r.Local.EndpointCertExpiry.IsZero() && !r.Local.EndpointCertExpiry.After(in.Now)
}

// whyGroupNotReady returns what the group lacks for planned work, or "".
func (in Input) whyGroupNotReady() string {
	if in.stablePrimary() == nil {
		return "waiting for a primary"
	}

	for i := range in.Snapshot.Replicas {
		r := &in.Snapshot.Replicas[i]
		switch {
		case r.Fenced:
			return fmt.Sprintf("waiting for %s, which is fenced: %s", r.Name, in.Policy.Commands().Unfence(r.Name))
		case !Responds(r) || r.Manager.Reach != ag.ReachOK:
			return "waiting for " + r.Name + " to respond"
		case r.Pod.Terminating || r.Manager.Server == ag.ServerStopping:
			return "waiting for " + r.Name + " to restart"
		case r.Local.Role == ag.RolePrimary:
		case !isConnected(r) || in.Memory.Recovery(r.Name) != nil:
			return "waiting for " + r.Name + " to follow the primary"
		case r.Remote.Seeding ||
			(r.Mode == ag.ModeSynchronous && (!isSynchronized(r) || slices.Contains(in.Authority.Stale, r.Name))):
			return "waiting for " + r.Name + " to catch up"
		}
	}

	if in.Busy != "" {
		return "waiting for other work to finish: " + in.Busy
	}

	return ""
}

// whyManagerTooOld names an instance manager that keeps a secondary from stepping aside, with the remedy, or returns "".
func (in Input) whyManagerTooOld() string {
	for i := range in.Snapshot.Replicas {
		if message, hint := ag.OlderManager(
			&in.Snapshot.Replicas[i], ag.LevelDayTwo, in.Policy.Commands(),
		); message != "" {
			return message + ", so commits must wait during a reconnect. To continue: " + hint
		}
	}

	return ""
}

// countSpareSecondaries returns the number of synchronized secondaries, without one, beyond those that commits need.
func (in Input) countSpareSecondaries(primary *ag.Replica, without string) int32 {
	n := -primary.Local.RequiredToCommit
	for _, r := range in.respondingSecondaries() {
		if r.Name != without && r.Mode == ag.ModeSynchronous && isSynchronized(r) {
			n++
		}
	}

	return n
}

// canStepAside reports whether commits wait for the secondary, and the primary can continue without it. A group without
// a Lease has no keeper that could allow it.
func (in Input) canStepAside(primary, r *ag.Replica) bool {
	return in.Policy.External && r.Mode == ag.ModeSynchronous && (!in.Policy.Required || in.countSpareSecondaries(primary, r.Name) >= 0)
}

// chooseTestSecondary returns the secondary whose reconnect tests the certificate of r: r itself, or for the primary one that no
// commit waits for, if there is one. It returns nil if none is connected.
func (in Input) chooseTestSecondary(primary, r *ag.Replica) *ag.Replica {
	var best *ag.Replica
	for _, x := range in.respondingSecondaries() {
		if isConnected(x) &&
			(r == primary || r == x) &&
			(best == nil || (best.Mode == ag.ModeSynchronous && x.Mode != ag.ModeSynchronous)) {
			best = x
		}
	}

	return best
}

// connectError returns the primary's reason why a secondary is not connected.
func connectError(r *ag.Replica) string {
	if r.Remote == nil || r.Remote.LastConnectError == 0 {
		return "SQL Server reports no error"
	}

	return fmt.Sprintf("error %d, %s", r.Remote.LastConnectError,
		cmp.Or(strings.TrimRight(r.Remote.LastConnectText, ". "), "no text"))
}
