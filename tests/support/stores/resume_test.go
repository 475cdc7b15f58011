package stores_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/transfer"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/isolate"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

const asChild = "KUBECTL_MSSQL_TEST_TRANSFER"

// TestTransferProcess is the child process of resumes.
func TestTransferProcess(t *testing.T) {
	if os.Getenv(asChild) == "" {
		t.Skip("another test starts it")
	}

	must(t, transfer.Serve(t.Context(), os.Stdin, os.Stdout, cloud.Open))
}

// line is a proxy before a store. It breaks all connections when a number of parts has passed, and then answers like an
// ingress without a backend, so that the transfer fails at once and not after half a minute of retries.
type line struct {
	bytes atomic.Int64 // of parts, in both directions

	mu     sync.Mutex
	passed map[string]int  // in how many attempts each part has begun to pass
	seen   map[string]bool // in this attempt
	cutAt  int
	down   bool
	onCut  func()
}

type counted struct {
	io.ReadCloser
	bytes *atomic.Int64
}

func (c counted) Read(p []byte) (int, error) {
	n, err := c.ReadCloser.Read(p)
	c.bytes.Add(int64(n))

	return n, err
}

func partOf(r *http.Request) string {
	q := r.URL.Query()

	return strings.TrimSuffix(
		q.Get("partNumber")+q.Get("blockid")+r.Header.Get("Range")+r.Header.Get("X-Ms-Range"), "bytes=0-0",
	)
}

func (l *line) admits(part string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	if part != "" && !l.down && !l.seen[part] {
		l.down = l.passed[part] == 0 && len(l.passed) == l.cutAt
		if l.down {
			l.onCut()
		} else {
			l.passed[part]++
			l.seen[part] = true
		}
	}

	return !l.down
}

// before puts the line before the store at an address, and changes the address.
func (l *line) before(t *testing.T, address *string) *httptest.Server {
	u, err := url.Parse(*address)
	must(t, err)
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: u.Scheme, Host: u.Host})
	proxy.Transport, proxy.ErrorLog = &http.Transport{
		DisableKeepAlives:  true,
		DisableCompression: true,
	}, log.New(io.Discard, "", 0)
	proxy.ModifyResponse = func(r *http.Response) error {
		if r.Request.Method == http.MethodGet && r.ContentLength > 1<<20 {
			r.Body = counted{ReadCloser: r.Body, bytes: &l.bytes}
		}

		return nil
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !l.admits(partOf(r)) {
			http.NotFound(w, r)
			return
		}

		r = r.Clone(r.Context())
		if r.Method == http.MethodPut && r.ContentLength > 1<<20 {
			r.Body = counted{ReadCloser: r.Body, bytes: &l.bytes}
		}

		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	*address = server.URL + u.Path

	return server
}

// resumes moves a file both ways in a child process. Each way is cut five times, and then the process is killed.
func resumes(t *testing.T, c backup.Credentials, address *string) {
	const interruptions, inFlight = 6, 4
	parts := long.Pick(8, 256)
	size := int64(parts) * store.PartBytes
	var l line
	server := l.before(t, address)
	var process atomic.Pointer[os.Process]
	child := transfer.NewChild(func(stdin, stdout *os.File) (func() string, func(), error) {
		cmd := exec.Command(os.Args[0], "-test.run=^TestTransferProcess$")
		cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.Env = stdin, stdout, os.Stderr, append(isolate.Environ(), asChild+"=1")
		err := cmd.Start()
		process.Store(cmd.Process)

		return func() string { return fmt.Sprint(cmd.Wait()) }, func() { _ = cmd.Process.Kill() }, err
	})
	defer child.Close()
	mover := child.For(c.For, c)

	interrupted := func(way string, move func() error) {
		l.bytes.Store(0)

		passed := map[string]int{}
		repeated := 0
		for i := 1; i <= interruptions+1; i++ {
			l.mu.Lock()
			l.passed = passed
			l.cutAt = 1 + i*parts/(interruptions+1)
			l.down = false

			l.onCut = server.CloseClientConnections
			l.seen = make(map[string]bool)
			if i == interruptions {
				l.onCut = func() { _ = process.Load().Kill() }
			}

			l.mu.Unlock()

			if err := move(); (err == nil) != (i > interruptions) {
				t.Fatalf("%s, attempt %d: %v", way, i, err)
			}

			l.mu.Lock()

			before := repeated
			repeated = 0
			for _, n := range passed {
				repeated += n - 1
			}

			l.mu.Unlock()

			if repeated-before > inFlight {
				t.Errorf("%s, attempt %d: %d parts were sent again", way, i, repeated-before)
			}
		}

		again := l.bytes.Load() - size
		t.Logf("%s of %d bytes: %d bytes in %d parts were sent again", way, size, again, repeated)

		if again < 0 || again > interruptions*inFlight*store.PartBytes {
			t.Error("only the parts in flight may be")
		}
	}

	f, err := os.Create(filepath.Join(t.TempDir(), "a.bak"))
	must(t, err)
	sum := sha256.New()
	_, err = io.CopyN(io.MultiWriter(f, sum), rand.NewChaCha8([32]byte{}), size)
	must(t, err)
	must(t, f.Close())
	want := transfer.Content{Bytes: size, SHA256: fmt.Sprintf("%x", sum.Sum(nil))}
	var got transfer.Content
	interrupted("upload", func() (err error) {
		got, err = mover.Upload(t.Context(), f.Name(), "a", nil)
		return err
	})
	must(t, os.Remove(f.Name()))
	interrupted("download", func() error { return mover.Download(t.Context(), "a", f.Name(), want, nil) })
	f, err = os.Open(f.Name())
	must(t, err)
	defer f.Close()
	sum.Reset()

	if _, err = io.Copy(sum, f); err != nil || got != want || fmt.Sprintf("%x", sum.Sum(nil)) != want.SHA256 {
		t.Errorf("uploaded %v, downloaded %x, %v; want %v", got, sum.Sum(nil), err, want)
	}
}

// neverJoinsVersions replaces an object by one of the same size, between two attempts and during one. No checksum is
// given, as in an import, so only the store's ETag protects the file.
func neverJoinsVersions(t *testing.T, direct store.Store, c backup.Credentials, address *string) {
	const parts, size = 5, 4*store.PartBytes + 1 // the last part starts when another is complete
	var l line
	l.before(t, address)
	mover, file := transfer.Direct{Store: open(t, c)}, filepath.Join(t.TempDir(), "a.bak")
	put := func(version byte) error {
		return direct.Upload(t.Context(), "a", bytes.NewReader(bytes.Repeat([]byte{version}, size)), size, nil)
	}
	// download calls atLast before the last part passes, which it does only if that returns true.
	download := func(atLast func() bool) error {
		l.mu.Lock()
		l.passed, l.seen, l.cutAt, l.down, l.onCut = map[string]int{}, map[string]bool{}, parts-1, false,
			func() { l.down = !atLast() }
		l.mu.Unlock()

		return mover.Download(t.Context(), "a", file, transfer.Content{Bytes: size}, nil)
	}
	must(t, put(1))

	err := download(func() bool { return false })
	if journal, _ := os.ReadFile(file + transfer.JournalSuffix); err == nil || bytes.Count(journal, []byte("\n")) < 2 {
		t.Fatalf("no download is left to resume: %v, %q", err, journal)
	}

	must(t, put(2))
	must(t, download(func() bool { return true }))

	if got, _ := os.ReadFile(file); bytes.Count(got, []byte{2}) != size {
		t.Errorf("%d of %d bytes are of the new version", bytes.Count(got, []byte{2}), len(got))
	}

	file += "2"
	err = download(func() bool { return put(3) == nil })
	if left, _ := filepath.Glob(file + "*"); store.ReasonOf(err) != store.ReasonDamaged || len(left) > 0 {
		t.Errorf("replaced during the download: %v, and %v are left", err, left)
	}
}
