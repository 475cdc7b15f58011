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

// certificates is the watch over the certificates without which backups cannot be restored.
type certificates struct {
	certify backgroundJob
	// unsaved has, by thumbprint, why the archive lacks a certificate, or nil if it has it.
	unsaved map[string]error
	// archived is what all server sets of the archive had when they were last read.
	archived archive.SavedCertificates

	inspect backgroundJob
	server  serverCertificates
	// inspected has the thumbprints that the last run of inspect has asked for.
	inspected []string
	// droppedAt has, by thumbprint, when the server was first seen to lack a certificate that backups need.
	droppedAt map[string]time.Time
}

// thumbprints returns those that the sets need. A set can be nil.
func thumbprints(sets ...*chain.Set) (all []string) {
	for _, s := range sets {
		for _, t := range cmp.Or(s, &chain.Set{}).Certificates() {
			if !slices.Contains(all, t) {
				all = append(all, t)
			}
		}
	}

	return all
}

func (db *database) thumbprints() []string {
	if db.tail == nil || db.skipped != "" {
		return nil
	}

	return thumbprints(db.tail.Full, db.tail.Differential, db.tail.Log)
}

// untried returns the certificates that this server must save, and has not tried to.
func (d *archiver) untried(needed []string) []string {
	return slices.DeleteFunc(needed, func(thumbprint string) bool {
		_, tried := d.unsaved[thumbprint]
		return tried || !d.leads() || d.isDropped(thumbprint)
	})
}

// expectCertificates covers the backups that another run has taken.
func (d *archiver) expectCertificates(db *database) {
	for _, set := range []*chain.Set{db.tail.Full, db.tail.Differential, db.tail.Log} {
		if set != nil {
			db.uses.Add(*set)
		}
	}

	if len(d.untried(db.neededCertificates())) > 0 {
		d.certify.next = 0
	}
}

// saveCertificates returns the work for a worker.
func (d *archiver) saveCertificates(needed []string) func(context.Context) (then func()) {
	if len(needed) == 0 {
		return func(context.Context) func() { return func() {} }
	}

	own := d.own
	inspect := d.inspectCertificates(needed)
	anyIsNew := slices.ContainsFunc(needed, func(thumbprint string) bool { return !d.server.held[thumbprint] })

	return func(ctx context.Context) func() {
		results := map[string]error{}
		failed := false
		for _, thumbprint := range needed {
			results[thumbprint] = d.SaveCertificate(ctx, own, thumbprint)
			failed = failed || results[thumbprint] != nil
		}

		// The advice for a failure, and the restorable time, depend on whether the server has the certificate.
		inspected := func() {}
		if failed || anyIsNew {
			inspected = inspect(ctx)
		}

		return func() {
			inspected()

			if d.unsaved == nil {
				d.unsaved = map[string]error{}
			}

			if own.Policy.Recipient == d.policy.Recipient {
				maps.Copy(d.unsaved, results)
			}
		}
	}
}

func (d *archiver) saveCertificatesIfDue() {
	var needed []string
	if newest := d.newestCertificate(); newest != "" {
		needed = append(needed, newest)
	}

	if d.certify.busy || (!d.isDue(&d.certify) && len(d.untried(slices.Clone(needed))) == 0) {
		return
	}

	needed = slices.DeleteFunc(append(needed, d.neededCertificates()...), d.isDropped)
	slices.Sort(needed)

	d.certify.next = d.mono() + time.Minute
	if len(needed) > 0 {
		d.start(&d.certify, time.Minute, time.Hour, d.saveCertificates(slices.Compact(needed)))
	}
}

func (d *archiver) certificateProblems() (problems []backup.Problem) {
	for _, db := range d.databases {
		for _, thumbprint := range slices.DeleteFunc(db.neededCertificates(), d.isDropped) {
			p := backup.Problem{
				Severity: backup.SeverityFailing,
				Reason:   "CertificateNotSaved",
				Database: db.Name,
				Message:  "the backups of " + db.Name + " need the certificate with the thumbprint 0x" + thumbprint,
				Remedy:   "until the archive has it, keep a copy of your own with BACKUP CERTIFICATE",
			}
			switch err := d.unsaved[thumbprint]; {
			// with declared encryption the primary has them all
			case !d.leads() && !db.Grouped && d.newestCertificate() == "":
				p.Severity = backup.SeverityNote
				p.Message = p.Message + ", which is saved only if the primary has it too"
			case d.leads() && err != nil:
				p.Message += ", which is not saved in the archive: " + withRemedy(err).Error()
			default:
				continue
			}

			problems = append(problems, p)
		}
	}

	return append(problems, d.droppedCertificateProblems()...)
}
