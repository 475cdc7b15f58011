package objectsync

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// LoginsToCopyInside returns the logins that must be copied from a server (outside) into its contained group (inside):
// those that the group lacks, and whose SID is among userSIDs, the SIDs of a database's users. User-defined server
// roles are copied with their members, so that a login has the same rights and the same denials inside.
func LoginsToCopyInside(outside, inside []ag.Login, userSIDs []string) []ag.Login {
	var needed []ag.Login

	isMissingInside := func(login ag.Login) bool {
		isSame := func(other ag.Login) bool { return isSamePrincipal(login, other) }
		return !slices.ContainsFunc(inside, isSame) && !slices.ContainsFunc(needed, isSame)
	}

	for _, login := range outside {
		isOrdinaryLogin := login.Kind != ag.LoginRole && login.SID != ag.SIDOfSA
		if isOrdinaryLogin && slices.Contains(userSIDs, login.SID) && isMissingInside(login) {
			needed = append(needed, login)
		}
	}

	// The list grows during the loop, because roles can be members of roles.
	for i := 0; i < len(needed); i++ {
		for _, role := range outside {
			if role.Kind == ag.LoginRole && slices.Contains(needed[i].Roles, role.Name) && isMissingInside(role) {
				needed = append(needed, role)
			}
		}
	}

	// A permission on a login that stays outside is left out. Inside, that name could mean a different login.
	isOnMissingLogin := func(permission ag.ServerPermission) bool {
		target := slices.IndexFunc(outside, func(login ag.Login) bool { return login.Name == permission.On })
		return permission.On != "" && (target < 0 || isMissingInside(outside[target]))
	}
	for i := range needed {
		needed[i].Permissions = slices.DeleteFunc(slices.Clone(needed[i].Permissions), isOnMissingLogin)
	}

	return needed
}

// isSamePrincipal reports whether a and b are the same server role, by name, or the same login, by SID.
func isSamePrincipal(a, b ag.Login) bool {
	if a.Kind != b.Kind {
		return false
	}

	if a.Kind == ag.LoginRole {
		return a.Name == b.Name
	}

	return a.SID == b.SID
}

// InsideSA returns what the sa of a contained group becomes: it has the password of the server's sa, and is disabled or
// renamed if that one is. It is never enabled, and never gets the name sa back.
func InsideSA(inside, outside ag.Login) ag.Login {
	inside.Hash = outside.Hash
	inside.Disabled = inside.Disabled || outside.Disabled
	if outside.Name != "sa" {
		inside.Name = outside.Name
	}

	return inside
}
