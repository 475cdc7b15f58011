//go:build linux

package local

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestReleased_MaxServerMemoryStillFollowsTheLimit(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.3.0", "max-server-memory", func(t *testing.T, r *released.Release) {
		for _, name := range r.Glob("volume/*/max-server-memory") {
			srv := &Server{Log: slog.New(slog.DiscardHandler)}
			srv.Options.DataDir = t.TempDir()
			srv.Config.MSSQLConf = map[string]string{"memory.memorylimitmb": "8192"}
			file := filepath.Join(srv.Options.StateDir(), filepath.Base(name))
			set, err := strconv.ParseInt(r.Lines(name)[0], 10, 64)
			answer := mssqltest.Answer{
				Results: []mssql.Result{mssqltest.Table([]string{tsql.MaxServerMemoryColumn}, []any{set})},
			}

			server := mssqltest.New(mssqltest.Rule{Contains: tsql.MaxServerMemory(), Answer: answer})
			if err = errors.Join(
				err,
				os.Mkdir(filepath.Dir(file), 0o700),
				os.WriteFile(file, r.Read(name), 0o600),
				srv.limitMemory(t.Context(), server),
			); err != nil {
				t.Fatal(err)
			}

			if now, _ := os.ReadFile(file); bytes.Equal(now, r.Read(name)) {
				r.Broken("the file", "the value counts as set by a person, and does not follow a new limit")
			}
		}
	})
}
