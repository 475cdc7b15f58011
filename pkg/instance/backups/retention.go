//go:build linux

package backups

import (
	"context"
	"errors"
	"fmt"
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

// expireIfDue deletes expired backups from the archive, in a worker. It deletes only those that are proven to be
// unneeded for the retention period (B10), and only while this server can prove that it is in charge of the archive.
func (k *keeper) expireIfDue() {
	if !k.isRetentionDue() || k.conflicts.searchJob.isRunning || k.lostKeptJob.isRunning {
		return
	}

	// Each run first names the backups that spec.backup.keep asks for, so that it deletes none of them.
	if k.namingJob.isRunning || (k.keepsBackups() && !k.canNameBackups()) || k.holdRetentionForForcedTerm() {
		return
	}

	keepRequest := k.newKeepRequest()
	keepRequest.ChecksDates = true
	keepRequest.SparesIfRefused = k.store.mayBeFull() || !k.store.fullSince().IsZero()

	knownCertificates := k.certificates.inArchive
	openArchive := k.prepareOpening()
	policy := k.policy
	epoch := k.terms.current.Epoch

	var oldestInSpool time.Duration
	for _, entry := range k.outbox.backups {
		oldestInSpool = max(oldestInSpool, k.now().Sub(entry.set.Start))
	}

	k.isLostSearchOver = k.isLostSearchOver || k.store.isReady()
	k.recordRetentionStart()
	k.startBackgroundJob(&k.retentionJob, oneDay, oneDay/2, func(ctx context.Context) func() {
		const includePeers = true

		arch, err := openArchive(ctx)
		if err != nil {
			return func() { k.recordRetentionResult(archive.Pruned{}, err) }
		}

		kept, err := arch.NameKeptBackups(ctx, keepRequest)
		if err != nil {
			lost, searchErr := arch.FindLostBackups(ctx, k.now())

			return func() {
				k.recordNaming(keepRequest, kept, err)
				k.recordLostBackups(lost, searchErr)
				k.retentionJob.dueAt = k.monotonicNow() + time.Hour
			}
		}

		responses, unreachable, ownErr := k.askReplicas(ctx, includePeers)
		retention := archive.Retention{
			Now:               k.now(),
			Days:              int(policy.RetentionDays),
			Sleeps:            policy.Sleeps,
			OldestUnstoredAge: oldestInSpool,
			Unnamed:           kept.Unnamed,
			KnownCertificates: knownCertificates,
			Confirm: func(ctx context.Context) error {
				if k.Omit.Has(ag.RuleDeleteOnlyUnneededBackups) {
					return nil
				}

				return k.confirmAuthority(ctx, epoch, requireLeaseProof)
			},
		}

		// A database is proven to be gone only if every replica has listed its databases.
		allResponded := ownErr == nil && len(unreachable) == 0
		if allResponded || k.Omit.Has(ag.RuleDeleteOnlyUnneededBackups) {
			retention.IsGone = newIsGoneCheck(responses, policy.Excluded)
		}

		var pruned archive.Pruned
		if retention.StoreNow, err = arch.ReadStoreTime(ctx); err == nil {
			pruned, err = arch.Prune(ctx, retention)
		}

		// A run that has failed may not have come to its check of the kept backups.
		var searchErr error
		if err != nil && len(pruned.Lost) == 0 {
			pruned.Lost, searchErr = arch.FindLostBackups(ctx, k.now())
		}

		return func() {
			k.recordNaming(keepRequest, kept, nil)
			k.recordLostBackups(pruned.Lost, searchErr)
			k.recordRetentionResult(pruned, err)
		}
	})
}

// prepareOpening returns the function with which a worker gets the archive for the retention. While the store is full,
// the archive may never have been opened for writing, and the checks for another writer (B2) rest. So the function then
// opens the archive without a write, and makes those checks itself.
func (k *keeper) prepareOpening() func(context.Context) (*archive.Archive, error) {
	if k.store.isReady() {
		arch := k.store.archive
		return func(context.Context) (*archive.Archive, error) { return arch, nil }
	}

	objectStore, id := k.findings.Watch(k.store.own.Store), k.policy.Archive
	self := k.conflicts.describeSelf()
	term := k.terms.current
	isTermUnchecked := len(k.outbox.pendingTerms) > 0

	return func(ctx context.Context) (*archive.Archive, error) {
		const isCurrent = true

		arch, err := archive.Open(ctx, objectStore, id)
		if err == nil && isTermUnchecked {
			err = k.conflicts.checkTerms(ctx, arch, term, isCurrent)
		}

		if err == nil {
			err = k.conflicts.searchForOtherWriter(ctx, arch, self)
		}

		if evidence, foundWriter := errors.AsType[otherWriterError](err); foundWriter {
			err = fmt.Errorf("another server uses the archive: %w", evidence)
		}

		return arch, err
	}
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
func (k *keeper) recordRetentionResult(pruned archive.Pruned, err error) {
	k.Log.Info("Retention has run", "sets", pruned.Sets, "objects", pruned.Objects, "bytes", pruned.Bytes, "notes",
		len(pruned.Notes),
		"keptAsVersions", k.store.access.Versioned)

	if err != nil {
		k.retentionJob.dueAt = k.monotonicNow() + time.Hour
	}

	// Uploads that wait for space need not sit out their pause.
	if pruned.Objects > 0 {
		k.store.clearRetryPauses()
	}

	// Notes say which old backups stay, and why. Problems are objects in the store that are missing or unusable.
	var note, lost error
	if len(pruned.Notes) > 0 {
		note = errors.New(pruned.Notes[0])
	}

	if len(pruned.Problems) > 0 {
		lost = pruned.Problems[len(pruned.Problems)-1]
	}

	k.recordProblem(reasonRetentionFailed, backup.SeverityNote, "cannot delete expired backups", "", err)
	k.recordProblem(reasonRetentionHeld, backup.SeverityNote, "not all expired backups were deleted", "", note)
	k.reader.recordLostObject(lost)

	for _, db := range k.inventory.databases {
		db.tailIsOutdated = true
	}
}
