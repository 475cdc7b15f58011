package objectsync

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// FoundLogin is what the primary says of the login that an application is to have.
type FoundLogin struct {
	Exists bool
	// Name as the server spells it.
	Name, SID string
	// Powerful: it has rights on the server beyond CONNECT SQL.
	Powerful bool
	// SQL: it has a password. A role, for example, does not.
	SQL bool
	// Works: it has the wanted password. Earlier: it has one of those before.
	Works, Earlier bool
	// Dropped: a person has dropped it, or it would still be there.
	Dropped bool
}

// LoginStep is what becomes of it.
type LoginStep string

const (
	LoginNothing LoginStep = "nothing"
	// LoginCreate: with its SID where it had one, so that its users in databases are still its own.
	LoginCreate LoginStep = "create"
	// LoginPassword: it gets the wanted password.
	LoginPassword LoginStep = "password"
	// LoginDropped: it stays so until a person asks for it.
	LoginDropped LoginStep = "dropped"
	// LoginForeign: nothing proves that it is the application's.
	LoginForeign LoginStep = "foreign"
	// LoginNoLogin: something else has its name.
	LoginNoLogin LoginStep = "no login"
	// LoginReserved: it belongs to the server or to the operator.
	LoginReserved LoginStep = "reserved"
	// LoginPowerful: it is not the application's yet, and has rights on the server.
	LoginPowerful LoginStep = "powerful"
	// LoginOtherName: it is not the application's yet, and only the server's collation takes its name for
	// the wanted one.
	LoginOtherName LoginStep = "other name"
)

// Reserved tells whether the login belongs to the server or to the operator: no object may have it.
func (f FoundLogin) Reserved() bool {
	return f.Exists && (f.SID == ag.SIDOfSA || f.SID == ag.SIDOfMonitoring || ReservedLogin(f.Name))
}

// Refusal is the step for a login that the application does not get whatever its password is, or empty.
func (f FoundLogin) Refusal(t ag.LoginTask) LoginStep {
	switch {
	case f.Reserved(), ReservedLogin(t.Name):
		return LoginReserved
	case !f.SQL, f.SID == t.SID, f.SID == t.EarlierSID:
		return ""
	case f.Powerful:
		return LoginPowerful
	case !strings.EqualFold(f.Name, t.Name):
		return LoginOtherName
	}

	return ""
}

// ApplicationLogin decides about the login of an application.
func ApplicationLogin(t ag.LoginTask, f FoundLogin) LoginStep {
	switch refusal := f.Refusal(t); {
	case refusal != "":
		return refusal
	case !f.Exists && f.Dropped && !t.Asked:
		return LoginDropped
	case !f.Exists:
		return LoginCreate
	case !f.SQL:
		return LoginNoLogin
	case f.Works:
		return LoginNothing
	case f.Earlier, (t.Asked || t.Unused) && t.SID != "" && t.SID == f.SID:
		return LoginPassword
	}

	return LoginForeign
}

// FoundUser is what a database says of the login.
type FoundUser struct {
	// Owner of the database: it may do everything there, and has no user.
	Owner bool
	// User of the login, whatever it is called; empty when there is none.
	User string
	// Orphan: the user with the login's name belongs to no login, as after a restore. Taken: it belongs to another one,
	// or is something else.
	Orphan, Taken bool
	// Permitted: User has permissions of its own.
	Permitted bool
	// Members are all roles of the database with their direct members.
	Members []RoleMember
	// Trusted: who owns the database can take over the server.
	Trusted bool
}

// RolesOf lists the roles of which a user is a direct member, by name.
func (f FoundUser) RolesOf(user string) []string {
	var roles []string
	for _, m := range f.Members {
		if strings.EqualFold(m.Member, user) {
			roles = append(roles, m.Role)
		}
	}

	slices.Sort(roles)

	return roles
}

// RoleMember is one row of sys.database_role_members.
type RoleMember struct{ Role, Member string }

// UserChange is what the login lacks in a database.
type UserChange struct {
	// Create a user, or give the orphan to the login.
	Create, Adopt bool
	// Roles that the user gets.
	Roles []string
	// Differences that stay.
	Differences []string
	// Refused is a role that would let the login take over the server.
	Refused string
}

// ApplicationUser decides about the user of an application's login in one database. A user that is not there, or that a
// restore has left without its login, gets what is declared; of one that is there a person may have taken roles away.
func ApplicationUser(want ag.LoginDatabase, apply bool, login string, f FoundUser) UserChange {
	var c UserChange
	if f.Owner || f.Taken {
		return c
	}

	user := f.User

	c.Create = user == "" && !f.Orphan
	c.Adopt = user == "" && f.Orphan
	if user == "" {
		user = login
	}

	var has []string
	if !c.Create {
		has = f.RolesOf(user)
	}

	if i := slices.IndexFunc(has, func(role string) bool { return hasOwnerPowers(f.Members, role) }); i >= 0 &&
		c.Adopt &&
		f.Trusted {
		return UserChange{Refused: has[i]}
	}

	for _, role := range want.Roles {
		switch {
		case containsFold(has, role):
		case !apply && f.User != "":
			c.Differences = append(c.Differences, "user "+user+" is not in role "+role+" of database "+want.Name)
		case f.Trusted && hasOwnerPowers(f.Members, role):
			c.Refused = role
		default:
			c.Roles = append(c.Roles, role)
		}
	}

	for _, role := range has {
		if !containsFold(want.Roles, role) {
			c.Differences = append(c.Differences, "user "+user+" is also in role "+role+" of database "+want.Name)
		}
	}

	return c
}

func containsFold(list []string, s string) bool {
	return slices.ContainsFunc(list, func(x string) bool { return strings.EqualFold(x, s) })
}

// hasOwnerPowers tells whether members of a role can do what the owner of the database can. Roles can be members of roles.
func hasOwnerPowers(members []RoleMember, role string) bool {
	seen := []string{role}
	for i := 0; i < len(seen); i++ {
		if containsFold(ownerEquivalentRoles, seen[i]) {
			return true
		}

		for _, m := range members {
			if strings.EqualFold(m.Member, seen[i]) && !containsFold(seen, m.Role) {
				seen = append(seen, m.Role)
			}
		}
	}

	return false
}
