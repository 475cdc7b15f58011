//go:build linux

package restores

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/download"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/programs"
)

const mebibyte = 1 << 20

// meteredStore is an S3 server that counts the bytes that it sends, and can interrupt a download.
type meteredStore struct {
	url  string
	sent atomic.Int64
	// onSent is called after each write with the bytes before and after it. If it returns true, the connection is cut.
	onSent atomic.Pointer[func(before, after int64) bool]
}

type meteredResponse struct {
	http.ResponseWriter
	store *meteredStore
}

func (r meteredResponse) Write(p []byte) (written int, err error) {
	for chunk := range slices.Chunk(p, mebibyte) {
		n, err := r.ResponseWriter.Write(chunk)
		written += n
		after := r.store.sent.Add(int64(n))

		if onSent := r.store.onSent.Load(); onSent != nil && (*onSent)(after-int64(n), after) {
			panic(http.ErrAbortHandler)
		}

		if err != nil {
			return written, err
		}
	}

	return written, nil
}

func TestSlow_Download_SurvivesTwoCutsInLittleMemory(t *testing.T) {
	long.OnlySlow(t, "builds the plugin, and downloads 400 MiB")

	plugin := filepath.Join(t.TempDir(), "kubectl-mssql")
	if err := programs.Build(t.Context(), "cmd/kubectl-mssql", plugin); err != nil {
		t.Fatal(err)
	}

	s3, w := startLargeArchive(t)
	folder := filepath.Join(t.TempDir(), "orders")
	const row = 100

	var output bytes.Buffer
	newRun := func(fileSizeLimit string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", `ulimit -f "$0" && exec "$@"`, fileSizeLimit,
			plugin, "backup", "download", ArchiveID, "--store", "s3://sql", "--endpoint", s3.url, "--region",
			"us-east-1",
			"--database", "orders", "--at", w.moments[row].Format(time.RFC3339Nano), "--to", folder)
		cmd.Env = []string{"AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=hush", "HOME=" + t.TempDir()}
		output.Reset()
		cmd.Stdout = &output
		cmd.Stderr = &output

		return cmd
	}
	wantOnlyTheRecord := func() {
		t.Helper()

		if names, _ := filepath.Glob(folder + "/[^.]*"); len(names) != 1 ||
			filepath.Base(names[0]) != download.RecordName {
			t.Errorf("the unfinished folder has %v", names)
		}
	}

	if err := newRun("2048").Run(); err == nil || !strings.Contains(output.String(), "check the free space") {
		t.Errorf("on a full disk: %v:\n%s", err, &output)
	}

	t.Log(&output)
	wantOnlyTheRecord()

	// One connection is cut after 100 MiB, and the process is killed after 250.
	killed := newRun("unlimited")
	started := make(chan struct{})
	var peakMiB atomic.Int64

	s3.sent.Store(0)
	s3.onSent.Store(new(func(before, after int64) bool {
		<-started

		if before < 250*mebibyte && after >= 250*mebibyte {
			peakMiB.Store(readPeakMiB(killed.Process.Pid))
			_ = killed.Process.Kill()
		}

		return before < 100*mebibyte && after >= 100*mebibyte
	}))
	w.Must(killed.Start())
	close(started)

	if err := killed.Wait(); !errors.As(err, new(*exec.ExitError)) || killed.ProcessState.Exited() {
		t.Fatalf("the download was not killed: %v:\n%s", err, &output)
	}

	wantOnlyTheRecord()

	resumed := newRun("unlimited")
	restarted := make(chan struct{})
	var resumedPeakMiB atomic.Int64

	s3.sent.Store(0)
	s3.onSent.Store(new(func(_, _ int64) bool {
		<-restarted
		resumedPeakMiB.Store(readPeakMiB(resumed.Process.Pid))

		return false
	}))
	w.Must(resumed.Start())
	close(restarted)

	if err := resumed.Wait(); err != nil || !strings.Contains(output.String(), "52 files") {
		t.Fatalf("%v:\n%s", err, &output)
	}

	peak := max(peakMiB.Load(), resumedPeakMiB.Load())
	t.Logf("%speak memory %d MiB; the last run got %d MiB", &output, peak, s3.sent.Load()/mebibyte)

	if peak == 0 || peak > 128 {
		t.Errorf("the peak memory is %d MiB, want at most 128", peak)
	}

	if s3.sent.Load() > 300*mebibyte {
		t.Error("the last run did not continue the full backup")
	}

	server := startPlainServer(t)
	server.mustRunScript(folder)
	server.wantRows(row)
}

// readPeakMiB returns the most resident memory that a running process has had, or 0. The figure of wait4 is of no use,
// because it includes the memory of the test, from which the process was forked.
func readPeakMiB(pid int) int64 {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, rest, _ := strings.Cut(string(status), "VmHWM:")

	var kibibytes int64
	_, _ = fmt.Sscan(rest, &kibibytes)

	return kibibytes >> 10
}

// startLargeArchive serves a full backup of 400 MiB, a differential, and 51 logs with two rows each.
func startLargeArchive(t *testing.T) (*meteredStore, *world) {
	t.Helper()

	memory := s3mem.New()
	if err := memory.CreateBucket("sql"); err != nil {
		t.Fatal(err)
	}

	s3 := &meteredStore{}
	handler := gofakes3.New(memory).Server()
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		handler.ServeHTTP(meteredResponse{ResponseWriter: w, store: s3}, r)
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.Start()
	t.Cleanup(server.Close)
	s3.url = server.URL

	at := backup.Location{S3: &backup.S3{Bucket: "sql", Endpoint: server.URL, Region: "us-east-1"}}

	opened, err := cloud.Open(at, backup.Credentials{For: at, AccessKeyID: "id", SecretAccessKey: "hush"})
	if err != nil {
		t.Fatal(err)
	}

	w := &world{Rig: New(t, opened), t: t}
	w.Create("orders")
	w.Padding = 400 * mebibyte
	w.play("F")
	w.Padding = 0
	w.play("..D" + strings.Repeat("..L", 51))

	return s3, w
}
