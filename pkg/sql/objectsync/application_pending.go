package objectsync

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxPendingLogins bounds the logins with pending grants. An entry stays behind only if its object is deleted
// in that moment.
const maxPendingLogins = 200

// PendingGrants are the operator's grants that the status of their object does not show yet.
type PendingGrants []PendingGrant

// PendingGrant is that for one login, by its SID, under one object.
type PendingGrant struct {
	Object  string          `json:"object" keep:"id"`
	SID     string          `json:"sid" keep:"id"`
	Granted []ag.LoginGrant `json:"granted"`
}

// Of gives those of one login.
func (p PendingGrants) Of(object, sid string) []ag.LoginGrant {
	for _, x := range p {
		if x.Object == object && x.SID == sid {
			return x.Granted
		}
	}

	return nil
}

// With replaces those of one login.
func (p PendingGrants) With(object, sid string, granted []ag.LoginGrant) PendingGrants {
	p = slices.DeleteFunc(slices.Clone(p), func(x PendingGrant) bool { return x.Object == object && x.SID == sid })
	if len(granted) > 0 {
		p = append(p, PendingGrant{Object: object, SID: sid, Granted: granted})
	}

	return p[max(0, len(p)-maxPendingLogins):]
}

// Unreported is what of the grants is not among the reported ones.
func Unreported(granted, reported []ag.LoginGrant) []ag.LoginGrant {
	left := JoinGrants(granted)
	for i := range left {
		for _, r := range reported {
			if g := &left[i]; g.Database == r.Database {
				g.User = g.User && !r.User
				g.Roles = slices.DeleteFunc(g.Roles, func(role string) bool { return containsFold(r.Roles, role) })
			}
		}
	}

	return JoinGrants(left)
}
