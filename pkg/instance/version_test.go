//go:build linux

package instance

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
)

// fakeVersion is what the fake server says with PAL_PROGRAM_INFO.
const fakeVersion = "16.0.4165.4"

func TestRun_DoesNotStartAnOlderMajorVersion(t *testing.T) {
	t.Parallel()

	for opened, want := range map[string]int{"17.0.1000.7": exit.Downgrade, "16.0.4200.1": 3, "15.0.4375.4": 3} {
		dir, o := prepareRun(t, standalone(t))
		if err := os.MkdirAll(o.StateDir(), 0o770); err != nil {
			t.Fatal(err)
		}

		// The file is that of an earlier resource of the same name.
		write(t, filepath.Join(o.StateDir(), volume.StateFileName), `{"server":{"version":"`+opened+`"}}`)

		r := startRun(t, dir, o, "exit:3", "db-0")
		if got := r.ended(); got != want || r.out.has("sqlservr: started") == (want == exit.Downgrade) ||
			r.logs.has(
				"cannot start SQL Server 2022: the volume was upgraded to SQL Server 2025",
			) != (want == exit.Downgrade) {
			t.Errorf("after %s: exit code %d, want %d", opened, got, want)
		}

		if state, err := volume.OpenState(o.StateDir(), "uid-db"); err != nil || state.Get().Server.Version != opened {
			t.Errorf("after %s: a server that never responded is recorded: %v", opened, err)
		}
	}
}

func TestProbe_WritesTheVersion(t *testing.T) {
	t.Parallel()

	dir, o := prepareRun(t, standalone(t))
	for program, want := range map[string]string{
		o.Program:                  fakeVersion,
		filepath.Join(dir, "none"): config.NoServer,
		"/bin/true":                "",
	} {
		file := filepath.Join(t.TempDir(), "message")
		err := Probe(program, file)
		if got, _ := os.ReadFile(file); string(got) != want || (err != nil) != (want == "") {
			t.Errorf("%s: %q, %v", program, got, err)
		}
	}
}
