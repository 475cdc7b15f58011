//go:build linux && !race

package instance

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
)

// retention runs the retention for periods that begin later and later. What could be restored within a period must
// still be restorable after its run. The retention downloads no backup, so it is held to a flipped bit in one only
// once a restore has found that: see [runningCase.checkRetentionOfCopy].
func (c sweepCase) retention() {
	c.harm.apply(c.harmed)
	c.checkRetention()

	if c.harm.Key == "" && len(c.harmed.Keys()) >= len(c.store.Keys()) {
		c.Error("the retention has deleted nothing of an intact archive, so it was not tested")
	}
}

// checkRetention takes the IDs of backups that no plan may use.
func (c sweepCase) checkRetention(refused ...string) {
	for _, row := range c.ledger.rowsBetween(sweptMidnight, c.endedAt) {
		if row.database != firstDatabase {
			continue
		}

		before := c.restorableSince(row.at, refused)
		c.prune(row.at)
		after := c.restorableSince(row.at, refused)

		for _, what := range slices.Sorted(maps.Keys(before)) {
			if !after[what] {
				c.report(ruleRetention, "with a period from %s: %s", row.at, what)
				return
			}
		}
	}
}

// prune runs the retention with a period that begins at a moment. A run that fails counts with what it has deleted.
func (c sweepCase) prune(from time.Time) {
	opened, err := archive.Open(c.Context(), c.harmed, newerArchive)
	if err != nil {
		return
	}

	now := from.AddDate(0, 0, 1)
	_, _ = opened.Prune(c.Context(), archive.Retention{
		Now:      now,
		StoreNow: now,
		Days:     1,
		IsGone:   func(archive.Database) bool { return false },
		Confirm:  func(context.Context) error { return nil },
	})
}

// restorableSince describes all that the plans offer from a moment on: rows, named backups, logins and certificates.
func (c sweepCase) restorableSince(from time.Time, refused []string) map[string]bool {
	ctx := c.Context()
	restorable := map[string]bool{}

	for _, row := range c.ledger.rowsBetween(from, c.endedAt) {
		if _, err := planRow(ctx, c.harmed, newerArchive, row, refused...); err == nil {
			restorable[fmt.Sprint(row.database, " at ", row.at)] = true
		}
	}

	for _, named := range listOffer(ctx, c.harmed, newerArchive).Named {
		if planName(ctx, c.harmed, newerArchive, named.Name) == nil {
			restorable["backup "+named.Name] = true
		}
	}

	key, err := serverset.ParseKey(string(c.key))
	c.must(err)

	for what, recovery := range map[string]backup.Recovery{
		"the start of the period": {Archive: newerArchive, At: from},
		"the latest moment":       {Archive: newerArchive},
		"the named backup":        {Archive: newerArchive, Backup: sweptName, At: backup.NoMoment()},
	} {
		plan, objects, err := serverplan.Make(ctx, c.harmed, serverplan.Request{Recovery: recovery, Key: key})
		if err != nil {
			continue
		}

		for _, database := range plan.Databases {
			if database.Failure == "" {
				restorable[fmt.Sprint(database.Name, " until ", database.Until, " for ", what)] = true
			}
		}

		for _, login := range objects.Logins {
			restorable["login "+login.Name+" for "+what] = true
		}

		for _, certificate := range objects.Secrets.Certificates {
			restorable["certificate "+certificate.Name+" for "+what] = true
		}
	}

	return restorable
}
