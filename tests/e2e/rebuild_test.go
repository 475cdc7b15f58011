package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// An instance is lost twice. It first starts empty without its store, and then meets each wait of a rebuild, whose
// printed step ends it.
func TestGitOpsEachWaitHasAWayOn(t *testing.T) {
	e := suite(t, "gitops")
	e.startStore(t)

	name := fmt.Sprint("lost-", time.Now().Unix()%100000) // A cluster that was kept has the archives of earlier runs.
	keySecret := v1alpha1.RecoverySecretName(name)

	e.instanceWith(t, name, backupFlags()...)
	e.writeLedgerRow(t, name)
	firstArchive := e.backUpInstance(t, name)

	keyFile := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(keyFile, e.secretValue(t, keySecret, v1alpha1.RecoveryKeyPrivate), 0o600); err != nil {
		t.Fatal(err)
	}

	e.loseInstance(t, name)

	t.Log("A server that gets its store later does not replace the first archive.")
	e.instanceWith(t, name)
	e.plugin(t, 3*time.Minute,
		append([]string{"backup", "configure", name, "-n", namespace, "--yes"}, backupFlags()...)...).must(t, 0)
	e.query(t, name, "master", "CREATE DATABASE fresh")
	e.backUpInstance(t, name)
	e.loseInstance(t, name)

	t.Log("By default, the server stays closed while its store refuses.")
	e.setStoreKey(t, func(key string) string { return key + "-wrong" })
	e.instanceWith(t, name, append(backupFlags(), "--wait=false")...)
	e.screenOfWait(t, name, "Store")
	e.setStoreKey(t, func(key string) string { return key })

	screen := e.screenOfWait(t, name, "ArchiveExists")
	toRestore := printedArguments(t, strings.ReplaceAll(screen, "'", ""), `kubectl (patch .*"Restore".*)`)
	e.kubectl(t, toRestore...).must(t, 0)

	screen = e.screenOfWait(t, name, "SeveralArchives")
	e.kubectl(t, printedArguments(t, screen, `kubectl (annotate .*=`+firstArchive+`.*)`)...).must(t, 0)

	e.screenOfWait(t, name, "Key")
	e.kubectl(t, "create", "secret", "generic", keySecret, "-n", namespace, "--from-file=key="+keyFile).must(t, 0)

	e.waitInstance(t, namespace, name, "restored and backed up", func(i *v1alpha1.SQLServerInstance) bool {
		return isInstanceReady(i) && isInstanceBackedUp(i) && len(i.Status.Backup.EarlierArchives) == 2
	})
	e.wantLedgerRow(t, name)
	e.plugin(t, time.Minute, "status", name, "-n", namespace, "--exit-code").must(t, 0)
	e.loseInstance(t, name)
}

// backUpInstance takes a full backup, and returns the archive.
func (e *env) backUpInstance(t *testing.T, name string) string {
	t.Helper()
	e.plugin(t, 3*time.Minute, "backup", "create", name, "-n", namespace).must(t, 0)

	return e.waitInstance(t, namespace, name, "backed up", isInstanceBackedUp).Status.Backup.Archive
}

// loseInstance deletes an instance with all that the cluster has of it.
func (e *env) loseInstance(t *testing.T, name string) {
	t.Helper()
	e.kubectl(t, "delete", "sqldb", "--all", "-n", namespace).must(t, 0)
	e.kubectl(t, "delete", "sqli", name, "-n", namespace, "--cascade=foreground").must(t, 0)
	e.kubectl(t, "delete", "pvc/data-"+name+"-0", "secret/"+v1alpha1.RecoverySecretName(name),
		"-n", namespace).must(t, 0)
}

// screenOfWait waits until an obstacle keeps an instance closed, and returns what status then prints.
func (e *env) screenOfWait(t *testing.T, name, obstacle string) string {
	t.Helper()

	e.waitInstance(t, namespace, name, "waiting for "+obstacle, func(i *v1alpha1.SQLServerInstance) bool {
		restored := shownCondition(i.Status.Conditions, v1alpha1.ConditionRestored)
		restore := i.Status.Restore

		return restore != nil && restore.Obstacle == obstacle && restored.Message == restore.Message
	})

	return e.plugin(t, time.Minute, "status", name, "-n", namespace).stdout
}
