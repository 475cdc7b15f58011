//go:build linux

package backups

import (
	"cmp"
	"context"
	"errors"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// runNamedTask carries out a request for a named backup: it takes the backups, stores them under the name, and returns
// which databases that has. If the task asks for a release, it removes the name instead. A repeated request takes no
// second backup. It sets no timeout, because the store sets the deadlines of its calls.
func (s *Scheduler) runNamedTask(ctx context.Context, req *request, task ag.NamedBackupTask) (*backup.Coverage, error) {
	// This does not run in the loop, so it takes the archive from the cache, which has a lock.
	s.timeline.mu.Lock()
	arch := s.timeline.archive
	s.timeline.mu.Unlock()

	if arch == nil {
		return nil, errors.New(s.whyNoArchive())
	}

	defer s.timeline.allowImmediateListing()

	if task.Release {
		err := arch.ReleaseNamed(ctx, task.Name)
		if namedErr, isUnknownName := errors.AsType[*archive.NamedError](err); isUnknownName {
			return nil, asRefusal(namedErr)
		}

		if err == nil {
			s.forgetLostBackup(task.Name)
		}

		return nil, err
	}

	// A name that an earlier attempt of the same request has stored is a success. One of another request is refused.
	isAlreadyStored, err := arch.HasNamedFromRequest(ctx, task.Name, task.Request)
	if isAlreadyStored || err != nil {
		existing, readErr := arch.Named(ctx, task.Name)

		switch {
		case readErr != nil:
			return nil, cmp.Or(err, readErr)
		case err != nil && existing.Request != task.Request:
			return nil, asRefusal(err)
		case err != nil:
			return nil, err
		}

		return coverageOf(existing), nil
	}

	req.isNamed = true
	if _, err := s.submitAndWait(req); err != nil {
		return nil, err
	}

	if err := arch.PutNamed(ctx, task.Name, task.Request, task.KeepUntil, req.sets); err != nil {
		return nil, err
	}

	return &req.coverage, nil
}

// coverageOf returns the databases of a named backup. The store does not record which ones were left out.
func coverageOf(named archive.Named) *backup.Coverage {
	coverage := &backup.Coverage{}
	for i := range named.Sets {
		coverage.Stored.Add(named.Sets[i].Name)
	}

	return coverage
}

// asRefusal marks an error as a mistake in the request itself. The operator then refuses the request at once, instead
// of trying again on another primary.
func asRefusal(err error) error { return &ag.Error{Kind: ag.ErrGuard, Message: err.Error()} }
