//go:build linux

package instance

import (
	"cmp"
	"context"
	"os"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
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

	// kills carries the guard's request to kill the server (R6, R7) to the supervisor. Only the first request counts.
	kills chan *exit.Error
	// volumeGone gets one error if the data volume is detached.
	volumeGone chan *exit.Error
	// fences carries the newest fence request, or nil if there is none.
	fences chan *fenceRequest

	// resetsSA is true if the current sqlservr was told to reset the password of sa. hasResetSA is true if any sqlservr
	// of this run was. Only the supervisor uses them.
	resetsSA, hasResetSA bool
}

// externalDeps holds what the parts of a run use besides the local server. A real run and a simulated one fill it
// differently.
type externalDeps struct {
	api     authority.ControlPlane
	connect endpointprobe.ConnectFunc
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
	m := &manager{
		Server:     server,
		api:        deps.api,
		stateFile:  file,
		tasks:      task.NewQueue(),
		site:       spool.NewSite(deps.spool),
		mounts:     deps.mounts,
		kills:      make(chan *exit.Error, 1),
		volumeGone: make(chan *exit.Error, 1),
		fences:     make(chan *fenceRequest, 1),
	}
	m.site.Commands = advice.For(server.Config.Namespace, server.Config.Name)
	m.site.MaxSize = func(kind v1alpha1.VolumeKind) int64 { return server.CurrentConfig().MaxSizes[kind] }

	// The order matters: a part can only be given the methods of the parts that exist already.
	m.guard = authority.NewGuard(server, deps.api, initial, file, m.kill)
	m.commitRule = commitrule.NewReconciler(server, m.guard)
	m.prober = endpointprobe.NewProber(server, m.guard.State, deps.connect)
	m.assembleDatabases(deps)
	m.assembleBackups()
	m.assembleRestores(deps)
	m.assembleMonitoring()

	if deps.answersChangePolls {
		m.changes = changes.New(server, m.buildStatus)
	}

	return m
}

// assembleDatabases creates the parts that maintain the databases, and that read keys and copy logins and jobs.
func (m *manager) assembleDatabases(deps externalDeps) {
	m.databases = databases.NewMaintainer(m.Server, databases.Deps{
		LeaseState:         m.guard.State,
		HoldsLease:         m.guard.HoldsLease,
		WithoutSecondaries: m.commitRule.WithoutSecondaries,
		Busy:               m.tasks.Databases,
	})

	m.keys = keys.New(m.Server)
	m.databases.AwaitCertificate = func(ctx context.Context, name string) error {
		return m.keys.AwaitCertificate(ctx, name, m.databases.AskOtherReplicas)
	}

	m.copier = serverobjects.NewCopier(m.Server, m.guard.State, deps.objectLister)
}

// assembleBackups creates the parts that take backups and encrypt databases, each of which needs the other.
func (m *manager) assembleBackups() {
	m.backups = backups.NewScheduler(m.Server, m.site, backups.Deps{LeaseState: m.guard.State, Busy: m.tasks.Databases})
	m.encryptor = encryption.New(m.Server, encryption.Deps{
		Certificates:    m.keys.Names,
		NeedsFullBackup: m.backups.OwesFullWithTDE,
		HasPlainFull:    m.backups.HasFullWithoutTDE,
		Joining:         m.tasks.Databases,
	})
	m.backups.DeclaredTDE = m.encryptor.Encrypted
	m.backups.Keys = m.keys.Status
}

// assembleRestores creates the restorer, the parts that build on it, and the runner of init scripts.
func (m *manager) assembleRestores(deps externalDeps) {
	m.restorer = restore.New(m.Server, restore.Deps{
		Site:       m.backups.WatchedSite(),
		BackUpLog:  m.backups.BackUpLog,
		Others:     m.databases.AskOtherReplicas,
		Restored:   m.databases.RecordRestored,
		RemoveFile: deps.removeFile,
		BackUp:     m.backups.BackUp,
	})
	m.importer = imports.New(m.restorer, m.site)
	m.assembleRecovery()
	m.scripts = initscripts.New(m.Server, m.databases.Create)
	m.restoreTester = restoretest.New(m.Server, restoretest.Deps{
		Testable:  m.backups.Testable,
		Databases: m.backups.UserDatabaseCount,
		Recheck:   m.backups.RecheckFiles,
		BackUpLog: m.backups.BackUpLog,
	})
	m.replacer = m.newReplacer()

	m.seeder = storeseed.New(m.Server, storeseed.Deps{
		Policy:    func() *backup.Policy { return m.CurrentConfig().Backup },
		Restorer:  m.restorer,
		BackUpLog: m.backups.BackUpLog,
		Backups:   m.backups.Summary,
	})
	m.databases.Copies = m.seeder
	m.databases.OnWantedCopies = m.seeder.StartCopies
	m.backups.Copying = m.seeder.Copying
	m.backups.Joining = m.seeder.IsJoining
}

// assembleMonitoring creates the part that serves probes and metrics, and the remaining parts that watch the server.
func (m *manager) assembleMonitoring() {
	collectors := append(m.guard.Collectors(), m.backups.Collectors()...)
	m.monitor = monitor.New(m.Server, m.guard.State, m.copier, collectors...)
	m.monitor.Backups = m.backups
	m.monitor.RestorePlans = m.restorer.ServePlan

	m.uploads = uploads.NewWatcher(m.site.Disk)
	m.monitor.ImportPlans = &uploads.Planner{Disk: m.site.Disk, Plan: m.importer.Plan, Asked: m.uploads.Wake}
	m.monitor.Uploading = m.uploads.Uploading

	m.meter = usage.New(m.Server)
	m.settings = settings.New(m.Server)
	m.monitor.Volumes = m.meter.Volumes
	m.monitor.Registry.MustRegister(m.meter.Collector())
	m.monitor.Registry.MustRegister(m.recoverer.Collector())

	m.stats = statistics.New(m.Server)
	m.monitor.Registry.MustRegister(m.stats)

	m.monitor.Rebuilds = m.seeder.Rebuilds
	m.monitor.Closing = m.closer.Report
}

// assembleRecovery creates the parts that back up the logins, jobs and certificates, and that restore a whole server.
func (m *manager) assembleRecovery() {
	m.recoverer = serverrestore.New(m.Server, serverrestore.Deps{
		Site:               m.site,
		Restore:            m.restorer.Ask,
		Follow:             m.restorer.Follow,
		RecordLostDatabase: m.databases.RecordLost,
	})
	m.copier.Restored = m.recoverer.LoginObjectName
	m.databases.Recovered = m.recoverer.AllowsJoin
	m.copier.Restoring = m.recoverer.AwaitsLogins
	m.databases.Admit = m.copier.Admit

	saver := serverbackup.NewSaver(m.Server, serverbackup.Deps{
		Epoch:    func() int64 { return m.guard.State().GrantedEpoch },
		ObjectOf: func(sid string) string { return cmp.Or(m.copier.ObjectOf(sid), m.recoverer.LoginObjectName(sid)) },
		Restores: func() ag.Restores { return m.Objects.Get().Copies() },
	})
	m.backups.RegisterHook("ServerObjectsNotSaved", "save the logins, jobs and certificates", saver.Save)
	m.backups.SaveCertificate = saver.SaveCertificate
	m.assembleClosing(saver)
}

// newReplacer returns the part that replaces a database with a restored one.
func (m *manager) newReplacer() *replace.Replacer {
	return replace.New(m.Server, replace.Deps{
		LeaseState:           m.guard.State,
		HoldsLease:           m.guard.HoldsLease,
		Restore:              m.restorer.Ask,
		BackUp:               m.backups.BackUp,
		Retire:               m.databases.Retire,
		ReplicasWithDatabase: m.databases.FindReplicasWithDatabase,
		Restored:             m.databases.RecordRestored,
	})
}

// kill asks the supervisor to kill sqlservr at once.
func (m *manager) kill(reason *exit.Error) {
	select {
	case m.kills <- reason:
	default: // a kill request is already pending
	}
}

// takesBackups reports whether this run can take and restore backups. That is false only in a simulation without a
// spool, or in one of an earlier release.
func (m *manager) takesBackups() bool { return m.site.Disk != nil && !m.Omit.Has(ag.FeatureBackups) }
