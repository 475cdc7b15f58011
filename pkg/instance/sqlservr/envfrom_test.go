//go:build linux

package sqlservr

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

func TestWithEnvFrom_ReplacesOnlyVariablesOfTheImage(t *testing.T) {
	t.Parallel()

	container := []string{"IMAGE=image", "POD_NAME=a-0", "OWN=spec", v1alpha1.EnvOwnVariables + "=POD_NAME=OWN"}
	for _, name := range []string{
		"IMAGE", "NEW", "POD_NAME", "OWN", "TZ", "MSSQL_PID", "MSSQL_SA_PASSWORD", "MSSQL_MASTER_DATA_FILE",
	} {
		container = append(container, v1alpha1.EnvFromPrefix+name+"=from=here")
	}

	got, ignored := WithEnvFrom(container)
	if want := []string{"POD_NAME=a-0", "OWN=spec", "IMAGE=from=here", "NEW=from=here"}; !slices.Equal(got, want) ||
		len(ignored) != 6 {
		t.Errorf("got %q and ignored %q, want %q", got, ignored, want)
	}
}

func TestProductKey_ReachesTheServerAndNoOutput(t *testing.T) {
	t.Parallel()
	const key = "AAAAA-BBBBB-CCCCC-DDDDD-EEEEE"

	dir := t.TempDir()
	o := config.Options{ProductKeyFile: filepath.Join(dir, "key")}
	for _, c := range []struct {
		file, pid string
		problems  int
	}{
		{file: "", pid: "Standard", problems: 0},
		{file: key[1:], pid: "Standard", problems: 1},
		{file: key + "\n", pid: key, problems: 0},
	} {
		if c.file != "" {
			write(t, o.ProductKeyFile, c.file)
		}

		cfg, problems := withProductKey(o, config.Config{Edition: "Standard"})
		if !slices.Contains(Environment(nil, cfg, ""), "MSSQL_PID="+c.pid) ||
			len(problems) != c.problems ||
			strings.Contains(strings.Join(problems, ""), "BBBBB") {
			t.Errorf("%q: %q, %q", c.file, cfg.Edition, problems)
		}
	}

	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}

	defer log.Close()

	out, flush, err := Output(o, log)
	if err != nil {
		t.Fatal(err)
	}

	_, _ = out.WriteString("invalid: " + key)
	flush()

	if got, _ := os.ReadFile(log.Name()); string(got) != "invalid: [redacted]" {
		t.Errorf("the log has %q", got)
	}
}
