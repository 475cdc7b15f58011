package encryption

import (
	"cmp"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Fill writes status.encryption and the condition. A certificate stays approved until another one is: a new primary
// must go on using it while the old one is down.
func Fill(found scope.Encryption, v server.View, now time.Time) {
	fields := v.StatusFields()
	spec := v.ServerSpec()
	if !spec.Encrypts() {
		*fields.Encryption = nil
		meta.RemoveStatusCondition(fields.Conditions, v1alpha1.ConditionEncrypted)

		return
	}

	s := *cmp.Or(*fields.Encryption, &v1alpha1.EncryptionStatus{})
	c := found.Condition
	if a := found.Approved; a.Thumbprint != "" {
		s.Certificate, s.Expires = a.Thumbprint, new(metav1.NewTime(a.Expires).Rfc3339Copy())
	}

	s.SecretCertificate = cmp.Or(found.Brought, s.SecretCertificate)
	if spec.EncryptionSecret() == "" {
		s.SecretCertificate = ""
	}

	if c.Status != metav1.ConditionUnknown && c.Type != "" {
		s.CertificateUse = found.CertificateUse
	}

	if found.Plain || mayDeclareMore(found, v) {
		s.Since = nil
	}

	switch {
	case v.Restoring():
		c = metav1.Condition{
			Status:  metav1.ConditionUnknown,
			Reason:  v1alpha1.ReasonNotChecked,
			Message: "encryption begins when the restore has ended",
		}
	case c.Type == "":
		c = metav1.Condition{
			Status:  metav1.ConditionUnknown,
			Reason:  v1alpha1.ReasonNotChecked,
			Message: "encryption is not checked while the server starts, changes its primary or is paused",
		}
	case c.Status == metav1.ConditionTrue:
		s.Since = cmp.Or(s.Since, new(metav1.NewTime(now).Rfc3339Copy()))
		if spec.Backup.Managed() {
			c.Message += fmt.Sprintf("; backups from before %s can be unencrypted until the retention of %s deletes "+
				"them, and named ones until their date",
				humanize.RFC3339(s.Since.Time), humanize.Count(spec.Backup.Effective().RetentionDays, "day"))
		}
	}

	s.Declared = ""
	if s.Since != nil {
		s.Declared = declarationDigest(spec)
	}

	*fields.Encryption = &s
	if s == (v1alpha1.EncryptionStatus{}) {
		*fields.Encryption = nil
	}

	if c.Status == metav1.ConditionUnknown &&
		meta.IsStatusConditionFalse(*fields.Conditions, v1alpha1.ConditionEncrypted) {
		return // a problem is not solved by being unchecked
	}

	c.Type, c.ObservedGeneration, c.LastTransitionTime = v1alpha1.ConditionEncrypted,
		max(v.Status().ObservedGeneration, 0), metav1.NewTime(now)
	meta.SetStatusCondition(fields.Conditions, c)
}
