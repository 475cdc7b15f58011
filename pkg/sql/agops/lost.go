package agops

import (
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A replica whose volume is lost leaves the commit rule before it is seeded again. In the rule it would have to answer
// before another replica is promoted, and it has nothing to tell (R13). A copy that still works on a volume that is
// being deleted is given up in the same way, but only while the group can do without it.

// isRuleMemberWithoutCopies reports whether a member of the commit rule has no copies, or is about to give them up.
func isRuleMemberWithoutCopies(snapshot ag.Snapshot, authority ag.Authority, primary, replica *ag.Replica) bool {
	i := slices.IndexFunc(authority.Rule.Set, func(m ag.Member) bool { return m.Replica == replica.Name })
	switch {
	case i < 0:
		return false
	case replica.Pod.VolumeLoss != ag.VolumePresent:
		return isCopyAbandoned(snapshot, primary, replica)
	case replica.Local.Role != ag.RoleNone && replica.Local.Reach == ag.ReachOK:
		return false
	case authority.Rule.Set[i].PVCUID != "" &&
		replica.Pod.PVCUID != "" &&
		authority.Rule.Set[i].PVCUID != replica.Pod.PVCUID:
		return replica.Local.Reach == ag.ReachOK || !isWorkingSecondary(replica)
	}

	// The volume was wiped under its PVC, as a local disk is when its machine is stopped.
	wasMember := slices.ContainsFunc(authority.Sequences, func(s ag.ReplicaSequence) bool {
		return s.Replica == replica.Name && s.Sequence > 0
	})

	return wasMember && Blank(replica)
}

// isCopyAbandoned reports whether a replica stays out of the commit rule because of its volume.
func isCopyAbandoned(snapshot ag.Snapshot, primary, replica *ag.Replica) bool {
	return replica.Pod.VolumeLoss != ag.VolumePresent &&
		(!isWorkingSecondary(replica) || whyCopyIsNeeded(snapshot, primary, replica) == Hold{})
}

// isWorkingSecondary reports whether the primary is connected to a secondary whose pod is not stopping.
func isWorkingSecondary(replica *ag.Replica) bool {
	return replica.Remote != nil && replica.Remote.Connected && replica.Pod.Exists && !replica.Pod.Terminating
}

// Hold is why a replica's copy is not given up now. The zero value means that it can be.
type Hold struct {
	Why string
	// Person is true if waiting does not end it.
	Person bool
}

// LastCopy is the Why of a replica without which the group would lose its databases.
const LastCopy = "no other replica has a volume that stays"

// whyCopyIsNeeded returns why a working copy is kept. Copies go one at a time, from the highest ordinal, and only
// while all others are complete.
func whyCopyIsNeeded(snapshot ag.Snapshot, primary, replica *ag.Replica) Hold {
	others := 0
	for i := range snapshot.Replicas {
		other := &snapshot.Replicas[i]
		switch {
		case other.Name == replica.Name || other.Name == primary.Name:
			continue
		case !isCompleteSecondary(primary, other):
			return Hold{Why: other.Name + " has not caught up"}
		case other.Pod.VolumeLoss != ag.VolumePresent &&
			(replica.Name == primary.Name ||
				(other.Ordinal > replica.Ordinal && isCompleteSecondary(primary, replica))):
			return Hold{Why: "the volume of " + other.Name + " is replaced first"}
		}

		if other.Mode != ag.ModeConfigurationOnly {
			others++
		}
	}

	if others == 0 && replica.Mode != ag.ModeConfigurationOnly && primary.Pod.VolumeLoss != ag.VolumePresent {
		return Hold{Why: LastCopy, Person: true}
	}

	// This comes last: a person who accepts it must lose nothing else.
	for _, db := range replica.Local.UserDatabases {
		if !db.Grouped && db.State != ag.DatabaseRestoring {
			return Hold{Why: fmt.Sprintf("it has database %s, which is not in the group", db.Name), Person: true}
		}
	}

	return Hold{}
}

// isCompleteSecondary reports whether a secondary works, has the mode of the spec and has caught up.
func isCompleteSecondary(primary, replica *ag.Replica) bool {
	configured := configurationOf(primary, replica.Name)
	switch {
	case configured == nil || configured.Mode != replica.Mode || !isWorkingSecondary(replica):
		return false
	case replica.Mode == ag.ModeConfigurationOnly:
		return true
	}

	return isNearlyCaughtUp(primary, replica) &&
		(replica.Mode != ag.ModeSynchronous || len(primary.Local.Databases) == 0 || isSynchronized(replica))
}

// VolumeHold returns why the operator may neither stop the pod nor delete a PVC of a replica whose volume is lost or
// being deleted. Either step gives up what is left of its copy.
func (r *Report) VolumeHold(replica string) Hold {
	x := r.Snapshot.Find(replica)
	primary := undisputedPrimary(r.Snapshot, r.Authority)
	switch {
	case x == nil || x.Pod.VolumeLoss == ag.VolumePresent:
		return Hold{Why: "the replica was not checked yet"}
	case x.Fenced:
		return Hold{Why: "it is fenced"}
	case primary == nil || !r.Writes().PrimaryUp():
		return Hold{Why: "there is no primary"}
	}

	if why, stuck := r.Memory.Certificates.LastCopy(replica, r.Snapshot.KeepsKeys(r.Policy)); why != "" {
		return Hold{Why: why, Person: stuck}
	}

	if x.Name == primary.Name {
		return r.primaryHold(primary)
	}

	if why := r.Pass().Irreplaceable(replica); why != "" {
		// An earlier primary that is not fenced yet ends by itself.
		return Hold{Why: why, Person: len(r.Authority.Unfenced) == 0}
	}

	if x.Remote != nil && x.Remote.Connected && !x.Pod.Exists {
		return Hold{Why: "its pod is gone, but the primary is still connected to its server"}
	}

	if !isWorkingSecondary(x) {
		return Hold{}
	}

	if h := whyCopyIsNeeded(r.Snapshot, primary, x); h.Why != "" {
		return h
	}

	return r.ruleHold(primary, x)
}

// primaryHold keeps the primary's pod until a secondary on a volume that stays takes over when that pod is deleted.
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
			Why:    "it is the primary, and no replica takes over automatically",
			Person: !r.Policy.AutoFailover || !r.Policy.Handover,
		}
	}

	return Hold{}
}

// ruleHold keeps a working synchronous secondary until it has left the commit rule, where it can leave.
func (r *Report) ruleHold(primary, x *ag.Replica) Hold {
	configured := configurationOf(primary, x.Name)
	if configured == nil || !r.Policy.External || !r.Authority.Rule.Has(x.Name) {
		return Hold{}
	}

	if configured.Mode != ag.ModeSynchronous ||
		shouldLeaveRuleForReseed(r.Policy, r.Snapshot, r.Authority, primary, x) {
		return Hold{Why: "it leaves the commit rule first"}
	}

	fixed := r.Policy.Required || r.Policy.K >= 0
	if fixed &&
		isSynchronized(x) &&
		countSynchronized(r.Snapshot, primary.Name) <= int(primary.Local.RequiredToCommit) {
		return Hold{Why: "commits require it, so writes would stop until it is seeded again", Person: true}
	}

	return Hold{}
}

// Blank reports whether a replica's server responds, and has neither the group nor any database.
func Blank(replica *ag.Replica) bool {
	return replica.Local.Reach == ag.ReachOK &&
		replica.Local.Role == ag.RoleNone &&
		len(replica.Local.UserDatabases) == 0
}
