//go:build linux

package backups

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	daily = 24 * time.Hour
	// longestHookPause keeps a long log interval from leaving a new login out of the store for that long.
	longestHookPause = 5 * time.Minute
	// afterStart is how long the daily work waits after a start or a promotion.
	afterStart = 10 * time.Minute
)

// backgroundJobs is the work beside the backups.
type backgroundJobs struct {
	// replicas has other software's backups. They were read after the survey foreignSeen, and foreignPlanned is true
	// once the plan has considered them.
	foreign        backgroundJob
	replicas       []replicaFacts
	foreignSeen    int
	foreignAs      viewpoint
	foreignAt      time.Duration
	foreignPlanned bool

	quiet, history, round, retention, unrestored backgroundJob
	// quietIn is the start of sqlservr that has the trace flag.
	quietIn int64
	// deletedUntil is the end of the last slice of history that was deleted from msdb.
	deletedUntil time.Time
	// fullTaken is true if a full backup has reached the store since the hooks last ran.
	fullTaken bool

	certificates
	rights
}

// hook is work that belongs to each round of full backups.
type hook struct {
	reason, what string
	run          func(context.Context, spool.Own) error
}

// OnRound registers work for the instance manager of an instance or of the primary. It runs when that takes over, after
// each round of full backups, and at each log interval. A failure is shown with the reason as "cannot WHAT: …", and is
// tried again. Call OnRound before Rounds.
func (k *Scheduler) OnRound(reason, what string, run func(context.Context, spool.Own) error) {
	k.hooks = append(k.hooks, hook{reason: reason, what: what, run: run})
}

func (d *archiver) startBackgroundJobs() {
	d.checkRightsIfDue()

	if d.seen == 0 || d.standing.trouble != "" {
		return
	}

	if d.isDue(&d.foreign) && len(d.active) > 0 {
		d.readForeign()
	}

	if starts := d.Starts.Load(); starts != d.quietIn && d.isDue(&d.quiet) {
		d.quietIn = starts
		d.start(&d.quiet, 0, time.Hour, func(ctx context.Context) func() {
			d.LogOnce("backups: trace flag 3226", d.WithSysadmin(ctx, func(c mssql.Conn) error {
				return c.Exec(ctx, tsql.QuietBackups())
			}))

			return func() {}
		})
	}

	if d.history.next == 0 {
		d.history.next = d.mono() + afterStart
	}

	if d.isDue(&d.history) {
		d.deleteHistory()
	}

	d.inspectCertificatesIfDue()

	if d.managed() && d.leads() && d.storeIsOurs() {
		d.noteUnrestored(&d.unrestored)
		d.runHooks()
		d.saveCertificatesIfDue()
		d.expireIfDue()
	}
}

func (d *archiver) runHooks() {
	roundEnded := d.fullTaken && len(d.wantedData) == 0 && d.dataJob() == nil && d.dataEntry() == nil
	if len(d.hooks) == 0 || d.round.busy || (!roundEnded && !d.isDue(&d.round)) {
		return
	}

	d.fullTaken = false
	own := d.own
	d.start(&d.round, min(d.policy.LogInterval(), longestHookPause), time.Hour, func(ctx context.Context) func() {
		failures := make([]error, len(d.hooks))
		for i, h := range d.hooks {
			failures[i] = h.run(ctx, own)
		}

		return func() {
			for i, h := range d.hooks {
				d.trouble(h.reason, backup.SeverityNote, "cannot "+h.what, "", failures[i])
			}
		}
	})
}
