//go:build linux

package sqlservr

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// Where SQL Server finds no master it makes a new one, without databases and logins.
func TestEnvironment_AVariableDoesNotMoveMaster(t *testing.T) {
	t.Parallel()

	const usual, other = "data/master.mdf", "system/master.mdf"
	for name, tt := range map[string]struct {
		files   []string
		inForce string
		want    string
		ignored int
	}{
		"a new volume":                         {files: nil, inForce: "", want: other, ignored: 0},
		"a server without the variable so far": {files: []string{usual}, inForce: "", want: usual, ignored: 1},
		"one that was begun with it":           {files: []string{other}, inForce: "", want: other, ignored: 0},
		"one that release 0.1.0 has made anew there": {
			files:   []string{usual, other},
			inForce: "",
			want:    other,
			ignored: 0,
		},
		"one that has stayed where it was": {
			files:   []string{usual, other},
			inForce: usual,
			want:    usual,
			ignored: 1,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			o := config.Options{DataDir: t.TempDir()}
			for _, f := range tt.files {
				path := filepath.Join(o.DataDir, f)
				if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
					t.Fatal(err)
				}

				write(t, path, "master")
			}

			var inForce map[string]string
			if tt.inForce != "" {
				inForce = map[string]string{"filelocation.masterdatafile": filepath.Join(o.DataDir, tt.inForce)}
			}

			environ := []string{
				"TZ=UTC",
				"MSSQL_MASTER_DATA_FILE=" + filepath.Join(o.DataDir, other),
				"MSSQL_MASTER_LOG_FILE=",
			}
			c, is := convertMasterVariables(environ, config.Config{Edition: "Developer"}, inForce)

			c, ignored, err := keepMasterLocation(o, c, is)
			if err != nil {
				t.Fatal(err)
			}

			if got := masterPath(o, c); got != filepath.Join(o.DataDir, tt.want) || len(ignored) != tt.ignored {
				t.Errorf("master is at %s, ignored %q", got, ignored)
			}

			env := Environment(environ, c, "")
			if !slices.Contains(env, "TZ=UTC") ||
				slices.ContainsFunc(env, func(e string) bool { return strings.HasPrefix(e, "MSSQL_MASTER_") }) {
				t.Errorf("the server gets %q", env)
			}
		})
	}
}
