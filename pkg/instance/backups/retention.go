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

const (
	reasonRetentionFailed = "RetentionFailed"
	reasonRetentionHeld   = "RetentionHeld"
)

// expireIfDue deletes expired backups from the archive, once a day and in a worker. It deletes only those that are
// proven to be unneeded for the retention period (B10), and only while this server can prove that it is in charge of
// the archive.
func (a *archiver) expireIfDue() {
	// The first run waits until the archive has been checked for backups of another cluster.
	if a.retentionJob.dueAt == 0 {
		a.retentionJob.dueAt = a.monotonicNow() + startupDelay + time.Minute
	}

	if !a.isDue(&a.retentionJob) || a.writerSearch.isRunning || a.lostKeptJob.isRunning {
		return
	}

	// Each run first names the backups that spec.backup.keep asks for, so that it deletes none of them.
	if a.namingJob.isRunning || (a.keepsBackups() && !a.canNameBackups()) {
		return
	}

	keepRequest := a.newKeepRequest()
	keepRequest.ChecksDates = true

	knownCertificates := a.archivedCertificates
	arch := a.archive
	policy := a.policy
	epoch := a.term.Epoch

	var oldestInSpool time.Duration
	for _, entry := range a.spooledBackups {
		oldestInSpool = max(oldestInSpool, a.now().Sub(entry.set.Start))
	}

	a.isLostSearchOver = true
	a.startBackgroundJob(&a.retentionJob, oneDay, oneDay/2, func(ctx context.Context) func() {
		const includePeers = true

		kept, err := arch.NameKeptBackups(ctx, keepRequest)
		if err != nil {
			lost, searchErr := arch.FindLostBackups(ctx, a.now())

			return func() {
				a.recordNaming(keepRequest, kept, err)
				a.recordLostBackups(lost, searchErr)
				a.retentionJob.dueAt = a.monotonicNow() + time.Hour
			}
		}

		responses, unreachable, ownErr := a.askReplicas(ctx, includePeers)
		retention := archive.Retention{
			Now:               a.now(),
			Days:              int(policy.RetentionDays),
			Sleeps:            policy.Sleeps,
			OldestUnstoredAge: oldestInSpool,
			Unnamed:           kept.Unnamed,
			KnownCertificates: knownCertificates,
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
			retention.IsGone = newIsGoneCheck(responses, policy.Excluded)
		}

		var pruned archive.Pruned
		if retention.StoreNow, err = arch.ReadStoreTime(ctx); err == nil {
			pruned, err = arch.Prune(ctx, retention)
		}

		// A run that has failed may not have come to its check of the kept backups.
		var searchErr error
		if err != nil && len(pruned.Lost) == 0 {
			pruned.Lost, searchErr = arch.FindLostBackups(ctx, a.now())
		}

		return func() {
			a.recordNaming(keepRequest, kept, nil)
			a.recordLostBackups(pruned.Lost, searchErr)
			a.recordRetentionResult(pruned, err)
		}
	})
}

// newIsGoneCheck returns a function that reports whether a database of the archive no longer exists on any replica.
// Retention uses it to delete the backups of dropped databases, so in doubt a database counts as existing. The system
// databases and the excluded ones always do.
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

// recordRetentionResult logs what a run of retention has deleted, and shows its problems in the status. A failed run is
// repeated after an hour. The newest backups of all databases are read again, because the run may have deleted some.
func (a *archiver) recordRetentionResult(pruned archive.Pruned, err error) {
	a.Log.Info("Retention has run", "sets", pruned.Sets, "objects", pruned.Objects, "bytes", pruned.Bytes, "notes",
		len(pruned.Notes),
		"keptAsVersions", a.access.Versioned)

	if err != nil {
		a.retentionJob.dueAt = a.monotonicNow() + time.Hour
	}

	// Notes say which old backups stay, and why. Problems are objects in the store that are missing or unusable.
	var note, lost error
	if len(pruned.Notes) > 0 {
		note = errors.New(pruned.Notes[0])
	}

	if len(pruned.Problems) > 0 {
		lost = pruned.Problems[len(pruned.Problems)-1]
	}

	a.recordProblem(reasonRetentionFailed, backup.SeverityNote, "cannot delete expired backups", "", err)
	a.recordProblem(reasonRetentionHeld, backup.SeverityNote, "not all expired backups were deleted", "", note)
	a.recordLostObject(lost)

	for _, db := range a.databases {
		db.tailIsOutdated = true
	}
}
