package e2e

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// A person encrypts a database with T-SQL under a writer, changes its certificate, and gives it a master key.
func TestDayTwoEncryption(t *testing.T) {
	e := dayTwo(t)
	top := topology{group: "sealed", flags: []string{"--replicas", "3"}, secondaries: 2}
	e.ensureGroup(t, top)
	defer e.dropGroup(t, top)
	s := e.scene(t, top, false, false)
	copied := func(certificates int) {
		t.Helper()
		e.waitGroup(t, s.group, "healthy with its certificates on every replica",
			3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
				return len(g.Status.Memory.Certificates) == certificates &&
					meta.IsStatusConditionTrue(g.Status.Conditions, v1alpha1.ConditionEncryptionKeysInSync) &&
					meta.IsStatusConditionTrue(g.Status.Conditions, v1alpha1.ConditionHealthy)
			})
	}
	e.query(t, s.group, "master",
		"CREATE CERTIFICATE tde1 WITH SUBJECT = 'TDE'; CREATE CERTIFICATE tde2 WITH SUBJECT = 'TDE'")
	e.query(t, s.group, "orders",
		"CREATE DATABASE ENCRYPTION KEY WITH ALGORITHM = AES_256 ENCRYPTION BY SERVER CERTIFICATE tde1")
	copied(1)
	e.query(t, s.group, "master", "ALTER DATABASE orders SET ENCRYPTION ON")
	e.query(t, s.group, "master",
		"WHILE EXISTS (SELECT 1 FROM sys.dm_database_encryption_keys WHERE encryption_state = 2) WAITFOR "+
			"DELAY '00:00:01'")
	e.query(t, s.group, "orders", "ALTER DATABASE ENCRYPTION KEY ENCRYPTION BY SERVER CERTIFICATE tde2")
	copied(2)

	victim := s.secondaries[0]
	e.plugin(t, 4*time.Minute, "reinit", s.group, victim, "-n", namespace, "--yes", "--confirm", victim).must(t, 0)
	s.waitInRule(t, victim)
	copied(2)
	e.query(t, s.group, "master",
		"IF CERT_ID('tde1') IS NULL THROW 51000, 'the certificate of older backups is missing', 1", "--replica", victim)

	e.query(t, s.group, "orders", "CREATE MASTER KEY ENCRYPTION BY PASSWORD = 'Key;Passw0rd-1'")

	g := e.waitGroup(t, s.group, "warning of the master key",
		time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return shownCondition(g.Status.Conditions,
				v1alpha1.ConditionEncryptionKeysInSync).Reason == v1alpha1.ReasonMasterKeyPasswordMissing
		})
	_, statement, _ := strings.Cut(
		shownCondition(g.Status.Conditions, v1alpha1.ConditionEncryptionKeysInSync).Message, "of that key: ",
	)
	for _, replica := range g.ReplicaNames() {
		e.query(t, s.group, "master", strings.Replace(statement, "N'PASSWORD'", "N'Key;Passw0rd-1'", 1), "--replica",
			replica)
	}

	copied(2)
	e.plugin(t, 2*time.Minute, "failover", s.group, "--to", victim, "-n", namespace, "--yes").must(t, 0)
	e.query(t, s.group, "orders", "CREATE CERTIFICATE cards WITH SUBJECT = 'Cards'")
	s.client.check(t)
}
