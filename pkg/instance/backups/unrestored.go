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
	// unrestoredFor is how long a new archive is compared with the earlier ones of its server's name.
	unrestoredFor = 7 * daily
)

// noteUnrestored tells when the server has started empty beside backups of its own name.
func (d *archiver) noteUnrestored(c *backgroundJob) {
	if !d.isDue(c) {
		return
	}

	own := d.archive.Info()
	s := d.own.Store
	if d.now().Sub(own.Created) > unrestoredFor || len(d.policy.EarlierArchives) > 0 {
		delete(d.troubles, reasonUnrestored)
		return
	}

	var families []string
	for _, db := range d.databases {
		families = append(families, db.Family)
	}

	d.start(c, daily, storeTimeout, func(ctx context.Context) func() {
		earlier, err := serverplan.Unrestored(ctx, s, own, families)
		d.LogOnce("backups: earlier archives", err)

		return func() {
			switch {
			case err != nil:
				c.next = d.mono() + afterStart
			case earlier == "":
				delete(d.troubles, reasonUnrestored)
			default:
				d.trouble(reasonUnrestored, backup.SeverityNote,
					own.Name+" has none of the databases that the store has from an earlier server of that name",
					"if you need them, create a server with --restore-from and --restore-archive", errors.New(earlier))
			}
		}
	})
}
