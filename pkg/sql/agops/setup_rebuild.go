package agops

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// fromStore returns the databases that a replica restores from the backup store if it lacks them. While
// commits wait for this replica there are none: the databases are closed, so their logs do not grow, and
// the small ones must come first.
func fromStore(p ag.Policy, snap ag.Snapshot, primary, r *ag.Replica) []ag.WantedCopy {
	closed := (p.Required || p.K >= 0) && synchronized(snap, primary.Name) < int(primary.Local.RequiredToCommit)
	if closed || r.Mode == ag.ModeConfigurationOnly || r.Manager.Level < ag.LevelRebuilds {
		return nil
	}

	return primary.Manager.Seeds.Large
}

// holdsLog reports whether the primary may still keep log for the copies of an empty replica. Only REMOVE
// REPLICA is known to end that.
func holdsLog(r *ag.Replica) bool {
	return Blank(r) &&
		r.Remote != nil &&
		slices.ContainsFunc(r.Remote.Databases, func(d ag.Database) bool { return d.Joined })
}

// starved returns a database whose seeding to the replica would fill the primary's log, or "". Stopping it is of no use
// while another copy holds that log too.
func starved(snap ag.Snapshot, primary, r *ag.Replica) string {
	if primary == nil {
		return ""
	}

	for _, name := range primary.Manager.Seeds.Stopped {
		useless := slices.ContainsFunc(snap.Replicas, func(o ag.Replica) bool {
			return o.Remote != nil && slices.ContainsFunc(o.Remote.Databases, func(d ag.Database) bool {
				return d.Name == name && d.Joined && (o.Name == r.Name || !o.Remote.Connected || d.Suspended)
			})
		})
		if !useless && r.Manager.Level >= ag.LevelRebuilds {
			return name
		}
	}

	return ""
}

func seedingStopped(p ag.Policy, primary *ag.Replica, name string) error {
	flag := "storage"
	if slices.ContainsFunc(primary.Manager.Volumes, func(v ag.VolumeUse) bool { return v.Kind == "log" }) {
		flag = "log-storage"
	}

	return ag.NeedPerson(ag.ReasonNoSpace,
		"seeding of database %s was stopped, because it kept the transaction log on %s from being truncated until "+
			"that was 90%% full. "+
			"It starts again in six hours, or when the log has a fifth more room. Raise the log's MAXSIZE, "+
			"or grow the volumes: %s", name, primary.Name, p.Commands().Resize(flag, "SIZE"))
}
