package agops

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// databasesFromStore returns the large databases that a replica restores from the backup store, instead of being
// seeded, if it lacks them. It returns none while commits wait for a secondary: the databases are unavailable then, so
// their logs do not grow, and the small ones must come first.
func databasesFromStore(policy ag.Policy, snapshot ag.Snapshot, primary, replica *ag.Replica) []ag.WantedCopy {
	commitsBlocked := hasFixedRequirement(policy) && !hasRequiredSecondaries(snapshot, primary)
	if commitsBlocked || replica.Mode == ag.ModeConfigurationOnly || replica.Manager.Level < ag.LevelRebuilds {
		return nil
	}

	return primary.Manager.Seeds.FromStore
}

// holdsLog reports whether the primary may still keep log for the copies of an empty replica. Only REMOVE
// REPLICA is known to end that.
func holdsLog(replica *ag.Replica) bool {
	return IsBlank(replica) &&
		replica.SeenByPrimary != nil &&
		slices.ContainsFunc(replica.SeenByPrimary.Databases, func(d ag.Database) bool { return d.Joined })
}

// databaseWithStoppedSeeding returns a database that must not be seeded to the replica, because that would fill the
// primary's transaction log. It returns "" if there is none, or if stopping the seeding would not free the log.
func databaseWithStoppedSeeding(snapshot ag.Snapshot, primary, replica *ag.Replica) string {
	if primary == nil || replica.Manager.Level < ag.LevelRebuilds {
		return ""
	}

	for _, name := range primary.Manager.Seeds.Stopped {
		if !isLogHeldByJoinedCopy(snapshot, name, replica.Name) {
			return name
		}
	}

	return ""
}

// isLogHeldByJoinedCopy reports whether a joined copy keeps a database's transaction log from being truncated, with or
// without a seeding. Such a copy is disconnected, suspended, or on the target of the seeding itself.
func isLogHeldByJoinedCopy(snapshot ag.Snapshot, database, seedingTarget string) bool {
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if replica.SeenByPrimary == nil {
			continue
		}

		for _, db := range replica.SeenByPrimary.Databases {
			receivesNoLog := replica.Name == seedingTarget || !replica.SeenByPrimary.Connected || db.Suspended
			if db.Name == database && db.Joined && receivesNoLog {
				return true
			}
		}
	}

	return false
}

// seedingStoppedError tells a person that a seeding was stopped to protect the transaction log, and how to add space.
func seedingStoppedError(policy ag.Policy, primary *ag.Replica, name string) error {
	flag := "storage"
	if slices.ContainsFunc(primary.Manager.Volumes, func(v ag.VolumeUse) bool { return v.Kind == "log" }) {
		flag = "log-storage"
	}

	return ag.NewPersonError(ag.ReasonNoSpace,
		"seeding of database %s was stopped, because it kept the transaction log on %s from being truncated until "+
			"that was 90%% full. "+
			"It starts again in six hours, or when the log has a fifth more room. Raise the log's MAXSIZE, "+
			"or grow the volumes: %s", name, primary.Name, policy.Commands().Resize(flag, "SIZE"))
}
