package backups

import (
	"cmp"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// sleepToExcuse returns the hibernation that the retention must not count. That is the latest one, unless the instance
// managers know of a longer one that has ended within the retention period. deliveredPolicy may be nil.
func sleepToExcuse(status server.Status, deliveredPolicy *backup.Policy, now time.Time) backup.Sleep {
	latest := latestSleep(status)
	if deliveredPolicy == nil {
		return latest
	}

	delivered := deliveredPolicy.Sleep
	retention := time.Duration(deliveredPolicy.RetentionDays) * 24 * time.Hour

	isKnown := latest.Length() == 0 || latest.Until.Equal(delivered.Until)
	longerOneStillCounts := delivered.Length() > latest.Length() && now.Sub(delivered.Until) < retention

	if isKnown || longerOneStillCounts {
		return delivered
	}

	return latest
}

// latestSleep returns the latest hibernation that has ended, or the zero value. It begins with the last log backups. If
// those were not taken, it begins with the stop of the servers.
func latestSleep(status server.Status) backup.Sleep {
	hibernation := status.Hibernation
	if hibernation == nil || hibernation.WokenAt == nil {
		return backup.Sleep{}
	}

	from := cmp.Or(hibernation.BackedUpAt, hibernation.StoppedAt)
	if from == nil || !from.Before(hibernation.WokenAt) {
		return backup.Sleep{}
	}

	return backup.Sleep{From: from.UTC(), Until: hibernation.WokenAt.UTC()}
}
