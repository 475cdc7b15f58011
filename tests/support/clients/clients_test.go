package clients_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
)

// ending records how a test would have ended.
type ending struct {
	testing.TB
	how string
}

func (e *ending) Skip(args ...any)  { e.how = "skipped: " + fmt.Sprint(args...); runtime.Goexit() }
func (e *ending) Fatal(args ...any) { e.how = "failed: " + fmt.Sprint(args...); runtime.Goexit() }

func TestConda_WithoutMicromambaSkipsButFailsInCI(t *testing.T) {
	t.Setenv("PATH", t.TempDir())

	leftOut := filepath.Join(t.TempDir(), "left-out")
	t.Setenv("KUBECTL_MSSQL_LEFT_OUT", leftOut)

	for ci, want := range map[string]string{"": "skipped: ", "true": "failed: "} {
		t.Setenv("CI", ci)
		e := &ending{TB: t}
		done := make(chan struct{})
		go func() {
			defer close(done)
			clients.Conda(e, "go-sqlcmd=1.10.0")
		}()
		<-done

		if !strings.HasPrefix(e.how, want) || !strings.Contains(e.how, "go-sqlcmd=1.10.0") {
			t.Errorf("CI=%s: %q, want %q and the name of the package", ci, e.how, want)
		}
	}

	got, err := os.ReadFile(leftOut)
	want := "go-sqlcmd=1.10.0: Install micromamba, which gets it from conda-forge.\t" + t.Name() + "\n"

	if string(got) != want {
		t.Errorf("the list of what was left out is %q (%v), want %q", got, err, want)
	}
}
