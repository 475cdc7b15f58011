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

// workRunningOn lists the work that is in progress on a group or an instance.
func workRunningOn(
	resource server.Object,
	databases []v1alpha1.SQLServerDatabase,
	reports map[string]managerapi.Report,
) []Work {
	facts := running.Facts{
		Server:    server.Of(resource),
		Databases: databases,
		Backups:   map[string]*backup.Summary{},
		Uploading: map[string]bool{},
	}
	for pod := range reports {
		facts.Backups[pod] = reports[pod].Backups
		facts.Uploading[pod] = reports[pod].Uploading
	}

	return running.Now(facts)
}
