package idle

import (
	"cmp"
	"hash/fnv"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

const (
	// DefaultInterval is the longest time between two passes of a resting group.
	DefaultInterval = time.Minute
	// activeInterval is the time between two passes of a group that does not rest. A rest is always longer.
	activeInterval = 2 * time.Second
)

// Verdict says whether a group rests after a pass.
type Verdict struct {
	// For is when the next pass is due. It is 0 if the group does not rest, and Why then says why.
	For time.Duration
	Why string
}

// LeaseOverdue is how long after a renewal of the Lease the lack of the next one wakes a group.
func LeaseOverdue(renew time.Duration) time.Duration { return renew + time.Second }

// Judge chooses whether a group may rest after this pass, and for how long. It is pure.
//
// A group rests only if nothing can become due by time alone, or by a value that glances do not compare. The rest is up
// to a tenth shorter than interval, by the group's UID, so that the passes of a fleet spread out.
func Judge(r *agops.Report, interval time.Duration) Verdict {
	if interval <= activeInterval {
		return Verdict{Why: "resting is turned off"}
	}

	if why := cmp.Or(
		whyPolicyPreventsIdle(r.Policy),
		whyPassPreventsIdle(r),
		whyLeasePreventsIdle(r),
		whyMemoryPreventsIdle(r),
		whyPrimaryPreventsIdle(r),
		whyReplicasPreventIdle(r),
	); why != "" {
		return Verdict{Why: why}
	}

	length := max(interval-jitterFor(interval/10, r.Policy.UID), activeInterval)
	if w := r.Decision.Wait; w != nil {
		length = min(length, w.Until.Sub(r.Now))
		if length <= activeInterval {
			return Verdict{Why: "waiting for " + w.For}
		}
	}

	return Verdict{For: length}
}

// jitterFor is a time below limit that depends only on the name.
func jitterFor(limit time.Duration, name string) time.Duration {
	h := fnv.New32a()
	_, _ = h.Write([]byte(name))
	const steps = 1009

	return limit / steps * time.Duration(h.Sum32()%steps)
}

func whyPolicyPreventsIdle(p ag.Policy) string {
	switch {
	case p.Paused:
		return "the group is paused"
	case p.MaxLag > 0: // the bound on the loss grows with the age of the last reading
		return "maxReplicationLagSeconds is set"
	case p.Restoring:
		return "the databases are being restored"
	case slices.ContainsFunc(p.Replicas, func(r ag.ReplicaPolicy) bool { return r.Leaves }):
		return "a replica is being removed"
	}

	return ""
}

func whyPassPreventsIdle(r *agops.Report) string {
	d := &r.Decision
	switch {
	case r.Conflict || len(r.Outcomes) > 0 || len(r.Events) > 0 || r.Next <= time.Second:
		return "the last pass had work to do"
	case len(d.Blocks) > 0:
		return d.Blocks[0].Message
	case len(d.Findings) > 0:
		return d.Findings[0].Message
	case !r.Setup.Done:
		return "the setup of replicas or databases is not complete"
	case r.Rotation.Doing != "" || len(r.Rotation.Pending) > 0:
		return "endpoint certificates are being replaced"
	case r.Writes().State != ag.WritesOK:
		return r.Writes().Why
	}

	return ""
}

func whyLeasePreventsIdle(r *agops.Report) string {
	a := &r.Authority
	w := &r.Decision.Watch
	switch {
	case a.Operation != nil:
		return "a role change is in progress"
	case len(a.Unfenced)+len(a.Abandoned)+len(a.Manual)+len(a.MaybePrimary) > 0:
		return "an earlier role change is not settled"
	case len(a.Stale) > 0 || (a.Notes != nil && len(a.Notes.MayHoldMore)+len(a.Notes.Unchecked) > 0):
		return "a replica has not caught up since a role change"
	case r.Policy.External && w.Reads.Last-w.Seen >= LeaseOverdue(r.Policy.Timing.Renew):
		return "the Lease is not renewed"
	}

	return ""
}

// whyMemoryPreventsIdle covers the rules that count passes or time.
func whyMemoryPreventsIdle(r *agops.Report) string {
	m := &r.Memory
	w := &r.Decision.Watch
	switch {
	case m.PrimaryFailure != nil || w.CommitsWait != 0 || w.Isolated != 0:
		return "the primary is suspected"
	case len(m.Recoveries) > 0:
		return m.Recoveries[0].Replica + " is being repaired"
	case w.Request.ID != "":
		return "a request is pending"
	}

	return ""
}

// whyPrimaryPreventsIdle covers the switchovers that the operator begins by itself. Whether a target is ready for one
// can depend on its queues, which glances do not compare.
func whyPrimaryPreventsIdle(r *agops.Report) string {
	p := r.Snapshot.Find(r.Pass().Holder())
	switch pol := &r.Policy; {
	case p == nil:
		return "there is no primary"
	case p.Pod.NodeDraining:
		return "the node of the primary is being drained"
	case pol.External &&
		pol.AutoFailover &&
		len(pol.Preferred) > 0 &&
		pol.Preferred[0] != p.Name &&
		r.Decision.Wait == nil:
		return pol.Preferred[0] + " is the preferred primary"
	}

	return ""
}

func whyReplicasPreventIdle(r *agops.Report) string {
	primary := r.Snapshot.Find(r.Pass().Holder())
	for i := range r.Snapshot.Replicas {
		x := &r.Snapshot.Replicas[i]
		why := cmp.Or(
			whyPodPreventsIdle(x), whyServerPreventsIdle(x), whyManagerPreventsIdle(x.Manager, r.Policy.Timing),
		)
		if why == "" && primary != nil && x != primary {
			why = whySecondaryPreventsIdle(x, primary)
		}

		if why != "" {
			return x.Name + " " + why
		}
	}

	return ""
}

func whyPodPreventsIdle(x *ag.Replica) string {
	switch {
	case x.Fenced:
		return "is fenced"
	case !x.Pod.Ready || x.Pod.Terminating:
		return "is not ready"
	case x.Pod.VolumeLoss != ag.VolumePresent:
		return "is losing a volume"
	}

	return ""
}

func whyServerPreventsIdle(x *ag.Replica) string {
	switch {
	case !x.Local.Answered():
		return "does not respond"
	case x.Local.CommitPendingFor > 0:
		return "is changing the group's configuration"
	}

	return ""
}

func whyManagerPreventsIdle(m ag.ManagerStatus, t ag.Timing) string {
	switch {
	case m.Reach != ag.ReachOK:
		return "has an instance manager that does not respond"
	case m.Server == ag.ServerStopping || len(m.Suspended) > 0:
		return "is stopping, or has not resumed its databases since"
	case m.Diagnostics != nil && m.Diagnostics.Failures > 0:
		return "has failed a health check"
	case m.Answered() && m.LastFailsafeAgo <= t.A:
		return "has confirmed a primary that cannot reach the API server"
	case len(m.Restores.Running) > 0:
		return "is restoring a database"
	}

	return ""
}

func whySecondaryPreventsIdle(x, primary *ag.Replica) string {
	if x.Local.Role != ag.RoleSecondary || x.Remote == nil || !x.Remote.Connected || x.Remote.Seeding {
		return "does not follow the primary"
	}

	synchronous := x.Mode == ag.ModeSynchronous && primary.Mode == ag.ModeSynchronous
	for _, d := range x.Remote.Databases {
		// Some versions of SQL Server show no state of a copy.
		if d.Suspended ||
			(d.Sync != ag.SyncSynchronized &&
				d.Sync != ag.SyncUnknown &&
				(synchronous || d.Sync != ag.SyncSynchronizing)) {
			return "has not caught up with database " + d.Name
		}
	}

	return ""
}
