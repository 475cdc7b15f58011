//go:build linux

package instance

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
)

func TestRun_TheServerMayOpenAsManyFilesAsTheContainer(t *testing.T) {
	t.Parallel()

	var l syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l); err != nil {
		t.Fatal(err)
	}

	dir, o := prepareRun(t, standalone(t))
	r := startRun(t, dir, o, "run", "db-0")
	if got, want := r.started().OpenFiles, strconv.FormatUint(min(l.Max, 1<<20), 10); got != want {
		t.Errorf("the server may open %s files, want %s: it aborts when they are used up", got, want)
	}
}

func TestRun_ACrashLeavesNoCoreFile(t *testing.T) {
	t.Parallel()

	var l syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_CORE, &l); err != nil {
		t.Fatal(err)
	}

	if l.Max == 0 {
		t.Skip("no process here may leave one")
	}

	dir, o := prepareRun(t, standalone(t))
	r := startRun(t, dir, o, "run", "db-0")
	if got := r.started().CoreFile; got != "0" {
		t.Errorf("the server may leave a core file of %s blocks", got)
	}

	limits, err := os.ReadFile("/proc/" + strconv.Itoa(r.cmd.Process.Pid) + "/limits")
	if err != nil {
		t.Fatal(err)
	}

	for line := range strings.Lines(string(limits)) {
		if strings.HasPrefix(line, "Max core file size") && strings.Fields(line)[4] != "0" {
			t.Errorf("the manager may leave one: %s", line)
		}
	}
}

func TestRun_AnInterruptedFirstStartSetsThePasswordAgain(t *testing.T) {
	t.Parallel()

	for _, mode := range []string{"run", "reset-exit"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			dir, o := prepareRun(t, standalone(t))
			instancetest.InterruptFirstStart(t, o, "data/master.mdf", "data/mastlog.ldf", "data/tempdb.mdf")

			r := startRun(t, dir, o, mode, "db-0")
			const option = "--reset-sa-password"
			if mode == "run" {
				s := r.started()
				if !slices.Contains(s.Args, option) || !slices.Contains(s.Env, "MSSQL_SA_PASSWORD="+testSAPassword) {
					t.Errorf("the server was started with %q: nobody would be able to log in", s.Args)
				}

				return
			}

			// A server that ends once the password is set is started again, as usual.
			eventually(t, "the server runs on", func() bool {
				s, ok := r.tryStarted()
				return ok && !slices.Contains(s.Args, option)
			})
			r.signal(syscall.SIGTERM)

			if got := r.ended(); got != 0 {
				t.Errorf("exit code %d", got)
			}
		})
	}
}

func TestRun_AFirstStartThatEndedWhileFilesWereCopiedBeginsAgain(t *testing.T) {
	t.Parallel()
	dir, o := prepareRun(t, standalone(t))
	instancetest.InterruptFirstStart(t, o, "data/master.mdf")

	r := startRun(t, dir, o, "run", "db-0")
	s := r.started()
	if slices.Contains(s.Args, "--reset-sa-password") || !slices.Contains(s.Env, "MSSQL_SA_PASSWORD="+testSAPassword) {
		t.Errorf("it is no first start: %q", s.Args)
	}

	if _, err := os.Stat(filepath.Join(o.DataDir, "data", "master.mdf")); err == nil {
		t.Error("sqlservr finds a master, and copies nothing")
	}

	if moved := filepath.Join(o.DataDir, "interrupted-first-start-1"); !r.logs.has(moved) {
		t.Errorf("the log does not name %s", moved)
	}
}
