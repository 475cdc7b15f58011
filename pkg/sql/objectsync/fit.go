package objectsync

import (
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxNameLength is the longest name that SQL Server accepts, in UTF-16 code units.
const maxNameLength = 128

// MissingNames returns the names of the wanted logins and roles that this server does not have yet, in lower case
// unless the server is case-sensitive.
func (s Server) MissingNames(wanted []ag.Login) map[string]bool {
	existing := make(map[string]bool, len(s.Logins))
	for _, login := range s.Logins {
		existing[s.foldName(login.Name)] = true
	}

	coming := map[string]bool{}
	for _, login := range wanted {
		if name := s.foldName(login.Name); !existing[name] {
			coming[name] = true
		}
	}

	return coming
}

// FitLogin returns the login without the parts that this server cannot give it yet. coming is the result
// of [Server.MissingNames].
func (s Server) FitLogin(login ag.Login, coming map[string]bool) ag.Login {
	// A login whose default database is missing cannot log in, so it gets master until that database is here.
	isDefaultDatabase := func(name string) bool { return s.foldName(name) == s.foldName(login.Database) }
	if login.Kind != ag.LoginRole && !slices.ContainsFunc(s.Databases, isDefaultDatabase) {
		login.Database = "master"
	}

	// Roles and permissions that refer to a login or role that is still to be created are added in a later pass. No
	// order of creation could avoid that, because two logins may have rights on each other.
	if len(coming) > 0 {
		login.Roles = slices.DeleteFunc(slices.Clone(login.Roles), func(role string) bool {
			return coming[s.foldName(role)]
		})
		login.Permissions = slices.DeleteFunc(slices.Clone(login.Permissions),
			func(permission ag.ServerPermission) bool {
				return permission.On != "" && coming[s.foldName(permission.On)]
			})
	}

	return login
}

// IntendedDatabase is the intended default database of a login. It is recorded while this server lacks that database,
// and the login has master instead.
type IntendedDatabase struct {
	SID      string `json:"sid" keep:"id"`
	Database string `json:"database"`
}

// WithIntendedDatabases returns the logins with their intended default databases in place of the substitute, master.
func (r Record) WithIntendedDatabases(logins []ag.Login) []ag.Login {
	homeBySID := make(map[string]string, len(r.Homes))
	for _, home := range r.Homes {
		homeBySID[home.SID] = home.Database
	}

	if len(homeBySID) == 0 {
		return logins
	}

	logins = slices.Clone(logins)
	for i := range logins {
		if home := homeBySID[logins[i].SID]; home != "" && logins[i].Database == "master" {
			logins[i].Database = home
		}
	}

	return logins
}

// keepUnappliedHomes returns the entries whose login still has master as its default database. The other logins were
// dropped, or given another default database, by a person.
func keepUnappliedHomes(homes []IntendedDatabase, logins []ag.Login) []IntendedDatabase {
	return slices.DeleteFunc(slices.Clone(homes), func(home IntendedDatabase) bool {
		stillHasMaster := func(login ag.Login) bool { return login.SID == home.SID && login.Database == "master" }
		return !slices.ContainsFunc(logins, stillHasMaster)
	})
}

// ReplacedLoginName returns the new name of a login that must give up its name to a login with another SID. The old
// name is cut short if the suffix would not fit otherwise.
func ReplacedLoginName(login ag.Login) string {
	const sidDigits = 8

	suffix := " (replaced " + strings.ToLower(login.SID[:min(len(login.SID), sidDigits)]) + ")"
	units := utf16.Encode([]rune(login.Name))
	units = units[:min(len(units), maxNameLength-len(suffix))]

	return string(utf16.Decode(units)) + suffix
}
