//go:build linux

package restore

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// Foreign are [Followed] backups of another server. No manifest has a checksum of their files.
type Foreign interface {
	Followed
	// InSpool returns the path of a file that needs no download, or "".
	InSpool(file chain.File) string
	// FileName returns the name by which the user knows a file.
	FileName(file chain.File) string
	// RunVerified runs the statement that restores a set from its devices. It reports a set that is to blame as
	// damaged, as a download does.
	RunVerified(ctx context.Context, c mssql.Conn, set *chain.Set, devices []string, statement func() error) error
	// RemoveDownloads is called after each poll, and deletes what that has put into the spool.
	RemoveDownloads()
	// CheckCanFinish is asked after each poll that does not end the restore. An error makes it fail, and
	// removes its database.
	CheckCanFinish(FollowStatus) error
	// Record adds to the report that is kept when the database has all its backups.
	Record(*backup.RestoreReport)
}

// HeadersFolder returns the folder in the spool into which an import downloads backup files to read their headers.
// identity names the import's restore.
func (r *Restorer) HeadersFolder(identity string) string {
	return folderPrefix + "headers-" + restoreTag(r.Identity.Pod, identity)
}

// Refusal is an error by which the method Plan of [Followed] backups keeps a restore from starting. If it also returns
// steps, their obstacles are reported with it.
type Refusal = refusal

// foreignBackups returns the job's backups if the job is an import of another server's backup files. Otherwise it
// returns nil.
func (j *job) foreignBackups() Foreign {
	// Every import is a log-shipping restore, which has a follower.
	if j.follower == nil {
		return nil
	}

	request, _ := j.follower.readState()
	foreign, _ := request.Backups.(Foreign)

	return foreign
}

// pathInSpool returns the local path of a backup file that needs no download, or "". Only an import can have such
// files.
func (j *job) pathInSpool(file chain.File) string {
	if foreign := j.foreignBackups(); foreign != nil {
		return foreign.InSpool(file)
	}

	return ""
}

// fileName returns the name of a backup file for messages: the user's own file name in an import, and otherwise the key
// in the archive.
func (j *job) fileName(file chain.File) string {
	if foreign := j.foreignBackups(); foreign != nil {
		return foreign.FileName(file)
	}

	return file.Key
}

// runVerifiedIfForeign calls statement, which restores a backup set. The backups of another server have no checksums in
// a manifest, so they go through [Foreign.RunVerified], which detects damage.
func (s *stepRunner) runVerifiedIfForeign(
	ctx context.Context,
	set *chain.Set,
	devices []string,
	statement func() error,
) error {
	if foreign := s.foreignBackups(); foreign != nil {
		return foreign.RunVerified(ctx, s.conn, set, devices, statement)
	}

	return statement()
}

// Running reports whether a restore has a job that has not ended.
func (r *Restorer) Running(identity string) bool { return r.isActive(identity) }

// HasBegun reports whether a restore is running, or has left its record (its note) on the data volume.
func (r *Restorer) HasBegun(identity string) bool {
	_, noted := r.findNote(identity)
	return noted || r.isActive(identity)
}

// CheckImport checks whether this server can import another server's backups, and returns the summary with the
// obstacles. If newName is not empty, it also checks that no database has that name. pendingBytes is how much of the
// backup files has yet to arrive in the spool.
func (r *Restorer) CheckImport(
	ctx context.Context,
	newName string,
	plan chain.Restore,
	pendingBytes int64,
) (backup.RestorePlan, error) {
	assessed := &assessment{RestorePlan: backup.RestorePlan{Replica: r.Identity.Pod, Now: r.now()}}
	conn, err := r.DialSysadmin(ctx)
	if err != nil {
		return assessed.RestorePlan, err
	}

	defer func() { _ = conn.Close() }()

	if newName != "" {
		if err := r.checkName(ctx, conn, assessed, ag.RestoreTask{
			Name:    newName,
			Outcome: ag.RestoreOrdinary,
		}); err != nil {
			return assessed.RestorePlan, err
		}
	}

	// No restore has begun, so there is no identity whose own space would count as free.
	target, err := r.readTarget(ctx, conn, "")
	target.Foreign = true
	target.Pending = &pendingBytes
	assessed.usePlan(archive.Plan{Restore: plan})
	assessed.FreeBytes = target.Volumes[v1alpha1.VolumeData].Free + target.Volumes[v1alpha1.VolumeLog].Free
	assessed.Obstacles = append(assessed.Obstacles, Check(plan.Steps, target)...)

	return assessed.RestorePlan, err
}
