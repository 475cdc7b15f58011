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
	// saveResults has, by thumbprint, the result of the last attempt to save a certificate. nil means that the archive
	// has the certificate.
	saveResults map[string]error
	// archived has the certificates that the server sets of the archive held when they were last read.
	archived archive.SavedCertificates

	// inspectJob reads the server's certificates into onServer.
	inspectJob backgroundJob
	onServer   serverCertificates
	// inspected has the thumbprints that the last run of inspectJob asked for.
	inspected []string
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

// untriedCertificates returns those of the needed certificates that this server must save and has not yet
// tried to save.
// It overwrites the slice needed.
func (a *archiver) untriedCertificates(needed []string) []string {
	return slices.DeleteFunc(needed, func(thumbprint string) bool {
		_, tried := a.saveResults[thumbprint]
		return tried || !a.ownsArchive() || a.isDropped(thumbprint)
	})
}

// expectCertificates records the certificates that the newest backups of a database need, and has new
// ones saved at once.
// This covers the backups that another run of an instance manager has taken.
func (a *archiver) expectCertificates(db *database) {
	for _, set := range []*chain.Set{db.tail.Full, db.tail.Differential, db.tail.Log} {
		if set != nil {
			db.certificateUses.Add(*set)
		}
	}

	if len(a.untriedCertificates(db.neededCertificates())) > 0 {
		a.saveCertificatesJob.next = 0
	}
}

// saveCertificatesWork returns the work, for a worker, that saves certificates in the archive and records the results.
// The results are ignored if the recovery key has changed in the meantime.
func (a *archiver) saveCertificatesWork(needed []string) func(context.Context) (then func()) {
	if len(needed) == 0 {
		return func(context.Context) func() { return func() {} }
	}

	own := a.own
	inspect := a.inspectCertificatesWork(needed)
	anyIsNew := slices.ContainsFunc(needed, func(thumbprint string) bool { return !a.onServer.held[thumbprint] })

	return func(ctx context.Context) func() {
		results := map[string]error{}
		failed := false
		for _, thumbprint := range needed {
			results[thumbprint] = a.deps.SaveCertificate(ctx, own, thumbprint)
			failed = failed || results[thumbprint] != nil
		}

		// The advice for a failure, and the restorable time, depend on whether the server has the certificate.
		recordInspection := func() {}
		if failed || anyIsNew {
			recordInspection = inspect(ctx)
		}

		return func() {
			recordInspection()

			if a.saveResults == nil {
				a.saveResults = map[string]error{}
			}

			if own.Policy.Recipient == a.policy.Recipient {
				maps.Copy(a.saveResults, results)
			}
		}
	}
}

// saveCertificatesIfDue saves the server's newest certificate and all that backups need. It does so every minute, and
// at once when there is a new certificate.
func (a *archiver) saveCertificatesIfDue() {
	var needed []string
	if newest := a.newestCertificate(); newest != "" {
		needed = append(needed, newest)
	}

	if a.saveCertificatesJob.busy ||
		(!a.isDue(&a.saveCertificatesJob) && len(a.untriedCertificates(slices.Clone(needed))) == 0) {
		return
	}

	needed = slices.DeleteFunc(append(needed, a.neededCertificates()...), a.isDropped)
	slices.Sort(needed)

	a.saveCertificatesJob.next = a.monotonicNow() + time.Minute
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
		for _, thumbprint := range slices.DeleteFunc(db.neededCertificates(), a.isDropped) {
			problem := backup.Problem{
				Severity: backup.SeverityFailing,
				Reason:   "CertificateNotSaved",
				Database: db.Name,
				Message:  "the backups of " + db.Name + " need the certificate with the thumbprint 0x" + thumbprint,
				Remedy:   "until the archive has it, keep a copy of your own with BACKUP CERTIFICATE",
			}
			saveErr := a.saveResults[thumbprint]

			switch {
			case !a.ownsArchive() && !db.Grouped && a.newestCertificate() == "":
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
