//go:build linux

package backups

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// certificateState is the watch over the certificates without which backups cannot be restored.
type certificateState struct {
	saveCertificatesJob backgroundJob
	// saveResults has, by thumbprint, why the archive lacks a certificate, or nil if it has it.
	saveResults map[string]error
	// archived is what all server sets of the archive had when they were last read.
	archived archive.SavedCertificates

	inspectJob backgroundJob
	onServer   serverCertificates
	// inspected has the thumbprints that the last run of inspect has asked for.
	inspected []string
	// droppedAt has, by thumbprint, when the server was first seen to lack a certificate that backups need.
	droppedAt map[string]time.Time
}

// thumbprintsOf returns those that the sets need. A set can be nil.
func thumbprintsOf(sets ...*chain.Set) (all []string) {
	for _, s := range sets {
		for _, t := range cmp.Or(s, &chain.Set{}).Certificates() {
			if !slices.Contains(all, t) {
				all = append(all, t)
			}
		}
	}

	return all
}

func (db *database) tailThumbprints() []string {
	if db.tail == nil || db.skipReason != "" {
		return nil
	}

	return thumbprintsOf(db.tail.Full, db.tail.Differential, db.tail.Log)
}

// untriedCertificates returns the certificates that this server must save, and has not tried to.
func (a *archiver) untriedCertificates(needed []string) []string {
	return slices.DeleteFunc(needed, func(thumbprint string) bool {
		_, tried := a.saveResults[thumbprint]
		return tried || !a.ownsArchive() || a.isDropped(thumbprint)
	})
}

// expectCertificates covers the backups that another run has taken.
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

// saveCertificatesWork returns the work for a worker.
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
			results[thumbprint] = a.SaveCertificate(ctx, own, thumbprint)
			failed = failed || results[thumbprint] != nil
		}

		// The advice for a failure, and the restorable time, depend on whether the server has the certificate.
		inspected := func() {}
		if failed || anyIsNew {
			inspected = inspect(ctx)
		}

		return func() {
			inspected()

			if a.saveResults == nil {
				a.saveResults = map[string]error{}
			}

			if own.Policy.Recipient == a.policy.Recipient {
				maps.Copy(a.saveResults, results)
			}
		}
	}
}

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

func (a *archiver) certificateProblems() (problems []backup.Problem) {
	for _, db := range a.databases {
		for _, thumbprint := range slices.DeleteFunc(db.neededCertificates(), a.isDropped) {
			p := backup.Problem{
				Severity: backup.SeverityFailing,
				Reason:   "CertificateNotSaved",
				Database: db.Name,
				Message:  "the backups of " + db.Name + " need the certificate with the thumbprint 0x" + thumbprint,
				Remedy:   "until the archive has it, keep a copy of your own with BACKUP CERTIFICATE",
			}
			switch err := a.saveResults[thumbprint]; {
			// with declared encryption the primary has them all
			case !a.ownsArchive() && !db.Grouped && a.newestCertificate() == "":
				p.Severity = backup.SeverityNote
				p.Message = p.Message + ", which is saved only if the primary has it too"
			case a.ownsArchive() && err != nil:
				p.Message += ", which is not saved in the archive: " + withRemedy(err).Error()
			default:
				continue
			}

			problems = append(problems, p)
		}
	}

	return append(problems, a.droppedCertificateProblems()...)
}
