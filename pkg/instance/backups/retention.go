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
func (a *archiver) expireIfDue() {
	if a.retentionJob.next == 0 {
		a.retentionJob.next = a.monotonicNow() + startupDelay + time.Minute // after the first search for another writer
	}

	if !a.isDue(&a.retentionJob) || a.writerSearch.busy {
		return
	}

	arch := a.archive
	policy := a.policy

	epoch := a.term.Epoch
	var waiting time.Duration
	for _, e := range a.entries {
		waiting = max(waiting, a.now().Sub(e.set.Start))
	}

	a.startBackgroundJob(&a.retentionJob, daily, daily/2, func(ctx context.Context) func() {
		answers, silent, own := a.askReplicas(ctx, true)
		r := archive.Retention{
			Now:     a.now(),
			Days:    int(policy.RetentionDays),
			Waiting: waiting,
			Confirm: func(ctx context.Context) error {
				if a.Omit.Has("B10") {
					return nil
				}

				return a.confirmAuthority(ctx, epoch, false)
			},
		}
		if (own == nil && len(silent) == 0) || a.Omit.Has("B10") {
			r.Gone = newIsGoneCheck(answers, policy.Excluded)
		}

		pruned, err := arch.Prune(ctx, r)

		return func() { a.recordRetentionResult(pruned, err) }
	})
}

// newIsGoneCheck returns the test for a database that no replica has. In doubt about a name or a family,
// the database exists.
func newIsGoneCheck(answers []replicaFacts, excluded []string) func(archive.Database) bool {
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

func (a *archiver) recordRetentionResult(pruned archive.Pruned, err error) {
	a.Log.Info("Retention has run", "sets", pruned.Sets, "objects", pruned.Objects, "bytes", pruned.Bytes, "notes",
		len(pruned.Notes),
		"keptAsVersions", a.access.Versioned)

	if err != nil {
		a.retentionJob.next = a.monotonicNow() + time.Hour
	}

	var note, lost error
	if len(pruned.Notes) > 0 {
		note = errors.New(pruned.Notes[0])
	}

	if len(pruned.Problems) > 0 {
		lost = pruned.Problems[len(pruned.Problems)-1]
	}

	a.recordProblem("RetentionFailed", backup.SeverityNote, "cannot delete expired backups", "", err)
	a.recordProblem("RetentionHeld", backup.SeverityNote, "not all expired backups were deleted", "", note)
	a.noteLost(lost)

	for _, db := range a.databases {
		db.outdated = true
	}
}
