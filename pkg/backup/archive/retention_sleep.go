package archive

import (
	"errors"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

var errNoFullBackupAfterSleep = errors.New("there is no full backup since the hibernation yet")

// awaitsFullBackupAfterSleep reports whether a database keeps all its backups, because the server has slept for longer
// than the retention period and the database has had no full backup since.
//
// A shorter sleep does not count, or the backups of a server that sleeps every night would never expire. The wait ends
// after one retention period awake, because a database that is offline or excluded gets no full backup.
func (p *pruner) awaitsFullBackupAfterSleep(history *outline) bool {
	var wokenAt time.Time

	for _, sleep := range p.Sleeps.EndedAfter(p.restorableFrom) {
		if sleep.Length() > p.period() {
			wokenAt = sleep.Until
		}
	}

	mayExist := func(listed piece) bool { return p.IsGone == nil || !p.IsGone(DatabaseOf(listed.set)) }
	if wokenAt.IsZero() || !slices.ContainsFunc(history.pieces, mayExist) {
		return false
	}

	return !slices.ContainsFunc(history.pieces, func(listed piece) bool {
		return listed.set.Kind == chain.Full && listed.set.Finish.After(wokenAt)
	})
}
