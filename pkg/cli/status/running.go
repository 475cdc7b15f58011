package status

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
)

// Work is one thing that runs on a server.
type Work = running.Work

func runningOn(o server.Object, databases []v1alpha1.SQLServerDatabase, reports map[string]managerapi.Report) []Work {
	f := running.Facts{
		Server:    server.Of(o),
		Databases: databases,
		Backups:   map[string]*backup.Summary{},
		Uploading: map[string]bool{},
	}
	for pod := range reports {
		f.Backups[pod], f.Uploading[pod] = reports[pod].Backups, reports[pod].Uploading
	}

	return running.Now(f)
}
