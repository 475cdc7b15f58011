//go:build linux

package instance

import (
	"cmp"
	"context"
	"os"
	"sync/atomic"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/transfer"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups/serverbackup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/ha/authority"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/ha/changes"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/ha/commitrule"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/ha/endpointprobe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/monitor"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/monitor/agentjobs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/monitor/statistics"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/monitor/usage"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/databases"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/encryption"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/initscripts"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/keys"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/mounts"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/settings"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/cutover"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/imports"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/replace"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/restoretest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/serverrestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/storeseed"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/uploads"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/sqlservr"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// manager is one run of one container. It connects the parts, and supervises sqlservr.
type manager struct {
	*local.Server

	guard         *authority.Guard
	commitRule    *commitrule.Reconciler
	prober        *endpointprobe.Prober
	lookUp        endpointprobe.LookupFunc
	databases     *databases.Maintainer
	copier        *serverobjects.Copier
	keys          *keys.Reader
	encryptor     *encryption.Encryptor
	backups       *backups.Scheduler
	restorer      *restore.Restorer
	importer      *imports.Importer
	recoverer     *serverrestore.Recoverer
	saver         *serverbackup.Saver
	closer        *cutover.Closer
	scripts       *initscripts.Runner
	restoreTester *restoretest.Tester
	replacer      *replace.Replacer
	seeder        *storeseed.Seeder
	monitor       *monitor.Monitor
	meter         *usage.Meter
	uploads       *uploads.Watcher
	settings      *settings.Reconciler
	stats         *statistics.Reader
	agentJobs     *agentjobs.Reader
	// changes counts the changes of the status for the operator's polls. It is nil in a run that does not count them.
	changes *changes.Watcher
	// tasks is the queue of the tasks for databases and for membership in the group.
	tasks *task.Queue
	// site is the spool and the store. Its Disk is nil in a run that neither takes nor restores backups.
	site *spool.Site
	// mounts is nil in a run without a file system.
	mounts *mounts.Reconciler

	// api is nil if no API server is configured.
	api       authority.ControlPlane
	stateFile *volume.StateFile
	lock      *os.File
	reaper    *sqlservr.Reaper
	transfers *transfer.Child
	// environ, stdout and stderr are passed to sqlservr.
	environ        []string
	stdout, stderr *os.File

	// killRequests carries the guard's request to kill the server (R6, R7) to the supervisor. Only the
	// first request counts.
	killRequests chan *exit.Error
	// stopsForHibernation is true once the present stop is known to be part of a hibernation.
	stopsForHibernation atomic.Bool
	// volumeGone gets one error if the data volume is detached.
	volumeGone chan *exit.Error
	// startPlan is that of the last start. isWiped is true while the server runs without the files of master.
	startPlan atomic.Pointer[sqlservr.Plan]
	isWiped   atomic.Bool
	// foreignVolume is nil unless the data volume holds another replica. takeover is set if it did until an earlier
	// run took it over. After the start, only the takeover or closedCopiesLoop uses ownership.
	foreignVolume atomic.Pointer[ag.ForeignVolume]
	takeover      ag.Takeover
	ownership     volume.Ownership
	// closedCopies has a problem for each database that the takeover has left closed.
	closedCopies atomic.Pointer[[]string]
	// fenceUpdates carries the newest fence request, or nil if there is none.
	fenceUpdates chan *fenceRequest

	// resetsSA is true if the current sqlservr was told to reset the password of sa. hasResetSA is true if any sqlservr
	// of this run was. Only the supervisor uses them.
	resetsSA, hasResetSA bool
}

// externalDeps holds what the parts of a run use besides the local server. A real run and a simulated one fill it
// differently.
type externalDeps struct {
	api     authority.ControlPlane
	connect endpointprobe.ConnectFunc
	// lookUp is nil if the run has no DNS.
	lookUp endpointprobe.LookupFunc
	// objectLister asks other replicas for their logins and jobs. It is nil if those are not copied.
	objectLister serverobjects.Lister
	spool        spool.Ports
	mounts       *mounts.Reconciler
	// removeFile deletes a file of the server. It is nil if the server's files are not in the file system.
	removeFile func(path string) error
	// answersChangePolls is true if the operator may ask for the number of changes.
	answersChangePolls bool
}

// initialLeaseState returns the lease state with which a run begins. The run has no right to write yet, and knows only
// what earlier runs have stored.
func initialLeaseState(server *local.Server, file *volume.StateFile) lease.State {
	return lease.NewState(server.Run, server.Config.UID, server.Timing(), server.Clock.Now(), file.Get().Authority)
}

// assembleManager creates the parts of a run and connects them. Only the guard gets the function that kills the server.
func assembleManager(server *local.Server, file *volume.StateFile, initial lease.State, deps externalDeps) *manager {
	commands := advice.For(server.Config.Namespace, server.Config.Name)
	maxSize := func(kind v1alpha1.VolumeKind) int64 { return server.CurrentConfig().MaxSizes[kind] }

	m := &manager{
		Server:       server,
		api:          deps.api,
		stateFile:    file,
		tasks:        task.NewQueue(),
		site:         spool.NewSite(deps.spool, commands, maxSize),
		mounts:       deps.mounts,
		lookUp:       deps.lookUp,
		killRequests: make(chan *exit.Error, 1),
		volumeGone:   make(chan *exit.Error, 1),
		fenceUpdates: make(chan *fenceRequest, 1),
	}

	// The order matters: a part can only be given the methods of the parts that exist already. Where two parts need
	// each other, the earlier one gets a function literal or a type of cycles.go, which finds the later one when it is
	// called. No constructor may call those.
	m.guard = authority.NewGuard(server, deps.api, initial, file, m.requestKill)
	m.commitRule = commitrule.NewReconciler(server, m.guard)
	m.prober = endpointprobe.NewProber(server, m.guard.State, deps.connect)
	m.keys = keys.New(server, func() []string { return m.backups.NeededCertificates() })
	m.databases = m.newMaintainer()
	m.assembleBackups()
	m.assembleRestores(deps)
	m.copier = serverobjects.NewCopier(server, m.guard.State, deps.objectLister, m.recoverer)
	m.scripts = initscripts.New(server, m.databases.Create)
	m.settings = settings.New(server)
	m.assembleCloser()
	m.assembleMonitoring()

	if deps.answersChangePolls {
		m.changes = changes.New(server, m.buildStatus)
	}

	return m
}

// newMaintainer returns the part that joins databases to the group and keeps the record of them. The function literals
// and the proxy call parts that are created later.
func (m *manager) newMaintainer() *databases.Maintainer {
	return databases.NewMaintainer(m.Server, databases.Deps{
		LeaseState:         m.guard.State,
		HoldsLease:         m.guard.HoldsLease,
		WithoutSecondaries: m.commitRule.WithoutSecondaries,
		Busy:               m.tasks.Databases,
		Recovered:          func(task ag.DatabaseTask) bool { return m.recoverer.AllowsJoin(task) },
		Admit: func(ctx context.Context, name string) ([]string, error) {
			return m.copier.CopyLoginsIntoContainedGroup(ctx, name)
		},
		AwaitCertificate: func(ctx context.Context, name string) error {
			return m.keys.AwaitCertificate(ctx, name, m.databases.AskOtherReplicas)
		},
		Seeding: seederProxy{m},
	})
}

// assembleBackups creates the parts that back up the logins, jobs, certificates and databases, and the part that
// encrypts databases.
func (m *manager) assembleBackups() {
	m.saver = serverbackup.NewSaver(m.Server, serverbackup.Deps{
		Epoch: func() int64 { return m.guard.State().GrantedEpoch },
		LoginResourceOf: func(sid string) string {
			return cmp.Or(m.copier.LoginObjectNameOf(sid), m.recoverer.LoginObjectName(sid))
		},
		GeneratedPasswordOf: func(sid string) (ag.Password, bool) { return m.copier.GeneratedPasswordOf(sid) },
		Restores:            func() ag.Restores { return m.Objects.Get().ExtraDatabases() },
		Closing:             func() *serverset.Closing { return m.closer.Closing() },
	})
	m.backups = backups.NewScheduler(m.Server, m.site, backups.Deps{
		LeaseState:      m.guard.State,
		BusyDatabases:   m.tasks.Databases,
		Keys:            m.keys.Status,
		SaveCertificate: m.saver.SaveCertificate,
		NewestServerSet: m.saver.NewestSetIn,
		Hooks: []backups.Hook{
			{Reason: "ServerObjectsNotSaved", What: "save the logins, jobs and certificates", Run: m.saver.Save},
		},
		Encryption: encryptorProxy{m},
		Seeding:    seederProxy{m},
	})
	m.encryptor = encryption.New(m.Server, encryption.Deps{
		Certificates:    m.keys.ReadCertificateNames,
		NeedsFullBackup: m.backups.OwesFullWithTDE,
		HasPlainFull:    m.backups.HasFullWithoutTDE,
		Joining:         m.tasks.Databases,
	})
}

// assembleRestores creates the restorer of single databases, and the parts that build on it: imports, the restore of a
// whole server, restore tests, the replacement of a database, and seeding from the backup store.
func (m *manager) assembleRestores(deps externalDeps) {
	m.restorer = restore.New(m.Server, restore.Deps{
		Site:             m.backups.WatchedSite(),
		BackUpLog:        m.backups.BackUpLog,
		Others:           m.databases.AskOtherReplicas,
		HasDamagedLog:    m.backups.HasDamagedLog,
		Restorable:       m.backups.Restorable,
		FindDropObstacle: m.databases.FindDropObstacle,
		Restored:         m.databases.RecordRestored,
		RemoveFile:       deps.removeFile,
		BackUp:           m.backups.BackUp,
	})
	m.importer = imports.New(m.restorer, m.site)
	m.recoverer = serverrestore.New(m.Server, serverrestore.Deps{
		Site:               m.site,
		Restore:            m.restorer.Ask,
		Follow:             m.restorer.Follow,
		RecordLostDatabase: m.databases.RecordLost,
	})
	m.restoreTester = restoretest.New(m.Server, restoretest.Deps{
		Testable:     m.backups.Testable,
		Databases:    m.backups.UserDatabaseCount,
		Recheck:      m.backups.ReplaceBadBackups,
		DamagedFiles: m.backups.DamagedFiles,
		BackUpLog:    m.backups.BackUpLog,
	})
	m.replacer = m.newReplacer()

	m.seeder = storeseed.New(m.Server, storeseed.Deps{
		Policy:    func() *backup.Policy { return m.CurrentConfig().Backup },
		Restorer:  m.restorer,
		BackUpLog: m.backups.BackUpLog,
		Backups:   m.backups.Summary,
	})
}

// assembleMonitoring creates the part that serves probes and metrics, and the remaining parts that watch the server.
func (m *manager) assembleMonitoring() {
	m.uploads = uploads.NewWatcher(m.site.Disk)
	m.meter = usage.New(m.Server)
	m.stats = statistics.New(m.Server)
	m.agentJobs = agentjobs.New(m.Server)

	collectors := append(m.guard.Collectors(), m.backups.Collectors()...)
	collectors = append(collectors, m.meter.Collector(), m.recoverer.Collector(), m.stats, m.agentJobs)

	m.monitor = monitor.New(m.Server, monitor.Deps{
		LeaseState:    m.guard.State,
		ServerObjects: m.copier,
		Collectors:    collectors,
		Backups:       m.backups,
		RestorePlans:  m.restorer.ServePlan,
		ImportPlans:   &uploads.Planner{Disk: m.site.Disk, Plan: m.importer.Plan, Asked: m.uploads.Wake},
		Volumes:       m.meter.Volumes,
		Uploading:     m.uploads.Uploading,
		Rebuilds:      m.seeder.Rebuilds,
		LastBackups:   m.backups.LastBackups,
		Closing:       m.closer.Report,
		AgentJobs:     m.agentJobs.Report,
	})
}

// newReplacer returns the part that replaces a database with a restored one.
func (m *manager) newReplacer() *replace.Replacer {
	return replace.New(m.Server, replace.Deps{
		LeaseState:           m.guard.State,
		HoldsLease:           m.guard.HoldsLease,
		Restore:              m.restorer.Ask,
		BackUp:               m.backups.BackUp,
		BackUpLog:            m.backups.BackUpLog,
		FindDropObstacle:     m.databases.FindDropObstacle,
		SecureFiles:          m.databases.SecureFiles,
		RemoveOriginalNames:  databases.RemoveOriginalNames,
		Retire:               m.databases.RecordReplacedAsDeleted,
		ReplicasWithDatabase: m.databases.FindReplicasWithDatabase,
		Restored:             m.databases.RecordRestored,
	})
}

// requestKill asks the supervisor to kill sqlservr at once.
func (m *manager) requestKill(reason *exit.Error) {
	select {
	case m.killRequests <- reason:
	default: // a kill request is already pending
	}
}

// takesBackups reports whether this run can take and restore backups. That is false only in a simulation without a
// spool.
func (m *manager) takesBackups() bool { return m.site.Disk != nil }
