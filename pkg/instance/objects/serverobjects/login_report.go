//go:build linux

package serverobjects

import (
	"context"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// ListFor returns the list of logins and jobs for another replica, or nil if that replica has the current revision. The
// list contains password hashes and must not be logged.
func (cp *Copier) ListFor(ctx context.Context, replica string, request managerapi.ObjectsRequest) ([]byte, error) {
	switch {
	case request.Final:
		if err := cp.runHandoverStep(ctx, cp.publishFinalList); err != nil {
			return nil, err
		}
	case request.Fresh:
		cp.handover.announcedUntil.Store(int64(cp.Clock.Now().Mono + announcementValidity))
		cp.requestRound(ctx, freshReadTimeout)
	}

	now := cp.Clock.Now().Mono
	view := cp.View.Snapshot()
	isPrimary := view.LocalKnown && view.Local.Role == ag.RolePrimary
	state := &cp.logins
	state.mu.Lock()
	defer state.mu.Unlock()

	switch {
	case state.revision == "":
		return nil, fmt.Errorf("the logins of %s were not read yet", cp.Identity.Pod)
	case state.publishesAsPrimary && !isPrimary && !request.Final:
		return nil, fmt.Errorf("%s is not the primary any more", cp.Identity.Pod)
	}

	if state.confirmations == nil {
		state.confirmations = map[string]confirmation{}
	}

	// The revision in the request confirms that the replica has applied that list.
	state.confirmations[replica] = confirmation{revision: request.Revision, at: now}
	if request.Revision == state.revision {
		return nil, nil
	}

	return state.listJSON, nil
}

// AwaitLogins delays a joining replica, for up to firstCopyTimeout, until it has the primary's logins,
// which it needs if it is promoted.
func (cp *Copier) AwaitLogins(ctx context.Context, progress func(step string, percent int)) {
	if cp.lister == nil {
		return
	}

	progress("copying the logins of the primary", 0)
	ctx, cancel := context.WithTimeout(ctx, firstCopyTimeout)
	defer cancel()

	for {
		isCompared := false
		cp.logins.withLock(func(l *loginCopies) { isCompared = l.comparedSinceStart })

		if isCompared {
			return
		}

		if !local.Sleep(ctx, firstCopyPoll) {
			cp.Log.Warn("Replica joins its group before the logins of the primary are here")
			return
		}
	}
}

// Compared reports whether the logins have been read and published at least once.
func (cp *Copier) Compared() bool {
	l := &cp.logins
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.revision != ""
}

// Status returns the state of the copied logins and jobs for the operator, or nil if there is nothing to report. If
// overridingProblem is not empty, it is reported instead of the error of the last round.
func (cp *Copier) Status(now lease.Instant, overridingProblem string) *ag.ServerObjects {
	notices := cp.LoginRecord().CurrentNotices(now.Wall)
	cp.logins.mu.Lock()
	defer cp.logins.mu.Unlock()

	status := cp.logins.status
	if cp.logins.problem != "" {
		status.Problem = cp.logins.problem
		status.ProblemFor = now.Mono - cp.logins.failingSince
	}

	if overridingProblem != "" {
		status.Problem = overridingProblem
	}

	for _, notice := range notices {
		if notice.Reason == ag.NoticeChangeLost {
			status.LostLoginChanges = append(status.LostLoginChanges, notice.Names...)
		} else {
			status.Notices = append(status.Notices, notice)
		}
	}

	if cp.logins.revision == "" && status.Problem == "" && len(notices) == 0 {
		return nil
	}

	status.SyncedAgo = now.Mono - cp.logins.statusAt

	return &status
}
