//go:build linux

package backups

import (
	"context"
	"errors"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
)

const (
	reasonUnrestored = "StartedEmpty"
	// unrestoredCheckPeriod is how long a new archive is compared with the earlier ones of its server's name.
	unrestoredCheckPeriod = 7 * daily
)

// noteUnrestored tells when the server has started empty beside backups of its own name.
func (a *archiver) noteUnrestored(c *backgroundJob) {
	if !a.isDue(c) {
		return
	}

	own := a.archive.Info()
	s := a.own.Store
	if a.now().Sub(own.Created) > unrestoredCheckPeriod || len(a.policy.EarlierArchives) > 0 {
		delete(a.problemsByReason, reasonUnrestored)
		return
	}

	var families []string
	for _, db := range a.databases {
		families = append(families, db.Family)
	}

	a.startBackgroundJob(c, daily, storeTimeout, func(ctx context.Context) func() {
		earlier, err := serverplan.Unrestored(ctx, s, own, families)
		a.LogOnce("backups: earlier archives", err)

		return func() {
			switch {
			case err != nil:
				c.next = a.monotonicNow() + startupDelay
			case earlier == "":
				delete(a.problemsByReason, reasonUnrestored)
			default:
				a.recordProblem(reasonUnrestored, backup.SeverityNote,
					own.Name+" has none of the databases that the store has from an earlier server of that name",
					"if you need them, create a server with --restore-from and --restore-archive", errors.New(earlier))
			}
		}
	})
}
