//go:build linux

package backups

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// currentEncryptor returns the thumbprint of the certificate for new backups, or "". Until the operator names one, an
// archive continues as it was, and a new one is held: it gets no backups.
func (a *archiver) currentEncryptor() (thumbprint string, held bool) {
	if !a.policy.Encrypt || a.policy.Encryptor != "" {
		return strings.ToLower(a.policy.Encryptor), false
	}

	held = true
	for _, db := range a.databases {
		if db.tail != nil && db.tail.Full != nil {
			thumbprint = cmp.Or(thumbprint, db.tail.Full.Encryptor)
			held = false
		}
	}

	return thumbprint, held
}

// awaitsEncryptionProblem is zero unless the archive is known to be held. One that was not read yet may
// turn out to have backups.
func (a *archiver) awaitsEncryptionProblem(s rules.Situation) backup.Problem {
	unread := slices.ContainsFunc(a.active, func(db *rules.Database) bool {
		return db.History == nil && db.State == ""
	})
	if !s.Held || (unread && !s.Store.Failing()) {
		return backup.Problem{}
	}

	return backup.Problem{
		Severity: backup.SeverityFailing,
		Reason:   backup.ReasonAwaitsEncryption,
		Message:  "no backups are taken until they can be encrypted",
		Remedy:   "solve what the condition Encrypted names, or remove spec.backup.encryption",
	}
}

// newestCertificate is saved before its first use.
func (a *archiver) newestCertificate() string {
	return strings.ToLower(cmp.Or(a.Keys(), &ag.Keys{}).Newest.Thumbprint)
}

func (a *archiver) encryptionReport(s rules.Situation) (e backup.Encryption) {
	certificate, _ := a.currentEncryptor()

	e.Certificate = strings.ToUpper(certificate)
	e.Held = s.Held
	for _, db := range a.active {
		switch h := db.History; {
		case !s.Encrypts || db.State != "":
		case h == nil:
			e.Plain++
			e.Unread++
		case !h.Empty() && !h.Full.Encrypted:
			e.Plain++

			if h.Full.Finish.After(e.NewestPlain) {
				e.NewestPlain = h.Full.Finish
			}
		}
	}

	newest := a.newestCertificate()
	switch err, tried := a.saveResults[newest]; {
	case newest == "" || !a.ownsArchive():
	case tried && err == nil:
		e.Saved = strings.ToUpper(newest)
		e.Recipient = a.policy.Recipient
	case tried:
		e.Unsaved = withRemedy(err).Error()
	case s.Store.Failing():
		e.Unsaved = s.Store.Message
	}

	return e
}

// OwesFullWithTDE reports, from memory, whether the store may have a full backup of a database, and none
// from after TDE has encrypted it.
func (s *Scheduler) OwesFullWithTDE(database string) bool {
	r := cmp.Or(s.published.Load(), &report{Summary: backup.Summary{Mode: backup.ModeManaged}})
	i := slices.IndexFunc(r.databases, func(db databaseReport) bool { return db.name == database })
	if r.Mode != backup.ModeManaged || i < 0 {
		return r.Mode == backup.ModeManaged && !cmp.Or(s.Summary(), &r.Summary).Known
	}

	return !r.databases[i].fullHasTDE
}

// HasFullWithoutTDE reports, from memory, whether the newest full backup of a database is known to be from before TDE.
func (s *Scheduler) HasFullWithoutTDE(database string) bool {
	return slices.ContainsFunc(cmp.Or(s.published.Load(), &report{}).databases, func(db databaseReport) bool {
		return db.name == database && !db.full.IsZero() && !db.fullHasTDE
	})
}

// readEncryption adds the certificate of TDE to the draft, and finds the name of the one for the backup itself.
func (a *archiver) readEncryption(ctx context.Context, c mssql.Conn, j *job) error {
	if j.facts.Encrypted || (j.mayHaveNewKey && !j.facts.System) {
		keys, err := queryRows(ctx, c, tsql.EncryptorOf(j.facts.Name))
		if a.LogOnce("backups: certificates of TDE", err); err != nil && j.Why == rules.Encryption {
			return err // the backup would not count, and be taken again at once
		}

		if len(keys) > 0 {
			j.set.TDE = hex.EncodeToString(keys[0].Bytes(tsql.CertificateThumbprint))
			j.set.PartlyTDE = keys[0].Int(tsql.EncryptionState) != objectsync.Encrypted
		}
	}

	if j.set.Encryptor == "" {
		return nil
	}

	certificates, err := queryRows(ctx, c, tsql.KeyedCertificates())
	for _, row := range certificates {
		if hex.EncodeToString(row.Bytes(tsql.CertificateThumbprint)) == j.set.Encryptor {
			j.certificate = row.Text(tsql.CertificateName)
			return nil
		}
	}

	return cmp.Or(err, error(&explainedError{
		reason: rules.ReasonBackupFailed,
		message: fmt.Sprintf("%s cannot be encrypted: %s lacks the certificate 0x%s",
			j, a.Identity.Pod, strings.ToUpper(j.set.Encryptor)),
		remedy: "if no other replica has it, create a new one: " +
			advice.For(a.Config.Namespace, a.Config.Name).RotateEncryption(),
	}))
}
