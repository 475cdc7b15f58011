//go:build linux

package instance

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// The real process takes backups over TDS, and its real child uploads them over S3.
func TestRun_BacksUpToAStore(t *testing.T) {
	t.Parallel()

	if testing.Short() {
		t.Skip("starts servers")
	}

	bucket := s3mem.New()
	if err := bucket.CreateBucket("sql"); err != nil {
		t.Fatal(err)
	}

	s3 := httptest.NewServer(gofakes3.New(bucket).Server())
	t.Cleanup(s3.Close)
	place := backup.Location{S3: &backup.S3{Bucket: "sql", Endpoint: s3.URL, Region: "us-east-1"}}
	credentials := backup.Credentials{AccessKeyID: "key", SecretAccessKey: "Store-Secret-42", For: place}

	node := simserver.StartCluster(t, 1, simserver.ClusterOptions{Name: "db"}).Nodes[0]
	// Without a row in msdb, the manifest comes from the header, whose GUIDs the driver gives as bytes.
	for _, batch := range []string{
		"CREATE DATABASE orders",
		"ALTER DATABASE orders SET RECOVERY FULL",
		"EXEC mssqlsim.fault @kind = 'nohistory', @on = 1",
	} {
		if _, err := node.Open(t, nil).ExecContext(t.Context(), batch); err != nil {
			t.Fatal(err)
		}
	}

	cfg := standalone(t)
	cfg.ViewToken = "TOKEN"
	cfg.Port = int32(node.Port) //nolint:gosec // a port
	cfg.Backup = &backup.Policy{
		Mode:               backup.ModeManaged,
		Store:              place,
		Archive:            "db-test01",
		Full:               backup.Never,
		Differential:       backup.Never,
		LogIntervalSeconds: 30,
		RetentionDays:      1,
	}
	dir, o := prepareRun(t, cfg)
	text, _ := json.Marshal(credentials)
	write(t, filepath.Join(dir, backup.CredentialsFile), string(text))
	write(t, o.SAPasswordFile, simserver.SAPassword)
	r := startRun(t, dir, o, "", "db-0")
	fetch := func(path string) []byte {
		request := httptest.NewRequest(http.MethodGet, "http://"+r.address("probes")+path, nil)
		request.Header.Set(managerapi.HeaderViewToken, cfg.ViewToken)

		answer, err := http.DefaultTransport.RoundTrip(request)
		if err != nil {
			t.Fatal(err)
		}

		defer answer.Body.Close()
		body, _ := io.ReadAll(answer.Body)

		return body
	}
	eventually(t, "the first full backup is in the store", func() bool {
		var report managerapi.Report

		return json.Unmarshal(fetch(managerapi.PathReport), &report) == nil &&
			report.Backups != nil &&
			!report.Backups.Until.IsZero()
	})

	var timeline backup.Timeline
	if err := json.Unmarshal(fetch(managerapi.PathBackups), &timeline); err != nil ||
		!slices.ContainsFunc(timeline.Databases, func(d backup.DatabaseTimeline) bool { return d.Name == "orders" }) {
		t.Errorf("%+v, %v", timeline, err)
	}

	if metrics := string(fetch("/metrics")); !strings.Contains(metrics,
		`mssql_backup_restorable_timestamp_seconds{database="orders"} 1.`) {
		t.Error(metrics)
	}

	remote, err := cloud.Open(place, credentials)
	if err != nil {
		t.Fatal(err)
	}

	a, err := archive.Open(t.Context(), remote, "db-test01")
	if err != nil {
		t.Fatal(err)
	}

	plan, err := a.Plan(t.Context(), archive.Request{Database: "orders"})
	if err != nil {
		t.Fatalf("plan the restore: %v", err)
	}

	if plan.Steps[0].Set.Zone != "Europe/Berlin" {
		t.Errorf("the set has the wrong time zone: %+v", plan)
	}

	if plan.Steps[0].Set.Files[0].SHA256 == "" {
		t.Errorf("the file has no checksum: %+v", plan)
	}

	if time.Since(plan.Until).Abs() > 30*time.Minute {
		t.Errorf("the plan does not end near the present: %+v", plan)
	}

	if err := r.cmd.Process.Signal(syscall.SIGTERM); err != nil ||
		r.ended() != 0 ||
		r.logs.has(credentials.SecretAccessKey) {
		t.Errorf("exit code %d, %v", r.code, err)
	}
}
