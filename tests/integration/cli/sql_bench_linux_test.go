package cli_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tds"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
)

// The plugin goes through a port-forward of an API server in this process, while sqlcmd connects directly.
func TestSQL_ALargeScriptNeedsLittleMemoryAndIsNoSlowerThanSqlcmd(t *testing.T) {
	megabytes, _ := strconv.Atoi(os.Getenv("KUBECTL_MSSQL_BENCH_SQL"))
	if megabytes <= 0 {
		t.Skip("a measurement: make bench-sql runs it")
	}

	sqlcmd := filepath.Join(clients.Conda(t, clients.Sqlcmd), "sqlcmd")
	path := filepath.Join(t.TempDir(), "large.sql")
	rows := writeInserts(t, path, megabytes*1e6)
	server := &countingServer{}
	port := server.start(t)
	env := append(behindPod(t, port), "SQLCMDPASSWORD=unchecked")

	measure := func(name, stdin, program string, args ...string) scriptCost {
		cmd := exec.CommandContext(t.Context(), program, args...)

		cmd.Env = env
		cmd.Stderr = os.Stderr
		if stdin != "" {
			f, err := os.Open(stdin)
			if err != nil {
				t.Fatal(err)
			}

			defer f.Close()
			cmd.Stdin = f
		}

		c := costOfRun(t, cmd)
		if got := server.rows.Swap(0); got != rows {
			t.Errorf("%s sent %d of %d rows", name, got, rows)
		}

		t.Logf("%-16s %d MB: %4d MiB, %5.1f s of processor, %5.1f s",
			name, megabytes, c.mebibytes, c.processor.Seconds(), c.wall.Seconds())

		return c
	}
	theirs := measure("sqlcmd", "", sqlcmd, append(sqlcmdTo(port), "-i", path)...)
	for _, ours := range []scriptCost{
		measure("sql -i", "", binary, "sql", "demo", "-i", path),
		measure("sql < FILE", path, binary, "sql", "demo"),
	} {
		t.Logf("ratio to sqlcmd: %.2f of its time, %.2f of its processor time",
			ours.wall.Seconds()/theirs.wall.Seconds(), ours.processor.Seconds()/theirs.processor.Seconds())

		if ours.mebibytes >= 100 || ours.wall > theirs.wall {
			t.Error("expected less than 100 MiB, and no more time than sqlcmd")
		}
	}
}

// writeInserts writes a script with a GO after each 1000 rows.
func writeInserts(t *testing.T, path string, size int) (rows int64) {
	t.Helper()

	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}

	w := bufio.NewWriter(f)
	for size > 0 {
		n, _ := fmt.Fprintf(w,
			"INSERT [dbo].[orders] ([id], [customer], [note], [price]) VALUES (%d, N'Müller %d', "+
				"N'it''s a note of ordinary length', 19.90)\n", rows, rows%977)
		size = size - n

		rows = rows + 1
		if rows%1000 == 0 {
			fmt.Fprintln(w, "GO")
		}
	}

	if err := errors.Join(w.Flush(), f.Close()); err != nil {
		t.Fatal(err)
	}

	return rows
}

type scriptCost struct {
	mebibytes       int
	processor, wall time.Duration
}

// costOfRun reads the peak memory from /proc while the program runs: the figure of wait4 includes this process.
func costOfRun(t *testing.T, cmd *exec.Cmd) (c scriptCost) {
	t.Helper()
	start := time.Now()

	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	done := make(chan error)
	go func() { done <- cmd.Wait() }()

	for tick := time.Tick(20 * time.Millisecond); ; {
		select {
		case <-tick:
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid))
			if _, rest, ok := strings.Cut(string(status), "VmHWM:"); ok {
				kibibytes, _ := strconv.Atoi(strings.Fields(rest)[0])
				c.mebibytes = kibibytes >> 10
			}
		case err := <-done:
			if err != nil || c.mebibytes == 0 {
				t.Fatalf("%s: %v, with %d MiB", cmd.Path, err, c.mebibytes)
			}

			c.wall, c.processor = time.Since(start), cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime()

			return c
		}
	}
}

// countingServer counts rows and runs nothing, so that the clients decide the time.
type countingServer struct{ rows atomic.Int64 }

func (s *countingServer) start(t *testing.T) (port int) {
	t.Helper()

	cert, err := tds.SelfSigned(time.Now(), "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}

	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	done := make(chan error)
	go func() {
		done <- tds.NewServer(s, tds.Config{
			Certificate:     cert,
			ForceEncryption: true,
			Version:         [4]byte{16},
		}).Serve(t.Context(), l)
	}()
	t.Cleanup(func() { <-done })

	return l.Addr().(*net.TCPAddr).Port
}

func (s *countingServer) Login(context.Context, *tds.Conn, tds.Login) (tds.Session, tds.LoginResult, error) {
	return s, tds.LoginResult{Database: "master", Language: "us_english"}, nil
}

func (s *countingServer) Execute(_ context.Context, r tds.Request, out *tds.Response) {
	s.rows.Add(int64(strings.Count(r.SQL, "INSERT")))
	_ = out.Done(tds.Done{}) // a client that is gone fails by itself
}

func (*countingServer) State() tds.SessionState     { return tds.SessionState{Database: "master"} }
func (*countingServer) Reset(context.Context, bool) {}
func (*countingServer) Close()                      {}
