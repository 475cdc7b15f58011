package e2e

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/windows"
)

const (
	// roomForLarge holds a database that is large enough to be rebuilt from the store.
	roomForLarge = "4Gi"
	// cardPassword opens the master key of the imported database.
	cardPassword = "Card;Passw0rd-1"
	// rebuiltReplica is the secondary of a new group.
	rebuiltReplica = vault + "-1"
)

// combined is a contained group with a standby. It gets one feature after the other, so that ten pairs share it.
type combined struct {
	*sealing
	certificate string
	// undone is the writer whose last rows a replacement has taken back.
	undone *writer
}

func TestFeatures(t *testing.T) {
	e := suite(t, "features", needs2022, needsFakeBackups)
	e.startStore(t)

	flags := append([]string{"--replicas", "2", "--contained", "--storage", roomForLarge}, backupFlags()...)
	e.ensureGroup(t, topology{group: vault, flags: flags})
	defer e.showAndDrop(t, vault)
	defer e.kubectl(t, "delete", "namespace", otherSite, "--wait=false", "--ignore-not-found")
	defer e.kubectl(t, "-n", namespace, "delete", "sqldb/sales", "secret/cards", "secret/old-certificate",
		"--wait=false", "--ignore-not-found")
	defer e.reportIfFailed(t)

	c := &combined{sealing: &sealing{
		scene:   &scene{e: e, group: vault},
		archive: e.waitGroup(t, vault, "backed up", 2*time.Minute, backedUp).Status.Backup.Archive,
		keyFile: filepath.Join(t.TempDir(), "recovery.key"),
	}}
	c.undone = e.startWriter(t, vault, "undone", "")
	c.startStandby(t)

	for _, pair := range []struct {
		name string
		run  func(*testing.T)
	}{
		{name: "contained and TDE", run: c.encrypt},
		{name: "contained and encrypted backups", run: c.checkBackupsAreEncrypted},
		{name: "import and TDE", run: c.importEncrypted},
		{name: "import and master key", run: c.declareMasterKey},
		{name: "replace and TDE", run: c.replaceOrders},
		{name: "rebuild and encrypted backups", run: c.rebuildFromStore},
		{name: "rebuild and contained", run: c.failOverToRebuilt},
		{name: "rebuild and master key", run: c.checkCard},
		{name: "standby and replace", run: c.cutOverToStandby},
		{name: "standby and TDE", run: c.checkStandbyIsEncrypted},
	} {
		if !t.Run(pair.name, pair.run) {
			return // each pair builds on those before it
		}
	}
}

// startStandby does not wait, so that the standby starts while the source is encrypted.
func (c *combined) startStandby(t *testing.T) {
	key := c.e.secretValue(t, v1alpha1.RecoverySecretName(vault), v1alpha1.RecoveryKeyPrivate)
	if err := os.WriteFile(c.keyFile, key, 0o600); err != nil {
		t.Fatal(err)
	}

	var keys corev1.Secret

	err := c.e.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: storeSecret}, &keys)
	if err != nil {
		t.Fatal(err)
	}

	c.e.discardVolumes(t, otherSite)

	for _, o := range []client.Object{
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: otherSite}},
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: otherSite, Name: storeSecret}, Data: keys.Data},
	} {
		if err := c.e.client.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}

	c.restoreInto(t, otherSite, spare, "--restore-follow", "--storage", roomForLarge)
}

func (c *combined) verb(t *testing.T, args ...string) {
	t.Helper()

	c.e.plugin(t, 5*time.Minute, append(args, "-n", namespace)...).must(t, 0)
}

// expect fails unless a query on the group returns these values.
func (c *combined) expect(t *testing.T, want []string, database, query string, flags ...string) {
	t.Helper()

	if got := c.e.query(t, vault, database, query, flags...); !slices.Equal(got, want) {
		t.Errorf("%s: got %q, want %q", query, got, want)
	}
}

// awaitTDE waits until a database is wholly encrypted under the group's certificate.
func (c *combined) awaitTDE(t *testing.T, database string, flags ...string) {
	t.Helper()

	key := strings.Replace(keyOfOrders, "orders", database, 1)
	eventually(t, database+" encrypted with "+c.certificate, time.Second, 3*time.Minute, func() bool {
		return slices.Equal(c.e.query(t, vault, "master", key, flags...), []string{"3:" + c.certificate})
	})
}

func (c *combined) encrypt(t *testing.T) {
	saved := v1alpha1.AnnotationRecoveryKeySaved + "=true"
	c.e.kubectl(t, "-n", namespace, "annotate", "secret", v1alpha1.RecoverySecretName(vault),
		saved, "--overwrite").must(t, 0)
	c.verb(t, "backup", "configure", vault, "--encrypt-backups", "--encrypt-databases", "*", "--yes")

	c.e.waitGroup(t, vault, "using a certificate", 2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		c.certificate = certificateInUse(g.Status.Encryption)

		return c.certificate != ""
	})
	c.encryptedWith(t, c.certificate, "TDE")
	c.awaitTDE(t, "orders", "--outside")
	c.undone.check(t)
}

func (c *combined) checkBackupsAreEncrypted(t *testing.T) {
	c.encryptedWith(t, c.certificate, "all new backups")

	for _, database := range []string{"orders", vault + "_master", vault + "_msdb"} {
		newest := "SELECT TOP (1) CONVERT(varchar(40), encryptor_thumbprint, 2) AS t FROM msdb.dbo.backupset " +
			"WHERE type = 'D' AND database_name = N'" + database + "' ORDER BY backup_set_id DESC"
		c.expect(t, []string{c.certificate}, "master", newest, "--outside")
	}
}

// importEncrypted imports a database that has TDE under another certificate, and a column under its master key.
func (c *combined) importEncrypted(t *testing.T) {
	const keyPassword = "Key;Passw0rd"

	old := windows.Start(t, windows.Options{})
	old.Create("sales", "FULL")
	old.Insert("sales", 1, 2, 3)
	old.Exec("CREATE MASTER KEY ENCRYPTION BY PASSWORD = N'Master;Passw0rd'",
		"CREATE CERTIFICATE tde WITH SUBJECT = N'TDE'",
		fmt.Sprintf("BACKUP CERTIFICATE tde TO FILE = N'%s' "+
			"WITH PRIVATE KEY (FILE = N'%s', ENCRYPTION BY PASSWORD = N'%s')",
			old.Path("cer"), old.Path("pvk"), keyPassword))

	for _, batch := range []string{
		"CREATE MASTER KEY ENCRYPTION BY PASSWORD = N'" + cardPassword + "'",
		"CREATE CERTIFICATE cards WITH SUBJECT = 'Cards'",
		"CREATE TABLE dbo.cards (number varbinary(1000))",
		"INSERT dbo.cards VALUES (ENCRYPTBYCERT(CERT_ID('cards'), '4111'))",
		"CREATE DATABASE ENCRYPTION KEY WITH ALGORITHM = AES_256 ENCRYPTION BY SERVER CERTIFICATE tde",
	} {
		old.Exec("USE sales; " + batch + "; USE master")
	}

	old.Exec("ALTER DATABASE sales SET ENCRYPTION ON",
		"WHILE EXISTS (SELECT 1 FROM sys.dm_database_encryption_keys WHERE encryption_state = 2) "+
			"WAITFOR DELAY '00:00:01'")

	c.createUsableSecret(t, "old-certificate", map[string][]byte{
		v1alpha1.ImportCertificateKey: old.Read("cer"),
		v1alpha1.ImportPrivateKeyKey:  old.Read("pvk"),
		v1alpha1.ImportPasswordKey:    []byte(keyPassword),
	})
	file := old.BackUp("sales", windows.Full, "sales.bak")
	c.verb(t, "database", "import", vault, file, "--certificate-secret", "old-certificate", "--yes")

	c.expect(t, []string{"1", "2", "3"}, "sales", "SELECT v FROM dbo.t ORDER BY v")
	c.awaitTDE(t, "sales", "--outside")
}

func (c *combined) createUsableSecret(t *testing.T, name string, data map[string][]byte) {
	t.Helper()

	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: namespace,
			Name:      name,
			Labels:    map[string]string{v1alpha1.LabelUsable: "true"},
		},
		Data: data,
	}
	if err := c.e.client.Create(t.Context(), secret); err != nil {
		t.Fatal(err)
	}
}

func (c *combined) declareMasterKey(t *testing.T) {
	c.createUsableSecret(t, "cards", map[string][]byte{v1alpha1.MasterKeyPasswordKey: []byte(cardPassword)})
	c.e.kubectl(t, "-n", namespace, "patch", "sqldb", "sales", "--type", "merge",
		"-p", `{"spec":{"masterKeyPasswordSecretRef":{"name":"cards"}}}`).must(t, 0)

	c.checkCard(t)
}

func (c *combined) checkCard(t *testing.T) {
	eventually(t, "given the password of the master key", time.Second, 2*time.Minute, func() bool {
		var db v1alpha1.SQLServerDatabase
		err := c.e.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "sales"}, &db)

		return err == nil && meta.IsStatusConditionTrue(db.Status.Conditions, v1alpha1.ConditionMasterKeyReady)
	})

	const card = "SELECT CONVERT(varchar(20), DECRYPTBYCERT(CERT_ID('cards'), number)) AS number FROM dbo.cards"
	c.expect(t, []string{"4111"}, "sales", card)
}

func (c *combined) replaceOrders(t *testing.T) {
	c.followed(t, time.Time{}) // so the standby has the history that is about to be left

	moment := c.undone.mark(t)
	c.undone.waitCount(t, 20, time.Minute)
	c.e.deletePod(t, c.undone.name, new(int64))
	c.verb(t, "restore", vault, "--database", "orders", "--at", moment.at.Format(time.RFC3339),
		"--replace", "--confirm=orders")

	c.undone.checkAt(t, "orders", moment)
	c.awaitTDE(t, "orders", "--outside")
}

func (c *combined) rebuildFromStore(t *testing.T) {
	const grow = "ALTER DATABASE orders MODIFY FILE (NAME = orders, SIZE = 1100MB)"

	c.e.waitGroup(t, vault, "backed up", 3*time.Minute, backedUp)
	eventually(t, "grown between two backups", time.Second, time.Minute, func() bool {
		return c.e.plugin(t, time.Minute, "sql", vault, "-n", namespace, "--outside", "-Q", grow).code == 0
	})
	c.verb(t, "backup", "create", vault) // by its end, the instance manager knows the new size

	c.verb(t, "reinit", vault, rebuiltReplica, "--yes", "--confirm", vault)
	c.e.waitGroup(t, vault, "healthy", 3*time.Minute, healthy)

	const seedings = "SELECT COUNT(*) AS n FROM sys.dm_hadr_automatic_seeding AS s JOIN sys.databases AS d " +
		"ON d.group_database_id = s.ag_db_id WHERE s.performed_seeding = 1 AND d.name = N'orders'"
	c.expect(t, []string{"0"}, "master", seedings, "--replica", rebuiltReplica)
	c.awaitTDE(t, "orders", "--replica", rebuiltReplica)
}

func (c *combined) failOverToRebuilt(t *testing.T) {
	const (
		clerks    = "SELECT COUNT(*) AS n FROM sys.sql_logins WHERE name = N'clerk'"
		passwords = "SELECT COUNT(*) AS n FROM sys.master_key_passwords"
	)

	c.e.query(t, vault, "master", "CREATE LOGIN clerk WITH PASSWORD = N'Clerk;Passw0rd'")
	before, _ := c.undone.rows(t, "orders")
	eventually(t, "given the password on "+rebuiltReplica, time.Second, 2*time.Minute, func() bool {
		return slices.Equal(c.e.query(t, vault, "master", passwords, "--replica", rebuiltReplica), []string{"1"})
	})

	c.verb(t, "failover", vault, "--to", rebuiltReplica, "--yes")

	c.expect(t, []string{"1"}, "master", clerks)
	c.expect(t, []string{"0"}, "master", clerks, "--outside")

	if after, _ := c.undone.rows(t, "orders"); !maps.Equal(after, before) {
		t.Errorf("%s has %d rows, want %d", rebuiltReplica, len(after), len(before))
	}
}

// cutOverToStandby expects the rows of the replaced database: none that were undone, and one that was written since.
func (c *combined) cutOverToStandby(t *testing.T) {
	const rows = "SELECT n FROM dbo.written WHERE client = N'undone' ORDER BY n"

	c.e.waitGroup(t, vault, "backed up", 3*time.Minute, backedUp)
	c.followed(t, time.Time{})
	c.e.query(t, vault, "orders", "CREATE TABLE dbo.since (v int)")
	c.e.query(t, vault, "orders", "INSERT dbo.since VALUES (7)")
	want := c.e.query(t, vault, "orders", rows)

	context := strings.TrimSpace(c.e.kubectl(t, "config", "current-context").must(t, 0).stdout)
	c.e.plugin(t, 5*time.Minute, "cutover", spare, "-n", otherSite, "--source-context", context,
		"--yes", "--confirm", spare, "--timeout", "3m").must(t, 0) // the database that the replacement has kept stays

	if got := c.e.query(t, spare, "orders", rows, "-n", otherSite); !slices.Equal(got, want) {
		t.Errorf("the standby has %d rows, want %d", len(got), len(want))
	}

	got := c.e.query(t, spare, "orders", "SELECT v FROM dbo.since", "-n", otherSite)
	if !slices.Equal(got, []string{"7"}) {
		t.Errorf("the standby has %q of what was written after the replacement", got)
	}
}

func (c *combined) checkStandbyIsEncrypted(t *testing.T) {
	for _, database := range []string{"orders", "sales"} {
		key := strings.Replace(keyOfOrders, "orders", database, 1)
		got := c.e.query(t, spare, "master", key, "-n", otherSite)
		if !slices.Equal(got, []string{"3:" + c.certificate}) {
			t.Errorf("the key of %s on the standby is %q", database, got)
		}
	}
}
