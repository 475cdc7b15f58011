package objectsync

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// FoundLogin is what the primary reports about the login that an application declares.
type FoundLogin struct {
	Exists bool
	// Name is spelled as the server spells it.
	Name, SID string
	// HasServerRights is true if the login has rights on the server beyond CONNECT SQL.
	HasServerRights bool
	// IsSQLLogin is true for a login with a password, and false for a server role, for example.
	IsSQLLogin bool
	// HasWantedPassword is true if the login has the wanted password, and Earlier if it has one of the
	// earlier passwords.
	HasWantedPassword, HasEarlierPassword bool
	// Dropped is true if the login is missing because a person has dropped it.
	Dropped bool
}

// LoginStep says what to do about an application's login, or why nothing can be done.
type LoginStep string

const (
	// LoginNothing means that the login is as declared.
	LoginNothing LoginStep = "nothing"
	// LoginCreate creates the login, with its earlier SID if it had one, so that its database users still map to it.
	LoginCreate LoginStep = "create"
	// LoginPassword gives the login the wanted password.
	LoginPassword LoginStep = "password"
	// LoginDropped means that a person has dropped the login. It stays dropped until a person requests it again.
	LoginDropped LoginStep = "dropped"
	// LoginForeign means that nothing proves that the existing login is the application's.
	LoginForeign LoginStep = "foreign"
	// LoginNoLogin means that something other than a SQL login has the name.
	LoginNoLogin LoginStep = "no login"
	// LoginReserved means that the login belongs to the server or to the operator.
	LoginReserved LoginStep = "reserved"
	// LoginPowerful means that the login is not the application's yet, and has rights on the server.
	LoginPowerful LoginStep = "powerful"
	// LoginOtherName means that the login is not the application's yet, and that its name equals the wanted one only
	// under the server's collation.
	LoginOtherName LoginStep = "other name"
)

// IsReserved reports whether the login belongs to SQL Server or to the operator, so that no
// application may have it.
func (f FoundLogin) IsReserved() bool {
	return f.Exists && (f.SID == ag.SIDOfSA || f.SID == ag.SIDOfMonitoring || IsReservedLogin(f.Name))
}

// Refusal returns why an application must not use the login that was found on the server, or "" if it may. An
// application never gets a login of SQL Server or of the operator. It also cannot take over an existing login
// that has rights on the server, or whose name is spelled differently.
func (f FoundLogin) Refusal(task ag.LoginTask) LoginStep {
	switch {
	case f.IsReserved(), IsReservedLogin(task.Name):
		return LoginReserved
	// Only a SQL login that is new to the application needs the checks below. A login with one of these two SIDs
	// belongs to the application already, or did under an earlier SQLServerLogin of the same name.
	case !f.IsSQLLogin, f.SID == task.SID, f.SID == task.EarlierSID:
		return ""
	case f.HasServerRights:
		return LoginPowerful
	case !strings.EqualFold(f.Name, task.Name):
		return LoginOtherName
	}

	return ""
}

// PlanApplicationLogin compares the login that an application declares (task) with the login on the primary (found). It
// returns the next step, such as creating the login or setting its password, or the reason why nothing can be done.
func PlanApplicationLogin(task ag.LoginTask, found FoundLogin) LoginStep {
	if refusal := found.Refusal(task); refusal != "" {
		return refusal
	}

	// An unknown password is overwritten only on the application's own login, and only with a password from a person.
	// The person has either requested the change, or set the password before applications got their first Secret
	// (Unused).
	isOwnLogin := task.SID != "" && task.SID == found.SID
	mayOverwritePassword := isOwnLogin && (task.PasswordRequested || task.Unused)

	switch {
	case !found.Exists && found.Dropped && !task.PasswordRequested:
		return LoginDropped
	case !found.Exists:
		return LoginCreate
	case !found.IsSQLLogin:
		return LoginNoLogin
	case found.HasWantedPassword: // The login has the wanted password.
		return LoginNothing
	case found.HasEarlierPassword, mayOverwritePassword:
		return LoginPassword
	}

	return LoginForeign
}

// FoundUser is what a database reports about an application's login.
type FoundUser struct {
	// IsOwner is true if the login owns the database. It may then do everything there, and has no user.
	IsOwner bool
	// User is the name of the login's user, which can differ from the login's. It is "" if there is none.
	User string
	// Orphan is true if the user with the login's name belongs to no login, as after a restore. NameIsTaken is true
	// if that name belongs to another login's user, or to something that is no user.
	Orphan, NameIsTaken bool
	// OrphanHasPermissions is true if the orphan has permissions of its own, apart from its roles.
	OrphanHasPermissions bool
	// HasOwnPermissions is true if User has permissions of its own, apart from its roles.
	HasOwnPermissions bool
	// LacksConnect is true if User may not enter the database.
	LacksConnect bool
	// MayBeDenied is true if a permission on the database or on a schema is denied to any user or role.
	MayBeDenied   bool
	DefaultSchema string
	// Members are all roles of the database with their direct members.
	Members []RoleMember
	// OwnerControlsServer is true if the owner of the database can take over the server.
	OwnerControlsServer bool
}

// RolesOf returns the sorted names of the database roles of which a user is a direct member.
func (f FoundUser) RolesOf(user string) []string {
	var roles []string
	for _, membership := range f.Members {
		if strings.EqualFold(membership.Member, user) {
			roles = append(roles, membership.Role)
		}
	}

	slices.Sort(roles)

	return roles
}

// RoleMember is one row of sys.database_role_members.
type RoleMember struct{ Role, Member string }

// UserChange is what must be done so that a login has its declared rights in a database.
type UserChange struct {
	// Create is true if a user must be created, and Adopt if an orphaned user must be mapped to the login.
	Create, Adopt bool
	// Roles are the roles to which the user must be added.
	Roles []string
	// Differences describe deviations from the declaration that are reported, but not corrected.
	Differences []string
	// RefusedRole is a role that would let the login take over the server.
	RefusedRole string
	// IsOrphanRefused is true if an orphaned user is not adopted, because its permissions may allow the same.
	IsOrphanRefused bool
}

// MissingRoles returns the declared roles of which an existing user is not a member.
func MissingRoles(declared ag.LoginDatabase, found FoundUser) (missing []ag.MissingRole) {
	for _, role := range declared.Roles {
		if !containsFold(found.RolesOf(found.User), role) {
			missing = append(missing, ag.MissingRole{Database: declared.Name, User: found.User, Role: role})
		}
	}

	return missing
}

// PlanApplicationUser returns what must change for the user of an application's login in one database. A user that is
// missing, or that a restore has orphaned, gets the declared roles. An existing user gets missing roles only if
// addMissingRoles is true, because a person may have removed them on purpose.
func PlanApplicationUser(declared ag.LoginDatabase, addMissingRoles bool, login string, found FoundUser) UserChange {
	// The owner of a database needs no user. If the user's name belongs to something else, no user can be created.
	if found.IsOwner || found.NameIsTaken {
		return UserChange{}
	}

	hasUser := found.User != ""
	change := UserChange{Create: !hasUser && !found.Orphan, Adopt: !hasUser && found.Orphan}

	user := found.User
	if !hasUser {
		user = login
	}

	var currentRoles []string
	if !change.Create {
		currentRoles = found.RolesOf(user)
	}

	// In a TRUSTWORTHY database that a sysadmin owns, the powers of the owner extend to the whole server.
	allowsTakeover := func(role string) bool { return found.OwnerControlsServer && hasOwnerPowers(found.Members, role) }

	// Adopting an orphan gives the login all roles and permissions that the orphan has.
	if change.Adopt {
		if i := slices.IndexFunc(currentRoles, allowsTakeover); i >= 0 {
			return UserChange{RefusedRole: currentRoles[i]}
		}

		if found.OwnerControlsServer && found.OrphanHasPermissions {
			return UserChange{IsOrphanRefused: true}
		}
	}

	// Add the declared roles that the user lacks, or report them as missing.
	for _, role := range declared.Roles {
		switch {
		case containsFold(currentRoles, role):
			continue
		case hasUser && !addMissingRoles:
			change.Differences = append(change.Differences,
				"user "+user+" is not in role "+role+" of database "+declared.Name)
		case allowsTakeover(role):
			change.RefusedRole = role
		default:
			change.Roles = append(change.Roles, role)
		}
	}

	// Roles that are not declared are only reported.
	for _, role := range currentRoles {
		if !containsFold(declared.Roles, role) {
			change.Differences = append(change.Differences,
				"user "+user+" is also in role "+role+" of database "+declared.Name)
		}
	}

	return change
}

// containsFold reports whether the list has the name, ignoring case.
func containsFold(list []string, name string) bool {
	return slices.ContainsFunc(list, func(entry string) bool { return strings.EqualFold(entry, name) })
}

// hasOwnerPowers reports whether the members of a role can do what the owner of the database can.
func hasOwnerPowers(memberships []RoleMember, role string) bool {
	return slices.ContainsFunc(withAllRoles(memberships, role), func(role string) bool {
		return containsFold(ownerEquivalentRoles, role)
	})
}

// withAllRoles returns a user or role, and every role to which it belongs, directly or through other roles.
func withAllRoles(memberships []RoleMember, principal string) []string {
	roles := []string{principal}
	for i := 0; i < len(roles); i++ { // The list grows during the loop.
		for _, membership := range memberships {
			if strings.EqualFold(membership.Member, roles[i]) && !containsFold(roles, membership.Role) {
				roles = append(roles, membership.Role)
			}
		}
	}

	return roles
}
