package agops

import (
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A replica whose volume is lost leaves the commit rule before it is seeded again. While in the rule, it would have to
// respond before another replica is promoted, although it knows no commits (R13). A copy that still works on a volume
// that is being deleted is abandoned in the same way, but only while the group can do without it.

// isRuleMemberWithoutCopies reports whether a replica is in the commit rule, and has lost its copies or is about to
// abandon them.
func isRuleMemberWithoutCopies(snapshot ag.Snapshot, authority ag.Authority, primary, replica *ag.Replica) bool {
	i := slices.IndexFunc(authority.CommitRule.Members, func(m ag.Member) bool { return m.Replica == replica.Name })
	if i < 0 {
		return false
	}

	recordedPVC := authority.CommitRule.Members[i].PVCUID
	hasNewPVC := recordedPVC != "" && replica.Pod.PVCUID != "" && recordedPVC != replica.Pod.PVCUID
	responds := replica.Local.Reach == ag.ReachOK

	switch {
	case replica.Pod.VolumeLoss != ag.VolumePresent:
		return isCopyAbandoned(snapshot, primary, replica)
	case responds && replica.Local.Role != ag.RoleNone:
		return false // The server still has the group.
	case hasNewPVC:
		return responds || !isWorkingSecondary(replica)
	}

	// The volume may have been wiped under its PVC, as a local disk is when its machine is stopped.
	wasMember := slices.ContainsFunc(authority.Sequences, func(s ag.ReplicaSequence) bool {
		return s.Replica == replica.Name && s.Sequence > 0
	})

	return wasMember && IsBlank(replica)
}

// isCopyAbandoned reports whether a replica stays out of the commit rule because of its volume: the volume is lost or
// being deleted, and the copy on it no longer works or is not needed.
func isCopyAbandoned(snapshot ag.Snapshot, primary, replica *ag.Replica) bool {
	if replica.Pod.VolumeLoss == ag.VolumePresent {
		return false
	}

	return !isWorkingSecondary(replica) || whyCopyIsNeeded(snapshot, primary, replica) == Hold{}
}

// isWorkingSecondary reports whether the primary is connected to a secondary whose pod is not stopping.
func isWorkingSecondary(replica *ag.Replica) bool {
	return isConnected(replica) && replica.Pod.Exists && !replica.Pod.Terminating
}

// isConnected reports whether the primary sees a replica as connected.
func isConnected(replica *ag.Replica) bool {
	return replica.SeenByPrimary != nil && replica.SeenByPrimary.Connected
}

// Hold says why a replica's copy must not be abandoned now. The zero value means that it can be.
type Hold struct {
	Why string
	// NeedsPerson is true if waiting does not help, so that a person must act.
	NeedsPerson bool
}

// LastCopy is the Why of a replica without which the group would lose its databases.
const LastCopy = "no other replica has a volume that stays"

// whyCopyIsNeeded returns why a working copy on a volume that is being deleted must be kept, or the zero Hold. Copies
// are abandoned one at a time, from the highest ordinal with the primary last, and only while all others are complete.
func whyCopyIsNeeded(snapshot ag.Snapshot, primary, replica *ag.Replica) Hold {
	otherDataSecondaries := 0
	for i := range snapshot.Replicas {
		other := &snapshot.Replicas[i]
		if other.Name == replica.Name || other.Name == primary.Name {
			continue
		}

		if !isCompleteSecondary(primary, other) {
			return Hold{Why: other.Name + " has not caught up"}
		}

		if other.Pod.VolumeLoss != ag.VolumePresent {
			otherGoesFirst := replica.Name == primary.Name ||
				(other.Ordinal > replica.Ordinal && isCompleteSecondary(primary, replica))
			if otherGoesFirst {
				return Hold{Why: "the volume of " + other.Name + " is replaced first"}
			}
		}

		if other.Mode != ag.ModeConfigurationOnly {
			otherDataSecondaries++
		}
	}

	hasData := replica.Mode != ag.ModeConfigurationOnly
	if hasData && otherDataSecondaries == 0 && primary.Pod.VolumeLoss != ag.VolumePresent {
		return Hold{Why: LastCopy, NeedsPerson: true}
	}

	// This check comes last, so that a person who accepts this loss loses nothing else.
	for _, db := range replica.Local.UserDatabases {
		if !db.InGroup && db.State != ag.DatabaseRestoring {
			return Hold{Why: fmt.Sprintf("it has database %s, which is not in the group", db.Name), NeedsPerson: true}
		}
	}

	return Hold{}
}

// isCompleteSecondary reports whether a secondary works, has the availability mode of the spec, and has caught up.
func isCompleteSecondary(primary, replica *ag.Replica) bool {
	configured := configurationOf(primary, replica.Name)
	if configured == nil || configured.Mode != replica.Mode || !isWorkingSecondary(replica) {
		return false
	}

	if replica.Mode == ag.ModeConfigurationOnly {
		return true
	}

	mustBeSynchronized := replica.Mode == ag.ModeSynchronous && len(primary.Local.Databases) > 0

	return isNearlyCaughtUp(primary, replica) && (!mustBeSynchronized || isSynchronized(replica))
}

// VolumeHold returns why the operator may neither stop the pod nor delete a PVC of a replica whose volume is lost or
// being deleted. Either step abandons what is left of its copy.
func (r *Report) VolumeHold(name string) Hold {
	replica := r.Snapshot.Find(name)
	primary := undisputedPrimary(r.Snapshot, r.Authority)

	switch {
	case replica == nil || replica.Pod.VolumeLoss == ag.VolumePresent:
		return Hold{Why: "the replica was not checked yet"}
	case replica.Fenced:
		return Hold{Why: "it is fenced"}
	case primary == nil || !r.Writes().PrimaryUp():
		return Hold{Why: "there is no primary"}
	}

	if why, stuck := r.Memory.Certificates.WhyLastCopy(name, r.Snapshot.KeepsKeys(r.Policy)); why != "" {
		return Hold{Why: why, NeedsPerson: stuck}
	}

	if replica.Name == primary.Name {
		return r.primaryHold(primary)
	}

	if why := r.Pass().WhyIrreplaceable(name); why != "" {
		// If the cause is an earlier primary that is not fenced yet, the hold ends without a person.
		return Hold{Why: why, NeedsPerson: len(r.Authority.UnfencedGrants) == 0}
	}

	if isConnected(replica) && !replica.Pod.Exists {
		return Hold{Why: "its pod is gone, but the primary is still connected to its server"}
	}

	if !isWorkingSecondary(replica) {
		return Hold{}
	}

	if hold := whyCopyIsNeeded(r.Snapshot, primary, replica); hold.Why != "" {
		return hold
	}

	return r.ruleHold(primary, replica)
}

// primaryHold returns why the primary's pod must not be deleted yet, or the zero Hold. It may be deleted once a
// secondary on a healthy volume is ready to take over.
func (r *Report) primaryHold(primary *ag.Replica) Hold {
	if h := whyCopyIsNeeded(r.Snapshot, primary, primary); h.Why != "" {
		return h
	}

	for _, db := range primary.Local.Databases {
		if db.State == ag.DatabaseRecovering || (db.NotOnline() && primary.Manager.Backlog.Advancing()) {
			return Hold{Why: "it is recovering database " + db.Name + ", and a switchover would start that again"}
		}
	}

	if r.Decision.Successor == "" {
		return Hold{
			Why:         "it is the primary, and no replica takes over automatically",
			NeedsPerson: !r.Policy.AutoFailover || !r.Policy.HandsOverOnStop,
		}
	}

	return Hold{}
}

// ruleHold returns why the commit rule still needs a working secondary, or the zero Hold. A secondary that can leave
// the rule must do so first. One that cannot leave is kept if commits would stop without it.
func (r *Report) ruleHold(primary, replica *ag.Replica) Hold {
	configured := configurationOf(primary, replica.Name)
	if configured == nil || !r.Policy.IsClusterTypeExternal || !r.Authority.CommitRule.Has(replica.Name) {
		return Hold{}
	}

	if configured.Mode != ag.ModeSynchronous ||
		shouldLeaveRuleForReseed(r.Policy, r.Snapshot, r.Authority, primary, replica) {
		return Hold{Why: "it leaves the commit rule first"}
	}

	hasNoSpare := countSynchronized(r.Snapshot, primary.Name) <= int(primary.Local.RequiredToCommit)
	if hasFixedRequirement(r.Policy) && isSynchronized(replica) && hasNoSpare {
		return Hold{Why: "commits require it, so writes would stop until it is seeded again", NeedsPerson: true}
	}

	return Hold{}
}

// hasFixedRequirement reports whether the spec keeps the number of required secondaries from being lowered when a
// secondary is down.
func hasFixedRequirement(policy ag.Policy) bool {
	return policy.DurabilityIsRequired || policy.ExplicitRequiredSecondaries >= 0
}

// IsBlank reports whether a replica's server responds, and has neither the group nor any database.
func IsBlank(replica *ag.Replica) bool {
	return replica.Local.Reach == ag.ReachOK &&
		replica.Local.Role == ag.RoleNone &&
		len(replica.Local.UserDatabases) == 0
}
