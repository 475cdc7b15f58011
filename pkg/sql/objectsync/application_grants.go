package objectsync

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Revoked is what a login with exact rights loses in one database: what the operator has granted and is no longer
// declared. declared is nil for a database that the spec does not name. The user goes only if the operator has created
// it, and no person has given it anything.
func Revoked(declared *ag.LoginDatabase, granted ag.LoginGrant, f FoundUser) (roles []string, user bool) {
	if f.User == "" {
		return nil, false
	}

	has := f.RolesOf(f.User)
	for _, role := range has {
		if containsFold(granted.Roles, role) && (declared == nil || !containsFold(declared.Roles, role)) {
			roles = append(roles, role)
		}
	}

	return roles, declared == nil && granted.User && len(roles) == len(has) && !f.Permitted
}

// StillGranted is what the login has left of the operator's grants. What a person takes away and gives again later is
// the person's grant.
func StillGranted(granted ag.LoginGrant, f FoundUser) ag.LoginGrant {
	left := ag.LoginGrant{Database: granted.Database}
	if f.User != "" {
		left.User = granted.User
		left.Roles = slices.DeleteFunc(f.RolesOf(f.User), func(role string) bool {
			return !containsFold(granted.Roles, role)
		})
	}

	return left
}

// JoinGrants has each database of the lists once, with all that they name there. Databases without a
// grant are left out.
func JoinGrants(lists ...[]ag.LoginGrant) []ag.LoginGrant {
	var all []ag.LoginGrant
	for _, g := range slices.Concat(lists...) {
		if !g.User && len(g.Roles) == 0 {
			continue
		}

		i := slices.IndexFunc(all, func(x ag.LoginGrant) bool { return x.Database == g.Database })
		if i < 0 {
			all, i = append(all, ag.LoginGrant{Database: g.Database}), len(all)
		}

		all[i].User = all[i].User || g.User
		all[i].Roles = JoinRoles(all[i].Roles, g.Roles)
	}

	return all
}

// JoinRoles has each role of the lists once.
func JoinRoles(lists ...[]string) []string {
	var all []string
	for _, role := range slices.Concat(lists...) {
		if !containsFold(all, role) {
			all = append(all, role)
		}
	}

	return all
}

// AnyUndeclared tells whether one of the granted roles is not declared.
func AnyUndeclared(granted []ag.LoginGrant, declared []ag.LoginDatabase) bool {
	return slices.ContainsFunc(granted, func(g ag.LoginGrant) bool {
		var roles []string
		for _, d := range declared {
			if strings.EqualFold(d.Name, g.Database) {
				roles = JoinRoles(roles, d.Roles)
			}
		}

		return len(JoinRoles(roles, g.Roles)) > len(roles)
	})
}
