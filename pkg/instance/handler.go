//go:build linux

package instance

import (
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/monitor"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// handler answers the operator and the other instance managers by delegating to the parts of the run.
type handler struct{ m *manager }

// Status returns this instance manager's status for the operator. It adds the count of changes, from which the
// operator's next change poll starts.
func (h handler) Status(context.Context) ag.ManagerStatus {
	// Read the count of changes first, so that the status is at least as new as the count that it carries.
	poll := h.m.changes.Now()

	status := h.m.buildStatus()
	status.ChangeCounter = poll.Change
	status.MeasuredAgo = poll.MeasuredAgo

	return status
}

// PollChanges answers the operator's change poll. It waits, for a limited time, until the count of changes differs from
// knownCount.
func (h handler) PollChanges(ctx context.Context, knownCount int64) ag.ChangePoll {
	return h.m.changes.PollChanges(ctx, knownCount)
}

// buildStatus collects what the operator must know about this run from all of its parts. It does not query SQL Server.
func (m *manager) buildStatus() ag.ManagerStatus {
	now := m.Clock.Now().Mono
	view := m.View.Snapshot()

	// The run, its leases and its server.
	status := m.guard.State().ManagerStatus(now)
	status.Version = version.Get().Version
	status.Level = ag.ManagerLevel
	status.HasVolumeLock = m.lock != nil
	status.ServesUntil = m.CertificateExpiry()
	status.ServerState = string(view.Phase)
	status.ForeignVolume = m.foreignVolume.Load()
	status.HasTakenOverVolume = m.takeover.From != ag.VolumeOwner{}
	status.Takeover = m.takeover
	status.Problems = view.Problems
	status.Refused = m.RefusedStatements(&view)
	status.RefusedRequests = m.RefusedRequests()
	status.StaysAtZero = view.StaysAtZero
	status.CutOffFrom = view.CutOffFrom
	status.IsDNSSilent = view.IsDNSSilent
	status.ReachablePeers = view.ReachablePeers

	if view.OwnLoginProblem != "" {
		status.OwnLoginProblem = local.WhyNoOwnLogin
	}

	// A replica of a group lists this problem in status.Objects instead.
	if view.OwnLoginProblem != "" && m.Config.Group == "" {
		status.Problems = append(slices.Clip(status.Problems), view.OwnLoginProblem)
	}

	if view.Alive && m.commitRule.SteppingAside() {
		status.ServerState = ag.ServerStopping
	}

	// The databases, keys and settings.
	status.SuspendedCopies = m.Objects.Get().Suspended
	status.RemovedDatabases = view.Removed
	status.UnsavedLogs = view.UnsavedLogs
	status.Backups = view.Backups
	status.MissingDatabases = view.Missing
	status.Users = view.Users
	status.IsOperatorLoginDisabled = view.IsOperatorLoginDisabled(now)
	status.Collation = view.Collation
	status.Product = view.Product
	status.Keys = m.keys.Status()
	status.Encryption = m.encryptor.Status()
	status.Backlog = monitor.Backlog(&view, now)
	status.DamagedDatabases = view.Damaged
	status.NotOnline = view.NotOnline
	status.StatesUnread = !view.StatesRead
	status.Access = view.Access
	status.FileLimits = view.FileLimits
	status.Blocking = view.Blocking
	status.Settings = m.settings.Status()
	status.StrayFiles = view.StrayFiles
	status.HealthCheckOff = view.HealthCheckOff
	status.ReloadsDurability = true

	m.addStorageStatus(&status)

	// The problems of the other parts. Clip keeps append from writing into the slice of the view.
	status.Problems = append(slices.Clip(status.Problems), view.OwnersHeld...)
	status.Problems = append(status.Problems, m.copier.ContainedGroupProblems()...)
	releasedVolumes, mountProblems := m.mounts.Status()
	status.ReleasedVolumes = releasedVolumes
	status.Problems = append(status.Problems, mountProblems...)

	if closedCopies := m.closedCopies.Load(); closedCopies != nil {
		status.Problems = append(status.Problems, *closedCopies...)
	}

	if m.isWiped.Load() {
		status.Problems = append(status.Problems, errFilesDeleted.Error())
	}

	if m.Config.Group != "" {
		status.Objects = m.copier.Status(m.Clock.Now(), view.OwnLoginProblem)
	}

	if view.DiagnosticsKnown {
		diagnostics := view.Diagnostics
		diagnostics.Ago = now - view.DiagnosticsAt
		status.Diagnostics = &diagnostics

		// The login check notices the end of a silence long before the next health check does.
		if view.AnsweredAt() > view.DiagnosticsAt {
			diagnostics.Silence = ""
		}
	}

	return status
}

// addStorageStatus fills in the fields about backups, seeding from the store, volumes and restores.
func (m *manager) addStorageStatus(status *ag.ManagerStatus) {
	status.Archive = m.backups.Summary()
	if status.Archive != nil {
		status.Archive.ClosureCheck = m.closer.Check()
	}

	status.Uploading = m.uploads.Uploading()
	status.Seeds = m.backups.Seeds()
	status.Rebuilds = m.seeder.Rebuilds()

	status.Volumes = m.meter.Volumes()
	for i, volume := range status.Volumes {
		status.Volumes[i].AwaitedBytes = m.site.AwaitedSize(volume.Kind)
	}

	status.Restores = m.Objects.Get().UnmanagedDatabases()
	status.RecoveredDatabases = m.recoverer.ToJoin()
}

// Seal handles the operator's request to stop confirming earlier primaries, which precedes a new grant of the Lease.
// The answer has the status as it is after the request.
func (h handler) Seal(_ context.Context, request managerapi.SealRequest) (managerapi.SealAnswer, error) {
	answer, err := h.m.guard.Seal(request)
	if err != nil {
		return managerapi.SealAnswer{}, err
	}

	return managerapi.SealAnswer{Sealed: answer.OK, Reason: answer.Why, Manager: h.m.buildStatus()}, nil
}

// Failsafe answers a primary that cannot reach the API server, and asks this replica to confirm that it may keep
// writing.
func (h handler) Failsafe(_ context.Context, request managerapi.FailsafeRequest) (managerapi.FailsafeAnswer, error) {
	return h.m.guard.AnswerFailsafe(request)
}

// Seen records the highest epoch that another instance manager has seen, so that this one no longer confirms an earlier
// primary.
func (h handler) Seen(_ context.Context, seen managerapi.Seen) error {
	return h.m.guard.RecordPeerEpoch(seen)
}

// Databases returns this replica's record of the group's databases to another replica. It adds the databases that the
// secondaries are to restore from the backup store.
func (h handler) Databases(context.Context) ag.DatabaseRecord {
	record := h.m.databases.Record()
	record.Wanted = h.m.seeder.WantedCopies()

	return record
}

// Database describes this replica's copy of one database to another replica, with this server's certificates and the
// progress of a restore from the backup store.
func (h handler) Database(ctx context.Context, request managerapi.DatabaseRequest) (ag.PeerDatabase, error) {
	// The database is about to join the group. Log backups must wait, or they would truncate log that it needs.
	if request.Joins {
		h.m.seeder.MarkJoining(request.Name)
	}

	database, err := h.m.databases.Describe(ctx, request.Name)
	database.Keys = h.m.keys.Status()
	if h.m.takesBackups() {
		database.Copy = h.m.seeder.State(request.Name)
	}

	return database, err
}

// BackupFacts tells another instance manager which databases this server has, and which backups other software has
// taken of them.
func (h handler) BackupFacts(ctx context.Context) (managerapi.BackupFacts, error) {
	return h.m.backups.Facts(ctx)
}

// StrayFiles returns the paths of database files that are on no persistent volume, and so are lost with the pod.
func (h handler) StrayFiles(ctx context.Context) (managerapi.StrayFiles, error) {
	// Deleted files are lost with the pod too, and an instance has no other copy.
	if h.m.Config.Group == "" {
		if h.m.checkForWipe(); h.m.isWiped.Load() {
			return managerapi.StrayFiles{}, errFilesDeleted
		}
	}

	paths, err := h.m.databases.ReadStrayFiles(ctx)

	return managerapi.StrayFiles{Paths: paths}, err
}

// Objects returns this server's logins and jobs to the named replica, which copies them.
func (h handler) Objects(ctx context.Context, replica string, request managerapi.ObjectsRequest) ([]byte, error) {
	return h.m.copier.ListFor(ctx, replica, request)
}
