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

// certificateState tracks the certificates without which backups cannot be restored.
type certificateState struct {
	saveCertificatesJob backgroundJob
	// certificateSaveErrors has, by thumbprint, the result of the last attempt to save a certificate. nil means that
	// the archive has the certificate.
	certificateSaveErrors map[string]error
	// archivedCertificates has the certificates that the server sets of the archive held when they were last read.
	archivedCertificates archive.SavedCertificates

	// inspectJob reads the server's certificates into certificatesOnServer.
	inspectJob           backgroundJob
	certificatesOnServer serverCertificates
	// inspectedThumbprints has the thumbprints that the last run of inspectJob asked for.
	inspectedThumbprints []string
	// certificateDroppedAt has, by thumbprint, when the server was first seen to lack a certificate that backups need.
	certificateDroppedAt map[string]time.Time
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

// filterCertificatesToSave returns the certificates that this server should save to the archive now. It leaves out
// those that it has already tried, and those that the server no longer has. A secondary saves none. The result reuses
// the memory of thumbprints.
func (a *archiver) filterCertificatesToSave(thumbprints []string) []string {
	return slices.DeleteFunc(thumbprints, func(thumbprint string) bool {
		_, tried := a.certificateSaveErrors[thumbprint]
		return tried || !a.ownsArchive() || a.isCertificateDropped(thumbprint)
	})
}

// recordCertificatesOfTail notes which certificates the newest backups of a database need, as read from the archive. If
// one of them may not be saved yet, it makes the job that saves certificates due at once. This covers backups that were
// taken before a restart, or by another replica.
func (a *archiver) recordCertificatesOfTail(db *database) {
	for _, set := range []*chain.Set{db.tail.Full, db.tail.Differential, db.tail.Log} {
		if set != nil {
			db.certificateUses.Add(*set)
		}
	}

	if len(a.filterCertificatesToSave(db.neededCertificates())) > 0 {
		a.saveCertificatesJob.dueAt = 0
	}
}

// saveCertificatesWork prepares the saving of certificates to the archive. The returned function runs in a worker, and
// returns another function with which the loop records the result for each certificate.
func (a *archiver) saveCertificatesWork(thumbprints []string) func(context.Context) (then func()) {
	if len(thumbprints) == 0 {
		return func(context.Context) func() { return func() {} }
	}

	ownStore := a.ownStore
	inspect := a.inspectCertificatesWork(thumbprints)
	anyIsNew := slices.ContainsFunc(thumbprints, func(thumbprint string) bool {
		return !a.certificatesOnServer.hasCertificate[thumbprint]
	})

	return func(ctx context.Context) func() {
		results := map[string]error{}
		failed := false
		for _, thumbprint := range thumbprints {
			results[thumbprint] = a.deps.SaveCertificate(ctx, ownStore, thumbprint)
			failed = failed || results[thumbprint] != nil
		}

		// The advice for a failure, and the restorable time, depend on whether the server has the certificate.
		recordInspection := func() {}
		if failed || anyIsNew {
			recordInspection = inspect(ctx)
		}

		return func() {
			recordInspection()

			if a.certificateSaveErrors == nil {
				a.certificateSaveErrors = map[string]error{}
			}

			// The results do not count if the recovery key has changed in the meantime.
			if ownStore.Policy.Recipient == a.policy.Recipient {
				maps.Copy(a.certificateSaveErrors, results)
			}
		}
	}
}

// saveCertificatesIfDue makes sure that the archive has the server's newest certificate, and all that its backups need.
// It does so every minute, and at once when the newest certificate has not been tried yet.
func (a *archiver) saveCertificatesIfDue() {
	var needed []string
	if newest := a.newestCertificate(); newest != "" {
		needed = append(needed, newest)
	}

	if a.saveCertificatesJob.isRunning {
		return
	}

	mustSaveNow := a.isDue(&a.saveCertificatesJob) || len(a.filterCertificatesToSave(slices.Clone(needed))) > 0
	if !mustSaveNow {
		return
	}

	needed = slices.DeleteFunc(append(needed, a.neededCertificates()...), a.isCertificateDropped)
	slices.Sort(needed)

	a.saveCertificatesJob.dueAt = a.monotonicNow() + time.Minute
	if len(needed) > 0 {
		a.startBackgroundJob(
			&a.saveCertificatesJob, time.Minute, time.Hour, a.saveCertificatesWork(slices.Compact(needed)),
		)
	}
}

// certificateProblems returns the problems with certificates that backups need: those that the archive may lack, and
// those that the server has dropped.
func (a *archiver) certificateProblems() []backup.Problem {
	var problems []backup.Problem

	for _, db := range a.databases {
		for _, thumbprint := range slices.DeleteFunc(db.neededCertificates(), a.isCertificateDropped) {
			problem := backup.Problem{
				Severity: backup.SeverityFailing,
				Reason:   "CertificateNotSaved",
				Database: db.Name,
				Message:  "the backups of " + db.Name + " need the certificate with the thumbprint 0x" + thumbprint,
				Remedy:   "until the archive has it, keep a copy of your own with BACKUP CERTIFICATE",
			}
			saveErr := a.certificateSaveErrors[thumbprint]

			switch {
			case !a.ownsArchive() && !db.InGroup && a.newestCertificate() == "":
				// Only the primary saves certificates. It is sure to have them all only if the spec
				// declares encryption.
				problem.Severity = backup.SeverityNote
				problem.Message += ", which is saved only if the primary has it too"
			case a.ownsArchive() && saveErr != nil:
				problem.Message += ", which is not saved in the archive: " + withRemedy(saveErr).Error()
			default:
				continue
			}

			problems = append(problems, problem)
		}
	}

	return append(problems, a.droppedCertificateProblems()...)
}
