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

// storeRights is what the store allows the credentials.
type storeRights struct {
	rightsJob backgroundJob
	// access is the answer for the credentials of the generation checked.
	access            backup.Access
	checkedGeneration int
}

// checkRightsIfDue tries each kind of request once for new credentials, and again only while one fails.
func (a *archiver) checkRightsIfDue() {
	own := a.own
	again := a.access.Problem != nil && a.isStoreReady() && a.isDue(&a.rightsJob)
	if own.Store == nil || !a.ownsArchive() || a.rightsJob.busy || (own.Generation == a.checkedGeneration && !again) {
		return
	}

	a.startBackgroundJob(&a.rightsJob, time.Minute, storeTimeout, func(ctx context.Context) func() {
		versioned, err := archive.CheckRights(ctx, own.Store, own.Policy.Archive, a.Identity.Pod+"/"+own.Origin)

		return func() {
			a.checkedGeneration = own.Generation
			a.access = backup.Access{Checked: true, Origin: own.Origin, Versioned: versioned}

			reason := store.ReasonOf(err)
			if err == nil || reason == store.ReasonLocked { // a lock protects every new object, and ends
				return
			}

			a.access.Problem = &backup.Problem{
				Severity: backup.SeverityNote,
				Reason:   string(reason),
				Message:  err.Error(),
				Remedy:   store.RemedyOf(err),
			}
			if errors.Is(err, store.ErrCannotDelete) && reason == store.ReasonDenied {
				a.access.Problem.Reason, a.rightsJob.next = backup.ReasonDeleteRefused, a.monotonicNow()+time.Hour
			}
		}
	})
}

// rightsProblems has the refusal to delete. Any other failure shows in the backups themselves.
func (a *archiver) rightsProblems() []backup.Problem {
	if p := a.access.Problem; p != nil && p.Reason == backup.ReasonDeleteRefused && a.ownsArchive() {
		return []backup.Problem{*p}
	}

	return nil
}
