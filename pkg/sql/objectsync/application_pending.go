package objectsync

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxPendingLogins limits the entries of [PendingGrants]. An entry stays behind only if its SQLServerLogin is deleted
// before its status shows the grants.
const maxPendingLogins = 200

// PendingGrants are the operator's grants that the status of their SQLServerLogin does not show yet.
type PendingGrants []PendingGrant

// PendingGrant has the pending grants of one login. Object is the UID of its SQLServerLogin.
type PendingGrant struct {
	Object  string          `json:"object" keep:"id"`
	SID     string          `json:"sid" keep:"id"`
	Granted []ag.LoginGrant `json:"granted"`
}

// Of returns the pending grants of one login, or nil.
func (p PendingGrants) Of(object, sid string) []ag.LoginGrant {
	for _, entry := range p {
		if entry.Object == object && entry.SID == sid {
			return entry.Granted
		}
	}

	return nil
}

// With returns a copy in which the pending grants of one login are replaced. Beyond the limit, the oldest entries are
// dropped.
func (p PendingGrants) With(object, sid string, granted []ag.LoginGrant) PendingGrants {
	updated := slices.DeleteFunc(slices.Clone(p), func(entry PendingGrant) bool {
		return entry.Object == object && entry.SID == sid
	})
	if len(granted) > 0 {
		updated = append(updated, PendingGrant{Object: object, SID: sid, Granted: granted})
	}

	return updated[max(0, len(updated)-maxPendingLogins):]
}

// Unreported returns the part of granted that is not in reported.
func Unreported(granted, reported []ag.LoginGrant) []ag.LoginGrant {
	remaining := JoinGrants(granted)
	for i := range remaining {
		grant := &remaining[i]
		for _, report := range reported {
			if grant.Database == report.Database {
				grant.User = grant.User && !report.User
				grant.Roles = slices.DeleteFunc(grant.Roles, func(role string) bool {
					return containsFold(report.Roles, role)
				})
			}
		}
	}

	return JoinGrants(remaining) // This drops the entries that have become empty.
}
