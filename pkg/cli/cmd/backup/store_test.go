package backup_test

import (
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// bucket is an S3 server with a private CA, and two archives below the prefix prod.
type bucket struct {
	store.Store
	// flags name the store, and ca its CA.
	flags, ca string
	// deletes is how many more deletes the server allows.
	deletes atomic.Int64
}

// newBucket puts the keys into the environment. The archives were written age ago.
func newBucket(t *testing.T, age time.Duration) *bucket {
	t.Helper()

	for _, name := range []string{"AWS_SESSION_TOKEN", "AWS_CA_BUNDLE", "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"} {
		t.Setenv(name, "")
	}

	t.Setenv("AWS_ACCESS_KEY_ID", "id")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "hush\n")
	t.Setenv("AWS_REGION", "us-east-1")
	written := time.Now().Add(-age)
	memory := s3mem.New(s3mem.WithTimeSource(gofakes3.FixedTimeSource(written)))
	check(t, memory.CreateBucket("sql"))
	b, s3 := &bucket{}, gofakes3.New(memory).Server()
	b.deletes.Store(1000)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodDelete && b.deletes.Add(-1) < 0 {
			http.Error(w, "<Error><Code>AccessDenied</Code></Error>", http.StatusForbidden)
			return
		}

		s3.ServeHTTP(w, r)
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	file := filepath.Join(t.TempDir(), "ca.crt")
	check(t, os.WriteFile(file, ca, 0o600))
	b.ca = " --ca-file " + file
	b.flags = " --store s3://sql/prod --endpoint " + server.URL + b.ca
	at := backup.Location{S3: &backup.S3{Bucket: "sql", Prefix: "prod", Endpoint: server.URL, Region: "us-east-1"}}
	var err error
	b.Store, err = cloud.Open(at, backup.Credentials{
		For:             at,
		AccessKeyID:     "id",
		SecretAccessKey: "hush",
		CA:              string(ca),
	})
	check(t, err)

	for _, id := range []string{"sales-k3v9x2", "sales-k3v9x2a"} {
		_, err := archivetest.Fill(t.Context(), b, archivetest.Shape{
			ID:          id,
			Start:       written.Add(-24 * time.Hour),
			Days:        1,
			Databases:   1,
			LogInterval: 6 * time.Hour,
		}, 2)
		check(t, err)
	}

	return b
}

func check(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func (b *bucket) keys(t *testing.T, prefix string) (keys []string) {
	t.Helper()

	for o, err := range b.List(t.Context(), store.Query{Prefix: prefix}) {
		check(t, err)
		keys = append(keys, o.Key)
	}

	return keys
}

func TestList_ReadsAStoreWithoutACluster(t *testing.T) {
	b := newBucket(t, 0)
	run(t, nil, "backup list"+b.flags).want(t, exit.OK, "Archive sales-k3v9x2 of data/demo",
		"Archive sales-k3v9x2a of", "db0 ·", "restorable 20")
	check(t, b.Delete(t.Context(), b.keys(t, "sales-k3v9x2/data/")[3]))
	run(t, nil, "backup list sales-k3v9x2"+b.flags).want(t, exit.OK, "! cannot use", "(12h ago)")
	run(t, nil, "backup list sales-typo"+b.flags).want(t, exit.NotFound, "no archive sales-typo")
	listIn := func(url string) string { return "backup list" + strings.Replace(b.flags, "s3://sql/prod", url, 1) }
	run(t, nil, listIn("s3://sql/other")).want(t, exit.NotFound, "there is no archive in s3://sql/other")
	run(t, nil, listIn("s3://other")).want(t, exit.NotFound, "has no bucket other", "correct --store")
	run(t, nil, "backup list"+strings.TrimSuffix(b.flags, b.ca)).want(t, exit.Unexpected, "with --ca-file")
	check(t, b.Put(t.Context(), "sales-k3v9x2/archive.json", []byte(`{"formatVersion":99}`)))
	run(t, nil, "backup list"+b.flags).want(t, exit.Unexpected, "Archive sales-k3v9x2 cannot be read",
		"Archive sales-k3v9x2a of", "incomplete")
	t.Setenv("AWS_ACCESS_KEY_ID", "")
	run(t, nil, "backup list"+b.flags).want(t, exit.Usage, "no key AWS_ACCESS_KEY_ID")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "")
	run(t, nil, "backup list"+b.flags).want(t, exit.Forbidden, "set AWS_ACCESS_KEY_ID")
}

func TestTheNameOfAServerLeadsToItsArchives(t *testing.T) {
	b := newBucket(t, 48*time.Hour)
	for _, verb := range []string{"backup list demo", "backup delete demo --yes --confirm=demo"} {
		run(t, nil, verb+b.flags).want(t, exit.NotFound, "demo is the name of a server",
			"sales-k3v9x2 (data/demo), sales-k3v9x2a (data/demo)")
	}
}

const deleteSales = "backup delete sales-k3v9x2 --yes --confirm=sales-k3v9x2"

func TestDelete_RefusesAnArchiveThatIsInUse(t *testing.T) {
	b := newBucket(t, time.Hour)
	before := len(b.keys(t, ""))
	a := cluster(t, policy())
	run(t, a, deleteSales+b.flags+" --ignore-recent-writes").want(t, exit.Refused, "prod/sales writes to it")
	run(t, nil, deleteSales+b.flags).want(t, exit.Refused, "written to 1h ago")
	flags := b.flags + " --ignore-recent-writes"
	run(t, nil, deleteSales+flags+" --dry-run").want(t, exit.OK, "cluster not checked", "nothing was changed")
	run(t, cluster(t, nil), "backup delete sales-k3v9x2 --yes"+flags).want(
		t, exit.NotConfirmed, "prod/sales still exists", "--confirm=sales-k3v9x2",
	)
	run(t, nil, "backup delete sales-k3v9x2 --yes --confirm=sales"+flags).want(t, exit.NotConfirmed)
	run(t, nil, "backup delete ../sales"+flags).want(t, exit.Usage)

	if after := len(b.keys(t, "")); after != before {
		t.Errorf("%d of %d objects are left", after, before)
	}
}

func TestDelete_CanBeRepeated_AndLeavesOtherArchives(t *testing.T) {
	b := newBucket(t, 48*time.Hour)
	others := len(b.keys(t, "sales-k3v9x2a/"))
	b.deletes.Store(3)
	run(t, nil, deleteSales+b.flags).want(t, exit.Forbidden, "3 of ", "run the command again")
	b.deletes.Store(1000)
	run(t, nil, deleteSales+b.flags).want(t, exit.OK, "server data/demo", "archive sales-k3v9x2 deleted")
	run(t, nil, deleteSales+b.flags).want(t, exit.OK, "nothing to delete")

	if left := b.keys(t, ""); len(left) != others || others == 0 {
		t.Errorf("left: %v", left)
	}
}

func TestList_ShowsTheNamedBackupsOfAStore(t *testing.T) {
	b := newBucket(t, time.Hour)
	a, err := archive.Open(t.Context(), b, "sales-k3v9x2")
	check(t, err)
	p, err := a.Plan(t.Context(), archive.Request{Database: "db0"})
	check(t, err)
	check(t,
		a.PutNamed(t.Context(), "old", "r1", time.Date(2999, 6, 15, 0, 0, 0, 0, time.UTC), []chain.Set{p.Steps[0].Set}))
	run(t, cluster(t, nil), "backup list"+b.flags).want(t, exit.OK, "Named backup old", "kept until 2999-06")
}
