//go:build linux

package instance

import (
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/monitor"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// handler answers the operator and the other instance managers by delegating to the parts of the run.
type handler struct{ m *manager }

// Status implements managerapi.Handler.
func (h handler) Status(context.Context) ag.ManagerStatus {
	number := h.m.changes.Now() // first, so that the status is not older than its number
	s := h.m.buildStatus()
	s.Change = number.Change
	s.MeasuredAgo = number.MeasuredAgo

	return s
}

// PollChanges implements managerapi.Handler.
func (h handler) PollChanges(ctx context.Context, change int64) ag.ChangePoll {
	return h.m.changes.PollChanges(ctx, change)
}

func (m *manager) buildStatus() ag.ManagerStatus {
	now := m.Clock.Now().Mono
	v := m.View.Snapshot()
	s := m.guard.State().Manager(now)
	s.Version = version.Get().Version
	s.Level = ag.ManagerLevel
	s.HasVolumeLock = m.lock != nil
	s.ServesUntil = m.ServesUntil()
	s.Server = string(v.Phase)
	s.Problems = v.Problems

	s.CutOffFrom = v.CutOffFrom
	s.Reaches = v.Reaches
	if v.OwnLoginProblem != "" && m.Config.Group == "" {
		s.Problems = append(slices.Clip(s.Problems), v.OwnLoginProblem)
	}

	if v.Alive && m.commitRule.SteppingAside() {
		s.Server = ag.ServerStopping
	}

	s.Suspended = m.Objects.Get().Suspended
	s.Removed = v.Removed
	s.UnsavedLogs = v.UnsavedLogs
	s.Backups = v.Backups
	s.Missing = v.Missing
	s.Users = v.Users
	s.Collation = v.Collation
	s.Product, s.Keys, s.Encryption = v.Product, m.keys.Status(), m.encryptor.Status()
	s.Backlog = monitor.Backlog(&v, now)
	s.Damaged = v.Damaged
	s.NotOnline = v.NotOnline
	s.StatesUnread = !v.StatesRead
	s.Settings = m.settings.Status()
	s.StrayFiles = v.StrayFiles
	s.HealthCheckOff = v.HealthCheckOff
	s.Archive, s.Uploading = m.backups.Summary(), m.uploads.Uploading()

	s.Seeds, s.Rebuilds = m.backups.Seeds(), m.seeder.Rebuilds()
	s.Volumes = m.meter.Volumes()
	for i, v := range s.Volumes {
		s.Volumes[i].AwaitedBytes = m.site.Awaited(v.Kind)
	}

	s.Restores, s.Recovered = m.Objects.Get().Apart(), m.recoverer.ToJoin()
	s.Problems = append(slices.Clip(s.Problems), v.OwnersHeld...)
	s.Problems = append(s.Problems, m.copier.InsideProblems()...)
	released, hindered := m.mounts.Status()

	s.ReleasedVolumes = released
	s.Problems = append(s.Problems, hindered...)
	if m.Config.Group != "" {
		s.Objects = m.copier.Status(m.Clock.Now(), v.OwnLoginProblem)
	}

	if v.DiagnosticsKnown {
		d := v.Diagnostics
		d.Ago = now - v.DiagnosticsAt
		s.Diagnostics = &d
	}

	return s
}

// Seal implements managerapi.Handler.
func (h handler) Seal(_ context.Context, r managerapi.SealRequest) (managerapi.SealAnswer, error) {
	answer, err := h.m.guard.Seal(r)
	if err != nil {
		return managerapi.SealAnswer{}, err
	}

	return managerapi.SealAnswer{Sealed: answer.OK, Reason: answer.Why, Manager: h.m.buildStatus()}, nil
}

// Failsafe implements managerapi.Handler.
func (h handler) Failsafe(_ context.Context, r managerapi.FailsafeRequest) (managerapi.FailsafeAnswer, error) {
	return h.m.guard.AnswerFailsafe(r)
}

// Seen implements managerapi.Handler.
func (h handler) Seen(_ context.Context, r managerapi.Seen) error { return h.m.guard.Hear(r) }

// Databases implements managerapi.Handler.
func (h handler) Databases(context.Context) ag.DatabaseRecord {
	record := h.m.databases.Record()
	record.Wanted = h.m.seeder.Wanted()

	return record
}

// Database implements managerapi.Handler.
func (h handler) Database(ctx context.Context, r managerapi.DatabaseRequest) (ag.PeerDatabase, error) {
	if r.Joins {
		h.m.seeder.Joins(r.Name)
	}

	d, err := h.m.databases.Describe(ctx, r.Name)
	d.Keys = h.m.keys.Status()
	if h.m.takesBackups() {
		d.Copy = h.m.seeder.State(r.Name)
	}

	return d, err
}

// BackupFacts implements managerapi.Handler.
func (h handler) BackupFacts(ctx context.Context) (managerapi.BackupFacts, error) {
	return h.m.backups.Facts(ctx)
}

// StrayFiles implements managerapi.Handler.
func (h handler) StrayFiles(ctx context.Context) (managerapi.StrayFiles, error) {
	paths, err := h.m.databases.ReadStrayFiles(ctx)

	return managerapi.StrayFiles{Paths: paths}, err
}

// Objects implements managerapi.Handler.
func (h handler) Objects(ctx context.Context, replica string, r managerapi.ObjectsRequest) ([]byte, error) {
	return h.m.copier.ListFor(ctx, replica, r)
}
