//go:build linux

package local

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config/memlimit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// maxMemoryFileName is the file with the value of max server memory that the instance manager set last.
const maxMemoryFileName = "max-server-memory"

// limitMemory sets the option max server memory to 90% of the memory limit of sqlservr, unless a person has set another
// value. SQL Server also allocates memory that the option does not count. Without that reserve, the kernel kills it
// after a seeding.
func (srv *Server) limitMemory(ctx context.Context, conn mssql.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, setupTimeout)
	defer cancel()

	results, err := conn.Query(ctx, tsql.MaxServerMemory())
	if err != nil {
		return fmt.Errorf("read max server memory: %w", err)
	}

	if !isSingleRow(results) {
		return fmt.Errorf("read max server memory: the server returned %d result sets", len(results))
	}

	// A file remembers the value that was set here last, to tell it from a person's. If it is unreadable, that is 0.
	file := filepath.Join(srv.Options.StateDir(), maxMemoryFileName)
	text, _ := os.ReadFile(file)
	lastSetMB, _ := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)

	currentMB := results[0].Row(0).Int(tsql.MaxServerMemoryColumn)
	wantedMB := memlimit.MaxServerMemory(currentMB, lastSetMB, memlimit.OfProcess(srv.Config, os.ReadFile))
	if wantedMB == currentMB {
		return nil
	}

	if err := conn.Exec(ctx, tsql.SetMaxServerMemory(wantedMB)); err != nil {
		return fmt.Errorf("set max server memory to %d MB: %w", wantedMB, err)
	}

	srv.Log.Info("Max server memory was set", "megabytes", wantedMB, "before", currentMB)

	return volume.ReplaceFile(file, []byte(strconv.FormatInt(wantedMB, 10)+"\n"), 0o640)
}
