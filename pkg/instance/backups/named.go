//go:build linux

package backups

import (
	"context"
	"errors"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// runNamedTask takes the backups of a request and names them, or releases a name. The store sets the
// deadlines of its calls.
func (s *Scheduler) runNamedTask(ctx context.Context, r *request, t ag.NamedBackupTask) error {
	s.timeline.mu.Lock()
	a := s.timeline.archive
	s.timeline.mu.Unlock()

	if a == nil {
		return errors.New(s.whyNoArchive())
	}

	defer s.timeline.allowImmediateListing()

	if t.Release {
		err := a.ReleaseNamed(ctx, t.Name)
		if e, unknown := errors.AsType[*archive.NamedError](err); unknown {
			return wrongRequest(e)
		}

		return err
	}

	if taken, err := a.NameTaken(ctx, t.Name, t.Request); taken || err != nil {
		if other, e := a.Named(ctx, t.Name); err != nil && e == nil && other.Request != t.Request {
			return wrongRequest(err)
		}

		return err
	}

	r.named = true
	if _, err := s.submitAndWait(r); err != nil {
		return err
	}

	return a.PutNamed(ctx, t.Name, t.Request, t.KeepUntil, r.sets)
}

// wrongRequest marks a failure that no other primary would avoid, so that the operator refuses the request at once.
func wrongRequest(err error) error { return &ag.Error{Kind: ag.ErrGuard, Message: err.Error()} }
