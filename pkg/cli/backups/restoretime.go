package backups

import (
	"cmp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// RestoreSeconds estimates the restore of one database, or of all for "", from the speed of the last
// restore test. It returns nil if that is not known: the restore of less than 1 GiB is mostly fixed
// costs, and says nothing about a much larger one.
func RestoreSeconds(s *v1alpha1.RestoreTestStatus, database string) *int64 {
	var bytes int64
	for _, d := range s.Proofs() {
		if d.Name == cmp.Or(database, d.Name) {
			bytes += d.Bytes
		}
	}

	if s.Rate == nil || bytes == 0 || s.Rate.Bytes <= min(bytes/2, 1<<30-1) {
		return nil
	}

	return new(max(int64(float64(bytes)/float64(s.Rate.Bytes)*float64(s.Rate.Seconds)), 1))
}

// RestoreTime words a result of [RestoreSeconds].
func RestoreTime(seconds *int64) string {
	if seconds == nil {
		return "restore time not known yet"
	}

	return "a restore takes about " + humanize.Seconds(*seconds) + " at the last test's speed"
}
