//go:build linux

package backups

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
)

// expireIfDue deletes, once a day, what the retention no longer needs (B10).
func (d *archiver) expireIfDue() {
	if d.retention.next == 0 {
		d.retention.next = d.mono() + afterStart + time.Minute // after the first search for another writer
	}

	if !d.isDue(&d.retention) || d.watch.busy {
		return
	}

	a := d.archive
	policy := d.policy

	epoch := d.term.Epoch
	var waiting time.Duration
	for _, e := range d.entries {
		waiting = max(waiting, d.now().Sub(e.set.Start))
	}

	d.start(&d.retention, daily, daily/2, func(ctx context.Context) func() {
		answers, silent, own := d.askReplicas(ctx, true)
		r := archive.Retention{
			Now:     d.now(),
			Days:    int(policy.RetentionDays),
			Waiting: waiting,
			Confirm: func(ctx context.Context) error {
				if d.Omit.Has("B10") {
					return nil
				}

				return d.confirm(ctx, epoch, false)
			},
		}
		if (own == nil && len(silent) == 0) || d.Omit.Has("B10") {
			r.Gone = goneFrom(answers, policy.Excluded)
		}

		pruned, err := a.Prune(ctx, r)

		return func() { d.expired(pruned, err) }
	})
}

// goneFrom returns the test for a database that no replica has. In doubt about a name or a family, the database exists.
func goneFrom(answers []replicaFacts, excluded []string) func(archive.Database) bool {
	families := map[string][]string{"master": {""}, "model": {""}, "msdb": {""}}
	for _, name := range excluded {
		families[strings.ToLower(name)] = []string{""}
	}

	for _, a := range answers {
		for _, db := range a.Databases {
			name := strings.ToLower(db.Name)
			families[name] = append(families[name], db.Family)
		}
	}

	return func(db archive.Database) bool {
		return !slices.ContainsFunc(families[strings.ToLower(db.Name)], func(f string) bool {
			return f == "" || strings.EqualFold(f, db.Family)
		})
	}
}

func (d *archiver) expired(pruned archive.Pruned, err error) {
	d.Log.Info("Retention has run", "sets", pruned.Sets, "objects", pruned.Objects, "bytes", pruned.Bytes, "notes",
		len(pruned.Notes),
		"keptAsVersions", d.access.Versioned)

	if err != nil {
		d.retention.next = d.mono() + time.Hour
	}

	var note, lost error
	if len(pruned.Notes) > 0 {
		note = errors.New(pruned.Notes[0])
	}

	if len(pruned.Problems) > 0 {
		lost = pruned.Problems[len(pruned.Problems)-1]
	}

	d.trouble("RetentionFailed", backup.SeverityNote, "cannot delete expired backups", "", err)
	d.trouble("RetentionHeld", backup.SeverityNote, "not all expired backups were deleted", "", note)
	d.noteLost(lost)

	for _, db := range d.databases {
		db.outdated = true
	}
}
