//go:build linux

package backups

import (
	"context"
	"iter"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

// WatchedSite returns the site that restores and their plans use. When one of them lists the backups of a database or
// cannot download a file, the scheduler reads that database again, so that the status cannot disagree with the restore.
func (s *Scheduler) WatchedSite() *spool.Site {
	ports := s.site.Ports
	ports.Connect = func(place backup.Location, credentials backup.Credentials) (spool.Remote, error) {
		remote, err := s.site.Connect(place, credentials)
		recheck := func(key string, damage error) {
			s.postToLoop(func() {
				if a := s.archiver; a.archive != nil && a.policy.Store.Digest() == place.Digest() {
					a.recheckDatabaseOf(key, damage)
				}
			})
		}

		return spool.Remote{
			Store: watchedStore{Store: remote.Store, recheck: recheck},
			Mover: watchedMover{Mover: remote.Mover, recheck: recheck},
		}, err
	}

	return &spool.Site{Ports: ports, Commands: s.site.Commands}
}

// watchedStore is a store that reports each listing to the scheduler.
type watchedStore struct {
	store.Store
	recheck func(key string, damage error)
}

func (s watchedStore) List(ctx context.Context, q store.Query) iter.Seq2[store.Object, error] {
	s.recheck(q.Prefix, nil)
	return s.Store.List(ctx, q)
}

// watchedMover is a mover that reports each missing, damaged or archived object to the scheduler.
type watchedMover struct {
	spool.Mover
	recheck func(key string, damage error)
}

func (m watchedMover) Download(ctx context.Context, object chain.File, path string, progress store.Progress) error {
	err := m.Mover.Download(ctx, object, path, progress)
	if reason := store.ReasonOf(err); reason == store.ReasonNotFound ||
		reason == store.ReasonDamaged ||
		reason == store.ReasonArchived {
		m.recheck(object.Key, err)
	}

	return err
}
