package objectsync

import (
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxNameLength is how many UTF-16 units SQL Server takes.
const maxNameLength = 128

// Coming are the names of logins and roles that this server is about to get.
func (s Server) Coming(l []ag.Login) map[string]bool {
	here := make(map[string]bool, len(s.Logins))
	for _, x := range s.Logins {
		here[s.foldName(x.Name)] = true
	}

	coming := map[string]bool{}
	for _, x := range l {
		if name := s.foldName(x.Name); !here[name] {
			coming[name] = true
		}
	}

	return coming
}

// Fit is what a login can be on this server now. Its database is master until its own one is here: without it no login
// succeeds. What it has by or on a login that is still coming it gets afterwards: two may have rights on each other.
func (s Server) Fit(l ag.Login, coming map[string]bool) ag.Login {
	there := func(name string) bool { return s.foldName(name) == s.foldName(l.Database) }
	if l.Kind != ag.LoginRole && !slices.ContainsFunc(s.Databases, there) {
		l.Database = "master"
	}

	if len(coming) > 0 {
		l.Roles = slices.DeleteFunc(slices.Clone(l.Roles), func(r string) bool { return coming[s.foldName(r)] })
		l.Permissions = slices.DeleteFunc(slices.Clone(l.Permissions), func(p ag.ServerPermission) bool {
			return p.On != "" && coming[s.foldName(p.On)]
		})
	}

	return l
}

// Home is the default database of a login for which this server has none, so that the login has master here.
type Home struct {
	SID      string `json:"sid" keep:"id"`
	Database string `json:"database"`
}

// AtHome gives logins with the default databases that they have where these are.
func (r Record) AtHome(l []ag.Login) []ag.Login {
	homes := make(map[string]string, len(r.Homes))
	for _, h := range r.Homes {
		homes[h.SID] = h.Database
	}

	if len(homes) == 0 {
		return l
	}

	l = slices.Clone(l)
	for i := range l {
		if home := homes[l[i].SID]; home != "" && l[i].Database == "master" {
			l[i].Database = home
		}
	}

	return l
}

// keepUnappliedHomes leaves out whom a person has given another database, or dropped.
func keepUnappliedHomes(homes []Home, l []ag.Login) []Home {
	return slices.DeleteFunc(slices.Clone(homes), func(h Home) bool {
		return !slices.ContainsFunc(l, func(x ag.Login) bool { return x.SID == h.SID && x.Database == "master" })
	})
}

// AsideName is what a login is called that had the name of another one.
func AsideName(l ag.Login) string {
	end := " (replaced " + strings.ToLower(l.SID[:min(len(l.SID), 8)]) + ")"
	units := utf16.Encode([]rune(l.Name))

	return string(utf16.Decode(units[:min(len(units), maxNameLength-len(end))])) + end
}
