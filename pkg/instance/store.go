//go:build linux

package instance

import (
	"os"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/transfer"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/mounts"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/sqlservr"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

// newTransfers returns the child process through which backup files travel (B5). It runs this very program, even if its
// file was replaced, and inherits the variables of the cloud identity and the proxy.
func newTransfers(reaper *sqlservr.Reaper) *transfer.Child {
	return transfer.NewChild(reaper.Helper([]string{"/proc/self/exe", "instance", "transfer"}, os.Environ()))
}

// newSpoolAndMounts returns the spool on the pod's volumes, and the keeper of those that can come and go.
func newSpoolAndMounts(server *local.Server, transfers *transfer.Child) (spool.Ports, *mounts.Reconciler) {
	ports := newSpoolPorts(server, transfers)
	deps := mounts.Deps{Waiting: func(d spool.Disk) (int, error) { return backups.Waiting(d, ports.Policy()) }}
	if server.Options.Mounts(v1alpha1.VolumeBackup) {
		deps.Spool = spool.NewSplit(server.Options)
		ports.Disk = deps.Spool
	}

	ports.Measure = spool.Measure(server.Options, deps.Spool)
	keeper := mounts.New(server, deps)
	server.AtStart = keeper.AtStart

	return ports, keeper
}

// newSpoolPorts connects backups to the data volume, the mounted files and the real store.
func newSpoolPorts(server *local.Server, transfers *transfer.Child) spool.Ports {
	last := server.Config.Backup
	var mu sync.Mutex

	return spool.Ports{
		Disk:        spool.OnDataVolume(server.Options),
		Credentials: spool.CredentialsIn(server.Options.BackupDir),
		Policy: func() *backup.Policy {
			mu.Lock()
			defer mu.Unlock()
			// A file that cannot be read must not bring back the policy from the start of the container.
			if now, err := server.LoadConfig(); err == nil {
				last = now.Backup
			}

			if last == nil {
				return nil
			}

			// The logs have the times of the running server, which keeps its zone until the pod restarts.
			p := *last
			if _, err := cron.Zone(os.Getenv("TZ")); err == nil {
				p.Zone = os.Getenv("TZ")
			}

			return &p
		},
		Connect: func(place backup.Location, credentials backup.Credentials) (spool.Remote, error) {
			s, err := cloud.Open(place, credentials)
			return spool.Remote{Store: s, Mover: spool.Through(transfers.For(place, credentials))}, err
		},
	}
}
