//go:build linux

package serverrestore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// setFile is a copy of the source's newest set, whose secrets stay encrypted. With it, a standby
	// opens without the store.
	setFile = recordFolder + "/server.json"
	// readTimeout bounds one reading of the source's archive.
	readTimeout = 10 * time.Minute
)

// source is the archive that a standby follows, with one version of the credentials. It is safe for concurrent use.
type source struct {
	credentials        backup.Credentials
	remote             spool.Remote
	archiveID          string
	neededCertificates wantedCertificates

	mu     sync.Mutex
	opened *archive.Archive
}

// openArchive returns the source's archive, and opens it on first use. s is nil if spec.restoreFrom was removed.
func (s *source) openArchive(ctx context.Context) (*archive.Archive, error) {
	if s == nil {
		return nil, errors.New("spec.restoreFrom was removed")
	}

	s.mu.Lock()
	opened := s.opened
	s.mu.Unlock()

	if opened != nil {
		return opened, nil
	}

	opened, err := archive.Open(ctx, s.remote.Store, s.archiveID)
	if err == nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.opened = opened
	}

	return opened, err
}

// followedBackups are the backups of one database of the source.
type followedBackups struct {
	*source
	database serverplan.Database
	// isCutOver reports whether the cutover has happened, after which the database takes nothing more.
	isCutOver func() bool
}

// Plan implements restore.Followed. It plans the restore of the standby's database from a full backup, without the sets
// in refusedSetIDs. It also remembers which certificates those backups need, so that the standby installs them.
func (f followedBackups) Plan(ctx context.Context, at time.Time, refusedSetIDs []string) (archive.Plan, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	opened, err := f.openArchive(ctx)
	if err != nil {
		return archive.Plan{}, err
	}

	plan, err := opened.Plan(ctx, archive.Request{
		Database: f.database.Name,
		Family:   f.database.Family,
		Server:   f.database.Server,
		At:       at,
		Refused:  refusedSetIDs,
	})
	f.neededCertificates.add(plan.Steps)

	return plan, err
}

// Next implements restore.Followed. It returns the new backups that continue the standby's database from its position,
// and none after the cutover. It also remembers which certificates they need, so that the standby installs them.
func (f followedBackups) Next(
	ctx context.Context,
	position chain.Position,
	refusedSetIDs []string,
) (chain.Continuation, error) {
	if f.isCutOver() {
		return chain.Continuation{Head: position.Last}, nil
	}

	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	opened, err := f.openArchive(ctx)
	if err != nil {
		return chain.Continuation{}, err
	}

	next, err := opened.Next(ctx, position, refusedSetIDs)
	f.neededCertificates.add(next.Steps)

	return next, err
}

// Fetch implements restore.Followed. It downloads one backup file from the source's archive to a local path.
func (f followedBackups) Fetch(ctx context.Context, file chain.File, path string, progress store.Progress) error {
	opened, err := f.openArchive(ctx)
	if err != nil {
		return err
	}

	file.Key = opened.Key(file.Key)

	return f.remote.Mover.Download(ctx, file, path, progress)
}

// saveServerSet writes the source's server set, a snapshot of its logins, jobs and certificates, to the data volume.
// With that copy, the standby can open without the store.
func (r *Recoverer) saveServerSet(set serverset.Set) error {
	text, err := json.Marshal(set)
	if err == nil {
		err = r.deps.Site.Disk.Write(setFile, text)
	}

	if err != nil {
		return fmt.Errorf("cannot keep the logins of the source on the data volume: %w", err)
	}

	return nil
}

// readSavedObjects reads the standby's local copy of the source's logins, jobs and certificates. It decrypts their
// secrets if the task has the recovery key.
func (r *Recoverer) readSavedObjects(task ag.RecoverTask) (objects serverplan.Objects, err error) {
	text, err := r.deps.Site.Disk.Read(setFile)
	// No file is expected if the source has never saved such a set.
	if errors.Is(err, fs.ErrNotExist) && r.record.Load().Plan.Set == "" {
		return objects, nil
	}

	if err == nil {
		objects.Set, err = serverset.Decode(text)
	}

	if err != nil {
		return objects, fmt.Errorf("cannot read %s: %w", r.deps.Site.Disk.Path(setFile), err)
	}

	_, key, err := r.openSourceStore(task)
	if err == nil && key != nil {
		if objects.Secrets, err = objects.Open(key); err != nil {
			err = newObstacle(backup.ObstacleKey, "use the key whose public half is "+objects.Recipient,
				"the recovery key does not open the logins of the source: %v", err)
		}
	}

	return objects, err
}
