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

// WatchedSite returns the site for plans and restores. When one of them lists the backups of a database or cannot use a
// file, the scheduler reads that database again, so that the two cannot disagree.
func (s *Scheduler) WatchedSite() *spool.Site {
	ports := s.site.Ports
	ports.Connect = func(place backup.Location, c backup.Credentials) (spool.Remote, error) {
		remote, err := s.site.Connect(place, c)
		recheck := func(key string, damage error) {
			s.postToLoop(func() {
				if d := s.archiver; d.archive != nil && d.policy.Store.Digest() == place.Digest() {
					d.recheckDatabaseOf(key, damage)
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

type watchedStore struct {
	store.Store
	recheck func(key string, damage error)
}

func (s watchedStore) List(ctx context.Context, q store.Query) iter.Seq2[store.Object, error] {
	s.recheck(q.Prefix, nil)
	return s.Store.List(ctx, q)
}

type watchedMover struct {
	spool.Mover
	recheck func(key string, damage error)
}

func (m watchedMover) Download(ctx context.Context, object chain.File, path string, progress store.Progress) error {
	err := m.Mover.Download(ctx, object, path, progress)
	if r := store.ReasonOf(err); r == store.ReasonNotFound || r == store.ReasonDamaged || r == store.ReasonArchived {
		m.recheck(object.Key, err)
	}

	return err
}
