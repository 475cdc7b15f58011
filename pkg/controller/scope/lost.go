package scope

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// LostVolume is a replica whose copy of the databases is lost, or is on a volume that is being deleted. While a replica
// has one, neither a pod nor a PVC of its data or log volume is created for it, and no rollout replaces its pod,
// unless the volume was only wiped.
type LostVolume struct {
	v1alpha1.LostVolume
	// Remains are the PVCs of the copy that must still be deleted before the replica can get new ones.
	Remains []*corev1.PersistentVolumeClaim
	// Pod is the pod that still holds the volumes on a node, or nil.
	Pod *corev1.Pod
	// Next says what the operator does about it, and Steps what a person can do. Blocked is true if a person must act.
	Next    string
	Steps   []advice.Step
	Blocked bool
}

// Loss returns the way in which the volume was lost.
func (l *LostVolume) Loss() ag.VolumeLoss { return ag.VolumeLoss(l.Cause) }

// Explanation says what is lost and what happens next.
func (l *LostVolume) Explanation() advice.Explanation {
	var title string

	what := "PVC " + l.Claim + " no longer exists"
	switch l.Loss() {
	case ag.VolumeDeleting:
		title = "a volume is being deleted"
		what = "PVC " + l.Claim + " is being deleted"
	case ag.VolumeUnbound:
		what = "the PersistentVolume of PVC " + l.Claim + " no longer exists"
	case ag.VolumeNodeGone:
		what = fmt.Sprintf("the volume of PVC %s was on node %s, which is gone", l.Claim, l.Node)
	case ag.VolumeWiped:
		what = "the volume of PVC " + l.Claim + " was wiped or exchanged: the server that ran on it is gone"
	case ag.VolumePresent, ag.VolumeDeleted: // the default text
	}

	if l.Next != "" {
		what += ". " + l.Next
	}

	return advice.Explanation{Title: title, Sentence: what, Steps: l.Steps}
}

// IsWiped reports whether the replica's volume exists, but no longer has its server.
func (s *Scope) IsWiped(replica string) bool {
	return s.Lost[replica] != nil && s.Lost[replica].Loss() == ag.VolumeWiped
}

// MustNotCreateClaim reports whether a missing PVC must not be created, because an empty volume would take the place of
// lost databases. That applies to the data and log volumes of a server that has run before, unless the replica is
// listed in StartsEmpty, or a person has freed a volume for the PVC.
func (s *Scope) MustNotCreateClaim(replica string, kind v1alpha1.VolumeKind) bool {
	holdsDatabases := kind == v1alpha1.VolumeData || kind == v1alpha1.VolumeLog
	isAllowed := slices.Contains(s.StartsEmpty, replica) || s.FreeVolumes[kind.ClaimName(replica)] != nil

	return holdsDatabases && HasStarted(s.Server) && !isAllowed
}

// withoutLostVolumes leaves out the replicas that have a lost volume, because deleting such a replica's pod would
// complete the deletion of its PVC. If that leaves no replica, it sets WhyRolloutWaits.
func (s *Scope) withoutLostVolumes(replicas []string) []string {
	intact := slices.DeleteFunc(slices.Clone(replicas), func(name string) bool {
		return s.Lost[name] != nil && !s.IsWiped(name) // A new pod looks at a wiped volume again.
	})
	if len(intact) == 0 && len(replicas) > 0 {
		s.HoldRollout("the volume of " + replicas[0] + " is lost or being deleted")
	}

	return intact
}

// isExplainedByVolumeLoss reports whether a pod's fault only follows from the loss of its volume, so that its
// remedy would mislead.
func (s *Scope) isExplainedByVolumeLoss(replica, reason string) bool {
	if s.IsWiped(replica) {
		return reason == v1alpha1.ReasonServerDoesNotStart
	}

	return s.Lost[replica] != nil && (reason == v1alpha1.ReasonVolumePending || reason == v1alpha1.ReasonUnschedulable)
}
