package agops

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// databasesFromStore returns the databases that a replica restores from the backup store if it lacks them. While
// commits wait for this replica there are none: the databases are closed, so their logs do not grow, and
// the small ones must come first.
func databasesFromStore(policy ag.Policy, snapshot ag.Snapshot, primary, replica *ag.Replica) []ag.WantedCopy {
	closed := (policy.Required || policy.K >= 0) &&
		countSynchronized(snapshot, primary.Name) < int(primary.Local.RequiredToCommit)
	if closed || replica.Mode == ag.ModeConfigurationOnly || replica.Manager.Level < ag.LevelRebuilds {
		return nil
	}

	return primary.Manager.Seeds.Large
}

// holdsLog reports whether the primary may still keep log for the copies of an empty replica. Only REMOVE
// REPLICA is known to end that.
func holdsLog(replica *ag.Replica) bool {
	return Blank(replica) &&
		replica.Remote != nil &&
		slices.ContainsFunc(replica.Remote.Databases, func(d ag.Database) bool { return d.Joined })
}

// databaseWithStoppedSeeding returns a database whose seeding to the replica would fill the primary's log, or "".
// Stopping it is of no use while another copy holds that log too.
func databaseWithStoppedSeeding(snapshot ag.Snapshot, primary, replica *ag.Replica) string {
	if primary == nil {
		return ""
	}

	for _, name := range primary.Manager.Seeds.Stopped {
		useless := slices.ContainsFunc(snapshot.Replicas, func(o ag.Replica) bool {
			return o.Remote != nil && slices.ContainsFunc(o.Remote.Databases, func(d ag.Database) bool {
				return d.Name == name && d.Joined && (o.Name == replica.Name || !o.Remote.Connected || d.Suspended)
			})
		})
		if !useless && replica.Manager.Level >= ag.LevelRebuilds {
			return name
		}
	}

	return ""
}

func seedingStoppedError(policy ag.Policy, primary *ag.Replica, name string) error {
	flag := "storage"
	if slices.ContainsFunc(primary.Manager.Volumes, func(v ag.VolumeUse) bool { return v.Kind == "log" }) {
		flag = "log-storage"
	}

	return ag.NeedPerson(ag.ReasonNoSpace,
		"seeding of database %s was stopped, because it kept the transaction log on %s from being truncated until "+
			"that was 90%% full. "+
			"It starts again in six hours, or when the log has a fifth more room. Raise the log's MAXSIZE, "+
			"or grow the volumes: %s", name, primary.Name, policy.Commands().Resize(flag, "SIZE"))
}
