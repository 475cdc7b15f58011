//go:build linux

package databases

import (
	"context"
	"os"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// mostStrayFiles is the maximum number of files outside the volumes that a survey reports.
const mostStrayFiles = 20

// readStrayFiles finds the files of databases that are lost with the pod.
func (s *survey) readStrayFiles(ctx context.Context, c mssql.Conn) error {
	mounts, err := volume.ReadMounts(s.m.Options, os.ReadFile)
	if err != nil {
		return err
	}

	rows, err := mssql.Rows(c.Query(ctx, tsql.LastingFiles()))
	if err != nil {
		return err
	}

	var stray []string
	for _, row := range rows {
		if path := row.Text(tsql.LastingFilePath); mounts.Loses(path) && len(stray) < mostStrayFiles {
			stray = append(stray, path)
		}
	}

	s.m.View.Update(func(v *local.View) { v.StrayFiles = stray })

	return nil
}
