//go:build linux

package databases

import (
	"context"
	"errors"
	"os"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// maxStrayFiles is the maximum number of files outside the volumes that a survey reports.
const maxStrayFiles = 20

// ReadStrayFiles returns the files that would be lost with the pod now, without waiting for the next survey.
func (m *Maintainer) ReadStrayFiles(ctx context.Context) ([]string, error) {
	if v := m.View.Snapshot(); !v.HasAcceptedLogin || !v.Serving() {
		return nil, errors.New("the files of the databases cannot be read, because SQL Server accepts no logins")
	}

	session := m.NewSysadminSession()
	defer session.Close()

	conn, err := session.Open(ctx)
	if err != nil {
		return nil, err
	}

	if err := m.recordStrayFiles(ctx, conn); err != nil {
		return nil, err
	}

	return m.View.Snapshot().StrayFiles, nil
}

// recordStrayFiles finds the files of databases that are lost with the pod, and puts them into the view.
func (m *Maintainer) recordStrayFiles(ctx context.Context, conn mssql.Conn) error {
	mounts, err := volume.ReadMounts(m.Options, os.ReadFile)
	if err != nil {
		return err
	}

	rows, err := mssql.Rows(conn.Query(ctx, tsql.PersistentFiles()))
	if err != nil {
		return err
	}

	if len(rows) == 0 {
		return errors.New("SQL Server lists no files, not even those of master")
	}

	var stray []string
	for _, row := range rows {
		if path := row.Text(tsql.PersistentFilePath); mounts.IsLostWithPod(path) && len(stray) < maxStrayFiles {
			stray = append(stray, path)
		}
	}

	m.View.Update(func(v *local.View) { v.StrayFiles = stray })

	return nil
}
