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

// rights is what the store allows the credentials.
type rights struct {
	rightsCheck backgroundJob
	// access is the answer for the credentials of the generation checked.
	access  backup.Access
	checked int
}

// checkRightsIfDue tries each kind of request once for new credentials, and again only while one fails.
func (d *archiver) checkRightsIfDue() {
	own := d.own
	again := d.access.Problem != nil && d.storeIsOurs() && d.isDue(&d.rightsCheck)
	if own.Store == nil || !d.leads() || d.rightsCheck.busy || (own.Generation == d.checked && !again) {
		return
	}

	d.start(&d.rightsCheck, time.Minute, storeTimeout, func(ctx context.Context) func() {
		versioned, err := archive.CheckRights(ctx, own.Store, own.Policy.Archive, d.Identity.Pod+"/"+own.Origin)

		return func() {
			d.checked = own.Generation
			d.access = backup.Access{Checked: true, Origin: own.Origin, Versioned: versioned}

			reason := store.ReasonOf(err)
			if err == nil || reason == store.ReasonLocked { // a lock protects every new object, and ends
				return
			}

			d.access.Problem = &backup.Problem{
				Severity: backup.SeverityNote,
				Reason:   string(reason),
				Message:  err.Error(),
				Remedy:   store.RemedyOf(err),
			}
			if errors.Is(err, store.ErrCannotDelete) && reason == store.ReasonDenied {
				d.access.Problem.Reason, d.rightsCheck.next = backup.ReasonDeleteRefused, d.mono()+time.Hour
			}
		}
	})
}

// rightsProblems has the refusal to delete. Any other failure shows in the backups themselves.
func (d *archiver) rightsProblems() []backup.Problem {
	if p := d.access.Problem; p != nil && p.Reason == backup.ReasonDeleteRefused && d.leads() {
		return []backup.Problem{*p}
	}

	return nil
}
