package declared_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

func TestAdd_PrintsItsManifestWithoutAServer(t *testing.T) {
	t.Parallel()

	empty := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}

	gateway := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusBadGateway)
	}))
	defer gateway.Close()

	for name, c := range map[string]struct {
		flags   []string
		warning string
	}{
		"no group": {
			flags:   []string{"--kubeconfig", clitest.Start(t).Kubeconfig(t, t.TempDir(), "prod")},
			warning: "there is no availability group or instance sales",
		},
		"no kubeconfig": {flags: []string{"--kubeconfig", empty, "-n", "prod"}, warning: "cannot reach a cluster"},
		"no answer": {
			flags:   []string{"--kubeconfig", empty, "-n", "prod", "--server", gateway.URL},
			warning: "lacks what an existing object may have",
		},
	} {
		for verb, kind := range map[string]string{"database": "SQLServerDatabase", "login": "SQLServerLogin"} {
			streams, _, out, errOut := iostreams.Test()
			args := append([]string{verb, "add", "sales", "Web", "--dry-run=client", "-o", "yaml"}, c.flags...)
			code := cli.Execute(t.Context(), cli.NewRoot("kubectl-mssql", streams), streams, args)

			head := "kind: " + kind + "\nmetadata:\n  name: web\n  namespace: prod\n"
			hasManifest := strings.Contains(out.String(), head) &&
				strings.HasSuffix(out.String(), "serverRef:\n    name: sales\n")

			if code != exit.OK || !hasManifest || !strings.Contains(errOut.String(), c.warning) {
				t.Errorf("%s add, %s: exit %d\n%s%s", verb, name, code, out, errOut)
			}
		}
	}
}
