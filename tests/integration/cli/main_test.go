// Package cli_test runs the real plugin: as scripts over the built program against an
// API server in memory, on terminals, and under the shells' completion; and holds the
// command tree to rules that every verb must keep.
package cli_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/programs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/rsakeys"
)

// binary is the built plugin; its directory also has the link that completes.
var binary string

func TestMain(m *testing.M) {
	certs.NewRSAKey = rsakeys.New
	// Every call builds a tree of commands and drops it, and little stays alive.
	debug.SetGCPercent(800)

	code, err := run(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		code = 1
	}

	os.Exit(code)
}

// run builds the program for the tests.
func run(m *testing.M) (int, error) {
	// Verbs that run in this process must not find the user's keys of a backup store.
	for _, name := range []string{
		backup.KeyAccessKeyID, backup.KeySecretAccessKey, backup.KeySessionToken, backup.KeySASToken,
	} {
		if err := os.Unsetenv(name); err != nil {
			return 0, err
		}
	}

	dir, err := os.MkdirTemp("", "kubectl-mssql-cli")
	if err != nil {
		return 0, err
	}

	defer os.RemoveAll(dir)

	binary = filepath.Join(dir, "kubectl-mssql")
	if runtime.GOOS == "windows" {
		binary += ".exe"
	}

	if err := programs.Build(context.Background(), "cmd/kubectl-mssql", binary); err != nil {
		return 0, err
	}

	return m.Run(), nil
}
