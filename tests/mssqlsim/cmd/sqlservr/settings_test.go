package main

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

func newVolume(t *testing.T, conf string) string {
	t.Helper()

	root := t.TempDir()
	if conf != "" {
		if err := os.WriteFile(filepath.Join(root, "mssql.conf"), []byte(conf), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	return root
}

func read(t *testing.T, root string, env ...string) (settings, error) {
	t.Helper()
	return readSettings(nil, append(env, "MSSQLSIM_ROOT="+root), time.Unix(0, 1), fstest.MapFS{})
}

func TestSettings_TheEnvironmentWinsOverTheFile(t *testing.T) {
	t.Parallel()

	root := newVolume(t,
		"[EULA]\naccepteula = Y\n# comment\n[network]\ntcpport = 1500\nipaddress=127.0.0.1\nforceencryption = 1\n"+
			"[hadr]\nhadrenabled = 1\n[memory]\nmemorylimitmb = 3000\n")
	s, err := read(t, root, "MSSQL_TCP_PORT=1600")
	if err != nil {
		t.Fatal(err)
	}

	switch {
	case !s.eulaAccepted:
		t.Errorf("the EULA is not accepted: %+v", s)
	case s.port != 1600:
		t.Errorf("the port is not 1600: %+v", s)
	case s.ip != "127.0.0.1":
		t.Errorf("the address is not 127.0.0.1: %+v", s)
	case !s.forceEncryption:
		t.Errorf("encryption is not forced: %+v", s)
	case !s.hadr:
		t.Errorf("HADR is off: %+v", s)
	case s.memoryLimitMB != 3000:
		t.Errorf("the memory limit is not 3000: %+v", s)
	}
}

func TestSettings_TheVolumesFileAddsKnobs(t *testing.T) {
	t.Parallel()

	root := newVolume(t, "")
	if err := os.WriteFile(
		filepath.Join(root, "mssqlsim.env"), []byte("MSSQLSIM_START_SECONDS=7\nMSSQLSIM_VERSION=2019\n"), 0o600,
	); err != nil {
		t.Fatal(err)
	}

	s, err := read(t, root, "MSSQLSIM_VERSION=2025")
	if err != nil || s.startTime != 7*time.Second || s.major != 17 {
		t.Errorf("start %v, major %d, %v", s.startTime, s.major, err)
	}
}

func TestSettings_Knobs(t *testing.T) {
	t.Parallel()

	s, err := read(t, newVolume(t, ""), "MSSQLSIM_TIME_SCALE=0.5", "MSSQLSIM_TIMINGS=recovery=5s", "MSSQLSIM_QUICK=1",
		"MSSQLSIM_READINGS=Planned=sticky, joinrole=resolving,LateReseatIsKept,DropTakes=15s")
	if err != nil {
		t.Fatal(err)
	}

	want := engine.Readings{
		Planned:          engine.PlannedSticky,
		JoinRole:         engine.JoinResolving,
		LateReseatIsKept: true,
		DropTakes:        15 * time.Second,
	}
	if diff := cmp.Diff(want, s.readings); diff != "" {
		t.Errorf("readings (-want +got):\n%s", diff)
	}

	d := engine.DefaultTimings()
	if s.timings.Recovery != 5*time.Second || s.timings.PromotionMax != d.PromotionMax/2 {
		t.Errorf("timings = %+v", s.timings)
	}
}

func TestSettings_AreWhatRealServersHaveAnswered(t *testing.T) {
	t.Parallel()
	seen := fstest.MapFS{
		"2019.json": {
			Data: []byte(
				`{"version": "2019", "readings": {"UnmetWaits": "true", "HidesCopies": "true", "DropTakes": "20s",
					"DeathIsSilent": "false"}}`,
			),
		},
	}
	answered := engine.TypicalReadings()
	answered.UnmetWaits, answered.HidesCopies, answered.DeathIsSilent = true, true, false
	answered.DropTakes = 20 * time.Second
	corrected := answered

	corrected.UnmetWaits = false
	corrected.Planned = engine.PlannedSticky
	for _, c := range []struct {
		name string
		env  []string
		want engine.Readings
	}{
		{name: "another version", env: nil, want: engine.TypicalReadings()},
		{name: "the version", env: []string{"MSSQLSIM_VERSION=2019"}, want: answered},
		{name: "a build of it", env: []string{"MSSQLSIM_VERSION=15.0.4420.2"}, want: answered},
		{
			name: "the environment wins",
			env:  []string{"MSSQLSIM_VERSION=2019", "MSSQLSIM_READINGS=UnmetWaits=false,Planned=sticky"},
			want: corrected,
		},
	} {
		s, err := readSettings(nil, append(c.env, "MSSQLSIM_ROOT="+newVolume(t, "")), time.Unix(0, 1), seen)
		if diff := cmp.Diff(c.want, s.readings); err != nil || diff != "" {
			t.Errorf("%s: %v (-want +got)\n%s", c.name, err, diff)
		}
	}
}

func TestSettings_WrongValuesAreNamed(t *testing.T) {
	t.Parallel()

	cases := []struct {
		name, conf, env, want string
	}{
		{name: "a port that is no number", conf: "", env: "MSSQL_TCP_PORT=x", want: "MSSQL_TCP_PORT"},
		{name: "a port in the file", conf: "[network]\ntcpport = 70000\n", env: "A=b", want: "network.tcpport"},
		{name: "an edition that does not exist", conf: "", env: "MSSQL_PID=Ultimate", want: "MSSQL_PID"},
		{
			name: "an edition that this version does not have",
			conf: "",
			env:  "MSSQL_PID=DeveloperStandard",
			want: "MSSQL_PID",
		},
		{
			name: "the entry script's name for Standard Developer",
			conf: "",
			env:  "MSSQLSIM_VERSION=2025 MSSQL_PID=StandardDeveloper",
			want: "MSSQL_PID",
		},
		{
			name: "the entry script's name for Enterprise Developer",
			conf: "",
			env:  "MSSQLSIM_VERSION=2025 MSSQL_PID=EnterpriseDeveloper",
			want: "MSSQL_PID",
		},
		{name: "an unknown reading", conf: "", env: "MSSQLSIM_READINGS=Nope=1", want: "Nope"},
		{name: "an unknown timing", conf: "", env: "MSSQLSIM_TIMINGS=Recovery=fast", want: "Recovery"},
		{name: "an unknown version", conf: "", env: "MSSQLSIM_VERSION=2008", want: "MSSQLSIM_VERSION"},
		{name: "a file without sections", conf: "tcpport = 1\n", env: "A=b", want: "line 1"},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()

			_, err := read(t, newVolume(t, c.conf), strings.Fields(c.env)...)
			var e settingsError
			if !errors.As(err, &e) || !strings.Contains(err.Error(), c.want) {
				t.Errorf("error = %v, want one that names %s", err, c.want)
			}
		})
	}
}

func TestPasswordPolicy(t *testing.T) {
	t.Parallel()

	for password, ok := range map[string]bool{
		"":                             false,
		"Aa1!":                         false,
		"alllower":                     false,
		"lower123":                     false,
		"Lower123":                     true,
		"lower!23":                     true,
		"Pässwörter":                   false,
		strings.Repeat("Aa1", 43):      false,
		strings.Repeat("Aa", 63) + "1": true,
	} {
		if problem := passwordProblem(password); (problem == "") != ok {
			t.Errorf("%q: %q", password, problem)
		}
	}
}

func TestServerName(t *testing.T) {
	t.Parallel()

	for host, want := range map[string]string{
		"mssql-0":               "mssql-0",
		"mssql-0.mssql.db.svc":  "mssql-0",
		"a-very-long-host-name": "a-very-long-hos",
	} {
		if got, cut := serverName(host); got != want || cut != (len(host) > 20 && !strings.Contains(host, ".")) {
			t.Errorf("serverName(%q) = %q, %v", host, got, cut)
		}
	}
}

func TestMemory_TheSmallestLimitCounts(t *testing.T) {
	t.Parallel()
	files := map[string]string{"/proc/meminfo": "MemTotal:       16384000 kB\nMemFree: 1 kB\n"}

	source := func(name string) ([]byte, error) {
		if s, ok := files[name]; ok {
			return []byte(s), nil
		}

		return nil, os.ErrNotExist
	}
	if got := memoryMB(source, true); got != 16000 {
		t.Errorf("machine: %d MB", got)
	}

	files["/sys/fs/cgroup/memory.max"] = "max\n"

	if got := memoryMB(source, true); got != 16000 {
		t.Errorf("no limit: %d MB", got)
	}

	files["/sys/fs/cgroup/memory/memory.limit_in_bytes"] = "2147483648\n"

	if got := memoryMB(source, true); got != 2048 {
		t.Errorf("limit of 2 GiB: %d MB", got)
	}

	delete(files, "/sys/fs/cgroup/memory/memory.limit_in_bytes")
	files["/sys/fs/cgroup/memory.max"] = "2147483648\n"

	for _, c := range []struct {
		major, want int
		version     string
	}{
		{major: 15, want: 16000, version: ""},
		{major: 16, want: 16000, version: "16.0.4195.2"},
		{major: 16, want: 2048, version: "16.0.4205.1"},
		{major: 16, want: 2048, version: ""},
		{major: 17, want: 2048, version: ""},
	} {
		if got := memoryMB(source, seesCgroupV2(c.major, c.version)); got != c.want {
			t.Errorf("cgroup v2 and version %d %s: %d MB, want %d", c.major, c.version, got, c.want)
		}
	}
}

func TestRun_RefusesToStart(t *testing.T) {
	t.Parallel()

	cases := []struct {
		name string
		env  []string
		want string
	}{
		{name: "without the EULA", env: nil, want: "EULA"},
		{
			name: "with too little memory",
			env:  []string{"ACCEPT_EULA=Y", "MSSQLSIM_MEMORY_MB=1999"},
			want: "2000 megabytes",
		},
		{
			name: "with a weak password",
			env:  []string{"ACCEPT_EULA=Y", "MSSQL_SA_PASSWORD=weak"},
			want: "Unable to set system administrator password",
		},
		{
			name: "with a certificate that is not there",
			env:  []string{"ACCEPT_EULA=Y", "MSSQL_SA_PASSWORD=Str0ngPassw0rd"},
			want: "network.tlscert",
		},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			root := newVolume(t, "[network]\ntlscert = /nonexistent.pem\ntlskey = /nonexistent.key\n")

			var out, errs bytes.Buffer
			code := run(
				context.Background(), nil, append(c.env, "MSSQLSIM_ROOT="+root, "MSSQLSIM_SERVER_NAME=a"), &out, &errs,
			)
			if code != 1 || !strings.Contains(out.String()+errs.String(), c.want) {
				t.Errorf("code %d\n%s%s", code, out.String(), errs.String())
			}
		})
	}
}

func TestErrorLog_OldOnesAreKept(t *testing.T) {
	t.Parallel()

	name := filepath.Join(t.TempDir(), "log", "errorlog")
	for i := range 9 {
		l, err := openErrorLog(name, &bytes.Buffer{})
		if err != nil {
			t.Fatal(err)
		}

		writeLogLine(l, "Server", strings.Repeat("x", i))
		_ = l.Close()
	}

	names, _ := os.ReadDir(filepath.Dir(name))
	if len(names) != 1+keptLogs {
		t.Errorf("%d logs", len(names))
	}

	if old := readOldErrorLogs(name); len(old) != keptLogs || old[0][0].Text != "xxxxxxx" {
		t.Errorf("the old logs are read as %v", old)
	}
}

func FuzzConf(f *testing.F) {
	f.Add([]byte("[a]\nb = c\n; d\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		conf, err := parseConf(b)
		for k := range conf {
			if err == nil && !strings.Contains(k, ".") {
				t.Errorf("a key outside any section: %q", k)
			}
		}
	})
}
