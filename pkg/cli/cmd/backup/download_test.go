package backup_test

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/download"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

func TestDownload_RefusesBadInputAndWritesNothing(t *testing.T) {
	b := newBucket(t, 0)
	to := filepath.Join(t.TempDir(), "new")
	command := "backup download sales-k3v9x2 --to " + to + b.flags

	run(t, nil, command).want(t, exit.Usage, "--database must name")
	run(t, nil, "backup download sales-k3v9x2 -d db0 --to="+b.flags).want(t, exit.Usage, "--to must name")
	run(t, nil, command+" -d db0 --at=").want(t, exit.Usage, "--at")
	run(t, nil, command+" -d db0 --at 14:00 --backup b").want(t, exit.Usage, "--backup")
	run(t, nil, command+" -d db0 --archive sales-k3v9x2a").want(t, exit.Usage, "--archive must not")
	run(t, nil, command+" -d db0 --at 2099-01-01T00:00:00Z").want(t, exit.Refused, "the latest restorable time",
		"kubectl mssql backup list --store s3://sql/prod")
	run(t, nil, command+" -d db0 --backup lost").want(t, exit.NotFound, "no backup named lost")
	run(t, nil, command+" -d other").want(t, exit.NotFound, `no backups of a database "other"`, "it has: db0")
	run(t, nil, command+" -d DB0").want(t, exit.NotFound, "did you mean db0?")
	run(t, nil, command+" -d db0 --dry-run").want(t, exit.OK, "Would download db0", "5 files")

	if _, err := os.Stat(to); err == nil {
		t.Error("the folder was created")
	}
}

func TestDownload_TakesAFolderThatLooksLikeTheNameOfAPod(t *testing.T) {
	b := newBucket(t, 0)

	run(t, nil, "backup download sales-k3v9x2 -d db0 --dry-run --to pods/copy"+b.flags).want(t, exit.OK, "pods/copy")
}

func TestDownload_RefusesACopyThatLacksTheRecordOfAForcedFailover(t *testing.T) {
	b := newBucket(t, 0)
	last := b.addLog(t, "")

	source, err := archive.Open(t.Context(), b, "sales-k3v9x2")
	check(t, err)

	other := last
	other.ID, other.Database, other.Family, other.Kind = archive.NewSetID(), "other", "F-other", chain.Full
	other.SetGUID = "G-other"
	other.Epoch, other.PreviousEpoch = last.Epoch+1, last.Epoch
	other.TermSince, other.TermForced = last.End.Add(-time.Second), true
	other.Files = []chain.File{{Key: archive.DataKey(other), Bytes: 4}}
	check(t, b.Put(t.Context(), source.Key(other.Files[0].Key), []byte("TAPE")))
	check(t, source.PutSet(t.Context(), other))

	run(t, nil, "backup download sales-k3v9x2 -d db0 --dry-run --to "+t.TempDir()+b.flags).
		want(t, exit.Refused, "lacks the record of the failover", "let it finish")
}

// addLog adds a log backup of db0 that reaches a minute further, from a server in a time zone. Its manifest has no
// SHA-256.
func (b *bucket) addLog(t *testing.T, zone string) chain.Set {
	t.Helper()

	source, err := archive.Open(t.Context(), b, "sales-k3v9x2")
	check(t, err)

	plan, err := source.Plan(t.Context(), archive.Request{Database: "db0"})
	check(t, err)

	next := plan.Steps[len(plan.Steps)-1].Set
	next.Zone = zone
	next.FirstLSN = next.LastLSN
	next.LastLSN = chain.NewLSN(36, 16, 1)
	next.End = next.End.Add(time.Minute)
	next.Finish = next.End
	next.Files = []chain.File{{Key: archive.DataKey(next), Bytes: 4}}
	check(t, b.Put(t.Context(), source.Key(next.Files[0].Key), []byte("TAPE")))
	check(t, source.PutSet(t.Context(), next))

	return next
}

func TestDownload_StopsInTheZoneOfTheServerThatWroteTheLog(t *testing.T) {
	b := newBucket(t, time.Hour)
	at := b.addLog(t, "Pacific/Marquesas").End.Truncate(time.Second)
	to := t.TempDir()
	command := "backup download sales-k3v9x2 -d db0 --to " + to + b.flags + " --at "

	run(t, nil, command+at.Local().Format("2006-01-02T15:04:05")).want(t, exit.NotConfirmed, "needs an offset")

	if got := run(t, nil, command+at.Format(time.RFC3339)).want(t, exit.OK); strings.Contains(got.out, "some until") {
		t.Errorf("a restore that stops at the moment has no later commits:\n%s", got.out)
	}

	script, err := os.ReadFile(filepath.Join(to, "restore.sql"))
	check(t, err)

	want := at.UTC().Add(-9*time.Hour - 30*time.Minute).Format("N'2006-01-02T15:04:05.000'")
	if !strings.Contains(string(script), want) {
		t.Errorf("want %s in\n%s", want, script)
	}

	if !strings.Contains(string(script), "@logUTCOffset int = -570;") {
		t.Errorf("want the offset of the zone in\n%s", script)
	}
}

func TestDownload_ContinuesWithTheMomentOfItsFirstRun(t *testing.T) {
	b := newBucket(t, 0)
	to := t.TempDir()
	command := "backup download sales-k3v9x2 -d db0 -o jsonpath={.until} --to " + to + b.flags
	first := run(t, nil, command).want(t, exit.OK)

	b.addLog(t, "")
	run(t, nil, command).want(t, exit.Refused, "holds another download")

	check(t, os.Remove(filepath.Join(to, "restore.sql")))
	run(t, nil, command).want(t, exit.OK, "interrupted download", strings.TrimSpace(first.out))

	run(t, nil, "backup download sales-k3v9x2 -d db0 --to "+t.TempDir()+b.flags).want(t, exit.OK,
		"only the size of db0-0006-log.trn is checked")
}

func TestDownload_RepairsItsFolderAfterANewerBackup(t *testing.T) {
	for name, spoil := range map[string]func(path string) error{
		"a missing file": os.Remove,
		"a damaged file": func(path string) error { return os.WriteFile(path, []byte("?"), 0o600) },
	} {
		t.Run(name, func(t *testing.T) {
			b := newBucket(t, 0)
			to := t.TempDir()
			command := "backup download sales-k3v9x2 -d db0 -o jsonpath={.until} --to " + to + b.flags
			first := run(t, nil, command).want(t, exit.OK)

			path := filepath.Join(to, "db0-0003-log.trn")
			want, err := os.ReadFile(path)
			check(t, err)
			check(t, spoil(path))
			b.addLog(t, "")

			run(t, nil, command).want(t, exit.OK, strings.TrimSpace(first.out))

			if got, _ := os.ReadFile(path); !bytes.Equal(got, want) {
				t.Errorf("the file has %q, want %q", got, want)
			}
		})
	}
}

func TestDownload_OfASystemDatabase_RestoresUnderAnotherName(t *testing.T) {
	b := newBucket(t, 0)
	source, err := archive.Open(t.Context(), b, "sales-k3v9x2")
	check(t, err)

	plan, err := source.Plan(t.Context(), archive.Request{Database: "db0"})
	check(t, err)

	master := plan.Steps[0].Set
	master.Database = "master"
	master.Family = "00000000-0000-4000-8000-000000000001"
	master.Files = []chain.File{{Key: archive.DataKey(master), Bytes: 4}}
	check(t, b.Put(t.Context(), source.Key(master.Files[0].Key), []byte("TAPE")))
	check(t, source.PutSet(t.Context(), master))

	to := t.TempDir()
	run(t, nil, "backup download sales-k3v9x2 -d master --to "+to+b.flags).want(t, exit.OK,
		"master is a system database", "master_copy")

	script, err := os.ReadFile(filepath.Join(to, download.ScriptName))
	check(t, err)

	if !strings.Contains(string(script), "@database sysname = N'master_copy';") {
		t.Errorf("the script begins with\n%.900s", script)
	}
}

func TestDownload_OfAnUnknownServerOrArchive_NamesACommand(t *testing.T) {
	flags := " -d db0 --to " + t.TempDir()

	run(t, cluster(t, policy()), "backup download gone"+flags).want(t, exit.NotFound, "backup list --store")
	run(t, nil, "backup download gone-k3v9x2"+flags+newBucket(t, 0).flags).want(t, exit.NotFound,
		"kubectl mssql backup list --store s3://sql/prod")
}

func TestDownload_Interrupted_SaysHowToContinue(t *testing.T) {
	line := "backup download sales-k3v9x2 -d db0 --to " + t.TempDir() + newBucket(t, 0).flags
	streams, _, _, errOut := iostreams.Test()

	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	code := cli.Execute(ctx, cli.NewRoot("kubectl-mssql", streams), streams, strings.Fields(line))
	outcome{code: code, errOut: errOut.String()}.want(t, exit.Interrupted, "run the same command again")
}

func TestDownload_OfANamedBackup_NamesItsCertificate(t *testing.T) {
	b := newBucket(t, 0)
	source, err := archive.Open(t.Context(), b, "sales-k3v9x2")
	check(t, err)

	plan, err := source.Plan(t.Context(), archive.Request{Database: "db0"})
	check(t, err)

	full := plan.Steps[0].Set
	full.Encryptor = "ab12"
	full.ID = "encrypted"
	full.Files = []chain.File{{Key: archive.DataKey(full), Bytes: 4}}
	check(t, b.Put(t.Context(), source.Key(full.Files[0].Key), []byte("TAPE")))
	check(t, source.PutSet(t.Context(), full))
	check(t, source.PutNamed(t.Context(), "audit", "r1", time.Now().Add(time.Hour), []chain.Set{full}))

	command := "backup download sales-k3v9x2 -d db0 --backup audit --to " + t.TempDir() + b.flags
	run(t, nil, command).want(t, exit.OK, "1 file", "thumbprint ab12", "sales-k3v9x2/RESTORE.txt")
	run(t, nil, "backup download sales-k3v9x2 -d other --backup audit --to "+t.TempDir()+b.flags).want(t,
		exit.NotFound, "backup audit has no database other")

	var result struct{ Until time.Time }
	check(t, json.Unmarshal([]byte(run(t, nil, command+" -o json").want(t, exit.OK).out), &result))

	if !result.Until.Equal(full.End) {
		t.Errorf("claims %v, want the beginning of the backup, %v", result.Until, full.End)
	}
}

func TestDownload_SaysEverywhereHowTheFilesDifferFromTheRequest(t *testing.T) {
	b := newBucket(t, 0)
	source, err := archive.Open(t.Context(), b, "sales-k3v9x2")
	check(t, err)

	plan, err := source.Plan(t.Context(), archive.Request{Database: "db0"})
	check(t, err)

	// The record of an interrupted download sets the plan.
	began := time.Date(2026, 12, 17, 1, 0, 0, 0, time.UTC)
	finished := began.Add(2 * time.Hour)
	planned := download.Download{
		Request: download.Request{Archive: "sales-k3v9x2", Database: "db0"},
		Plan:    chain.Restore{Steps: plan.Steps[:1], Until: finished, Notes: []string{"earlier (SIMPLE recovery)"}},
	}
	planned.LastBackup().End = began
	planned.LastBackup().Finish = finished

	record, err := json.Marshal(planned)
	check(t, err)

	for _, format := range []string{"", " -o name", " -o name --quiet", " -o jsonpath={.script}"} {
		to := t.TempDir()
		check(t, os.WriteFile(filepath.Join(to, download.RecordName), record, 0o600))

		got := run(t, nil, "backup download sales-k3v9x2 -d db0 --to "+to+b.flags+format).want(t, exit.OK,
			"earlier (SIMPLE recovery)", "some until "+finished.Local().Format(time.RFC3339))
		if format != "" && strings.Contains(got.out, "SIMPLE") {
			t.Errorf("with%s, a note is among the names:\n%s", format, got.out)
		}

		script, err := os.ReadFile(filepath.Join(to, download.ScriptName))
		check(t, err)

		for _, want := range []string{
			"-- Note: earlier (SIMPLE recovery)",
			"all commits until 2026-12-17T01:00:00Z, and some until 2026-12-17T03:00:00Z",
		} {
			if !strings.Contains(string(script), want) {
				t.Errorf("want %q in\n%.400s", want, script)
			}
		}
	}
}

func TestDownload_WithACloudIdentity_NamesTheCommandForOwnKeys(t *testing.T) {
	spec := policy()
	spec.Store.S3.CredentialsSecretRef = nil

	run(t, cluster(t, spec), "backup download sales -d db0 --backup audit --to "+t.TempDir()).want(t, exit.Refused,
		"only its pods have the identity", "backup download sales-k3v9x2 --store s3://sql/prod", "--backup audit")
}

// startPlainBucket returns the address of an S3 server without TLS that has the archive of the group sales.
func startPlainBucket(t *testing.T) string {
	t.Helper()

	memory := s3mem.New()
	check(t, memory.CreateBucket("sql"))
	server := httptest.NewServer(gofakes3.New(memory).Server())
	t.Cleanup(server.Close)

	at := backup.Location{S3: &backup.S3{Bucket: "sql", Prefix: "prod", Endpoint: server.URL, Region: "us-east-1"}}
	opened, err := cloud.Open(at, backup.Credentials{For: at, AccessKeyID: "id", SecretAccessKey: "hush"})
	check(t, err)

	_, err = archivetest.Fill(t.Context(), opened, archivetest.Shape{
		ID:          "sales-k3v9x2",
		Start:       time.Now().Add(-24 * time.Hour),
		Days:        1,
		Databases:   1,
		LogInterval: 6 * time.Hour,
	}, 2)
	check(t, err)

	return server.Listener.Addr().String()
}

func TestDownload_ReachesAStoreInsideTheClusterThroughAPortForward(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "")

	spec := policy()
	spec.Store.S3.Endpoint = "http://s3.demo-store.svc:9000"
	labels := map[string]string{"app": "s3"}

	service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: "demo-store", Name: "s3"}}
	service.Spec.Selector = labels
	service.Spec.Ports = []corev1.ServicePort{{Port: 9000, TargetPort: intstr.FromString("api")}}

	unready := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "demo-store", Name: "s3-a", Labels: labels}}
	unready.Spec.Containers = []corev1.Container{{Ports: []corev1.ContainerPort{{Name: "api", ContainerPort: 8333}}}}
	ready := unready.DeepCopy()
	ready.Name = "s3-b"
	ready.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}

	a := cluster(t, spec)
	a.Add(t, service, unready, ready)
	a.Forward("s3-b", startPlainBucket(t))

	command := "backup download sales -d db0 --to " + t.TempDir()
	run(t, a, command).want(t, exit.OK, "Downloaded db0", "5 files")

	a.Forbid("get", "services")
	run(t, a, command).want(t, exit.Forbidden, "is inside the cluster", "--store s3://sql/prod")
}
