//go:build linux

package monitor

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

func TestServeDirectory_RepeatsItsAnswerForAWhile(t *testing.T) {
	t.Parallel()

	if testing.Short() {
		t.Skip("starts a server")
	}

	var known atomic.Bool
	node := simserver.StartCluster(t, 1, simserver.ClusterOptions{Change: func(_ int, c *simserver.Config) {
		c.Engine.Directory = func(name string) ([]byte, string) {
			if known.Load() && name == `CORP\sqluser` {
				return []byte{1, 5}, "U"
			}

			return nil, ""
		}
	}}).Nodes[0]
	server, _ := instancetest.NewServer(t, t.TempDir())
	server.Dial = server.Loopback(int32(node.Port))
	server.Options.DirectoryDir = t.TempDir()
	m := New(server, Deps{LeaseState: func() lease.State { return lease.State{} }})
	m.resolver = fakeDNS{record: "_kerberos._tcp.CORP.TEST."}
	write := func(path string, text []byte) {
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(server.Options.SAPasswordFile, []byte(simserver.SAPassword))
	answers := func(want string) {
		t.Helper()
		w := httptest.NewRecorder()
		m.serveDirectory(w, httptest.NewRequest(http.MethodGet, managerapi.PathDirectory, nil))

		if (w.Code == http.StatusOK) != (want == "") || !strings.Contains(w.Body.String(), want) {
			t.Errorf("got %d %s, want %q", w.Code, w.Body, want)
		}
	}
	answers("no keytab yet")
	d := directory.Domain{Realm: "CORP.TEST", Account: "sqluser", KeyVersion: 3}
	write(filepath.Join(server.Options.DirectoryDir, directory.FileDomain), d.Files(nil)[directory.FileDomain])
	m.directoryCheck.until -= directoryCheckLifetime
	answers(`does not find CORP\sqluser`)
	known.Store(true)
	answers("does not find")
	m.directoryCheck.until -= directoryCheckLifetime
	answers("")

	if got := m.buildReport().KeyVersion; got != 3 {
		t.Errorf("the report has key version %d", got)
	}

	if !m.buildReport().HasKeytab {
		t.Error("the report has no keytab")
	}

	m.resolver = fakeDNS{err: errNoRecord}
	m.directoryCheck.until -= directoryCheckLifetime
	answers("spec.activeDirectory.domainControllers")
}
