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

// noteUnrestored records a problem if the server has started empty although the store has backups of an earlier server
// of the same name. It checks daily, during the first week of an archive that follows no earlier one.
func (a *archiver) noteUnrestored(job *backgroundJob) {
	if !a.isDue(job) {
		return
	}

	info := a.archive.Info()
	ownStore := a.own.Store
	if a.now().Sub(info.Created) > unrestoredCheckPeriod || len(a.policy.EarlierArchives) > 0 {
		delete(a.problemsByReason, reasonUnrestored)
		return
	}

	var families []string
	for _, db := range a.databases {
		families = append(families, db.Family)
	}

	a.startBackgroundJob(job, daily, storeTimeout, func(ctx context.Context) func() {
		earlier, err := serverplan.DescribeUnrestoredArchives(ctx, ownStore, info, families)
		a.LogOnce("backups: earlier archives", err)

		return func() {
			switch {
			case err != nil:
				job.next = a.monotonicNow() + startupDelay
			case earlier == "":
				delete(a.problemsByReason, reasonUnrestored)
			default:
				a.recordProblem(reasonUnrestored, backup.SeverityNote,
					info.Name+" has none of the databases that the store has from an earlier server of that name",
					"if you need them, create a server with --restore-from and --restore-archive", errors.New(earlier))
			}
		}
	})
}
