package encryption

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// minValidity is how long a certificate for backups must still be valid.
const minValidity = 30 * 24 * time.Hour

// facts are the inputs of the verdict.
type facts struct {
	server server.View
	policy ag.EncryptionPolicy
	backup scope.Backup
	// replicas are those with data. primary is nil unless it responds.
	replicas        []*ag.Replica
	primary         *ag.Replica
	userCertificate secretReading
	now             time.Time
}

// obstacle is why something is not encrypted yet. The zero value means that nothing is in the way.
type obstacle struct{ reason, message string }

func inProgress(format string, args ...any) obstacle {
	return obstacle{reason: v1alpha1.ReasonEncrypting, message: fmt.Sprintf(format, args...)}
}

func blockedBy(format string, args ...any) obstacle {
	return obstacle{reason: v1alpha1.ReasonEncryptionBlocked, message: fmt.Sprintf(format, args...)}
}

func (f facts) adviceCommands() advice.Server {
	return advice.For(f.server.Meta().Namespace, f.server.Meta().Name)
}

// archiveEncryption returns what the primary says about the archive in force.
func (f facts) archiveEncryption() (_ backup.Encryption, known bool) {
	s := f.primary.Manager.Archive
	p := f.backup.Policy
	if s == nil || p == nil || s.Archive != p.Archive || s.Place != p.Store.Digest() {
		return backup.Encryption{}, false
	}

	return s.Encryption, s.Known
}

func (f facts) judgeEncryption() scope.Encryption {
	found := scope.Encryption{
		Brought:   f.userCertificate.thumbprint,
		Condition: metav1.Condition{Type: v1alpha1.ConditionEncrypted, Status: metav1.ConditionFalse},
	}
	c := &found.Condition
	if f.primary == nil {
		c.Status = metav1.ConditionUnknown
		c.Reason = v1alpha1.ReasonNotChecked
		c.Message = "encryption cannot be checked until the primary responds"

		return found
	}

	if a, known := f.archiveEncryption(); known && f.server.ServerSpec().Backup.Encrypts() {
		found.AllBackups = a.Certificate != "" && a.Plain == 0
	}

	found.Plain = f.wroteUnencrypted()

	newest := cmp.Or(f.primary.Manager.Keys, &ag.Keys{}).Newest
	w := f.checkCertificateSource(newest)
	if isNew := newest.Thumbprint != f.policy.Certificate; w.reason == "" && isNew {
		w = cmp.Or(f.checkReplicasHaveCertificate(newest), f.checkCertificateSaved(newest))
		if w.reason == "" {
			found.Approved, w = newest, inProgress("the servers are about to use the certificate 0x%s", newest.Thumbprint)
		}
	}

	if w.reason != "" {
		c.Reason, c.Message = w.reason, w.message+f.meanwhileSuffix()
	} else if w = f.checkProgress(); w.reason != "" {
		c.Reason = w.reason
		c.Message = w.message
		found.CertificateUse = f.certificateUse()
	} else {
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonAsExpected, f.doneMessage()
	}

	return found
}

// checkCertificateSource checks the primary's newest certificate, and that it can outlive the cluster. That is needed
// also after its first use.
func (f facts) checkCertificateSource(newest ag.NewestCertificate) obstacle {
	spec := f.server.ServerSpec()
	report := cmp.Or(f.primary.Manager.Encryption, &ag.Encryption{})
	for _, r := range f.replicas {
		if why, command := ag.OlderManager(r, ag.LevelKeys, f.adviceCommands()); why != "" {
			return blockedBy("%s, which cannot encrypt. To update it: %s", why, command)
		}
	}

	switch managed := spec.Backup.Managed(); {
	case f.userCertificate.fault != nil:
		return blockedBy("cannot use Secret %s of spec.encryption.certificateSecretRef, "+
			"which takes the two files of BACKUP CERTIFICATE and their password: %v", f.userCertificate.secret, f.userCertificate.fault)
	case !managed && !f.policy.FromSecret:
		return blockedBy("the certificate would exist only in this cluster. Set spec.backup.store, " +
			"or bring a certificate in spec.encryption.certificateSecretRef")
	case managed && (f.backup.Policy == nil || f.backup.Rejected != ""):
		return blockedBy("spec.backup is not in force: %s", cmp.Or(f.backup.Rejected, "it has no archive yet"))
	case managed && f.backup.SavedKey != f.backup.Policy.Recipient:
		return obstacle{
			reason: v1alpha1.ReasonRecoveryKeyNotSaved,
			message: fmt.Sprintf("the recovery key exists only in this cluster, and without it nothing encrypted "+
				"can be restored. "+
				"Store it elsewhere (%s), then run: %s", f.adviceCommands().RecoveryKey(), f.adviceCommands().RecoveryKeySaved()),
		}
	case report.Error != "":
		return blockedBy("%s %s", f.primary.Name, report.Error)
	case newest.Thumbprint == "" ||
		newest.Thumbprint == f.policy.Replace ||
		(f.policy.FromSecret && newest.Thumbprint != f.userCertificate.thumbprint):
		return inProgress("waiting for a new certificate on %s", f.primary.Name)
	case spec.Backup.Encrypts() && newest.Expires.Before(f.now.Add(minValidity)):
		return blockedBy("the certificate 0x%s is valid only until %s, and SQL Server encrypts no backup with an "+
			"expired one. Put another into the Secret of spec.encryption.certificateSecretRef",
			newest.Thumbprint, humanize.RFC3339(newest.Expires))
	}

	return obstacle{}
}

// checkReplicasHaveCertificate requires that all data replicas agree on the certificate, so that each can take over.
func (f facts) checkReplicasHaveCertificate(newest ag.NewestCertificate) (w obstacle) {
	for _, r := range f.replicas {
		switch k := r.Manager.Keys; {
		case r.Manager.Reach != ag.ReachOK:
			return blockedBy("%s does not respond, and every data replica must have a certificate before its first "+
				"use. Bring it back, or remove it", r.Name)
		case k == nil || k.Newest.Thumbprint != newest.Thumbprint:
			w = inProgress("the certificate is being copied to %s; if that lasts, see the condition %s",
				r.Name, v1alpha1.ConditionEncryptionKeysInSync)
		}
	}

	return w
}

// checkCertificateSaved requires that the archive has the certificate, encrypted for the recovery key that was saved.
func (f facts) checkCertificateSaved(newest ag.NewestCertificate) obstacle {
	switch a, _ := f.archiveEncryption(); {
	case !f.server.ServerSpec().Backup.Managed(), a.Saved == newest.Thumbprint && a.Recipient == f.backup.SavedKey:
		return obstacle{}
	case a.Unsaved != "":
		return blockedBy("cannot save the certificate in the backup store: %s", a.Unsaved)
	}

	return inProgress("the certificate is being saved in the backup store")
}

// meanwhileSuffix says what the wait for a certificate means for the backups.
func (f facts) meanwhileSuffix() string {
	switch a, _ := f.archiveEncryption(); {
	case a.Held:
		return ". Until then NO BACKUPS are taken"
	case a.Certificate != "", f.policy.Certificate != "" && !f.server.ServerSpec().Backup.Encrypts():
		return ". Until then the present certificate stays in use"
	}

	return ". Until then the operator encrypts nothing, and backups continue as they are"
}

// checkProgress is about the work with the approved certificate.
func (f facts) checkProgress() obstacle {
	report := f.primary.Manager.Encryption
	if report == nil || report.Policy != f.policy.Digest() {
		return inProgress("%s has not checked its databases yet", f.primary.Name)
	}

	if len(report.Pending) > 0 {
		var texts []string
		for _, d := range report.Pending {
			texts = append(texts, "database "+d.Name+" "+d.Why)
		}

		if report.MorePending > 0 {
			texts = append(texts, fmt.Sprintf("%d more are not named here", report.MorePending))
		}

		if slices.ContainsFunc(report.Pending, func(d ag.PendingDatabase) bool { return d.Blocked }) {
			return blockedBy("%s", strings.Join(texts, "; "))
		}

		return inProgress("%s", strings.Join(texts, "; "))
	}

	return f.checkBackupProgress()
}

// certificateUse returns the value for status.encryption, which lets the plugin follow a rotation beside a block that
// does not concern it.
func (f facts) certificateUse() string {
	report := f.primary.Manager.Encryption
	if report == nil || report.Policy != f.policy.Digest() || report.BlockedWithoutKey == 0 {
		return ""
	}

	blocksRotation := func(d ag.PendingDatabase) bool { return d.Blocked && !d.WithoutKey }
	othersArePending := len(report.Pending)+report.MorePending > report.BlockedWithoutKey

	switch {
	case slices.ContainsFunc(report.Pending, blocksRotation):
		return ""
	case othersArePending, f.checkBackupProgress().reason != "":
		return v1alpha1.CertificateUsePartial
	}

	return v1alpha1.CertificateUseComplete
}

// checkBackupProgress is the part of the progress that is about encrypted backups.
func (f facts) checkBackupProgress() obstacle {
	switch a, known := f.archiveEncryption(); {
	case !f.server.ServerSpec().Backup.Encrypts():
	case !known || a.Certificate != f.policy.Certificate:
		return inProgress("%s has not begun to encrypt backups with the certificate 0x%s",
			f.primary.Name, f.policy.Certificate)
	case a.KnownPlain() > 0:
		return inProgress("new backups are encrypted; waiting for the first encrypted full backup of %s",
			humanize.Count(a.KnownPlain(), "database"))
	case a.Unread > 0:
		return inProgress("new backups are encrypted; %s has not checked the earlier ones of %s yet",
			f.primary.Name, humanize.Count(a.Unread, "database"))
	}

	return obstacle{}
}

func (f facts) doneMessage() string {
	var what []string
	if len(f.policy.Databases) > 0 {
		what = append(what, humanize.Count(f.primary.Manager.Encryption.Encrypted, "database")+" (TDE)")
	}

	if f.server.ServerSpec().Backup.Encrypts() {
		what = append(what, "all new backups")
	}

	text := fmt.Sprintf("the certificate 0x%s encrypts %s", f.policy.Certificate, strings.Join(what, " and "))

	if patterns := f.primary.Manager.Encryption.UnmatchedPatterns; len(patterns) > 0 {
		text += "; no database matches " + strings.Join(patterns, " or ") + " yet"
	}

	return text
}
