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
	// Refuse: the login cannot be imported.
	Refuse Action = "refuse"
)

// Step is the plan for one login.
type Step struct {
	Name   string
	Action Action
	// Notes say why it is refused, or what a person must know about it.
	Notes []string
	// Want is the login as the target has it afterwards.
	Want     ag.Login
	existing ag.Login
}

// Statement carries out a step with the action Create or Change.
func (s Step) Statement() tsql.Secret {
	if s.Action == Create {
		return tsql.CreateLogin(s.Want)
	}

	return tsql.ChangeLogin(s.existing, s.Want)
}

// SQLLogins names the logins of a source that have a password, without the server's and the operator's own.
func (s Server) SQLLogins() (names []string) {
	for _, l := range s.Logins {
		if l.Kind == ag.LoginSQL &&
			l.SID != ag.SIDOfSA &&
			l.SID != ag.SIDOfMonitoring &&
			!objectsync.ReservedLogin(l.Name) {
			names = append(names, l.Name)
		}
	}

	return names
}

// Plan decides about each name. With overwrite, a login that was imported before gets the source's
// password and state again.
func Plan(source, target Server, names []string, overwrite bool) (steps []Step) {
	for _, name := range names {
		l := source.findLoginByName(name)
		if l != nil && slices.ContainsFunc(steps, func(s Step) bool { return s.Name == l.Name }) {
			continue
		}

		why := whyNotImportable(l, target)
		if why == "" &&
			slices.ContainsFunc(steps, func(s Step) bool {
				return s.Action != Refuse && target.isSameName(s.Name, l.Name)
			}) {
			why = "differs only in case from another chosen login, and the target takes both names for one"
		}

		if why != "" {
			steps = append(steps, Step{Name: name, Action: Refuse, Notes: []string{why}})
			continue
		}

		steps = append(steps, planLogin(*l, target, overwrite))
	}

	return steps
}

// Formats of password hashes, by their first two bytes.
var sha1HashPrefix, iteratedHashPrefix = []byte{1, 0}, []byte{3, 0}

const (
	// hashLengthOf2000 is the length of a SHA-1 hash that SQL Server 2000 wrote.
	hashLengthOf2000 = 46
	major2025        = 17
)

// whyNotImportable returns why a login cannot be imported, or "".
func whyNotImportable(l *ag.Login, target Server) string {
	switch {
	case l == nil:
		return "is not a login of the source, or --login has no right to see it"
	case l.SID == ag.SIDOfSA:
		return "is the administrator sa of the source; the target has its own, with the password in its Secret"
	case l.SID == ag.SIDOfMonitoring:
		return "is the monitoring login of the source; declare one in spec.monitoringLogin of the target"
	case objectsync.ReservedLogin(l.Name):
		return "has a name that belongs to SQL Server or to the operator"
	case l.Kind == ag.LoginWindows || l.Kind == ag.LoginWindowsGroup:
		return "is a Windows login, which has no password to copy; create a SQL login for the application, " +
			"or set spec.activeDirectory and use login add"
	case l.Kind != ag.LoginSQL:
		return "is not a SQL login with a password"
	case len(l.Hash) == 0:
		return "has a password hash that --login cannot read; that needs CONTROL SERVER on the source"
	case bytes.HasPrefix(l.Hash, sha1HashPrefix) && len(l.Hash) == hashLengthOf2000:
		return "has a password hash of SQL Server 2000, which newer servers refuse; " +
			"set its password again on the source"
	case bytes.HasPrefix(l.Hash, iteratedHashPrefix) && target.Major < major2025:
		return "has a password hash of SQL Server 2025, and the target is older; upgrade the target, " +
			"or create the login there with SID = 0x" + l.SID + " and its password"
	}

	if x := target.findLoginByName(l.Name); x != nil && x.SID != l.SID {
		return "exists on the target with another SID, so the users of imported databases do not belong to it; " +
			"drop or rename it there, or map the users to it with ALTER USER … WITH LOGIN"
	}

	if x := target.findLogin(func(x ag.Login) bool { return x.SID == l.SID }); x != nil &&
		!target.isSameName(x.Name, l.Name) {
		return "has the same SID as login " + x.Name +
			" of the target, which the users of imported databases therefore belong to"
	}

	return ""
}

func planLogin(l ag.Login, target Server, overwrite bool) Step {
	s := Step{Name: l.Name, Action: Create, Want: l}
	s.Want.Roles = nil
	s.Want.Permissions = nil

	var left []string
	for _, role := range l.Roles {
		left = append(left, "role "+role)
	}

	for _, p := range l.Permissions {
		// Only what lets the login connect, and what restricts it, comes along: rights on this server
		// reach the operator's files.
		if p.On == "" && (p.State == "DENY" || (p.State == "GRANT" && p.Name == "CONNECT SQL")) {
			s.Want.Permissions = append(s.Want.Permissions, p)
		} else {
			left = append(left, strings.TrimSpace(p.State+" "+p.Name+" "+p.On))
		}
	}

	if len(left) > 0 {
		s.Notes = append(s.Notes, "does not get its rights on the server: "+strings.Join(left, ", "))
	}

	if i := slices.IndexFunc(target.Databases, func(name string) bool {
		return target.isSameName(name, l.Database)
	}); i >= 0 {
		s.Want.Database = target.Databases[i]
	} else {
		s.Want.Database = "master"
		s.Notes = append(s.Notes, fmt.Sprintf(
			"starts in master, because the target has no database %s; run this command again when it has", l.Database,
		))
	}

	if l.Disabled {
		s.Notes = append(s.Notes, "is disabled on the source")
	}

	if bytes.HasPrefix(l.Hash, sha1HashPrefix) {
		s.Notes = append(s.Notes, "has a weak SHA-1 hash of SQL Server 2008 or older; change its password soon")
	}

	if was := target.findLoginByName(l.Name); was != nil {
		s.planForExistingLogin(*was, overwrite)
	}

	return s
}

// planForExistingLogin plans for a login that the target has with this SID. Its rights there stay as they are.
func (s *Step) planForExistingLogin(was ag.Login, overwrite bool) {
	source := s.Want
	s.existing = was

	s.Want = was
	s.Action = Keep
	if was.Database == "master" || (overwrite && source.Database != "master") {
		s.Want.Database = source.Database
	}

	language := cmp.Or(source.Language, was.Language)
	differs := !slices.Equal(was.Hash, source.Hash) || was.Disabled != source.Disabled || was.Language != language ||
		was.CheckPolicy != source.CheckPolicy || was.CheckExpiration != source.CheckExpiration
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

	if s.Want.Database != was.Database {
		s.Action = Change
	}
}
