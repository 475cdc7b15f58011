package agops

import (
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A replica whose volume is lost leaves the commit rule before it is seeded again. In the rule it would have to answer
// before another replica is promoted, and it has nothing to tell (R13). A copy that still works on a volume that is
// being deleted is given up in the same way, but only while the group can do without it.

// withoutCopies reports whether a member of the commit rule has no copies, or is about to give them up.
func withoutCopies(snap ag.Snapshot, auth ag.Authority, primary, r *ag.Replica) bool {
	i := slices.IndexFunc(auth.Rule.Set, func(m ag.Member) bool { return m.Replica == r.Name })
	switch {
	case i < 0:
		return false
	case r.Pod.VolumeLoss != ag.VolumePresent:
		return givesUp(snap, primary, r)
	case r.Local.Role != ag.RoleNone && r.Local.Reach == ag.ReachOK:
		return false
	case auth.Rule.Set[i].PVCUID != "" && r.Pod.PVCUID != "" && auth.Rule.Set[i].PVCUID != r.Pod.PVCUID:
		return r.Local.Reach == ag.ReachOK || !works(r)
	}

	// The volume was wiped under its PVC, as a local disk is when its machine is stopped.
	wasMember := slices.ContainsFunc(auth.Sequences, func(s ag.ReplicaSequence) bool {
		return s.Replica == r.Name && s.Sequence > 0
	})

	return wasMember && Blank(r)
}

// givesUp reports whether a replica stays out of the commit rule because of its volume.
func givesUp(snap ag.Snapshot, primary, r *ag.Replica) bool {
	return r.Pod.VolumeLoss != ag.VolumePresent && (!works(r) || inUse(snap, primary, r) == Hold{})
}

// works reports whether the primary is connected to a secondary whose pod is not stopping.
func works(r *ag.Replica) bool {
	return r.Remote != nil && r.Remote.Connected && r.Pod.Exists && !r.Pod.Terminating
}

// Hold is why a replica's copy is not given up now. The zero value means that it can be.
type Hold struct {
	Why string
	// Person is true if waiting does not end it.
	Person bool
}

// LastCopy is the Why of a replica without which the group would lose its databases.
const LastCopy = "no other replica has a volume that stays"

// inUse returns why a working copy is kept. Copies go one at a time, from the highest ordinal, and only
// while all others are complete.
func inUse(snap ag.Snapshot, primary, r *ag.Replica) Hold {
	others := 0
	for i := range snap.Replicas {
		o := &snap.Replicas[i]
		switch {
		case o.Name == r.Name || o.Name == primary.Name:
			continue
		case !complete(primary, o):
			return Hold{Why: o.Name + " has not caught up"}
		case o.Pod.VolumeLoss != ag.VolumePresent &&
			(r.Name == primary.Name || (o.Ordinal > r.Ordinal && complete(primary, r))):
			return Hold{Why: "the volume of " + o.Name + " is replaced first"}
		}

		if o.Mode != ag.ModeConfigurationOnly {
			others++
		}
	}

	if others == 0 && r.Mode != ag.ModeConfigurationOnly && primary.Pod.VolumeLoss != ag.VolumePresent {
		return Hold{Why: LastCopy, Person: true}
	}

	// This comes last: a person who accepts it must lose nothing else.
	for _, db := range r.Local.UserDatabases {
		if !db.Grouped && db.State != ag.DatabaseRestoring {
			return Hold{Why: fmt.Sprintf("it has database %s, which is not in the group", db.Name), Person: true}
		}
	}

	return Hold{}
}

// complete reports whether a secondary works, has the mode of the spec and has caught up.
func complete(primary, r *ag.Replica) bool {
	c := configuredAs(primary, r.Name)
	switch {
	case c == nil || c.Mode != r.Mode || !works(r):
		return false
	case r.Mode == ag.ModeConfigurationOnly:
		return true
	}

	return almostInStep(primary, r) &&
		(r.Mode != ag.ModeSynchronous || len(primary.Local.Databases) == 0 || inStepWithPrimary(r))
}

// VolumeHold returns why the operator may neither stop the pod nor delete a PVC of a replica whose volume is lost or
// being deleted. Either step gives up what is left of its copy.
func (r *Report) VolumeHold(replica string) Hold {
	x := r.Snapshot.Find(replica)
	primary := undisputed(r.Snapshot, r.Authority)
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

	if !works(x) {
		return Hold{}
	}

	if h := inUse(r.Snapshot, primary, x); h.Why != "" {
		return h
	}

	return r.ruleHold(primary, x)
}

// primaryHold keeps the primary's pod until a secondary on a volume that stays takes over when that pod is deleted.
func (r *Report) primaryHold(primary *ag.Replica) Hold {
	if h := inUse(r.Snapshot, primary, primary); h.Why != "" {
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
	c := configuredAs(primary, x.Name)
	if c == nil || !r.Policy.External || !r.Authority.Rule.Has(x.Name) {
		return Hold{}
	}

	if c.Mode != ag.ModeSynchronous || lostCopies(r.Policy, r.Snapshot, r.Authority, primary, x) {
		return Hold{Why: "it leaves the commit rule first"}
	}

	fixed := r.Policy.Required || r.Policy.K >= 0
	if fixed && inStepWithPrimary(x) && synchronized(r.Snapshot, primary.Name) <= int(primary.Local.RequiredToCommit) {
		return Hold{Why: "commits require it, so writes would stop until it is seeded again", Person: true}
	}

	return Hold{}
}

// Blank reports whether a replica's server responds, and has neither the group nor any database.
func Blank(r *ag.Replica) bool {
	return r.Local.Reach == ag.ReachOK && r.Local.Role == ag.RoleNone && len(r.Local.UserDatabases) == 0
}
