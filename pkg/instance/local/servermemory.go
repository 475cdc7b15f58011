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

// maxMemoryFileName is the file with the max server memory that the manager set last.
const maxMemoryFileName = "max-server-memory"

// limitMemory sets max server memory to nine tenths of the process's limit, at each start. SQL Server allocates the
// rest outside its memory manager; without that reserve the kernel kills it after a seeding.
func (srv *Server) limitMemory(ctx context.Context, c mssql.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, setupTimeout)
	defer cancel()

	results, err := c.Query(ctx, tsql.MaxServerMemory())
	if err != nil {
		return fmt.Errorf("read max server memory: %w", err)
	}

	if len(results) != 1 || len(results[0].Rows) != 1 {
		return fmt.Errorf("read max server memory: the server returned %d result sets", len(results))
	}

	file := filepath.Join(srv.Options.StateDir(), maxMemoryFileName)
	text, _ := os.ReadFile(file) // if unreadable, no value counts as set by the instance manager
	ours, _ := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)

	now := results[0].Row(0).Int(tsql.MaxServerMemoryColumn)
	want := memlimit.MaxServerMemory(now, ours, memlimit.OfProcess(srv.Config, os.ReadFile))
	if want == now {
		return nil
	}

	if err := c.Exec(ctx, tsql.SetMaxServerMemory(want)); err != nil {
		return fmt.Errorf("set max server memory to %d MB: %w", want, err)
	}

	srv.Log.Info("Max server memory was set", "megabytes", want, "before", now)

	return volume.ReplaceFile(file, []byte(strconv.FormatInt(want, 10)+"\n"), 0o640)
}
