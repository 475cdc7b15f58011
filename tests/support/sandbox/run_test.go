package sandbox

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/printed"
)

// What cannot run is refused before anything is compiled, with a line that can.
func TestMake_SaysWhichLineCanRun(t *testing.T) {
	const mac = `[ "$1" = -s ] && echo Darwin || echo `

	const realServer = "SQLSERVER_IMAGE=example.com/server:1 ACCEPT_EULA=Y"
	appleSilicon := map[string]string{"uname": mac + "arm64", "docker": ""}
	for name, c := range map[string]struct {
		programs        map[string]string
		env, line, want string
	}{
		"not root": {programs: nil, line: "demo", want: "make demo CLUSTER=kind"},
		"root on macOS": {
			programs: map[string]string{"id": "echo 0", "uname": mac + "x86_64"},
			line:     "demo",
			want:     "make demo CLUSTER=current REGISTRY=",
		},
		"an ARM machine": {programs: appleSilicon, line: "demo CLUSTER=kind " + realServer, want: "needs amd64 nodes"},
		"ARM, simulated": {programs: appleSilicon, line: "demo CLUSTER=kind", want: "go was called"},
		"no Docker":      {programs: nil, line: "smoke", want: "make smoke CLUSTER=current REGISTRY="},
		"a typo":         {programs: nil, line: "demo CLUSTER=knd", want: "CLUSTER=knd is no kind"},
		"no license": {
			programs: nil,
			line:     "demo CLUSTER=current SQLSERVER_IMAGE=example.com/server:1",
			want:     "add ACCEPT_EULA=Y",
		},
		"license refused": {
			programs: nil,
			line:     "smoke CLUSTER=current SQLSERVER_IMAGE=example.com/server:1 ACCEPT_EULA=N",
			want:     "add ACCEPT_EULA=Y",
		},
		"a misspelled image": {
			programs: nil,
			line:     "smoke CLUSTER=current SQL_SERVER_IMAGE=example.com/server:1 ACCEPT_EULA=Y",
			want:     "the simulated SQL Server would run",
		},
		"a misspelled image in the environment": {
			env:  "SQL_SERVER_IMAGE=example.com/server:1 ACCEPT_EULA=Y",
			line: "demo CLUSTER=current",
			want: "the simulated SQL Server would run",
		},
		"nothing runs":            {line: "demo-down CLUSTER=current ACCEPT_EULA=Y", want: "go was called"},
		"claims without an image": {programs: nil, line: "contract ACCEPT_EULA=Y", want: "without SQLSERVER_IMAGE"},
		"all is well": {
			programs: nil,
			line:     "demo CLUSTER=current SQLSERVER_IMAGE=example.com/server:1 ACCEPT_EULA=Y",
			want:     "go was called",
		},
	} {
		sh := printed.NewShell(t, "")
		sh.Path = []string{sh.Dir}
		programs := map[string]string{
			"id":     "echo 1000",
			"uname":  `[ "$1" = -s ] && echo Linux || echo x86_64`,
			"docker": "exit 1",
			"go":     "echo go was called; exit 1",
		}
		maps.Copy(programs, c.programs)

		for program, text := range programs {
			if err := os.WriteFile(filepath.Join(sh.Dir, program), []byte("#!/bin/sh\n"+text+"\n"), 0o700); err != nil {
				t.Fatal(err)
			}
		}

		sh.Link(t, printed.Root(t), "checkout")

		if said, err := sh.Try(t, c.env+" make -C checkout "+c.line); err == nil || !strings.Contains(said, c.want) {
			t.Errorf("%s: want %q, got %v:\n%s", name, c.want, err, said)
		}
	}
}

func TestPrograms_CompileForMacOS(t *testing.T) {
	long.Only(t, "it compiles all libraries once more")

	cmd := exec.CommandContext(
		t.Context(), "go", "build", "-trimpath", "../../demo", "../../smoke", "../../../cmd/kubectl-mssql",
	)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=darwin", "GOARCH=arm64")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
