package backup_test

import (
	"os"
	"path/filepath"
	"testing"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/transfer"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

const contentOfMaster = "TAPE with hashes"

func writeFile(t *testing.T, content string) string {
	t.Helper()

	path := filepath.Join(t.TempDir(), "file")
	check(t, os.WriteFile(path, []byte(content), 0o600))

	return path
}

// addSealedMaster adds a backup of master to the archive of sales, and returns the key for which it is sealed.
func addSealedMaster(t *testing.T, to store.Store) string {
	t.Helper()

	source, err := archive.Open(t.Context(), to, "sales-k3v9x2")
	check(t, err)

	plan, err := source.Plan(t.Context(), archive.Request{Database: "db0"})
	check(t, err)

	master := plan.Steps[0].Set
	master.Database, master.Family = "master", "00000000-0000-4000-8000-000000000001"

	key, _ := age.GenerateX25519Identity()
	file, mover := writeFile(t, contentOfMaster), transfer.Direct{Store: to}

	plain, err := mover.Seal(t.Context(), file, file+".sealed", key.Recipient().String())
	check(t, err)

	stored, err := mover.Upload(t.Context(), file+".sealed", source.Key(archive.DataKey(master)), nil)
	check(t, err)

	master.Sealed = chain.Sealed{Recipient: key.Recipient().String(), Bytes: plain.Bytes, SHA256: plain.SHA256}
	master.Files = []chain.File{{Key: archive.DataKey(master), Bytes: stored.Bytes, SHA256: stored.SHA256}}
	check(t, source.PutSet(t.Context(), master))

	return key.String()
}

func wantMasterIn(t *testing.T, folder string) {
	t.Helper()

	if got, err := os.ReadFile(filepath.Join(folder, "master-0001-full.bak")); string(got) != contentOfMaster {
		t.Errorf("the file has %q: %v", got, err)
	}
}

func TestDownload_OfASealedBackup_NeedsItsKey(t *testing.T) {
	b := newBucket(t, 0)
	key := addSealedMaster(t, b)
	other, _ := age.GenerateX25519Identity()

	to := filepath.Join(t.TempDir(), "new")
	command := "backup download sales-k3v9x2 -d master --to " + to + b.flags

	run(t, nil, command).want(t, exit.Refused, "needs the recovery key", "--recovery-key-file", "age1")
	run(t, nil, command+" --recovery-key-file "+writeFile(t, other.String())).
		want(t, exit.Refused, "another recovery key")
	run(t, nil, command+" --recovery-key-file "+key).want(t, exit.Usage, "cannot use").lacks(t, key)

	if _, err := os.Stat(to); err == nil {
		t.Error("the folder was created")
	}

	command += " --recovery-key-file " + writeFile(t, key)
	run(t, nil, command).want(t, exit.OK, "Downloaded master")
	wantMasterIn(t, to)

	run(t, nil, command).want(t, exit.OK).lacks(t, "damaged")
}

func TestDownload_OfASealedBackup_TakesTheKeyOfTheServer(t *testing.T) {
	spec := policy()
	spec.Store.S3.Endpoint = "http://" + startPlainBucket(t)
	spec.Store.S3.Region = "us-east-1"

	at := spec.Store.Location()
	opened, err := cloud.Open(at, backup.Credentials{For: at, AccessKeyID: "id", SecretAccessKey: "hush"})
	check(t, err)

	key := addSealedMaster(t, opened)
	a, to := cluster(t, spec), t.TempDir()
	command := "backup download sales -d master --to " + to

	run(t, a, command).want(t, exit.Refused, "needs the recovery key")

	a.Add(t, &corev1.Secret{
		ObjectMeta: named("sales-recovery"),
		Data:       map[string][]byte{v1alpha1.RecoveryKeyPrivate: []byte(key)},
	})
	run(t, a, command).want(t, exit.OK, "Downloaded master")
	wantMasterIn(t, to)
}
