//go:build linux

package backups

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// certificateTracker saves the certificates without which backups cannot be restored, and notices when the server drops
// one.
type certificateTracker struct {
	*loopState

	inventory *inventory
	store     *storeConnection

	saveJob backgroundJob
	// saveErrors has, by thumbprint, the result of the last attempt to save a certificate. nil means that
	// the archive has the certificate.
	saveErrors map[string]error
	// inArchive has the certificates that the server sets of the archive held when they were last read.
	inArchive archive.SavedCertificates

	// inspectJob reads the server's certificates into onServer.
	inspectJob backgroundJob
	onServer   serverCertificates
	// inspectedThumbprints has the thumbprints that were needed or in use when inspectJob last began.
	inspectedThumbprints []string
	// droppedAt has, by thumbprint, when the server was first seen to lack a certificate that backups need.
	droppedAt map[string]time.Time
}

// thumbprintsOf returns the thumbprints of the certificates that the sets need, without duplicates. A set can be nil.
func thumbprintsOf(sets ...*chain.Set) []string {
	var all []string

	for _, set := range sets {
		if set == nil {
			continue
		}

		for _, thumbprint := range set.Certificates() {
			if !slices.Contains(all, thumbprint) {
				all = append(all, thumbprint)
			}
		}
	}

	return all
}

// tailThumbprints returns the thumbprints of the certificates that the newest backups of the database need.
func (db *database) tailThumbprints() []string {
	if db.tail == nil || db.skipReason != "" {
		return nil
	}

	return thumbprintsOf(db.tail.Full, db.tail.Differential, db.tail.Log)
}

// recordTDE notes that a certificate protects the database now, so that the next log backup names it even if it is
// replaced until then. A restore to this moment needs it.
func (db *database) recordTDE(thumbprint string) {
	getsLogBackups := db.skipReason == "" && !db.Simple
	if getsLogBackups && thumbprint != "" && !slices.Contains(db.unnamedTDE, thumbprint) {
		db.unnamedTDE = append(db.unnamedTDE, thumbprint)
	}

	db.unnamedTDE = db.certificatesToName()
}

// certificatesToName returns the certificates that have protected the database, and that its newest backups lack.
func (db *database) certificatesToName() []string {
	return without(db.unnamedTDE, db.tailThumbprints()...)
}

// without returns a copy of the thumbprints that lacks the unwanted ones.
func without(thumbprints []string, unwanted ...string) []string {
	return slices.DeleteFunc(slices.Clone(thumbprints), func(thumbprint string) bool {
		return slices.Contains(unwanted, thumbprint)
	})
}

// filterToSave returns the certificates that this server should save to the archive now. It leaves out
// those that it has already tried, and those that the server no longer has. A secondary saves none. The result reuses
// the memory of thumbprints.
func (c *certificateTracker) filterToSave(thumbprints []string) []string {
	return slices.DeleteFunc(thumbprints, func(thumbprint string) bool {
		_, tried := c.saveErrors[thumbprint]
		return tried || !c.ownsArchive() || c.isDropped(thumbprint)
	})
}

// recordCertificatesOfTail notes which certificates the newest backups of a database need, as read from the archive. If
// one of them may not be saved yet, it makes the job that saves certificates due at once. This covers backups that were
// taken before a restart, or by another replica.
func (c *certificateTracker) recordCertificatesOfTail(db *database) {
	for _, set := range []*chain.Set{db.tail.Full, db.tail.Differential, db.tail.Log} {
		if set != nil {
			db.certificateUses.Add(*set)
		}
	}

	if len(c.filterToSave(db.neededCertificates())) > 0 {
		c.saveJob.dueAt = 0
	}
}

// prepareSaving prepares the saving of certificates to the archive. The returned function runs in a worker, and
// returns another function with which the loop records the result for each certificate.
func (c *certificateTracker) prepareSaving(thumbprints []string) func(context.Context) (then func()) {
	if len(thumbprints) == 0 {
		return func(context.Context) func() { return func() {} }
	}

	ownStore := c.store.own
	inspect := c.prepareInspection(thumbprints)
	anyIsNew := slices.ContainsFunc(thumbprints, func(thumbprint string) bool {
		return !c.onServer.hasCertificate[thumbprint]
	})

	return func(ctx context.Context) func() {
		results := map[string]error{}
		failed := false
		for _, thumbprint := range thumbprints {
			results[thumbprint] = c.deps.SaveCertificate(ctx, ownStore, thumbprint)
			failed = failed || results[thumbprint] != nil
		}

		// The advice for a failure, and the restorable time, depend on whether the server has the certificate.
		recordInspection := func() {}
		if failed || anyIsNew {
			recordInspection = inspect(ctx)
		}

		return func() {
			recordInspection()

			if c.saveErrors == nil {
				c.saveErrors = map[string]error{}
			}

			// The results do not count if the recovery key has changed in the meantime.
			if ownStore.Policy.Recipient == c.policy.Recipient {
				maps.Copy(c.saveErrors, results)
			}
		}
	}
}

// saveAllAgain forgets which certificates were saved, and makes their saving due at once.
func (c *certificateTracker) saveAllAgain() {
	c.saveErrors = nil
	c.saveJob.dueAt = 0
}

// saveIfDue makes sure that the archive has the certificates that the server uses, and all that its backups need.
// It does so every minute, and at once when one in use has not been tried yet.
func (c *certificateTracker) saveIfDue() {
	if c.saveJob.isRunning {
		return
	}

	needed := c.certificatesInUse()

	mustSaveNow := c.isDue(&c.saveJob) || len(c.filterToSave(slices.Clone(needed))) > 0
	if !mustSaveNow {
		return
	}

	needed = slices.DeleteFunc(append(needed, c.inventory.neededCertificates()...), c.isDropped)
	slices.Sort(needed)

	c.saveJob.dueAt = c.monotonicNow() + time.Minute
	if len(needed) > 0 {
		c.startBackgroundJob(&c.saveJob, time.Minute, time.Hour, c.prepareSaving(slices.Compact(needed)))
	}
}

// certificateProblems returns the problems with certificates that backups need: those that the archive may lack, and
// those that the server has dropped.
func (c *certificateTracker) certificateProblems() []backup.Problem {
	var problems []backup.Problem

	for _, db := range c.inventory.databases {
		for _, thumbprint := range slices.DeleteFunc(db.neededCertificates(), c.isDropped) {
			problem := backup.Problem{
				Severity: backup.SeverityFailing,
				Reason:   "CertificateNotSaved",
				Database: db.Name,
				Message:  "the backups of " + db.Name + " need the certificate with the thumbprint 0x" + thumbprint,
				Remedy:   "until the archive has it, keep a copy of your own with BACKUP CERTIFICATE",
			}
			saveErr := c.saveErrors[thumbprint]

			switch {
			case !c.ownsArchive() && !db.InGroup && c.newestCertificate() == "":
				// Only the primary saves certificates. It is sure to have them all only if the spec
				// declares encryption.
				problem.Severity = backup.SeverityNote
				problem.Message += ", which is saved only if the primary has it too"
			case c.ownsArchive() && saveErr != nil:
				problem.Message += ", which is not saved in the archive: " + withRemedy(saveErr).Error()
			default:
				continue
			}

			problems = append(problems, problem)
		}
	}

	return append(problems, c.droppedCertificateProblems()...)
}
