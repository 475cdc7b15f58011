package loginimport

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Action is what happens to one login.
type Action string

const (
	Create Action = "create"
	Change Action = "change"
	Keep   Action = "keep"
	// Refuse means that the login cannot be imported.
	Refuse Action = "refuse"
)

// Step is the plan for one login.
type Step struct {
	Name   string
	Action Action
	// Notes say why the login is refused, or what a person must know about it.
	Notes []string
	// Want is the login as the target has it afterwards.
	Want ag.Login
	// existing is the login as the target has it now, if it does.
	existing ag.Login
}

// Statement returns the T-SQL that carries out a step with the action Create or Change.
func (s Step) Statement() tsql.Secret {
	if s.Action == Create {
		return tsql.CreateLogin(s.Want)
	}

	return tsql.ChangeLogin(s.existing, s.Want)
}

// SQLLogins returns the names of the logins that have a password, except those of SQL Server itself and the operator.
func (s Server) SQLLogins() []string {
	var names []string

	for _, login := range s.Logins {
		if login.Kind != ag.LoginSQL {
			continue
		}

		isReserved := login.SID == ag.SIDOfSA ||
			login.SID == ag.SIDOfMonitoring ||
			objectsync.IsReservedLogin(login.Name)
		if !isReserved {
			names = append(names, login.Name)
		}
	}

	return names
}

// Plan returns one step for each of the named logins of the source. With overwrite, a login that was imported before
// gets the source's password and settings again.
func Plan(source, target Server, names []string, overwrite bool) []Step {
	var steps []Step

	for _, name := range names {
		login := source.findLoginByName(name)

		isPlanned := login != nil && slices.ContainsFunc(steps, func(s Step) bool { return s.Name == login.Name })
		if isPlanned {
			continue
		}

		whyRefused := whyNotImportable(login, target)
		if whyRefused == "" && collidesWithPlannedLogin(login.Name, steps, target) {
			whyRefused = "differs only in case from another chosen login, and the target takes both names for one"
		}

		if whyRefused != "" {
			steps = append(steps, Step{Name: name, Action: Refuse, Notes: []string{whyRefused}})
			continue
		}

		steps = append(steps, planLogin(*login, target, overwrite))
	}

	return steps
}

// collidesWithPlannedLogin reports whether one of the steps already imports a login whose name the target server cannot
// tell from this one. For example, "App" and "app" collide on a target that ignores case.
func collidesWithPlannedLogin(name string, steps []Step, target Server) bool {
	return slices.ContainsFunc(steps, func(s Step) bool {
		return s.Action != Refuse && target.isSameName(s.Name, name)
	})
}

// The first two bytes of a password hash give its format.
var (
	sha1HashPrefix     = []byte{1, 0} // SQL Server 2008 and older
	iteratedHashPrefix = []byte{3, 0} // SQL Server 2025
)

const (
	// hashLengthOf2000 is the length of a SHA-1 hash that SQL Server 2000 wrote.
	hashLengthOf2000 = 46
	major2025        = 17
)

// whyNotImportable returns why a login cannot be imported, or "". login is nil if the source does not show it.
func whyNotImportable(login *ag.Login, target Server) string {
	switch {
	case login == nil:
		return "is not a login of the source, or --login has no right to see it"
	case login.SID == ag.SIDOfSA:
		return "is the administrator sa of the source; the target has its own, with the password in its Secret"
	case login.SID == ag.SIDOfMonitoring:
		return "is the monitoring login of the source; declare one in spec.monitoringLogin of the target"
	case objectsync.IsReservedLogin(login.Name):
		return "has a name that belongs to SQL Server or to the operator"
	case login.Kind == ag.LoginWindows || login.Kind == ag.LoginWindowsGroup:
		return "is a Windows login, which has no password to copy; create a SQL login for the application, " +
			"or set spec.activeDirectory and use login add"
	case login.Kind != ag.LoginSQL:
		return "is not a SQL login with a password"
	case len(login.Hash) == 0:
		return "has a password hash that --login cannot read; that needs CONTROL SERVER on the source"
	case bytes.HasPrefix(login.Hash, sha1HashPrefix) && len(login.Hash) == hashLengthOf2000:
		return "has a password hash of SQL Server 2000, which newer servers refuse; " +
			"set its password again on the source"
	case bytes.HasPrefix(login.Hash, iteratedHashPrefix) && target.Major < major2025:
		return "has a password hash of SQL Server 2025, and the target is older; upgrade the target, " +
			"or create the login there with SID = 0x" + login.SID + " and its password"
	}

	if other := target.findLoginByName(login.Name); other != nil && other.SID != login.SID {
		return "exists on the target with another SID, so the users of imported databases do not belong to it; " +
			"drop or rename it there, or map the users to it with ALTER USER … WITH LOGIN"
	}

	hasSameSID := func(other ag.Login) bool { return other.SID == login.SID }
	if other := target.findLogin(hasSameSID); other != nil && !target.isSameName(other.Name, login.Name) {
		return "has the same SID as login " + other.Name +
			" of the target, which the users of imported databases therefore belong to"
	}

	return ""
}

// planLogin returns the step that imports one login of the source into the target. The login keeps its SID and
// password, but loses its server roles and most of its permissions. The step's notes tell a person what is lost or
// needs attention.
func planLogin(login ag.Login, target Server, overwrite bool) Step {
	step := Step{Name: login.Name, Action: Create, Want: login}
	step.Want.Roles = nil
	step.Want.Permissions = nil

	var droppedRights []string
	for _, role := range login.Roles {
		droppedRights = append(droppedRights, "role "+role)
	}

	for _, permission := range login.Permissions {
		if isImportablePermission(permission) {
			step.Want.Permissions = append(step.Want.Permissions, permission)
		} else {
			droppedRights = append(droppedRights,
				strings.TrimSpace(permission.State+" "+permission.Name+" "+permission.On))
		}
	}

	if len(droppedRights) > 0 {
		step.Notes = append(step.Notes, "does not get its rights on the server: "+strings.Join(droppedRights, ", "))
	}

	// A login whose default database is missing cannot log in, so it gets master instead.
	isDefaultDatabase := func(name string) bool { return target.isSameName(name, login.Database) }
	if i := slices.IndexFunc(target.Databases, isDefaultDatabase); i >= 0 {
		step.Want.Database = target.Databases[i]
	} else {
		step.Want.Database = "master"
		step.Notes = append(step.Notes, fmt.Sprintf(
			"starts in master, because the target has no database %s; run this command again when it has",
			login.Database,
		))
	}

	if login.Disabled {
		step.Notes = append(step.Notes, "is disabled on the source")
	}

	if bytes.HasPrefix(login.Hash, sha1HashPrefix) {
		step.Notes = append(step.Notes, "has a weak SHA-1 hash of SQL Server 2008 or older; change its password soon")
	}

	if existing := target.findLoginByName(login.Name); existing != nil {
		step.planForExistingLogin(*existing, overwrite)
	}

	return step
}

// isImportablePermission reports whether a server permission only lets a login connect, or restricts it. No other
// rights are imported, because rights on the target server give access to the operator's files.
func isImportablePermission(permission ag.ServerPermission) bool {
	isOnServerItself := permission.On == ""
	allowsConnecting := permission.State == "GRANT" && permission.Name == "CONNECT SQL"

	return isOnServerItself && (permission.State == "DENY" || allowsConnecting)
}

// planForExistingLogin changes the step for a login that the target already has with the same SID. The action becomes
// Keep, or Change if something must be updated. The password and the settings are taken from the source only with
// overwrite. The login's rights on the target always stay.
func (s *Step) planForExistingLogin(existing ag.Login, overwrite bool) {
	source := s.Want // So far, the step wanted the login as the source has it.

	s.existing = existing
	s.Want = existing
	s.Action = Keep

	// An import gives a login master if the target lacks its default database. So master on the target may be a
	// substitute, and is always replaced. For the same reason, master never replaces another database.
	if existing.Database == "master" || (overwrite && source.Database != "master") {
		s.Want.Database = source.Database
	}

	language := cmp.Or(source.Language, existing.Language)
	passwordDiffers := !slices.Equal(existing.Hash, source.Hash)
	policyDiffers := existing.CheckPolicy != source.CheckPolicy || existing.CheckExpiration != source.CheckExpiration
	settingsDiffer := existing.Disabled != source.Disabled || existing.Language != language
	differs := passwordDiffers || policyDiffers || settingsDiffer

	switch {
	case differs && overwrite:
		s.Want.Hash = source.Hash
		s.Want.Disabled = source.Disabled
		s.Want.Language = language
		s.Want.CheckPolicy = source.CheckPolicy
		s.Want.CheckExpiration = source.CheckExpiration
		s.Action = Change
	case differs:
		s.Notes = append(s.Notes,
			"keeps its password hash and settings, which differ from the source's; --overwrite replaces them")
	}

	if s.Want.Database != existing.Database {
		s.Action = Change
	}
}
