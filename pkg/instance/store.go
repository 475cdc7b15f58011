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

// newTransferProcess returns the child process through which backup files travel, because transfers must run at low
// priority and outside process 1 (B5). The child runs this very program, even if its file was replaced, and inherits
// the variables of the cloud identity and the proxy.
func newTransferProcess(reaper *sqlservr.Reaper) *transfer.Child {
	return transfer.NewChild(reaper.HelperStarter([]string{"/proc/self/exe", "instance", "transfer"}, os.Environ()))
}

// newSpoolAndMounts sets up the pod's storage. It returns access to the spool and the backup store, and the part that
// handles volumes which are added to or removed from the spec. That part is also called after each start of sqlservr,
// to move tempdb.
func newSpoolAndMounts(server *local.Server, transfers *transfer.Child) (spool.Ports, *mounts.Reconciler) {
	ports := newSpoolPorts(server, transfers)
	deps := mounts.Deps{
		// A volume cannot be released while backups on it wait for their upload.
		Waiting: func(d spool.Disk) (int, error) { return backups.CountPendingUploads(d, ports.Policy()) },
	}
	// With a backup volume, the spool spans that volume and the data volume.
	if server.Options.Mounts(v1alpha1.VolumeBackup) {
		deps.Spool = spool.NewSplit(server.Options)
		ports.Disk = deps.Spool
	}

	ports.Measure = spool.Measure(server.Options, deps.Spool)
	reconciler := mounts.New(server, deps)
	server.AtStart = reconciler.AtStart

	return ports, reconciler
}

// newSpoolPorts returns what backups need in a real pod: the spool on the data volume, the store's credentials, and
// functions that read the current backup policy and connect to the store.
func newSpoolPorts(server *local.Server, transfers *transfer.Child) spool.Ports {
	lastReadPolicy := server.Config.Backup
	var mu sync.Mutex

	return spool.Ports{
		Disk:        spool.OnDataVolume(server.Options),
		Credentials: spool.CredentialsIn(server.Options.BackupDir),
		Policy: func() *backup.Policy {
			mu.Lock()
			defer mu.Unlock()
			// A file that cannot be read must not bring back the policy from the start of the container.
			if cfg, err := server.LoadConfig(); err == nil {
				lastReadPolicy = cfg.Backup
			}

			if lastReadPolicy == nil {
				return nil
			}

			// Times in transaction logs are in the zone of the running server. That zone stays until the pod restarts,
			// even if the configuration has a new one.
			policy := *lastReadPolicy
			if _, err := cron.Zone(os.Getenv("TZ")); err == nil {
				policy.Zone = os.Getenv("TZ")
			}

			return &policy
		},
		Connect: func(location backup.Location, credentials backup.Credentials) (spool.Remote, error) {
			opened, err := cloud.Open(location, credentials)
			return spool.Remote{Store: opened, Mover: spool.NewMover(transfers.For(location, credentials))}, err
		},
	}
}
