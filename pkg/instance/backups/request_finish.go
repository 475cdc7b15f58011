//go:build linux

package backups

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
)

// restorableTimeout is how long a request waits for its backups to become restorable. It leaves time for the data
// backup with which the schedule closes a hole.
const restorableTimeout = rules.HoleGracePeriod + 150*time.Second

// finishRequest closes a request whose backups have all ended, unless it still waits for them to become restorable.
func (t *requestTracker) finishRequest(req *request) {
	var err error
	if req.awaitsRestorable {
		t.certificates.updateVerdicts()
		err = t.checkRestorable(req.sets)
	}

	if err != nil && t.monotonicNow()-req.lastEndedAt < restorableTimeout {
		return
	}

	t.reporter.publishReport() // The caller then finds its backups in the status.
	t.openRequests.closeRequest(req, err)
}

// checkRestorable returns nil if the store can restore the user database of each of these backups up to its newest one.
func (t *requestTracker) checkRestorable(sets []chain.Set) error {
	for _, set := range sets {
		switch db := t.inventory.databaseOf(set); {
		case db == nil:
			return fmt.Errorf("%s was dropped or renamed, or the primary has changed", set.Database)
		case db.System:
		case db.History == nil:
			return fmt.Errorf("the earlier backups of %s could not be read", db.Name)
		case len(db.uncheckedLogs) > 0:
			return fmt.Errorf("the earlier backups of %s could not be checked", db.Name)
		case db.History.Empty():
			return fmt.Errorf("%s has no full backup in the store", db.Name)
		case db.History.Hole != nil:
			return fmt.Errorf("the newest backup of %s cannot be restored: %s", db.Name, db.History.Hole.Reason.Cause())
		case len(db.neededCertificates()) > 0 && t.certificates.onServer.readAt.Before(set.Start):
			return fmt.Errorf("the certificates that the backups of %s need could not be checked", db.Name)
		case db.Certificates.NewestUnusable:
			return fmt.Errorf("the backups of %s may need a certificate that was dropped or is not saved", db.Name)
		}
	}

	return nil
}
