package objectsync

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// LoginsToCopyInside returns the logins that a database needs when it moves into a contained group. Such a group has
// its own logins (groupLogins), apart from those of the server (serverLogins). A login of the server is needed if the
// group lacks it and the database has a user for it; userSIDs are the SIDs of those users.
//
// The user-defined server roles of these logins are returned too, so that each login keeps its rights and denials.
func LoginsToCopyInside(serverLogins, groupLogins []ag.Login, userSIDs []string) []ag.Login {
	var needed []ag.Login

	isMissingInGroup := func(login ag.Login) bool {
		isSame := func(other ag.Login) bool { return isSamePrincipal(login, other) }
		return !slices.ContainsFunc(groupLogins, isSame) && !slices.ContainsFunc(needed, isSame)
	}

	for _, login := range serverLogins {
		isOrdinaryLogin := login.Kind != ag.LoginRole && login.SID != ag.SIDOfSA
		if isOrdinaryLogin && slices.Contains(userSIDs, login.SID) && isMissingInGroup(login) {
			needed = append(needed, login)
		}
	}

	// Add the roles of the needed logins. The list grows during the loop, because roles can be members of roles.
	for i := 0; i < len(needed); i++ {
		for _, role := range serverLogins {
			if role.Kind == ag.LoginRole && slices.Contains(needed[i].Roles, role.Name) && isMissingInGroup(role) {
				needed = append(needed, role)
			}
		}
	}

	// Remove permissions on logins that the group will not have. In the group, such a name could mean a different
	// login.
	isOnMissingLogin := func(permission ag.ServerPermission) bool {
		target := slices.IndexFunc(serverLogins, func(login ag.Login) bool { return login.Name == permission.On })
		return permission.On != "" && (target < 0 || isMissingInGroup(serverLogins[target]))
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

// InsideSA returns the wanted state of a contained group's own sa login, which follows the sa login of the server. It
// gets the server's password. If the server's sa is disabled or renamed, so is the group's. The reverse never happens:
// the group's sa is not enabled again, and does not get the name sa back.
func InsideSA(groupSA, serverSA ag.Login) ag.Login {
	groupSA.Hash = serverSA.Hash
	groupSA.Disabled = groupSA.Disabled || serverSA.Disabled
	if serverSA.Name != "sa" {
		groupSA.Name = serverSA.Name
	}

	return groupSA
}
