package encryption

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// wroteUnencrypted reports whether the primary shows that something unencrypted was written after status.encryption.since.
// What it has not read yet shows nothing. Encrypted backups need no TDE.
func (f facts) wroteUnencrypted() bool {
	if f.server.ServerSpec().Backup.Encrypts() {
		return f.wroteUnencryptedBackup()
	}

	report := cmp.Or(f.primary.Manager.Encryption, &ag.Encryption{})
	if report.Plain != nil {
		return *report.Plain > 0
	}

	// An instance manager of release 0.4.0 does not say which of its pending databases are encrypted.
	return slices.ContainsFunc(report.Pending, func(d ag.PendingDatabase) bool { return !d.Rotating })
}

func (f facts) wroteUnencryptedBackup() bool {
	a, known := f.archiveEncryption()

	switch {
	case !known:
		return false
	case a.Certificate == "":
		return !a.Held
	case a.KnownPlain() == 0:
		return false
	}

	since := cmp.Or(f.server.Status().Encryption, &v1alpha1.EncryptionStatus{}).Since

	return since == nil || a.NewestPlain.IsZero() || !a.NewestPlain.Before(since.Time)
}

// mayDeclareMore reports whether the spec may ask for more than it did at status.encryption.since. The new part can be
// encrypted between two passes, so that no report shows its unencrypted backups.
func mayDeclareMore(found scope.Encryption, v server.View) bool {
	status := v.Status()
	if s := status.Encryption; s != nil && s.Declared != "" {
		return s.Declared != declarationDigest(v.ServerSpec())
	}

	// An older operator or an older CRD records no digest, so any change of the spec counts.
	was := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionEncrypted)

	return !found.AllBackups && (was == nil || was.ObservedGeneration != status.ObservedGeneration)
}

// declarationDigest stands for the backups that the spec declares as encrypted: all, or those of databases with TDE.
func declarationDigest(spec *v1alpha1.ServerSpec) string {
	declared := "all backups"
	if !spec.Backup.Encrypts() {
		declared = fmt.Sprintf("%q", slices.Sorted(slices.Values(spec.EncryptedDatabases())))
	}

	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(declared)))
}
