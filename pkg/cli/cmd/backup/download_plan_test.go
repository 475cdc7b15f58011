package backup_test

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestReleased_ADownloadEndedAtAGap(t *testing.T) {
	released.CheckSince(t, "0.5.0", "downloads", func(t *testing.T, r *released.Release) {
		t.Helper()

		const middleLog, newestLog = 2, 4

		for _, lost := range []int{middleLog, newestLog} {
			b := newBucket(t, 0)
			source, err := archive.Open(t.Context(), b, "sales-k3v9x2")
			check(t, err)

			plan, err := source.Plan(t.Context(), archive.Request{Database: "db0"})
			check(t, err)
			check(t, b.Delete(t.Context(), source.Key(plan.Steps[lost].Set.Files[0].Key)))

			command := "backup download sales-k3v9x2 -d db0 --to " + t.TempDir() + b.flags
			beforeGap := "--at " + plan.Steps[lost-1].Set.RestorableUntil().UTC().Format(time.RFC3339Nano)

			run(t, nil, command).want(t, exit.Refused, beforeGap, plan.Steps[lost].Set.Files[0].Key)
			run(t, nil, command+" "+beforeGap).want(t, exit.OK)
		}

		r.Broken("one that a gap cuts short exits with 0", "it is refused")
	})
}

func TestDownload_LeadsToAnEarlierArchive(t *testing.T) {
	spec := policy()
	spec.Store.S3.Endpoint = "http://" + startPlainBucket(t)

	a := cluster(t, spec)
	a.Change("sqlserveravailabilitygroups", named("sales").Namespace, "sales", func(u *unstructured.Unstructured) {
		set(t, u, []any{"sales-before"}, "status", "backup", "earlierArchives")
	})

	command := "backup download sales -d db0 --to " + t.TempDir()
	run(t, a, command+" --backup weekly").want(t, exit.NotFound, "--backup weekly --archive sales-before")
	run(t, a, command+" --at 2020-01-01T00:00:00Z").want(t, exit.Refused, "--archive sales-before")
}

func TestDownload_NoticesANewestBackupWithoutItsManifest(t *testing.T) {
	// The manifest of a file that has just arrived is still on its way.
	for age, code := range map[time.Duration]exit.Code{0: exit.OK, time.Hour: exit.Refused} {
		b := newBucket(t, age)

		var newest string
		for object, err := range b.List(t.Context(), store.Query{Prefix: "sales-k3v9x2/catalog/db0-"}) {
			check(t, err)

			newest = max(newest, object.Key)
		}

		check(t, b.Delete(t.Context(), newest))
		run(t, nil, "backup download sales-k3v9x2 -d db0 --to "+t.TempDir()+b.flags).want(t, code)
	}
}

func TestDownload_WarnsOfANameThatAnEarlierArchiveHasOrMayHave(t *testing.T) {
	spec := policy()
	endpoint := "http://" + startPlainBucket(t)
	spec.Store.S3.Endpoint = endpoint

	at := backup.Location{S3: &backup.S3{Bucket: "sql", Prefix: "prod", Endpoint: endpoint, Region: "us-east-1"}}
	opened, err := cloud.Open(at, backup.Credentials{For: at, AccessKeyID: "id", SecretAccessKey: "hush"})
	check(t, err)

	for id, name := range map[string]string{"sales-now": "audit", "sales-same": "audit", "sales-other": "other"} {
		shape := archivetest.Shape{ID: id, Start: time.Now().Add(-24 * time.Hour), Days: 1, Databases: 1}
		shape.LogInterval = 12 * time.Hour
		source, err := archivetest.Fill(t.Context(), opened, shape, 2)
		check(t, err)

		plan, err := source.Plan(t.Context(), archive.Request{Database: "db0"})
		check(t, err)
		check(t, source.PutNamed(t.Context(), name, "r1", time.Now().Add(time.Hour), []chain.Set{plan.Steps[0].Set}))
	}

	check(t, opened.Put(t.Context(), "sales-future/archive.json", []byte(`{"formatVersion": 99}`)))

	a := cluster(t, spec)
	a.Change("sqlserveravailabilitygroups", named("sales").Namespace, "sales", func(u *unstructured.Unstructured) {
		set(t, u, "sales-now", "status", "backup", "archive")
		set(t, u, []any{"sales-same", "sales-other", "sales-future"}, "status", "backup", "earlierArchives")
	})

	result := run(t, a, "backup download sales -d db0 --backup audit --to "+t.TempDir()).want(t, exit.OK,
		"archive sales-same has another backup audit", "cannot tell whether archive sales-future")
	if strings.Contains(result.out+result.errOut, "sales-other") {
		t.Errorf("an archive without that name is mentioned:\n%s", result.out+result.errOut)
	}
}
