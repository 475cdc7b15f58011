//go:build linux

package instance

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

func TestRun_TheServerMayOpenAsManyFilesAsTheContainer(t *testing.T) {
	t.Parallel()
	var l syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l); err != nil {
		t.Fatal(err)
	}
	dir, o := prepareRun(t, standalone(t))
	r := startRun(t, dir, o, "run", "db-0")
	if got, want := r.started().OpenFiles, strconv.FormatUint(min(l.Max, mostOpenFiles), 10); got != want {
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
			interrupt(t, o, inData(append(copiedFiles(), "tempdb.mdf")...)...)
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
	interrupt(t, o, "data/master.mdf")
	r := startRun(t, dir, o, "run", "db-0")
	s := r.started()
	if slices.Contains(s.Args, "--reset-sa-password") || !slices.Contains(s.Env, "MSSQL_SA_PASSWORD="+testSAPassword) {
		t.Errorf("it is no first start: %q", s.Args)
	}
	if _, err := os.Stat(filepath.Join(o.DataDir, "data", "master.mdf")); err == nil {
		t.Error("sqlservr finds a master, and copies nothing")
	}
	if moved := filepath.Join(o.DataDir, interruptedName+"1"); !r.logs.has(moved) {
		t.Errorf("the log does not name %s", moved)
	}
}

func TestLogin_OfAFirstStartGivesNoWrongAdvice(t *testing.T) {
	t.Parallel()
	s := firstStart()
	s.passwords = map[string]string{}
	m := newLoginBench(t, s)
	if err := os.MkdirAll(m.o.StateDir(), 0o770); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(m.o.StateDir(), firstStartName), "")
	err := m.checkLogin(context.Background(), "t")
	if err == nil || !strings.Contains(err.Error(), "first start of the server is not complete") || strings.Contains(err.Error(), "ALTER LOGIN") {
		t.Errorf("got %v", err)
	}
}

func TestKeepMaster_StaysWhereItLies(t *testing.T) {
	t.Parallel()
	const data, log = "filelocation.masterdatafile", "filelocation.masterlogfile"
	tests := []struct {
		name    string
		there   []string // files below the data directory
		inForce string   // mssql.conf of the last start
		wanted  string   // below the data directory; empty is the default
		want    string
		ignored int
	}{
		{"a new volume takes the path of the spec", nil, "", "here/m.mdf", "here/m.mdf", 0},
		{"a living server keeps the usual path", []string{"data/master.mdf"}, "", "here/m.mdf", "data/master.mdf", 1},
		{"a living server keeps the path of its first start", []string{"here/m.mdf"}, "here/m.mdf", "", "here/m.mdf", 1},
		{"the path has not changed", []string{"here/m.mdf"}, "here/m.mdf", "here/m.mdf", "here/m.mdf", 0},
		{"somebody has moved the file", []string{"there/m.mdf"}, "here/m.mdf", "there/m.mdf", "there/m.mdf", 0},
		{"both are there: the one in use stays", []string{"here/m.mdf", "there/m.mdf"}, "here/m.mdf", "there/m.mdf", "here/m.mdf", 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			o := config.Options{DataDir: t.TempDir()}
			for _, f := range tt.there {
				if err := os.MkdirAll(filepath.Dir(filepath.Join(o.DataDir, f)), 0o770); err != nil {
					t.Fatal(err)
				}
				write(t, filepath.Join(o.DataDir, f), "")
			}
			if tt.inForce != "" {
				write(t, filepath.Join(o.DataDir, confName), "# comment\n[filelocation]\nmasterdatafile = "+filepath.Join(o.DataDir, tt.inForce)+"\n")
			}
			c := config.Config{MSSQLConf: map[string]string{"sqlagent.enabled": "true"}}
			if tt.wanted != "" {
				c.MSSQLConf[data] = filepath.Join(o.DataDir, tt.wanted)
			}
			inForce, err := readConf(filepath.Join(o.DataDir, confName))
			if err != nil {
				t.Fatal(err)
			}
			got, ignored, err := keepMaster(o, c, inForce)
			if err != nil {
				t.Fatal(err)
			}
			if p := masterPath(o, got); p != filepath.Join(o.DataDir, tt.want) || len(ignored) != tt.ignored {
				t.Errorf("master at %s, ignored %q", p, ignored)
			}
			if got.MSSQLConf[log] != "" || got.MSSQLConf["sqlagent.enabled"] != "true" {
				t.Errorf("settings %v", got.MSSQLConf)
			}
		})
	}
}

func TestUsableSettings_LeaveOutWhatLocksTheOperatorOut(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		key, value string
		kept       bool
	}{
		{"network.tlsprotocols", "1.2", true},
		{"network.tlsprotocols", "1.3,1.2", true},
		{"network.tlsprotocols", "1.0,1.1", false},
		{"network.forcestrict", "0", true},
		{"network.forcestrict", "1", false},
		{"network.forcestrict", "true", false},
		{"network.ipaddress", "0.0.0.0", true},
		{"network.ipaddress", "10.0.0.7", false},
		{"network.ipaddress", "127.0.0.1", false},
		{"network.tlsciphers", "AES256-GCM-SHA384:AES128-SHA256:AES128-SHA", false},
		{"network.tlsciphers", "AES128-SHA:ECDHE-RSA-AES128-GCM-SHA256", true},
		{"network.tlsciphers", "ECDHE-ECDSA-AES128-GCM-SHA256", false},
		{"network.tlsciphers", "ECDHE-RSA-AES256-SHA384:ECDHE-RSA-AES128-SHA256", false},
		{"network.tlsciphers", "HIGH:!aNULL:!MD5", true},
		{"network.tlsciphers", "HIGH:!ECDHE", false},
		{"network.TcpPort", "1500", false},
		{"memory.MemoryLimitMB", "4096", true},
		{"memory.memory_optimized", "1", true},
	} {
		usable, leftOut := config.UsableSettings(map[string]string{c.key: c.value})
		want := map[string]string{strings.ToLower(c.key): c.value}
		if !c.kept {
			want = nil
		}
		if diff := cmp.Diff(want, usable); diff != "" || (len(leftOut) == 0) != c.kept {
			t.Errorf("%s = %s: left out %q, usable (-want +got):\n%s", c.key, c.value, leftOut, diff)
		}
	}
	usable, leftOut := config.UsableSettings(map[string]string{"memory.MemoryLimitMB": "1", "memory.memorylimitmb": "2"})
	if usable["memory.memorylimitmb"] != "2" || len(leftOut) != 1 {
		t.Errorf("the same setting twice: %v, left out %q", usable, leftOut)
	}
}
