package group

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file chooses the pods that cannot wait for a healthy group, because the group needs their replacement to become
// healthy. Deleting a pod is as safe as a crash, and none is deleted whose server may be taking writes.

const (
	// roleChangeTime is how long an outage must have lasted before it is more than an ordinary role change.
	roleChangeTime = 15 * time.Second
	// failoverPatience is how long a group may try to get a primary with its outdated settings.
	failoverPatience = 3 * time.Minute
)

// podWithRejectedCertificate returns a pod whose server the operator cannot verify, and whose successor gets another
// certificate, or nil. Such a server takes no order, so without a primary these pods do not wait for each other.
func podWithRejectedCertificate(facts status.GroupFacts, outdated []string) *corev1.Pod {
	isDown := hasLackedPrimaryFor(facts, roleChangeTime)

	for _, replica := range replicasThatTakeNoWrites(facts, outdated) {
		isRejected := slices.Contains(facts.Scope.Expiries.Rejected, replica.Name)
		if isRejected && (isDown || canPrimarySpare(facts, replica)) {
			return facts.Scope.Pods[replica.Name]
		}
	}

	return nil
}

// podToEndOutage returns the next pod to replace in a group that gets no primary although all its pods run, or nil.
// The change that waits for a primary may be the cure. A missing or fenced replica explains the outage better.
func podToEndOutage(facts status.GroupFacts, outdated []string) *corev1.Pod {
	if !hasLackedPrimaryFor(facts, failoverPatience) || facts.Scope.Trial.Failure != "" {
		return nil
	}

	for i := range facts.Report.Snapshot.Replicas {
		replica := &facts.Report.Snapshot.Replicas[i]
		if !hasRespondingManager(facts, replica) || replica.Fenced {
			return nil
		}

		if facts.Now.Sub(facts.Scope.Pods[replica.Name].CreationTimestamp.Time) < newServerPatience {
			return nil
		}
	}

	if candidates := replicasThatTakeNoWrites(facts, outdated); len(candidates) > 0 {
		return facts.Scope.Pods[candidates[0].Name]
	}

	return nil
}

// hasLackedPrimaryFor reports whether no server is PRIMARY, and writes have been down for this long.
func hasLackedPrimaryFor(facts status.GroupFacts, period time.Duration) bool {
	outage := facts.Group.Status.OngoingOutage()
	hasLasted := outage != nil && facts.Now.Sub(outage.StartedAt.Time) >= period

	return hasLasted && facts.Report.Writes().State == ag.WritesNoPrimary && len(facts.Report.Snapshot.Primaries()) == 0
}

// replicasThatTakeNoWrites returns those of the named replicas whose running pods certainly take no writes. The last
// primary comes first, because an election needs no other replica once that one is back. The result is empty during an
// upgrade to a newer major version, which keeps its order.
func replicasThatTakeNoWrites(facts status.GroupFacts, names []string) (replicas []*ag.Replica) {
	if facts.Scope.Image.Image.Previous != "" {
		return nil
	}

	for _, name := range names {
		replica := facts.Report.Snapshot.Find(name)

		switch {
		case replica == nil || !hasRespondingManager(facts, replica) || mayTakeWrites(facts, replica):
		case name == facts.Report.Authority.LastPrimary:
			replicas = slices.Insert(replicas, 0, replica)
		default:
			replicas = append(replicas, replica)
		}
	}

	return replicas
}

// hasRespondingManager reports whether the replica has a pod that is not stopping, and the engine has a response from
// the instance manager of that very pod.
func hasRespondingManager(facts status.GroupFacts, replica *ag.Replica) bool {
	pod := facts.Scope.Pods[replica.Name]

	return pod != nil && pod.DeletionTimestamp == nil &&
		replica.Manager.Reach == ag.ReachOK && replica.Manager.PodUID == string(pod.UID)
}

// mayTakeWrites reports whether nothing shows that the replica's server is not PRIMARY. Its manager must respond.
func mayTakeWrites(facts status.GroupFacts, replica *ag.Replica) bool {
	lease := facts.Report.Authority

	switch {
	case !lease.Exists && len(facts.Report.Snapshot.Primaries()) == 0:
		return true // Without the Lease, a restart can also make an old primary outrank its successor (R23).
	case replica.Local.Responded():
		return replica.Local.Role == ag.RolePrimary
	case replica.SeenByPrimary != nil && replica.SeenByPrimary.Connected:
		return false
	case !lease.Exists || !facts.Report.Policy.IsClusterTypeExternal:
		return true
	}

	// A silent server writes only in a run that was granted the Lease (R3).
	run := ag.Run{PodUID: replica.Manager.PodUID, Nonce: replica.Manager.Nonce}

	return lease.Holder.IsSameRun(run) || slices.ContainsFunc(lease.UnfencedGrants, func(grant ag.Grant) bool {
		return grant.Run.IsSameRun(run) && grant.ProofOfEnd == ""
	})
}

// canPrimarySpare reports whether a responding primary loses nothing that it needs with this secondary: the secondary
// is of no use now, or all others are. One that is of use and responds keeps its place in the rollout.
func canPrimarySpare(facts status.GroupFacts, secondary *ag.Replica) bool {
	primary := facts.Report.Snapshot.Find(facts.Holder())

	switch {
	case primary == nil || primary.Local.Role != ag.RolePrimary:
		return false
	case secondary.SeenByPrimary == nil || !secondary.SeenByPrimary.Connected:
		return true
	case secondary.Local.Responded() || facts.Operation() != nil:
		return false
	}

	return !slices.ContainsFunc(facts.Report.Snapshot.Replicas, func(other ag.Replica) bool {
		isOtherVoter := other.Name != primary.Name && other.Name != secondary.Name && other.Mode != ag.ModeAsynchronous
		return isOtherVoter && !isOfUseToPrimary(facts, &other)
	})
}

// isOfUseToPrimary reports whether a voter stays up, is connected, and is synchronized if there is data for it.
func isOfUseToPrimary(facts status.GroupFacts, voter *ag.Replica) bool {
	if !hasRespondingManager(facts, voter) || voter.SeenByPrimary == nil || !voter.SeenByPrimary.Connected {
		return false
	}

	return !slices.ContainsFunc(voter.SeenByPrimary.Databases, func(db ag.Database) bool {
		return !status.DatabaseCaughtUp(voter, db)
	})
}
