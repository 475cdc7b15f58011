package directory

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// While the user's keytab is unusable, this Secret is all that new pods have.
func TestReleased_TheLastUsableKeytabIsReadWhole(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.4.0", "active directory", func(_ *testing.T, r *released.Release) {
		r.Keep("keys/domain.json.txt", released.Keys(FileDomain, Domain{}))
		secret := released.Object[corev1.Secret](r, "objects/children.yaml", "Secret", "full-active-directory")

		domain := Parse(secret.Data[FileDomain])
		if domain == nil {
			r.Broken("domain.json", "it counts as absent, so new pods get no keytab")
			return
		}

		r.KeepRead("domain.json", secret.Data[FileDomain], domain, nil)

		version, _, err := ReadKeytab(secret.Data[FileKeytab], domain.Realm, domain.Account)
		if err != nil || version != domain.KeyVersion {
			r.Broken("the keytab", "the account's key is not found in it")
		}
	})
}
