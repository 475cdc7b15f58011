package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// An init script encrypts a column under a declared master key. It is read after a failover, and on a
// replica with a new volume.
func TestDayTwoMasterKey(t *testing.T) {
	e := dayTwo(t)
	top := topology{group: "vault", flags: []string{"--replicas", "3"}, secondaries: 2}
	e.ensureGroup(t, top)
	defer e.dropGroup(t, top)
	s := e.scene(t, top, false, false)

	const password = "Key;Passw0rd-1"
	secret := &corev1.Secret{StringData: map[string]string{
		v1alpha1.MasterKeyPasswordKey: password,
		"cards.sql": "CREATE CERTIFICATE cards WITH SUBJECT = 'Cards'\nGO\n" +
			"CREATE TABLE dbo.cards (number varbinary(1000))\nGO\n" +
			"INSERT dbo.cards VALUES (ENCRYPTBYCERT(CERT_ID('cards'), '4111'))",
	}}

	secret.Labels = map[string]string{v1alpha1.LabelUsable: "true"}
	db := &v1alpha1.SQLServerDatabase{Spec: v1alpha1.SQLServerDatabaseSpec{
		ServerRef:                  v1alpha1.ServerReference{Name: s.group},
		MasterKeyPasswordSecretRef: &v1alpha1.MasterKeySecretRef{Name: "cards"},
		InitScripts: []v1alpha1.InitScript{{
			SecretKeyRef: &v1alpha1.ScriptKey{Name: "cards", Key: "cards.sql"},
		}},
	}}
	for _, o := range []client.Object{secret, db} {
		e.deleteAtEnd(t, o, "cards")

		if err := e.client.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}

	moveTo := func(replica string) {
		t.Helper()
		eventually(t, "the password on "+replica, time.Second, 3*time.Minute, func() bool {
			return e.client.Get(t.Context(), client.ObjectKeyFromObject(db), db) == nil &&
				meta.IsStatusConditionTrue(db.Status.Conditions, v1alpha1.ConditionReady) &&
				meta.IsStatusConditionTrue(db.Status.Conditions, v1alpha1.ConditionMasterKeyReady) &&
				slices.Equal(
					e.query(t, s.group, "master", "SELECT COUNT(*) AS n FROM sys.master_key_passwords",
						"--replica", replica),
					[]string{"1"},
				)
		})
		e.waitGroup(t, s.group, "healthy with the password on every replica",
			3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
				return meta.IsStatusConditionTrue(g.Status.Conditions, v1alpha1.ConditionEncryptionKeysInSync) &&
					meta.IsStatusConditionTrue(g.Status.Conditions, v1alpha1.ConditionHealthy)
			})
		e.plugin(t, 2*time.Minute, "failover", s.group, "--to", replica, "-n", namespace, "--yes").must(t, 0)

		got := e.query(t, s.group, "cards",
			"SELECT CONVERT(varchar(20), DECRYPTBYCERT(CERT_ID('cards'), number)) AS number FROM dbo.cards")
		if !slices.Equal(got, []string{"4111"}) {
			t.Errorf("%s decrypts %q", replica, got)
		}
	}
	moveTo(s.secondaries[0])
	s.waitInRule(t, s.primary) // until it votes again, no other replica can be rebuilt

	victim := s.secondaries[1]
	e.plugin(t, 4*time.Minute, "reinit", s.group, victim, "-n", namespace, "--yes", "--confirm", victim).must(t, 0)
	s.waitInRule(t, victim)
	moveTo(victim)

	if out := e.plugin(t, time.Minute, "check", s.group, "-n", namespace).stdout; !strings.Contains(out, ", cards") ||
		strings.Contains(out, password) {
		t.Errorf("check must list the Secret, and not its password:\n%s", out)
	}

	s.client.check(t)
}
