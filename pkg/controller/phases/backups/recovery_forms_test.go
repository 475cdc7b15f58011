package backups

import (
	"testing"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/savedtext"
)

func TestPublicKeyOf_ReadsEachSavedFormOfBothHalves(t *testing.T) {
	t.Parallel()

	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	public := key.Recipient().String()
	halves := map[string]string{v1alpha1.RecoveryKeyPrivate: key.String(), v1alpha1.RecoveryKeyPublic: public}

	for entry, half := range halves {
		for name, content := range savedtext.Pasted(half) {
			secret := &corev1.Secret{Data: map[string][]byte{entry: []byte(content)}}

			if got, err := publicKeyOf(secret); got != public {
				t.Errorf("%s %s: got %q and %v", entry, name, got, err)
			}
		}
	}
}
