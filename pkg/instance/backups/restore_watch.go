//go:build linux

package backups

import (
	"context"
	"iter"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

// WatchedSite returns the spool and the store for restores to use, wrapped so that the scheduler notices what they see.
// When a restore lists the backups of a database or cannot download a file, the scheduler reads that database's backups
// again. Thus the status never shows a backup that a restore has found missing or damaged.
func (s *Scheduler) WatchedSite() *spool.Site {
	return s.site.WithConnect(func(location backup.Location, credentials backup.Credentials) (spool.Remote, error) {
		remote, err := s.site.Connect(location, credentials)
		if err != nil {
			return remote, err
		}

		if policy := s.site.Policy(); policy == nil || policy.Store.Digest() != location.Digest() {
			return spool.Remote{Store: remote.Store, Mover: sourceMover{Mover: remote.Mover, env: s.environment}}, nil
		}

		recheck := func(key string) {
			s.postToLoop(func() {
				if a := s.archiver; a.store.archive != nil {
					a.reader.recheckDatabaseOf(key)
				}
			})
		}

		return spool.Remote{
			Store: watchedStore{Store: s.findings.Watch(remote.Store), recheck: recheck},
			Mover: watchedMover{Mover: remote.Mover, store: remote.Store, findings: &s.findings, recheck: recheck},
		}, nil
	})
}

// watchedStore is a store that reports each listing to the scheduler.
type watchedStore struct {
	store.Store
	recheck func(key string)
}

// List lists objects, and has the scheduler read the backups of the database with that prefix again.
func (s watchedStore) List(ctx context.Context, query store.Query) iter.Seq2[store.Object, error] {
	s.recheck(query.Prefix)
	return s.Store.List(ctx, query)
}

// watchedMover is a mover that reports each missing, damaged or archived object to the scheduler.
type watchedMover struct {
	spool.Mover
	store    store.Store
	findings *archive.Findings
	recheck  func(key string)
}

// Download downloads an object. If the object is missing, damaged or in cold storage, it tells the scheduler.
func (m watchedMover) Download(ctx context.Context, object chain.File, path string, progress store.Progress) error {
	err := m.Mover.Download(ctx, object, path, progress)
	if store.ReasonOf(err) == store.ReasonDamaged {
		err = m.downloadAgain(ctx, object, path, progress)
	}

	if reason := store.ReasonOf(err); reason == store.ReasonNotFound ||
		reason == store.ReasonDamaged ||
		reason == store.ReasonArchived {
		m.recheck(object.Key)
	}

	return err
}

// downloadAgain repeats a download that has arrived damaged, because that can have happened on the way. Only a second
// failure becomes a finding. The object is described first, so that one which is replaced meanwhile is not condemned.
func (m watchedMover) downloadAgain(ctx context.Context, file chain.File, path string, progress store.Progress) error {
	stored, err := m.store.Stat(ctx, file.Key)
	if err != nil {
		return err
	}

	// A wrong size needs no finding, because each listing shows it.
	err = m.Mover.Download(ctx, file, path, progress)
	if store.ReasonOf(err) == store.ReasonDamaged && stored.Size == file.Bytes {
		m.findings.AddFile(file, stored)
	}

	return err
}

// sourceMover is a mover for another server's store. It remembers the files that arrive damaged, so that a restore test
// can name them to that server, also if other backups have led around them.
type sourceMover struct {
	spool.Mover
	env *environment
}

func (m sourceMover) Download(ctx context.Context, object chain.File, path string, progress store.Progress) error {
	const maxFiles = 100

	err := m.Mover.Download(ctx, object, path, progress)

	m.env.mu.Lock()
	defer m.env.mu.Unlock()

	known := m.env.damagedFiles
	if store.ReasonOf(err) == store.ReasonDamaged && len(known) < maxFiles && !slices.Contains(known, object.Key) {
		m.env.damagedFiles = append(m.env.damagedFiles, object.Key)
	}

	return err
}

// DamagedFiles returns the keys of the files of another server's store that a restore has received damaged.
func (s *Scheduler) DamagedFiles() []string {
	s.mu.Lock()
	defer s.mu.Unlock()

	return slices.Clone(s.damagedFiles)
}
