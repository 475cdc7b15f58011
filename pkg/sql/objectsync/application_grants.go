package objectsync

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// RightsToRevoke returns what an application's login loses in one database when its SQLServerLogin has "rights: Exact".
// It loses the roles that the operator has granted and that the spec no longer declares.
//
// declared is nil if the spec does not name the database at all. The login's user is then dropped too, but only if the
// operator has created the user and no person has granted it anything.
func RightsToRevoke(
	declared *ag.LoginDatabase,
	granted ag.LoginGrant,
	found FoundUser,
) (roles []string, dropUser bool) {
	if found.User == "" {
		return nil, false
	}

	currentRoles := found.RolesOf(found.User)
	for _, role := range currentRoles {
		isDeclared := declared != nil && containsFold(declared.Roles, role)
		if containsFold(granted.Roles, role) && !isDeclared {
			roles = append(roles, role)
		}
	}

	hasOtherRights := len(roles) != len(currentRoles) || found.HasOwnPermissions

	isCreatedByOperator := granted.User

	return roles, declared == nil && isCreatedByOperator && !hasOtherRights
}

// StillGranted returns the operator's grants in one database, reduced to those that the login's user still has. The
// operator thus forgets a role that a person has removed. If the person later grants the role again, the operator does
// not take it for its own grant, and never revokes it.
func StillGranted(granted ag.LoginGrant, found FoundUser) ag.LoginGrant {
	remaining := ag.LoginGrant{Database: granted.Database}
	if found.User != "" {
		remaining.User = granted.User
		remaining.Roles = slices.DeleteFunc(found.RolesOf(found.User), func(role string) bool {
			return !containsFold(granted.Roles, role)
		})
	}

	return remaining
}

// JoinGrants merges lists of what the operator has granted to a login into one list, with one entry for each database.
// An entry says whether the operator created the user, and which roles it gave. Entries with neither are left out.
func JoinGrants(lists ...[]ag.LoginGrant) []ag.LoginGrant {
	var merged []ag.LoginGrant
	for _, grant := range slices.Concat(lists...) {
		if !grant.User && len(grant.Roles) == 0 {
			continue
		}

		i := slices.IndexFunc(merged, func(entry ag.LoginGrant) bool { return entry.Database == grant.Database })
		if i < 0 {
			i = len(merged)
			merged = append(merged, ag.LoginGrant{Database: grant.Database})
		}

		merged[i].User = merged[i].User || grant.User
		merged[i].Roles = JoinRoles(merged[i].Roles, grant.Roles)
	}

	return merged
}

// JoinRoles merges lists of roles, without duplicates and ignoring case.
func JoinRoles(lists ...[]string) []string {
	var all []string
	for _, role := range slices.Concat(lists...) {
		if !containsFold(all, role) {
			all = append(all, role)
		}
	}

	return all
}

// AnyUndeclared reports whether any of the granted roles is not declared for its database.
func AnyUndeclared(granted []ag.LoginGrant, declared []ag.LoginDatabase) bool {
	for _, grant := range granted {
		var declaredRoles []string
		for _, database := range declared {
			if strings.EqualFold(database.Name, grant.Database) {
				declaredRoles = JoinRoles(declaredRoles, database.Roles)
			}
		}

		for _, role := range grant.Roles {
			if !containsFold(declaredRoles, role) {
				return true
			}
		}
	}

	return false
}
