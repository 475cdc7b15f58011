package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

const (
	audited = "audited"
	// retentionWait has a reserve beyond the 11 minutes after which an instance manager first runs the retention.
	retentionWait = 14 * time.Minute
)

// storedArchive is the archive of an instance, as a tool with the store's keys sees it.
type storedArchive struct {
	*archive.Archive
	store store.Store
}

// The retention deletes old backups from the store, and spares a monthly one. Most of the time is the wait for its
// first run. The old backups are copies of a real one, with earlier dates in their manifests.
func TestBackupsForYears(t *testing.T) {
	e := suite(t, "backups", needsPodAddresses)
	e.startStore(t)

	defer e.kubectl(t, "-n", namespace, "delete", "sqli", audited, "--wait=false", "--ignore-not-found")
	defer e.reportIfFailed(t)

	stored := e.startAuditedInstance(t)
	firstFull := stored.firstFull(t)
	thisMonth := monthlyName(firstFull.Finish)
	e.query(t, audited, "orders", "INSERT dbo.entries VALUES (2)")

	// The month before last had four weekly backups. Its first is kept, and its last is where today's restores begin.
	year, month, _ := firstFull.Finish.Date()
	week := func(n int) time.Time { return time.Date(year, month-2, 1+7*n, 1, 0, 0, 0, time.UTC) }

	kept := stored.putOlderCopy(t, firstFull, week(0))
	oldMonth := monthlyName(kept.Finish)
	if err := stored.PutNamed(
		t.Context(), oldMonth, "earlier", week(0).AddDate(1, 0, 0), []chain.Set{kept},
	); err != nil {
		t.Fatal(err)
	}

	expired := []chain.Set{stored.putOlderCopy(t, firstFull, week(1)), stored.putOlderCopy(t, firstFull, week(2))}
	base := stored.putOlderCopy(t, firstFull, week(3))

	t.Run("the retention deletes the expired backups, and no others", func(t *testing.T) {
		eventually(t, "without the expired backups", 5*time.Second, retentionWait, func() bool {
			return stored.lacksFile(t, expired[0]) && stored.lacksFile(t, expired[1])
		})

		for _, set := range []chain.Set{kept, base, firstFull} {
			if stored.lacksFile(t, set) {
				t.Errorf("the backup of %s is deleted", set.Finish)
			}
		}
	})
	t.Run("backup list has the old monthly backup and that of this month", func(t *testing.T) {
		eventually(t, "listing "+oldMonth+" and "+thisMonth, 10*time.Second, 2*time.Minute, func() bool {
			names := e.usableBackupNames(t, audited)
			return slices.Contains(names, oldMonth) && slices.Contains(names, thisMonth)
		})
		e.plugin(t, time.Minute, "backup", "list", audited, "-n", namespace).must(t, 0)
	})
	t.Run("the kept backup and the latest moment restore with their rows", func(t *testing.T) {
		restore := []string{"restore", audited, "-n", namespace, "--database", "orders", "--yes", "--new-name"}
		e.plugin(t, 3*time.Minute, slices.Concat(restore, []string{"orders_kept", "--backup", oldMonth})...).must(t, 0)
		e.wantEntries(t, audited, "orders_kept", "1")
		e.plugin(t, 3*time.Minute, slices.Concat(restore, []string{"orders_latest"})...).must(t, 0)
		e.wantEntries(t, audited, "orders_latest", "1", "2")
	})
	t.Run("a new server is recovered from the backup of this month", func(t *testing.T) {
		e.recoverAudited(t, thisMonth)
	})
}

// startAuditedInstance creates an instance whose database has one row, and turns its backups on. It returns when the
// first full backups are in the store.
func (e *env) startAuditedInstance(t *testing.T) storedArchive {
	t.Helper()
	e.plugin(t, 4*time.Minute, e.smallInstanceCommand(audited)...).must(t, 0)
	e.query(t, audited, "master", "CREATE DATABASE orders")
	e.query(t, audited, "master", "ALTER DATABASE orders SET RECOVERY FULL")
	e.query(t, audited, "orders", "CREATE TABLE dbo.entries (n int)")
	e.query(t, audited, "orders", "INSERT dbo.entries VALUES (1)")

	container := e.containerID(t, audited+"-0")
	e.plugin(t, 4*time.Minute, append([]string{
		"backup", "configure", audited, "-n", namespace, "--yes", "--backup-retention-days", "1", "--keep-monthly",
		"12",
	}, backupFlags()...)...).must(t, 0)

	if e.containerID(t, audited+"-0") != container {
		t.Error("the backup policy has restarted the server")
	}

	return e.archiveOf(t, audited)
}

// archiveOf waits until an instance has created its archive, and opens it.
func (e *env) archiveOf(t *testing.T, name string) storedArchive {
	t.Helper()

	instance := e.waitInstance(t, namespace, name, "with an archive", func(i *v1alpha1.SQLServerInstance) bool {
		return i.Status.Backup != nil && i.Status.Backup.Archive != ""
	})

	objects := e.openStore(t, instance.Spec.Backup.Store.S3.Prefix)

	var opened *archive.Archive
	eventually(t, "with the archive in the store", time.Second, 2*time.Minute, func() bool {
		opened, _ = archive.Open(t.Context(), objects, instance.Status.Backup.Archive)
		return opened != nil
	})

	return storedArchive{Archive: opened, store: objects}
}

func (e *env) smallInstanceCommand(name string) []string {
	return []string{
		"create", "instance", name, "-n", namespace, "--accept-eula", "--image", e.image,
		"--image-pull-policy", "IfNotPresent", "--storage", "1Gi", "--cpu", "10m",
	}
}

// recoverAudited creates another instance from a named backup of the instance audited, which has only the first row.
func (e *env) recoverAudited(t *testing.T, backupName string) {
	const recovered = "reread"

	keyFile := filepath.Join(t.TempDir(), "recovery.key")
	key := e.secretValue(t, v1alpha1.RecoverySecretName(audited), v1alpha1.RecoveryKeyPrivate)
	if err := os.WriteFile(keyFile, key, 0o600); err != nil {
		t.Fatal(err)
	}

	defer e.kubectl(t, "-n", namespace, "delete", "sqli", recovered, "--wait=false", "--ignore-not-found")
	defer e.reportIfFailed(t)

	e.plugin(t, 5*time.Minute, append(e.smallInstanceCommand(recovered), "--timeout", "4m",
		"--restore-from", storeURL, "--restore-endpoint", storeEndpoint, "--restore-secret", storeSecret,
		"--restore-server", audited, "--restore-backup", backupName, "--recovery-key-file", keyFile)...).must(t, 0)
	e.wantEntries(t, recovered, "orders", "1")
}

func (e *env) wantEntries(t *testing.T, server, database string, want ...string) {
	t.Helper()

	if got := e.query(t, server, database, "SELECT n FROM dbo.entries ORDER BY n"); !slices.Equal(got, want) {
		t.Errorf("%s on %s has the rows %v, want %v", database, server, got, want)
	}
}

// usableBackupNames returns the named backups that backup list shows without a problem.
func (e *env) usableBackupNames(t *testing.T, server string) (names []string) {
	t.Helper()

	var list struct {
		Archives []struct{ Named []backup.Named }
	}
	out := e.plugin(t, time.Minute, "backup", "list", server, "-n", namespace, "-o", "json").must(t, 0)
	if err := json.Unmarshal([]byte(out.stdout), &list); err != nil || len(list.Archives) != 1 {
		t.Fatalf("backup list shows %d archives: %v", len(list.Archives), err)
	}

	for _, named := range list.Archives[0].Named {
		if named.Problem == "" {
			names = append(names, named.Name)
		}
	}

	return names
}

func monthlyName(at time.Time) string { return fmt.Sprintf("monthly-%d-%02d", at.Year(), at.Month()) }

// firstFull waits for the first full backup of orders, and returns its manifest.
func (a storedArchive) firstFull(t *testing.T) chain.Set {
	t.Helper()

	var plan archive.Plan
	eventually(t, "with a full backup of orders", 2*time.Second, 2*time.Minute, func() bool {
		var err error
		if plan, err = a.Plan(t.Context(), archive.Request{Database: "orders"}); err != nil {
			t.Log(err)
		}

		return err == nil
	})

	return plan.Steps[0].Set
}

// putOlderCopy stores a full backup once more, as if it had also been taken at an earlier time.
func (a storedArchive) putOlderCopy(t *testing.T, original chain.Set, at time.Time) chain.Set {
	t.Helper()

	file := original.Files[0]

	content := a.read(t, a.Key(file.Key))

	older := original
	older.ID = fmt.Sprint("older", at.Day())
	older.SetGUID = fmt.Sprintf("00000000-0000-0000-0000-%012d", at.Day())
	older.Start = at
	older.End = at
	older.Finish = at.Add(time.Second)
	older.MAC = ""

	file.Key = archive.DataKey(older)
	older.Files = []chain.File{file}

	a.write(t, a.Key(file.Key), content)

	if err := a.PutSet(t.Context(), older); err != nil {
		t.Fatal(err)
	}

	return older
}

// lacksFile reports whether the store says that it does not have the file of a backup.
func (a storedArchive) lacksFile(t *testing.T, set chain.Set) bool {
	t.Helper()

	_, err := a.store.Stat(t.Context(), a.Key(set.Files[0].Key))
	isMissing := errors.Is(err, store.ErrNotFound)
	if err != nil && !isMissing {
		t.Fatal(err)
	}

	return isMissing
}
