package backups

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ApplyEncryption changes a spec as the flags --encrypt-… say. The spec must have the result of [PolicyFlags.Apply].
func (f *PolicyFlags) ApplyEncryption(s *v1alpha1.ServerSpec) error {
	given := f.store.cmd.Flags().Changed
	e := cmp.Or(s.Encryption, &v1alpha1.EncryptionSpec{})
	if given("encrypt-backups") && s.Backup.Managed() {
		s.Backup.Encryption = f.encryptBackups
	}

	if given("encrypt-databases") {
		for i, name := range f.encryptedDatabases {
			f.encryptedDatabases[i] = strings.TrimSpace(name)
		}

		e.Databases = slices.DeleteFunc(
			slices.Compact(slices.Sorted(slices.Values(f.encryptedDatabases))), func(name string) bool { return name == "" },
		)
	}

	s.Encryption = e
	if !s.Encrypts() || (len(e.Databases) == 0 && e.CertificateSecretRef == nil) {
		s.Encryption = nil
	}

	switch {
	case (f.encryptBackups || s.Encrypts()) && ag.EditionOf(string(s.Edition), "").Small:
		return usageError("leave out --encrypt-backups and --encrypt-databases, or use a server with --edition Standard",
			"the edition %s cannot encrypt databases or backups", s.Edition)
	case f.encryptBackups && !s.Backup.Managed():
		return usageError("name a store with --backup-store",
			"--encrypt-backups needs a backup store: the operator encrypts only its own backups")
	case s.Encrypts() && !s.Backup.Managed() && s.EncryptionSecret() == "":
		return usageError("name a store with --backup-store, or declare no TDE with --encrypt-databases=",
			"TDE needs a backup store: its certificate must have a copy outside the cluster")
	}

	return nil
}

// CannotEncrypt is the error for a cluster whose operator or CRDs do not know encryption.
func CannotEncrypt(self cmdline.Program) error {
	return exit.Errorf(exit.Incompatible, "upgrade it: "+self.Elsewhere("upgrade"),
		"the operator in this cluster is older and encrypts nothing")
}

// KeyWait says what the encryption of a spec has to wait for, or returns "". known is false if the Secret of the
// recovery key cannot be read. c can be nil. newArchive is true if the store has no backups of the server yet.
func KeyWait(
	ctx context.Context,
	c client.Reader,
	key client.ObjectKey,
	s *v1alpha1.ServerSpec,
	newArchive bool,
) (text string, known bool) {
	if !s.Encrypts() || !cluster.HasRecoveryKey(s.Backup) {
		return "", true
	}

	if c != nil {
		saved, err := cluster.RecoveryKeySaved(ctx, c, key.Namespace, key.Name)
		known = client.IgnoreNotFound(err) == nil

		if saved {
			return "", true
		}
	}

	if newArchive && s.Backup.Encrypts() {
		return "NO BACKUPS are taken until the recovery key is saved outside the cluster", known
	}

	return "encryption begins only when the recovery key is saved outside the cluster", known
}

// SaveKey returns the two commands that end that wait, a line for each.
func SaveKey(self cmdline.Program, name string) string {
	return "\n    " + self.Command("backup key", name) + " > " + name + "-recovery.key\n    " +
		self.Command("backup key", name, "--saved")
}

// annotationReactionTime is the time in which the operator reacts to an annotation, which raises no generation.
const annotationReactionTime = 30 * time.Second

// FollowEncryption waits until the condition Encrypted is true with another certificate than old, which can be "".
// before is its message from before a rotation: that block may be the one which the rotation solves.
func FollowEncryption(
	ctx context.Context,
	c *change.Call,
	t *change.Progress,
	r *change.Result,
	old, before string,
) error {
	began := c.Factory.Clock().Now()
	r.Result = change.ResultRunning

	return c.FollowServer(ctx, t, func(s server.View) (bool, error) {
		now := Encrypted(s)
		r.Reason = now.Reason
		r.Message = now.Message

		if !c.Wait {
			t.Done("the operator continues in the background; to watch: %s", c.Command("status", c.Name, "-w"))
			return true, nil
		}

		status := cmp.Or(s.Status().Encryption, &v1alpha1.EncryptionStatus{})
		kept := old != "" && old == status.Certificate

		rotating := old != ""
		earlier := kept && now.Message == before && c.Factory.Clock().Since(began) < annotationReactionTime
		switch {
		case now.Type == "" && s.Status().ObservedGeneration >= s.Meta().Generation:
			return true, CannotEncrypt(c.Factory.Program())
		case (kept && now.Status == metav1.ConditionTrue) ||
			now.Type == "" ||
			now.ObservedGeneration < s.Meta().Generation:
			t.Step("waiting for the operator to check the encryption")
		case now.Status == metav1.ConditionTrue:
			r.Result = change.ResultDone
			t.Done("%s", now.Message)

			return true, nil
		case rotating && !kept && status.CertificateUse == v1alpha1.CertificateUseComplete:
			r.Result = change.ResultDone
			t.Done("all that is encrypted uses the certificate 0x%s", status.Certificate)
			t.Warn("%s", now.Message)

			return true, nil
		case rotating && status.CertificateUse != "":
			t.Step("%s", now.Message)
		case now.Status == metav1.ConditionFalse && now.Reason != v1alpha1.ReasonEncrypting && !earlier:
			return true, exit.Errorf(exit.Refused,
				"the operator continues once that is solved; to watch: "+c.Command("status", c.Name, "-w"),
				"encryption is blocked: %s", now.Message)
		default:
			t.Step("%s", now.Message)
		}

		return false, nil
	})
}

// Encrypted returns the condition of that name, or the zero value.
func Encrypted(s server.View) metav1.Condition {
	return *cmp.Or(meta.FindStatusCondition(s.Status().Conditions, v1alpha1.ConditionEncrypted), &metav1.Condition{})
}
