package backup_test

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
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

			run(t, nil, command).want(t, exit.Refused, beforeGap)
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
