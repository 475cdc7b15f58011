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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// expireIfDue deletes, once a day, the backups that are proven to be unneeded for the retention period (B10).
func (a *archiver) expireIfDue() {
	// The first run comes after the first search for another writer.
	if a.retentionJob.next == 0 {
		a.retentionJob.next = a.monotonicNow() + startupDelay + time.Minute
	}

	if !a.isDue(&a.retentionJob) || a.writerSearch.busy {
		return
	}

	arch := a.archive
	policy := a.policy
	epoch := a.term.Epoch

	var oldestInSpool time.Duration
	for _, entry := range a.entries {
		oldestInSpool = max(oldestInSpool, a.now().Sub(entry.set.Start))
	}

	a.startBackgroundJob(&a.retentionJob, daily, daily/2, func(ctx context.Context) func() {
		const includePeers = true

		responses, unreachable, ownErr := a.askReplicas(ctx, includePeers)
		retention := archive.Retention{
			Now:     a.now(),
			Days:    int(policy.RetentionDays),
			Waiting: oldestInSpool,
			Confirm: func(ctx context.Context) error {
				if a.Omit.Has(ag.RuleDeleteOnlyUnneededBackups) {
					return nil
				}

				return a.confirmAuthority(ctx, epoch, requireLeaseProof)
			},
		}

		// A database is proven to be gone only if every replica has listed its databases.
		allResponded := ownErr == nil && len(unreachable) == 0
		if allResponded || a.Omit.Has(ag.RuleDeleteOnlyUnneededBackups) {
			retention.Gone = newIsGoneCheck(responses, policy.Excluded)
		}

		pruned, err := arch.Prune(ctx, retention)

		return func() { a.recordRetentionResult(pruned, err) }
	})
}

// newIsGoneCheck returns a function that reports whether no replica has a database any more. In doubt about a name or a
// family, the database counts as existing, and so do the system databases and the excluded ones.
func newIsGoneCheck(responses []replicaFacts, excluded []string) func(archive.Database) bool {
	const anyFamily = ""

	familiesByName := map[string][]string{"master": {anyFamily}, "model": {anyFamily}, "msdb": {anyFamily}}
	for _, name := range excluded {
		familiesByName[strings.ToLower(name)] = []string{anyFamily}
	}

	for _, response := range responses {
		for _, db := range response.Databases {
			name := strings.ToLower(db.Name)
			familiesByName[name] = append(familiesByName[name], db.Family)
		}
	}

	return func(db archive.Database) bool {
		return !slices.ContainsFunc(familiesByName[strings.ToLower(db.Name)], func(family string) bool {
			return family == anyFamily || strings.EqualFold(family, db.Family)
		})
	}
}

// recordRetentionResult logs a run of retention and records its problems. A failed run is repeated after an hour. The
// tails of all databases are read again, because the run may have deleted some of their backups.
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
