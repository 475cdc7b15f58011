package server

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// createTempDB creates the files of tempdb, empty, where the catalog has them. As on a real server, the start fails if
// they were moved to a folder that is missing.
func createTempDB(disk *engine.Disk, config engine.Config) error {
	for _, d := range disk.Databases {
		if d.State.Name != "tempdb" {
			continue
		}

		for _, path := range []string{d.State.DataPath, d.State.LogPath} {
			err := os.WriteFile(path, nil, 0o660)
			if folder := filepath.Dir(path); err != nil && folder != config.DataPath && folder != config.LogPath {
				return fmt.Errorf("CREATE FILE encountered an error for tempdb (5123): %w", err)
			}
		}
	}

	return nil
}
