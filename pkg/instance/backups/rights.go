//go:build linux

package backups

import (
	"context"
	"errors"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// storeRights holds what the credentials are allowed to do in the store.
type storeRights struct {
	rightsJob backgroundJob
	// access is the result of the last check, and checkedGeneration identifies the credentials that it used.
	access            backup.Access
	checkedGeneration int
}

// checkRightsIfDue checks, in a worker, that the credentials allow each kind of request that backups send to the store.
// The status shows the result. The check runs once for new credentials, and is repeated only while it fails.
func (a *archiver) checkRightsIfDue() {
	ownStore := a.ownStore
	isRetryDue := a.access.Problem != nil && a.isStoreReady() && a.isDue(&a.rightsJob)

	if ownStore.Store == nil || !a.ownsArchive() || a.rightsJob.isRunning {
		return
	}

	if ownStore.CredentialsGeneration == a.checkedGeneration && !isRetryDue {
		return
	}

	a.startBackgroundJob(&a.rightsJob, time.Minute, storeTimeout, func(ctx context.Context) func() {
		versioned, err := archive.CheckRights(
			ctx, ownStore.Store, ownStore.Policy.Archive, a.Identity.Pod+"/"+ownStore.CredentialsOrigin,
		)

		return func() {
			a.checkedGeneration = ownStore.CredentialsGeneration
			a.access = backup.Access{Checked: true, Origin: ownStore.CredentialsOrigin, Versioned: versioned}

			// An object lock is no lack of rights. It protects every new object, and expires.
			reason := store.ReasonOf(err)
			if err == nil || reason == store.ReasonLocked {
				return
			}

			a.access.Problem = &backup.Problem{
				Severity: backup.SeverityNote,
				Reason:   string(reason),
				Message:  err.Error(),
				Remedy:   store.RemedyOf(err),
			}
			if errors.Is(err, store.ErrCannotDelete) && reason == store.ReasonDenied {
				a.access.Problem.Reason = backup.ReasonDeleteRefused
				a.rightsJob.dueAt = a.monotonicNow() + time.Hour
			}
		}
	})
}

// rightsProblems returns the problem that the store refuses deletions, if it does. Any other missing right shows in the
// failures of the backups themselves.
func (a *archiver) rightsProblems() []backup.Problem {
	if p := a.access.Problem; p != nil && p.Reason == backup.ReasonDeleteRefused && a.ownsArchive() {
		return []backup.Problem{*p}
	}

	return nil
}
