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

// currentEncryptor returns the thumbprint of the certificate that encrypts new backups, or "" if they are not
// encrypted.
//
// The spec can ask for encryption before the operator has provided a certificate. If the archive already has full
// backups, new backups continue with their certificate, or without one. If it has none, awaitsCertificate is true, and
// no backups are taken yet.
func (inv *inventory) currentEncryptor() (thumbprint string, awaitsCertificate bool) {
	if !inv.policy.Encrypt || inv.policy.Encryptor != "" {
		return strings.ToLower(inv.policy.Encryptor), false
	}

	hasFullBackup := false

	for _, db := range inv.databases {
		if db.tail != nil && db.tail.Full != nil {
			thumbprint = cmp.Or(thumbprint, db.tail.Full.Encryptor)
			hasFullBackup = true
		}
	}

	return thumbprint, !hasFullBackup
}

// awaitsEncryptionProblem returns the problem "no backups are taken until they can be encrypted" if that is the case,
// and otherwise an empty problem. It reports nothing while the archive is still being read, because backups continue if
// the archive turns out to have earlier ones.
func (inv *inventory) awaitsEncryptionProblem(situation rules.Situation) backup.Problem {
	hasUnreadDatabase := slices.ContainsFunc(inv.scheduledDatabases, func(db *rules.Database) bool {
		return db.History == nil && db.State == ""
	})
	if !situation.WaitsForEncryption || (hasUnreadDatabase && !situation.StoreFailure.Failing()) {
		return backup.Problem{}
	}

	return backup.Problem{
		Severity: backup.SeverityFailing,
		Reason:   backup.ReasonAwaitsEncryption,
		Message:  "no backups are taken until they can be encrypted",
		Remedy:   "solve what the condition Encrypted names, or remove spec.backup.encryption",
	}
}

// newestCertificate returns the thumbprint of the newest certificate that the operator has installed for
// spec.encryption, or "" if there is none.
func (e *environment) newestCertificate() string {
	return strings.ToLower(cmp.Or(e.deps.Keys(), &ag.Keys{}).Newest.Thumbprint)
}

// certificatesInUse returns the thumbprints of the newest certificate, and of those on the server that have encrypted a
// database. They are saved before a manifest names them, because a person can drop them until then.
func (e *environment) certificatesInUse() []string {
	keys := cmp.Or(e.deps.Keys(), &ag.Keys{})

	var thumbprints []string

	for _, need := range keys.Needed {
		if !keys.Lacks(need.Thumbprint) {
			thumbprints = append(thumbprints, strings.ToLower(need.Thumbprint))
		}
	}

	return thumbprints
}

// encryptionReport returns the state of backup encryption: how many databases still have an unencrypted newest full
// backup, and whether the newest certificate is saved in the archive.
func (c *certificateTracker) encryptionReport(situation rules.Situation) backup.Encryption {
	encryptor, _ := c.inventory.currentEncryptor()
	result := backup.Encryption{Certificate: strings.ToUpper(encryptor), Held: situation.WaitsForEncryption}

	for _, db := range c.inventory.scheduledDatabases {
		// State is set only for a database that cannot be backed up, such as one that is OFFLINE.
		if !situation.Encrypts || db.State != "" {
			continue
		}

		// Plain counts the databases without an encrypted full backup, including those whose backups are not read yet.
		switch history := db.History; {
		case history == nil:
			result.Plain++
			result.Unread++
		case !history.Empty() && !history.Full.Encrypted:
			result.Plain++

			if history.Full.Finish.After(result.NewestPlain) {
				result.NewestPlain = history.Full.Finish
			}
		}
	}

	newest := c.newestCertificate()
	if newest == "" || !c.ownsArchive() {
		return result
	}

	switch err, tried := c.saveErrors[newest]; {
	case tried && err == nil:
		result.Saved = strings.ToUpper(newest)
		result.Recipient = c.policy.Recipient
	case tried:
		result.Unsaved = withRemedy(err).Error()
	case situation.StoreFailure.Failing():
		result.Unsaved = situation.StoreFailure.Message
	}

	return result
}

// OwesFullWithTDE reports whether a database that TDE has encrypted still needs a new full backup, because its newest
// one in the store may be from before the encryption. It answers from memory, and returns true while the backups are
// not known yet.
func (s *Scheduler) OwesFullWithTDE(database string) bool {
	published := s.publishedReport.Load()
	if published == nil {
		published = &report{Summary: backup.Summary{Mode: backup.ModeManaged}}
	}

	if published.Mode != backup.ModeManaged {
		return false
	}

	i := slices.IndexFunc(published.databases, func(db databaseReport) bool { return db.name == database })
	if i < 0 {
		// A database that a complete report leaves out gets no backups.
		summary := cmp.Or(s.Summary(), &published.Summary)
		return !summary.Known
	}

	return !published.databases[i].fullHasTDE
}

// HasFullWithoutTDE reports, from memory, whether the newest full backup of a database is known to be from before TDE.
func (s *Scheduler) HasFullWithoutTDE(database string) bool {
	return slices.ContainsFunc(cmp.Or(s.publishedReport.Load(), &report{}).databases, func(db databaseReport) bool {
		return db.name == database && !db.lastFullAt.IsZero() && !db.fullHasTDE
	})
}

// readEncryption looks up the certificates that a backup depends on, and records them in job. The thumbprint of the
// database's TDE certificate goes into the manifest. The name of the certificate that encrypts the backup file is
// needed for the BACKUP statement, so it is an error if the server lacks that one.
func (w *backupWriter) readEncryption(ctx context.Context, conn mssql.Conn, job *job) error {
	// Any user database may have received a key since the survey.
	if job.facts.Encrypted || !job.facts.System {
		keys, err := queryRows(ctx, conn, tsql.EncryptorOf(job.facts.Name))
		w.LogOnce("backups: certificates of TDE", err)

		// A backup that is taken because of TDE would not count without the certificate, and would be repeated at once.
		if err != nil && job.Why == rules.Encryption {
			return err
		}

		if len(keys) > 0 {
			job.set.TDE = hex.EncodeToString(keys[0].Bytes(tsql.CertificateThumbprint))
			job.set.InterimTDE = without(job.set.InterimTDE, job.set.TDE)
			job.set.PartlyTDE = keys[0].Int(tsql.EncryptionState) != objectsync.Encrypted
		} else if err != nil {
			// How far TDE has come is unknown. completeManifest takes the thumbprint from the backup file.
			job.set.PartlyTDE = job.facts.Encrypted
		}
	}

	if job.set.Encryptor == "" {
		return nil
	}

	certificates, err := queryRows(ctx, conn, tsql.KeyedCertificates())
	for _, row := range certificates {
		if hex.EncodeToString(row.Bytes(tsql.CertificateThumbprint)) == job.set.Encryptor {
			job.certificate = row.Text(tsql.CertificateName)
			return nil
		}
	}

	if err != nil {
		return err
	}

	return &explainedError{
		reason: rules.ReasonBackupFailed,
		message: fmt.Sprintf("%s cannot be encrypted: %s lacks the certificate 0x%s",
			job, w.Identity.Pod, strings.ToUpper(job.set.Encryptor)),
		steps: []advice.Step{advice.Do("If no other replica has it, create a new one",
			advice.For(w.Config.Namespace, w.Config.Name).RotateEncryption())},
	}
}
