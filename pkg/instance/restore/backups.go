//go:build linux

package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

// planTimeout bounds the reading of an archive for one plan.
const planTimeout = 10 * time.Minute

// Backups are the backups of one database.
type Backups interface {
	// Plan chooses the sets that lead to a moment, or to the latest one for the zero time, without the sets in refused.
	// It has found each of their files with its size. If there is no way, the error is an [*archive.PlanError].
	Plan(ctx context.Context, at time.Time, refused []string) (archive.Plan, error)
	// Fetch writes a file of a set to a path of the spool, and checks its size and checksum.
	Fetch(ctx context.Context, file chain.File, path string, progress store.Progress) error
}

// archivedBackups are the [Backups] of a database in an archive.
type archivedBackups struct {
	source  backup.Source
	archive *archive.Archive
	// mover returns the client that downloads from the store, with its current credentials.
	mover func() (spool.Mover, error)
	// policy is set for the server's own store.
	policy *backup.Policy
	// checkSteps can refuse a plan. It is nil if every plan may be used.
	checkSteps func([]chain.Step) error
}

// openArchivedBackups opens the archive that source names. If source has no Store, the server's own store is used, and
// the archive must be the server's current archive (the default) or one of its earlier archives.
func (r *Restorer) openArchivedBackups(ctx context.Context, source backup.Source) (*archivedBackups, error) {
	ctx, cancel := context.WithTimeout(ctx, planTimeout)
	defer cancel()

	site := r.deps.Site
	backups := &archivedBackups{source: source}

	var remote spool.Remote
	if source.Store != nil {
		credentials := cmp.Or(source.Credentials, &backup.Credentials{For: *source.Store})

		var err error
		remote, err = site.Connect(*source.Store, *credentials)
		if err != nil {
			return nil, err
		}

		backups.mover = func() (spool.Mover, error) { return remote.Mover, nil }
	} else {
		own, err := site.OpenOwnStore()
		if err != nil {
			return nil, err
		}

		ownArchives := append([]string{own.Policy.Archive}, own.Policy.EarlierArchives...)
		backups.source.Archive = cmp.Or(source.Archive, ownArchives[0])
		if !slices.Contains(ownArchives, backups.source.Archive) && !r.isOfPredecessor(ctx, own.Store, source.Archive) {
			return nil, &store.Error{
				Reason:  store.ReasonInvalid,
				Message: fmt.Sprintf("%.63q is not an archive of this server", source.Archive),
				Remedy:  "choose one of: " + strings.Join(ownArchives, ", "),
			}
		}

		remote = own.Remote
		backups.policy = &own.Policy
		backups.mover = func() (spool.Mover, error) {
			// Look the store up for each download, because its credentials can change.
			current, err := site.OpenOwnStore()
			return current.Mover, err
		}
	}

	var err error
	backups.archive, err = archive.Open(ctx, remote.Store, backups.source.Archive)

	return backups, err
}

// isOfPredecessor reports whether an archive says that a server with this namespace and name has written it. The status
// names such an archive a moment before the policy does.
func (r *Restorer) isOfPredecessor(ctx context.Context, ownStore store.Store, archiveID string) bool {
	opened, err := archive.Open(ctx, ownStore, archiveID)
	return err == nil && opened.Info().Namespace == r.Config.Namespace && opened.Info().Name == r.Config.Name
}

// Plan implements [Backups]. It chooses the backup sets that restore the database to the time at, and avoids the sets
// in refusedSetIDs. If the optional checkSteps rejects the chosen sets, its error is returned.
func (s *archivedBackups) Plan(ctx context.Context, at time.Time, refusedSetIDs []string) (archive.Plan, error) {
	plan, err := s.findPlan(ctx, at, refusedSetIDs)
	if err != nil || s.checkSteps == nil {
		return plan, err
	}

	if err := s.checkSteps(plan.Steps); err != nil {
		return archive.Plan{}, err
	}

	return plan, nil
}

// findPlan asks the archive for a restore plan. If the source names a backup, the plan restores that backup. Otherwise
// it restores to the time at, without the sets in refusedSetIDs.
func (s *archivedBackups) findPlan(ctx context.Context, at time.Time, refusedSetIDs []string) (archive.Plan, error) {
	ctx, cancel := context.WithTimeout(ctx, planTimeout)
	defer cancel()

	if s.source.Backup != "" {
		namedBackup, err := s.archive.Named(ctx, s.source.Backup)
		if err != nil {
			return archive.Plan{}, err
		}

		return s.archive.PlanNamed(ctx, namedBackup, s.source.Database)
	}

	return s.archive.Plan(ctx, archive.Request{
		Database: s.source.Database,
		Family:   s.source.Family,
		At:       at,
		Refused:  refusedSetIDs,
	})
}

// Fetch implements [Backups]. It downloads one backup file from the archive to a local path.
func (s *archivedBackups) Fetch(ctx context.Context, file chain.File, path string, progress store.Progress) error {
	mover, err := s.mover()
	if err != nil {
		return err
	}

	// The file's key is relative to the archive, and the download needs the full key.
	file.Key = s.archive.Key(file.Key)

	return mover.Download(ctx, file, path, progress)
}

// isCurrentArchive reports whether this server still writes to the archive.
func (s *archivedBackups) isCurrentArchive() bool {
	return s.policy != nil && s.policy.Archive == s.source.Archive
}

// isExcluded reports whether this server takes no backups of the database.
func (s *archivedBackups) isExcluded() bool {
	return slices.ContainsFunc(s.policy.Excluded, func(name string) bool {
		return strings.EqualFold(name, s.source.Database)
	})
}

// renamedTo returns the name that the source database had at the time at, if it had been renamed by then. Otherwise it
// returns "". For example, if Shop became Store on Monday, the result for Shop on Tuesday is "Store".
func (s *archivedBackups) renamedTo(ctx context.Context, at time.Time) (name string) {
	ctx, cancel := context.WithTimeout(ctx, planTimeout)
	defer cancel()

	histories, _, _ := s.archive.Databases(ctx) // without them, a refusal only lacks this advice
	// Each history is the time, from First to Last, in which one database was backed up under one name.
	for _, history := range histories {
		if history.Name == s.source.Database && history.First.Before(at) {
			name = "" // Several databases can have had the name, and only the last one counts.
			if history.Last.Before(at) {
				name = history.RenamedTo
			}
		}
	}

	return name
}

// listDatabaseNames returns the sorted names of the user databases in the archive, each name once.
func (s *archivedBackups) listDatabaseNames(ctx context.Context) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, planTimeout)
	defer cancel()

	databases, _, err := s.archive.Databases(ctx)
	var names []string
	for _, db := range databases {
		// Staged marks the temporary name of a database that was restored to replace a live one.
		if !db.IsSystem() && !db.Staged {
			names = append(names, db.Name)
		}
	}

	return slices.Compact(names), err
}

// isObjectUnusable reports whether a download has failed because the object in the store is missing, damaged or in cold
// storage. Another attempt is then useless.
func isObjectUnusable(err error) bool {
	return slices.Contains([]store.Reason{
		store.ReasonNotFound, store.ReasonDamaged, store.ReasonArchived,
	}, store.ReasonOf(err))
}

// isStoreUnreachable reports whether err is a failure of the whole object store, which can be temporary. A failure of
// one object does not count, and neither does the lack of a plan.
func isStoreUnreachable(err error) bool {
	_, ofStore := errors.AsType[*store.Error](err)
	_, ofPlan := errors.AsType[*archive.PlanError](err)

	return ofStore && !ofPlan && !isObjectUnusable(err)
}
