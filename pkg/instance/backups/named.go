//go:build linux

package backups

import (
	"context"
	"errors"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// runNamedTask takes the backups of a request and gives them a name, or releases a name. It sets no timeout, because
// the store sets the deadlines of its calls.
func (s *Scheduler) runNamedTask(ctx context.Context, req *request, task ag.NamedBackupTask) error {
	// This does not run in the loop, so it takes the archive from the cache, which has a lock.
	s.timeline.mu.Lock()
	arch := s.timeline.archive
	s.timeline.mu.Unlock()

	if arch == nil {
		return errors.New(s.whyNoArchive())
	}

	defer s.timeline.allowImmediateListing()

	if task.Release {
		err := arch.ReleaseNamed(ctx, task.Name)
		if namedErr, isUnknownName := errors.AsType[*archive.NamedError](err); isUnknownName {
			return wrongRequest(namedErr)
		}

		return err
	}

	// A name that an earlier attempt of the same request has stored is a success. One of another request is refused.
	isTaken, err := arch.HasNamedFromRequest(ctx, task.Name, task.Request)
	if isTaken || err != nil {
		existing, readErr := arch.Named(ctx, task.Name)

		belongsToOtherRequest := readErr == nil && existing.Request != task.Request
		if err != nil && belongsToOtherRequest {
			return wrongRequest(err)
		}

		return err
	}

	req.named = true
	if _, err := s.submitAndWait(req); err != nil {
		return err
	}

	return arch.PutNamed(ctx, task.Name, task.Request, task.KeepUntil, req.sets)
}

// wrongRequest marks a failure that no other primary would avoid, so that the operator refuses the request at once.
func wrongRequest(err error) error { return &ag.Error{Kind: ag.ErrGuard, Message: err.Error()} }
